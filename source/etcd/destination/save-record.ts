import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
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
 * Adds names of backups to one of this user's records of the job. It never rejects, because a job may have no home directory.
 * @returns all names in that record
 */
export async function extendRecord(
  record: 'saved-backups' | 'diverged-backups',
  added: readonly string[],
  { location, endpoints, environment }: SaveJob,
): Promise<ReadonlySet<string>> {
  const directory = join(stateDirectory(environment, userHome()), record);
  const job = createHash('sha256').update(JSON.stringify([location, endpoints.toSorted()]));
  const path = join(directory, job.digest('hex').slice(0, 32));
  const earlier = await readBoundedFile(path, smallFileBytesMax).then(
    (bytes) => String(bytes).split('\n'),
    (): string[] => [],
  );
  if (added.every((name) => earlier.includes(name))) {
    return new Set(earlier);
  }
  const names = [...new Set([...earlier, ...added])].slice(-namesMax);
  await makeDirectory(directory)
    .then(() => writeFileAtomically(path, 'replace', (file) => file.writeFile(names.join('\n'))))
    .catch(() => undefined);
  return new Set(names);
}
