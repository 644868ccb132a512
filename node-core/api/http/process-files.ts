import { readdirSync, readFileSync } from 'node:fs';

/** Reads facts about this process from Linux's `/proc/self`. They are undefined on other systems. */

export function countOpenFiles(): number | undefined {
  try {
    return readdirSync('/proc/self/fd').length;
  } catch {
    return undefined;
  }
}

/** The limit for open files of this process. */
export function processFileLimit(): number | undefined {
  return readNumber('/proc/self/limits', /^Max open files\s+(\d+)/m);
}

export function virtualMemoryBytes(): number | undefined {
  const kibibytes = readNumber('/proc/self/status', /^VmSize:\s+(\d+) kB/m);
  return kibibytes === undefined ? undefined : kibibytes * 1_024;
}

function readNumber(file: string, pattern: RegExp): number | undefined {
  try {
    const digits = pattern.exec(readFileSync(file, 'utf8'))?.[1];
    return digits === undefined ? undefined : Number(digits);
  } catch {
    return undefined;
  }
}
