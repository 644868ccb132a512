/** Copies the files that a repair changes, and notices if somebody else has changed them since its plan. */

import { createHash } from 'node:crypto';
import { cp, lchown, lstat, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { syncDirectory } from '../../../node-core/shared/sync-directory.js';
import { filterAsync } from '../../base/collections.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';
import { safeText } from '../../base/text/safe-text.js';
import { explainWriteFailure } from '../../etcd/files/user-file.js';
import { dropIfUnread } from '../../host/failed-reads.js';
import type { HostFiles } from '../../host/host-files.js';
import type { Journal } from './journal.js';
import type { RemedyStep } from './remedy.js';

export const listChanged = (steps: readonly RemedyStep[]): readonly string[] => [
  ...new Set(steps.flatMap(({ changes = [] }) => changes)),
];

export const locateCopy = (directory: string, path: string): string => join(directory, 'files', path);

/** A file that cannot be examined counts as present, so that no step replaces it without a copy. */
export const listFilesToKeep = (steps: readonly RemedyStep[], host: HostFiles): Promise<readonly string[]> =>
  filterAsync(listChanged(steps), async (path) => (await dropIfUnread(() => host.exists(path))) !== false);

/**
 * Returns a file that a remaining step would change, and that differs from its copy although no step has changed it.
 * The step would overwrite that edit, and no copy would have it.
 */
export async function findLaterEdit(
  { remedy, step, kept, directory }: Journal,
  remaining: readonly RemedyStep[],
  host: HostFiles,
): Promise<string | undefined> {
  // A step that is not recorded may have run. Its result is known only if it installs a staged text.
  const begun = remedy.steps.filter(
    (each, at) => at < step || !remaining.includes(each) || (at === step && each.writes === undefined),
  );
  const changed = listChanged(begun);
  const staged = remedy.steps[step]?.writes?.text;
  const read = (path: string) =>
    host.read(path).then(
      (content) => Buffer.from(content).toString(),
      () => undefined,
    );
  for (const path of listChanged(remaining).filter(
    (each) => kept.includes(each) && !changed.includes(each),
  )) {
    const [now, copy] = await Promise.all([read(path), read(locateCopy(directory, path))]);
    if (now !== undefined && copy !== undefined && now !== copy && now !== staged) {
      return path;
    }
  }
  return undefined;
}

/**
 * Creates the repair's directory, copies the files that the steps will change, and stages the files that the steps will
 * install. The copies are durable, and keep their owner and mode.
 * @throws WriteError
 */
export async function keepFiles({ directory, kept, remedy }: Journal): Promise<void> {
  try {
    await makeDirectory(directory);
    for (const path of kept) {
      const copy = locateCopy(directory, path);
      const stats = await lstat(path);
      await makeDirectory(dirname(copy));
      await cp(path, copy, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true });
      await lchown(copy, stats.uid, stats.gid);
      if (stats.isFile()) {
        const file = await open(copy);
        await file.sync().finally(() => file.close());
      }
      await syncDirectory(dirname(copy));
    }
    for (const { path, text } of remedy.steps.flatMap(({ writes }) => writes ?? [])) {
      await writeFileAtomically(path, 'replace', (file) => file.writeFile(text));
    }
  } catch (error) {
    throw explainWriteFailure(
      error,
      directory,
      'nothing was changed; correct this, and run the repair again',
    );
  }
}

/** The hash of each file, or `absent`. A file that could not be read has no entry. */
export type FileHashes = ReadonlyMap<string, string>;

/** Hashes the files that the steps would change. */
export async function hashFiles(steps: readonly RemedyStep[], host: HostFiles): Promise<FileHashes> {
  const hashes = new Map<string, string>();
  for (const path of listChanged(steps)) {
    await host.read(path).then(
      (content) => hashes.set(path, createHash('sha256').update(content).digest('hex')),
      (error: unknown) => errorCode(error) === 'ENOENT' && hashes.set(path, 'absent'),
    );
  }
  return hashes;
}

/** A step would overwrite or move a file that the operator has not seen in the plan. */
export function explainFileChange(before: FileHashes, now: FileHashes): string | undefined {
  const [path] = [...before].find(([each, hash]) => (now.get(each) ?? hash) !== hash) ?? [];
  if (path === undefined) {
    return undefined;
  }
  if (before.get(path) === 'absent') {
    return `${safeText(path)} was created`;
  }
  return `${safeText(path)} ${now.get(path) === 'absent' ? 'is gone' : 'was changed'}`;
}
