import type { CommittedLog } from '../../../node-core/offline/history/committed-log.js';
import type { Witness } from '../../../node-core/offline/moment/compare-keys.js';
import type { MomentSources, SavedMoment } from '../../../node-core/offline/moment/save-moment.js';
import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { removeAfterKill } from '../../../node-core/shared/after-kill.js';
import { explainError } from '../../base/errors/explain-error.js';
import { formatNumber, formatProgress } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { type Fetching, withBackup } from '../../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import type { GuardedFile } from '../../etcd/files/guarded-file.js';
import { fillPrivateFile } from '../../etcd/files/private-file.js';
import { writeUserFile } from '../../etcd/files/user-file.js';
import { describeTemporary, guardTemporary, type WriteGuard } from '../../etcd/files/write-guard.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { receiveChunks } from '../../etcd/snapshots/save-snapshot.js';
import { unpackPrivately } from '../../etcd/snapshots/unpack.js';
import { makeTemporaryData, removeTemporaryData } from '../../local/temporary-data.js';
import { renderForCaller } from '../../messages/caller.js';
import { explainLack } from './lacking-moment.js';

export interface MomentRequest extends Fetching {
  readonly revision: number;
  /** The directory of the member's write-ahead log, or a sentence that says why there is none. */
  readonly log: string | { readonly reason: string };
  /** Snapshots that may serve as a base for the WAL, in the order in which they are tried. */
  readonly backups: readonly string[];
  /** The cluster, or the server of the member's data directory. Undefined if that data is damaged. */
  readonly client: EtcdClient | undefined;
  /** Describes the damage of the member's files. */
  readonly salvage: Salvage | undefined;
}

export type { SavedMoment };

/**
 * Writes a snapshot into a temporary directory, where only its owner can read it. After a failure nothing is left.
 * @throws ArchiveError, EtcdError, and the reason of the signal
 */
export function saveMoment(request: MomentRequest, path: string, task: Task): Promise<SavedMoment> {
  return writeUserFile(
    path,
    'replace',
    (file) => writeMoment(request, file, task),
    describeTemporary('the snapshot'),
  );
}

/** Like `saveMoment`, for an open file. @throws also the errors of the file system */
export async function writeMoment(
  request: MomentRequest,
  file: GuardedFile,
  task: Task,
): Promise<SavedMoment> {
  const temporary = await guardTemporary('the replayed data');
  const directory = await makeTemporaryData();
  const dismiss = removeAfterKill(directory);
  try {
    return await fillSnapshot(request, { file, directory, temporary }, task);
  } finally {
    await removeTemporaryData(directory);
    dismiss();
  }
}

interface Places {
  readonly file: GuardedFile;
  readonly temporary: WriteGuard;
  /** For temporary files. */
  readonly directory: string;
}

async function fillSnapshot(request: MomentRequest, places: Places, task: Task): Promise<SavedMoment> {
  // The server's code is loaded only here.
  const core = await import('../../../node-core/offline/moment/save-moment.js');
  const opened = await openLog(request, task.signal);
  const log = 'reason' in opened ? undefined : opened;
  try {
    const result = await core.saveMoment(createSources(request, log, places, task), places.file);
    if (result.kind === 'saved') {
      return result;
    }
    const noLog = 'reason' in opened ? opened.reason : undefined;
    const { revision, client, salvage } = request;
    throw new ArchiveError(
      renderForCaller(explainLack(result, { revision, noLog, isDamaged: client === undefined, salvage })),
    );
  } finally {
    log?.close();
  }
}

async function openLog(
  { log: directory, client }: MomentRequest,
  signal: AbortSignal,
): Promise<CommittedLog | { readonly reason: string }> {
  if (typeof directory !== 'string') {
    return directory;
  }
  const { openCommittedLog } = await import('../../../node-core/offline/history/log/open-committed-log.js');
  const status = await client?.maintenance.status({ signal });
  try {
    const log = openCommittedLog(directory, status?.header?.clusterId);
    log.follow(status && { index: status.raftAppliedIndex, term: status.raftTerm });
    return log;
  } catch (error) {
    return { reason: explainError(error) };
  }
}

/** A page of large values takes a while on a busy member. */
const pageTimeoutMs = 60_000;

const createWitness = ({ kv }: EtcdClient, signal: AbortSignal): Witness => ({
  range: (request) =>
    kv.range({ ...request, serializable: true }, { signal, timeoutMs: pageTimeoutMs }).catch((error) => {
      if (!isRevisionGone(error)) {
        throw error;
      }
      return undefined;
    }),
});

function createSources(
  request: MomentRequest,
  log: CommittedLog | undefined,
  { file, temporary, directory }: Places,
  task: Task,
): MomentSources {
  const { revision, backups, client, fetcher } = request;
  const { signal } = task;
  const onProgress = (step: string, share: number) => task.onProgress(`${step}: ${formatProgress(share)}`);
  const witness = client && createWitness(client, signal);
  return {
    revision,
    log,
    backups,
    witness,
    temporaryDirectory: directory,
    signal,
    onProgress,
    requireRoom: async (place, bytes) => (place === 'snapshot' ? file : temporary).requireRoom(bytes),
    withBackup: (name, use) =>
      withBackup(name, { fetcher, signal }, async (backup) => {
        const copy = await unpackPrivately(backup, signal, (share) => onProgress('unpacking', share));
        return use((copy ?? backup).path).finally(copy?.close);
      }),
    withPresent: async (use) => {
      const probe = { key: Uint8Array.of(0), revision, countOnly: true };
      if (client === undefined || (await witness?.range(probe)) === undefined) {
        return undefined;
      }
      const copy = await fillPrivateFile('a copy of the present data', (handle) =>
        receiveChunks(client.maintenance.snapshot({ signal }), handle, ({ receivedBytes, remainingBytes }) =>
          onProgress('copying the present data', receivedBytes / (receivedBytes + remainingBytes)),
        ),
      );
      return use(copy.path).finally(copy.close);
    },
  };
}

/** Says where the data of a moment comes from, to follow the word `from`. */
export function describeOrigin({ origin }: SavedMoment): string {
  switch (origin.kind) {
    case 'backup':
      return `${safeText(origin.path)} (revision ${formatNumber(origin.revision)}) and the WAL`;
    case 'beginning':
      return 'the WAL, which reaches back to the beginning of the cluster';
    case 'present':
      return "etcd's own history";
  }
}

/** Says how far the data of a moment is proven, as a sentence. */
export function describeProof({ origin, isCompared }: SavedMoment): string {
  if (origin.kind === 'present') {
    return 'Keys, their leases, users and roles are as they were. Alarms, leases without keys, and the history before the last compaction may be left out.';
  }
  return isCompared
    ? 'Verified: replayed to its end, the WAL gives the keys and values that the member has.'
    : "Not compared with the member's own data, because its files are damaged.";
}
