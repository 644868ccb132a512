/**
 * Compares samples of the histories in the databases of all local members. Ids do not show that members have started
 * empty, because etcd derives the same ids again.
 */

import { stat } from 'node:fs/promises';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { compareHistories } from '../../../etcd/identity/history-sample.js';
import { readSnapshotIdentity } from '../../../etcd/identity/snapshot-identity.js';
import { openSnapshotFile } from '../../../etcd/snapshots/snapshot-file.js';
import type { HostFiles } from '../../../host/host-files.js';
import { observeOrDefault } from '../../../host/observe.js';
import { noteFailure, noteGap } from '../../../host/probe-budget.js';
import type { ClusterEvidence, LocalInstallation } from '../../evidence/cluster/evidence.js';
import { findLocal, findServingOnHost, listLocalViews } from '../../evidence/host/own-member.js';

const timeoutMs = 10_000;

/** Never rejects. A member without a readable database gets no comparison. */
export async function compareLocalData(
  host: HostFiles,
  evidence: ClusterEvidence,
): Promise<readonly Partial<LocalInstallation>[]> {
  const reading = listLocalViews(evidence).map(async (view) => {
    const { key, etcd, hungDisk } = findLocal(view) ?? {};
    const directory = etcd?.dataDirectory ?? etcd?.container?.dataInLayer;
    if (directory === undefined || hungDisk !== undefined) {
      return [];
    }
    const gap = { probe: `the comparison of ${directory}`, hides: 'membership' } as const;
    const read = () => sampleDatabase(host, directory);
    // A running member may overwrite pages during the read, and its history is unknown without a sample. For a stopped
    // member, the examination of its start reports a missing or damaged database.
    const sampling = findServingOnHost(view)
      ? read()
          .catch(read)
          .catch((error: unknown) =>
            errorCode(error) === undefined ? noteGap(gap) : noteFailure(gap, error),
          )
      : read().catch(() => undefined);
    const sample = await observeOrDefault(gap, sampling, undefined, timeoutMs);
    return sample ? [{ key, ...sample }] : [];
  });
  const samples = (await Promise.all(reading)).flat();
  return samples.map(({ key, createdAtMs, history }) => {
    const conflicts = samples.flatMap((other) => {
      const overlap = other.key === key ? undefined : compareHistories(history, other.history);
      return overlap?.conflictRevision === undefined
        ? []
        : { key: other.key, isDisjoint: !overlap.sharesCreation };
    });
    return { key, comparison: { createdAtMs, conflicts } };
  });
}

async function sampleDatabase(host: HostFiles, dataDirectory: string) {
  const path = await host.actualPath(`${dataDirectory}/member/snap/db`);
  const { birthtimeMs } = await stat(path);
  const file = await openSnapshotFile(path);
  const { history } = await readSnapshotIdentity(file).finally(file.close);
  return history && { history, createdAtMs: birthtimeMs || undefined };
}
