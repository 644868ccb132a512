import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryDirectory } from '../node-core/temporary-backend.js';

/** Has `tar` pack the files in their order, in the format that Go's archive/tar writes. */
export function packTar(t: TestContext, files: Readonly<Record<string, Uint8Array | string>>): Buffer {
  const cwd = temporaryDirectory(t);
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(cwd, name), content);
  }
  return execFileSync('tar', ['--format=ustar', '-cf', '-', ...Object.keys(files)], {
    cwd,
    maxBuffer: 1 << 26,
  });
}
