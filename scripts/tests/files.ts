import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');

export const readProjectFile = (file: string): string => readFileSync(join(root, file), 'utf8');

interface TestFiles {
  /** The files of `npm test`. */
  readonly quick: readonly string[];
  /** The files of `npm run test:slow`. */
  readonly slow: readonly string[];
  readonly long: readonly string[];
  /** The quick and slow files that run on the oldest etcd there, and in the long tests on the newest. */
  readonly withTwoVersions: readonly string[];
}

/** The paths are relative to `root`. */
export function listTestFiles(): TestFiles {
  const all = globSync('test/**/*.test.{ts,tsx}', { cwd: root }).sort();
  const isLong = (file: string): boolean => /^test\/(integration|conformance|stress)\//u.test(file);
  const usual = all.filter((file) => !isLong(file));
  const slow = readProjectFile('scripts/tests/slow-files.txt').match(/^test\/\S+/gmu) ?? ([] as string[]);
  return {
    quick: usual.filter((file) => !slow.includes(file)),
    slow,
    long: all.filter(isLong),
    withTwoVersions: usual.filter((file) => readProjectFile(file).includes('oldestAndNewest')),
  };
}
