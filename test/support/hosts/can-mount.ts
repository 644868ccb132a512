import { spawnSync } from 'node:child_process';
import type { TestContext } from 'node:test';
import { skip } from '../etcd/etcd-binaries.js';

/** Skips the test unless `unshare -rm` can mount a file system. */
export const canMount = (t: TestContext): boolean =>
  spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', '/mnt']).status === 0 ||
  skip(t, 'this system does not let users mount a file system');
