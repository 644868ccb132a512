import { readdirSync, readFileSync } from 'node:fs';

/** User and system time of a process, in seconds. On Linux the resolution is 1/100 s. */
export function cpuSeconds(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

/**
 * CPU time of the current threads of a process, with a resolution of nanoseconds (Linux). Use it for
 * processes that are nearly idle.
 */
export function threadSeconds(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`);
  const used = threads.map((id) =>
    Number(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8').split(' ')[0]),
  );
  return used.reduce((sum, nanoseconds) => sum + nanoseconds, 0) / 1e9;
}

/**
 * Number of bytes that a process has written to files and sockets (Linux). For an otherwise idle server,
 * these are its responses.
 */
export function bytesWritten(pid: number): number {
  return Number(/^wchar: (\d+)/mu.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
}

export interface MemoryUse {
  /** All pages in memory, in bytes: the sum of the next two. */
  readonly residentBytes: number;
  /** Memory of the process itself: heaps and stacks. */
  readonly anonymousBytes: number;
  /** Pages of mapped files, such as programs and databases. The kernel can drop them and read them again. */
  readonly fileBytes: number;
}

/** Memory of a process (Linux). */
export function memoryUse(pid: number): MemoryUse {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const bytes = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+) kB`, 'mu').exec(status)?.[1] ?? 0) * 1024;
  return {
    residentBytes: bytes('VmRSS'),
    anonymousBytes: bytes('RssAnon'),
    fileBytes: bytes('RssFile'),
  };
}

/** The processes below one, which their main threads have started (Linux). */
export function listDescendants(pid: number): readonly number[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/gu) ?? [];
  return children.map(Number).flatMap((child) => [child, ...listDescendants(child)]);
}
