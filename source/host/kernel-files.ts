import { readdir, readFile } from 'node:fs/promises';
import { tryRead } from './failed-reads.js';

/** Reads a file of `/proc` or `/sys`. Empty if the kernel lacks it, the process has ended, or this user may not read it. */
export const readKernelFile = async (path: string): Promise<string> =>
  (await tryRead(path, () => readFile(path, 'utf8'))) ?? '';

/** Lists the processes in a directory such as `/proc`. Empty if it cannot be read. */
export const listPids = async (proc: string): Promise<readonly number[]> =>
  ((await tryRead(proc, () => readdir(proc))) ?? []).map(Number).filter(Number.isInteger);

/** Finds the number in a line such as `nr_throttled 12` or `VmSwap:  80 kB`. 0 without such a line. */
export const findCounter = (text: string, name: string): number =>
  Number(new RegExp(`^${name}:?\\s+(\\d+)`, 'mu').exec(text)?.[1] ?? 0);

/** The kernel reports CPU time in hundredths of a second (USER_HZ). */
const ticksPerSecond = 100;

/** Parses `/proc/PID/stat`. The name may contain spaces and parentheses. */
export function parseProcessStat(text: string) {
  const end = text.lastIndexOf(')');
  const fields = text.slice(end + 2).split(' ');
  /** Fields are numbered as in proc(5). */
  const readField = (number: number): number => Number(fields[number - 3] ?? 0);
  return end < 0
    ? undefined
    : {
        name: text.slice(text.indexOf('(') + 1, end),
        isRunnable: fields[0] === 'R',
        /** In uninterruptible sleep. */
        isBlocked: fields[0] === 'D',
        /** A signal has stopped it. A debugger's stop has another state. */
        isFrozen: fields[0] === 'T',
        parentPid: readField(4),
        majorFaults: readField(12),
        /** The time from the boot to its start. */
        startSeconds: readField(22) / ticksPerSecond,
        cpuSeconds: (readField(14) + readField(15)) / ticksPerSecond,
      };
}

/** Enough to keep Node's four threads busy, and far below any limit of open files. */
const readsAtOnce = 8;

/** Finds the processes with one of these names. It reads no command line, which may block in uninterruptible sleep. */
export async function findProcesses(proc: string, names: readonly string[], pids?: readonly number[]) {
  const found = [];
  const all = pids ?? (await listPids(proc));
  for (let start = 0; start < all.length; start += readsAtOnce) {
    const reading = all.slice(start, start + readsAtOnce).map(async (pid) => {
      const stat = parseProcessStat(await readKernelFile(`${proc}/${pid}/stat`));
      return stat !== undefined && names.includes(stat.name) ? [{ ...stat, pid }] : [];
    });
    found.push(...(await Promise.all(reading)).flat());
  }
  return found;
}
