/** Builds the data directory of a rescue, and verifies it. */

import { randomInt, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { SalvageOptions } from '../../../node-core/offline/open/salvage.js';
import { makeDirectory } from '../../../node-core/ports/make-directory.js';
import { byteSize, formatProgress } from '../../base/text/quantities.js';
import { type Restored, restoreSnapshot, type Task } from '../../etcd/snapshots/restore-snapshot.js';
import { saveSnapshot } from '../../etcd/snapshots/save-snapshot.js';
import { openUnpacked } from '../../etcd/snapshots/unpack.js';
import { countKeys, type Digest, isSameDigest, readDigest, withServedData } from '../../local/served-data.js';
import { tryRestore } from '../../local/trial-restore.js';
import { createRescuedClusterId } from '../../triage/etcd/rescued-cluster.js';
import { RescueError } from './errors.js';
import type { LocalMember } from './local-member.js';
import { describeData, wholeLogOf } from './source-data.js';
import { type DataDirectories, workDirectory } from './swap.js';

export interface RescuedData {
  readonly member: LocalMember;
  /** Undefined for the member's own data. */
  readonly snapshot: string | undefined;
  readonly salvage: SalvageOptions;
  readonly skipsHashCheck: boolean;
  readonly bumpRevision: number;
  /** The `etcd` to verify the data with. Undefined: the bundled server. */
  readonly etcd: string | undefined;
}

/**
 * A member must serve from the restored snapshot what the source holds, by revision, keys and HashKV. The staged
 * directory is then read with its log, because a raised revision changes the hash.
 * @throws RescueError, and Errors with a sentence about data that cannot be read or written
 */
export async function buildRescuedData(
  rescued: RescuedData,
  staged: DataDirectories,
  task: Task,
): Promise<Restored & { readonly server: string }> {
  const { member, skipsHashCheck, bumpRevision, etcd } = rescued;
  const { path, expected } = await readSource(rescued, task);
  const file = await openUnpacked(path, task.signal, (share) =>
    task.onProgress(`unpacking, ${formatProgress(share)}`),
  );
  try {
    const target = {
      member: {
        name: member.name,
        peerUrls: new Map([[member.name, member.peerUrls]]),
        clusterToken: randomUUID(),
      },
      clusterId: chooseClusterId(expected.revision, member.stored?.clusterId),
      bumpRevision,
      dataDirectory: staged.data,
      walDirectory: staged.wal,
      skipsHashCheck,
    };
    const restored = await restoreSnapshot(file, target, task);
    const trial = await tryRestore(file, { ...task, etcd, revision: expected.revision });
    if (!isSameDigest(trial.restored, expected)) {
      throw new RescueError(
        `${trial.server} serves ${describeDigest(trial.restored)} from the new data, but its source has ${describeDigest(expected)}: use another member's data, or a backup`,
      );
    }
    await requireReadable(staged, { keys: expected.keys, revision: restored.revision }, task);
    return { ...restored, server: trial.server };
  } finally {
    await file.close();
  }
}

/** The old cluster may come from a rescue at the same revision. */
function chooseClusterId(revision: number, oldId: bigint | undefined): bigint {
  const id = createRescuedClusterId(revision, randomInt(256));
  return id === oldId ? chooseClusterId(revision, oldId) : id;
}

const describeDigest = (digest: Digest): string => `${describeData(digest)} with HashKV ${digest.hash}`;

/** Saves the member's own data as a snapshot, which then has what only its log had. */
function readSource({ member: { directories }, snapshot, salvage }: RescuedData, task: Task) {
  const { signal, onProgress } = task;
  const log = snapshot === undefined ? { ...wholeLogOf(directories, salvage), isLockedByCaller: true } : {};
  return withServedData(snapshot ?? directories.data, log, task, async (client, { revision }) => {
    onProgress('hashing the keys');
    const expected = await readDigest(client, revision, signal);
    if (snapshot !== undefined) {
      return { path: snapshot, expected };
    }
    const path = join(workDirectory(directories.data), 'source.db');
    await makeDirectory(workDirectory(directories.data));
    await saveSnapshot(client.maintenance.snapshot({ signal }), path, ({ receivedBytes }) =>
      onProgress(`saving the data: ${byteSize(receivedBytes)}`),
    );
    return { path, expected };
  });
}

async function requireReadable(
  staged: DataDirectories,
  wanted: Omit<Digest, 'hash'>,
  task: Task,
): Promise<void> {
  const found = await withServedData(staged.data, wholeLogOf(staged), task, (client) =>
    countKeys(client, 0, task.signal),
  );
  if (found.keys !== wanted.keys || found.revision !== wanted.revision) {
    throw new RescueError(
      `the new directory has ${describeData(found)}, not ${describeData(wanted)}: check this disk`,
    );
  }
}
