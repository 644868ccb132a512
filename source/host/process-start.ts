import { readlink } from 'node:fs/promises';
import { tryRead } from './failed-reads.js';
import type { HostFiles } from './host-files.js';
import { findProcesses, readKernelFile } from './kernel-files.js';

/** Linux cuts the name of a process to this length. */
const nameMax = 15;

/** The start of a process is known to a second or two. */
export const startSlackMs = 3_000;

export interface RunningProcess {
  readonly pid: number;
  readonly ageMs: number;
}

/** Lists the processes of a program in the host's network. Empty if they cannot be read. */
export async function listProcesses(host: HostFiles, program: string): Promise<readonly RunningProcess[]> {
  const proc = await host.actualPath('/proc');
  const readNetwork = (pid: number) => tryRead(`${proc}/${pid}/ns/net`, (path) => readlink(path));
  const found = [];
  for (const { pid, startSeconds } of await findProcesses(proc, [program.slice(0, nameMax)])) {
    if ((await readNetwork(pid)) === (await readNetwork(1))) {
      const uptime = Number.parseFloat(await readKernelFile(`${proc}/uptime`));
      found.push({ pid, ageMs: 1_000 * (uptime - startSeconds) });
    }
  }
  return found.filter(({ ageMs }) => !Number.isNaN(ageMs));
}

/** Returns the wall time at which a program in the host's network has started. Undefined if it does not run. */
export async function findProcessStart(
  host: HostFiles,
  program: string,
  nowMs: number,
): Promise<number | undefined> {
  const [first] = await listProcesses(host, program);
  return first && nowMs - first.ageMs;
}
