/** Notices that somebody has changed a file of a repair while its plan waited. */

import { createHash } from 'node:crypto';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { safeText } from '../../base/text/safe-text.js';
import type { HostFiles } from '../../host/host-files.js';
import { listChanged } from './kept-files.js';
import type { RemedyStep } from './remedy.js';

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
