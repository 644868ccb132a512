import { readlink } from 'node:fs/promises';
import { tryRead } from './failed-reads.js';
import type { HostFiles } from './host-files.js';
import { findProcesses, readKernelFile } from './kernel-files.js';

/** Linux cuts the name of a process to this length. */
const nameMax = 15;

/** The start of a process is known to a second or two. */
export const startSlackMs = 3_000;

/** Returns the wall time at which a program in the host's network has started. Undefined if it does not run. */
export async function findProcessStart(
  host: HostFiles,
  program: string,
  nowMs: number,
): Promise<number | undefined> {
  const proc = await host.actualPath('/proc');
  const readNetwork = (pid: number) => tryRead(`${proc}/${pid}/ns/net`, (path) => readlink(path));
  for (const { pid, startSeconds } of await findProcesses(proc, [program.slice(0, nameMax)])) {
    if ((await readNetwork(pid)) === (await readNetwork(1))) {
      const uptime = Number.parseFloat(await readKernelFile(`${proc}/uptime`));
      return Number.isNaN(uptime) ? undefined : nowMs - 1_000 * (uptime - startSeconds);
    }
  }
  return undefined;
}
