import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { symlink } from 'node:fs/promises';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { emptyFolder } from '../empty-folder.js';
import { findEtcd } from '../etcd/etcd-binaries.js';
import { spawnEtcd } from '../etcd/etcd-process.js';
import { freePorts } from '../network/free-ports.js';
import { longTimeoutVariables } from '../timeouts.js';
import { openCommand } from './terminal.js';

const run = promisify(execFile);

/**
 * Uses all that an installed program consists of, on servers of its own: the bundled server with its native module,
 * which etcdctl writes to, a snapshot that is restored, passwords and large values, which threads take, and the inspector.
 * @param search the folders that PATH names: those of Node, or none
 */
export async function checkWholeProgram(t: TestContext, program: string, search: string): Promise<void> {
  const folder = await emptyFolder(t);
  const env = { HOME: folder, PATH: search, TERM: 'xterm-256color', LANG: 'C.UTF-8' };
  const etcdscope = async (...args: readonly string[]): Promise<string> =>
    (await run(program, args, { cwd: folder, env })).stdout;

  const [clientPort, peerPort] = await freePorts(2);
  const [url, peerUrl] = [`http://127.0.0.1:${clientPort}`, `http://127.0.0.1:${peerPort}`];
  const member = await spawnEtcd(
    program,
    [
      'node',
      `--data-dir=${path.join(folder, 'data')}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=default=${peerUrl}`,
    ],
    env,
  );
  t.after(() => member.end('SIGKILL'));
  const etcdctl = async (args: readonly string[], input = ''): Promise<string> => {
    const { etcdctl: file = 'etcdctl' } = findEtcd('3.4') ?? {};
    const running = run(file, [`--endpoints=${url}`, ...args], {
      env: { ETCDCTL_API: '3', ...longTimeoutVariables },
    });
    running.child.stdin?.end(input);
    return (await running).stdout;
  };

  const words = Array.from({ length: 30_000 }, (_, index) => `word ${index}`);
  assert.equal(await etcdctl(['put', 'large'], JSON.stringify(words)), 'OK\n');
  assert.match(await etcdscope('status', '--endpoints', url), /default .* leader/u);
  const link = path.join(folder, 'etcdctl');
  await symlink(program, link);
  assert.equal(
    (await run(link, ['--endpoints', url, 'get', 'large', '--keys-only'], { env })).stdout,
    'large\n\n',
  );
  await etcdscope('snapshot', 'save', 'saved.db', '--endpoints', url);
  await etcdscope('snapshot', 'restore', 'saved.db', '--data-dir', 'restored');

  const terminal = openCommand(program, ['--endpoints', url], { env });
  await terminal.see(/❯ +large/u);
  terminal.type('\r');
  await terminal.see('line 1 of 30,002');
  terminal.type('qq');
  assert.equal(await terminal.exited, 0);

  await etcdctl(['user', 'add', 'root:secret']);
  await etcdctl(['user', 'grant-role', 'root', 'root']);
  await etcdctl(['auth', 'enable']);
  await assert.rejects(etcdctl(['get', 'large']), /user name is empty/u);
  assert.match(await etcdctl(['--user=root:secret', 'get', 'large']), /word 29999/u);
}
