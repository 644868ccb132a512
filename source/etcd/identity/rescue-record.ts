/** The rescues that this user has run on this host, one file each. The files hold no secrets. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { parseHexId } from '../../../node-core/shared/hex-id.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { stateDirectory } from '../../base/files/state-directory.js';
import { userHome } from '../../base/files/user-home.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';
import { hexId } from '../../base/text/quantities.js';
import type { Rescue } from './compare-clusters.js';

type Environment = Readonly<Record<string, string | undefined>>;

const findDirectory = (environment: Environment): string =>
  join(stateDirectory(environment, userHome()), 'rescues');

/** @throws the errors of the file system */
export async function recordRescue(rescue: Rescue, environment: Environment): Promise<void> {
  const directory = findDirectory(environment);
  const text = JSON.stringify(rescue, (_, value: unknown) =>
    typeof value === 'bigint' ? hexId(value) : value,
  );
  await makeDirectory(directory);
  await writeFileAtomically(join(directory, `${hexId(rescue.clusterId)}.json`), 'replace', (file) =>
    file.writeFile(`${text}\n`),
  );
}

/** Returns the newest first. Leaves out files that cannot be read, because a cluster's id shows its rescue, too. */
export async function readRescues(environment: Environment): Promise<readonly Rescue[]> {
  const directory = findDirectory(environment);
  const names = (await readdir(directory).catch(() => [])).filter((name) => name.endsWith('.json'));
  const rescues = names.map((name) =>
    readBoundedFile(join(directory, name), smallFileBytesMax)
      .then((bytes) => parseRescue(JSON.parse(String(bytes))) ?? [])
      .catch(() => []),
  );
  return (await Promise.all(rescues)).flat().toSorted((one, other) => other.atMs - one.atMs);
}

const parseFields = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' ? { ...value } : {};

const parseList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

const parseMembers = (value: unknown) =>
  parseList(value)
    .map(parseFields)
    .map(({ id, name = '', peerUrls }) => ({
      id: parseHexId(id),
      name: String(name),
      peerUrls: parseList(peerUrls).map(String),
    }));

function parseRescue(value: unknown): Rescue | undefined {
  const fields = parseFields(value);
  const { revision, firstRevision, atMs } = fields;
  const clusterId = parseHexId(fields['clusterId']);
  const previous = parseFields(fields['previous']);
  const [members, removed] = [parseMembers(previous['members']), parseMembers(fields['removed'])];
  return clusterId === undefined || typeof revision !== 'number' || typeof atMs !== 'number'
    ? undefined
    : {
        clusterId,
        revision,
        atMs,
        previous: { clusterId: parseHexId(previous['clusterId']), members },
        ...(typeof firstRevision === 'number' && { firstRevision }),
        ...(removed.length > 0 && { removed }),
      };
}
