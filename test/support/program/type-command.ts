import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { type EtcdVersion, findEtcd } from '../etcd/etcd-binaries.js';
import { goVariables } from '../go-variables.js';
import { longTimeoutVariables } from '../timeouts.js';
import { bundle } from './bundle.js';

const run = promisify(execFile);

/**
 * Runs a line in a shell that has the built etcdscope, and etcdctl of this version. There is no terminal, so
 * commands that ask for confirmation need `--yes`.
 * @param directory the working directory, for files that the line writes
 * @returns stdout. Rejects if the line fails.
 */
export async function typeCommand(line: string, version: EtcdVersion, directory?: string): Promise<string> {
  const tools = path.dirname(findEtcd(version)?.etcdctl ?? '');
  const etcdscope = `etcdscope() { '${process.execPath}' '${bundle}' "$@"; }`;
  const { stdout } = await run('/bin/sh', ['-c', `${etcdscope}\n${line}`], {
    cwd: directory,
    env: {
      PATH: `${tools}:${process.env['PATH']}`,
      HOME: directory ?? process.env['HOME'] ?? '',
      ETCDCTL_API: '3',
      ...longTimeoutVariables,
      ...goVariables,
    },
  });
  return stdout;
}
