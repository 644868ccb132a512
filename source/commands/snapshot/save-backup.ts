import { randomUUID } from 'node:crypto';
import { access, constants, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { chooseSnapshotSource, type SnapshotSource } from '../../actions/plans/snapshot-source.js';
import { explainAmbiguousAge, findMinutesOrMonths, parseAge } from '../../base/text/parse-age.js';
import { byteSize, formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { NewBackup } from '../../etcd/destination/backup-owners.js';
import type { Destination, Draft, OpenSnapshot, Stored } from '../../etcd/destination/destination.js';
import { type Pruning, pruneBackups } from '../../etcd/destination/prune.js';
import { extendRecord } from '../../etcd/destination/save-record.js';
import type { GuardedFile } from '../../etcd/files/guarded-file.js';
import { readRescues } from '../../etcd/identity/rescue-record.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { formatBackupName, formatDraftName, parseBackupName } from '../../etcd/snapshots/backup-name.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import type { Backup } from '../../etcd/snapshots/keep-backups.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import type { Keep } from '../../etcd/snapshots/retention.js';
import { reasonOf } from '../../etcd/snapshots/snapshot-file.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import { memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { probeCluster } from '../../triage/probe.js';
import { LocalEvidence, StoreMemory } from '../../triage/probe-backups.js';
import { judgeSameCluster } from '../../triage/single-rules.js';
import { type FlagValues, type Invocation, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { withProgress } from '../shared/progress.js';
import { openDestination, printSaved, receiveDraft } from './save-steps.js';

interface Saved extends Backup {
  readonly bytes: number;
  readonly keys: number;
  /** Why the stored backup was not read back. */
  readonly doubt: string | undefined;
}

interface Outcome {
  readonly saved: Saved;
  readonly member: string;
  readonly removed: readonly string[];
  readonly problems: readonly string[];
}

/**
 * `snapshot save --dir DIR`: saves a backup under a name of its own, reads all of it again, and only then
 * removes older backups.
 */
export async function runSaveBackup(invocation: Invocation, directory: string): Promise<number> {
  const { keep, refusals } = parseKeep(invocation.flags);
  if (!isS3Url(directory)) {
    await requireDirectory(directory);
  }
  const { saved, member, removed, problems } = await withProgress(invocation.io, async (task) => {
    const destination = await openDestination(directory, invocation, task);
    return withClient({ ...invocation, checksWholeLog: true }, (client) =>
      saveAndPrune({ client, destination, invocation, task }, keep),
    );
  });
  const { path, bytes, keys, revision, clusterId } = saved;
  const checked = saved.doubt === undefined;
  const pruned = removed.length === 0 ? '' : `; ${formatCount(removed.length, 'older one')} removed`;
  return printSaved(invocation, [...refusals, ...problems], {
    json: { path, bytes, keys, revision, cluster: hexId(clusterId), member, checked, removed },
    text: `Backup saved${checked ? ' and checked' : ', but not checked'}: ${safeText(path)}, ${byteSize(bytes)}, ${formatCount(keys, 'key')} at revision ${formatNumber(revision)}, from ${member}${pruned}\n`,
  });
}

interface Saving {
  readonly client: EtcdClient;
  readonly destination: Destination;
  readonly invocation: Invocation;
  readonly task: Task;
}

async function saveAndPrune(saving: Saving, keep: Keep | undefined): Promise<Outcome> {
  const { client, destination } = saving;
  const { io, flags } = saving.invocation;
  const probed = await probeCluster({ client, nowMs: io.now, signal: io.signal });
  const local = new LocalEvidence({ environment: io.env, endpoints: client.endpoints });
  const evidence = await local.add(probed);
  const source = chooseSnapshotSource(evidence);
  if (source.kind === 'none') {
    throw new ArchiveError(`no backup was saved: ${source.reason}.`);
  }
  const consistency = flags.get('consistency');
  if (consistency === 'l' && source.doubt !== undefined) {
    throw new ArchiveError(`no backup was saved: ${source.doubt}. To save it anyway, omit --consistency l.`);
  }
  const { member, status } = source.responding;
  const isOwn = (name: string): boolean => parseBackupName(name)?.clusterId === status.clusterId;
  const leftovers = await destination.removeAbandoned(io.now(), isOwn);
  await destination.requireRoom(status.dbSize);
  const { saved, pruning } = await saveChecked(saving, source, source.doubt === undefined ? keep : undefined);
  const doubts = [consistency === 's' ? undefined : source.doubt, saved.doubt].filter(
    (doubt) => doubt !== undefined,
  );
  // Triage then knows where to look. Without a home directory it has to be told.
  await local.rememberBackups(evidence, destination.location).catch(() => undefined);
  if (isS3Url(destination.location) && doubts.length === 0) {
    await new StoreMemory(io.env).saveOwnUpload(status.clusterId, saved).catch(() => undefined);
  }
  return {
    saved,
    member: memberLabel(member),
    removed: pruning.removed.map(({ path }) => path),
    problems: [
      ...doubts.map((doubt) => `${doubt}; no older backup was removed`),
      ...pruning.problems,
      ...leftovers,
      ...judgeSameCluster(evidence).map(
        ({ title }) => `${title}; see ${renderForCaller(onExamined('triage'))}`,
      ),
    ],
  };
}

/** The backup gets its name only when all of it was read again. Otherwise nothing is left. */
async function saveChecked(
  saving: Saving,
  { responding, endpoint }: Extract<SnapshotSource, { kind: 'member' }>,
  keep: Keep | undefined,
): Promise<{ readonly saved: Saved; readonly pruning: Pruning }> {
  const { client, destination, invocation, task } = saving;
  const { io, flags } = invocation;
  const facts = { clusterId: responding.status.clusterId, savedAtMs: Math.floor(io.now() / 1000) * 1000 };
  const [id, suffix] = [randomUUID(), flags.has('encrypt-to') ? '.age' : ''];
  const fill = async (file: GuardedFile): Promise<Draft> => {
    const chunks = client.maintenance.snapshot({ endpoint, signal: io.signal });
    const received = await receiveDraft(chunks, file, invocation, task);
    const named = { ...facts, revision: received.revision };
    const backup = {
      shortName: formatBackupName(named) + suffix,
      uniqueName: formatBackupName({ ...named, tag: id.slice(0, 8) }) + suffix,
    };
    return { ...received, backup };
  };
  const toSaved = ({ draft: { keys, revision }, path, bytes, doubt }: Stored<Draft>): Saved => ({
    ...facts,
    path,
    bytes,
    doubt,
    keys,
    revision,
  });
  let pruning: Pruning = { removed: [], problems: [] };
  const result = await destination.save(formatDraftName(facts, id), fill, async (stored, snapshot) => {
    const backup = await describeNewBackup(saving, toSaved(stored), snapshot);
    pruning = await pruneBackups(destination, backup, stored.doubt === undefined ? keep : undefined, task);
  });
  return { saved: toSaved(result), pruning };
}

async function describeNewBackup(
  { client, destination, invocation: { io } }: Saving,
  saved: Saved,
  snapshot: OpenSnapshot,
): Promise<NewBackup> {
  const job = { location: destination.location, endpoints: client.endpoints, environment: io.env };
  return {
    ...saved,
    snapshot,
    rescues: await readRescues(io.env),
    recorded: await extendRecord('saved-backups', [basename(saved.path)], job),
    recordDiverged: (names) => extendRecord('diverged-backups', names, job),
    readRevision: () =>
      client.maintenance.status({ signal: io.signal }).then(
        ({ header }) => header?.revision ?? 0,
        () => 0,
      ),
  };
}

/** An age that could mean months is no usage error, because a scheduled job must still save its backup. */
function parseKeep(flags: FlagValues): { readonly keep?: Keep; readonly refusals: readonly string[] } {
  const text = flags.get('keep');
  if (typeof text !== 'string') {
    return { refusals: [] };
  }
  const count = /^\d+$/u.test(text) ? Number(text) : undefined;
  const ageMs = parseAge(text);
  if (count !== undefined && count >= 1) {
    return { keep: { kind: 'count', count }, refusals: [] };
  }
  if (ageMs !== undefined && ageMs > 0) {
    const spellings = findMinutesOrMonths(text);
    if (spellings === undefined) {
      return { keep: { kind: 'age', ageMs }, refusals: [] };
    }
    return {
      refusals: [
        `no older backup was removed, because the m in --keep is ambiguous: write --keep ${spellings.asMonths} for months, or --keep ${spellings.asMinutes} for minutes`,
      ],
    };
  }
  const ambiguity = explainAmbiguousAge(text);
  throw new UsageError(
    ambiguity === undefined
      ? `--keep is a number of backups such as 14, or an age such as 7d, 36h or 3mo, not ${JSON.stringify(text)}`
      : `--keep ${JSON.stringify(text)}: ${ambiguity}`,
  );
}

/** A missing directory is not created: it may be the mount point of a disk that is not mounted. */
async function requireDirectory(directory: string): Promise<void> {
  try {
    if (!(await stat(directory)).isDirectory()) {
      throw new ArchiveError(`${safeText(directory)} is not a directory: name one in --dir.`);
    }
    await access(directory, constants.W_OK);
  } catch (error) {
    if (/^[a-z]\w+:\//iu.test(directory)) {
      throw new ArchiveError(
        `${safeText(directory)} is neither a directory nor an S3 URL: write s3://BUCKET/PREFIX.`,
      );
    }
    throw error instanceof ArchiveError
      ? error
      : new ArchiveError(
          `${safeText(directory)} cannot take a backup: ${reasonOf(error)}; create it, or mount its disk, first.`,
        );
  }
}
