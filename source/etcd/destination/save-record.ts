import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { readBoundedFile, smallFileBytesMax } from '../../../node-core/ports/bounded-read.js';
import { makeDirectory } from '../../../node-core/ports/make-directory.js';
import { stateDirectory } from '../../base/files/state-directory.js';
import { userHome } from '../../base/files/user-home.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';

const namesMax = 5_000;

export interface SaveJob {
  /** The directory or S3 prefix. */
  readonly location: string;
  readonly endpoints: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/**
 * Adds a backup to this user's record of the job. A lost record only makes retention keep more, so this never rejects.
 * @returns the names of the backups that the job has saved
 */
export async function recordSave(
  name: string,
  { location, endpoints, environment }: SaveJob,
): Promise<ReadonlySet<string>> {
  const directory = join(stateDirectory(environment, userHome()), 'saved-backups');
  const job = createHash('sha256').update(JSON.stringify([location, endpoints.toSorted()]));
  const path = join(directory, job.digest('hex').slice(0, 32));
  const earlier = await readBoundedFile(path, smallFileBytesMax).then(
    (bytes) => String(bytes).split('\n'),
    () => [],
  );
  const names = [...earlier, name].slice(-namesMax);
  await makeDirectory(directory)
    .then(() => writeFileAtomically(path, 'replace', (file) => file.writeFile(names.join('\n'))))
    .catch(() => undefined);
  return new Set(names);
}
