import { basename } from 'node:path';
import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { type ClusterIdentity, compareClusters, type Rescue } from '../identity/compare-clusters.js';
import { compareMembers } from '../identity/compare-members.js';
import { compareHistories } from '../identity/history-sample.js';
import { findBumpAfter, readSnapshotIdentity } from '../identity/snapshot-identity.js';
import type { Backup } from '../snapshots/keep-backups.js';
import { isFutureDated } from '../snapshots/retention.js';
import type { Destination, OpenSnapshot, ReadDepth } from './destination.js';
import { maskHistory } from './fingerprint.js';

/** The backup that was just saved, and what this host knows about its cluster. */
interface ComparedBackup extends Backup {
  readonly keys: number;
  readonly snapshot: OpenSnapshot;
  readonly rescues: readonly Rescue[];
  /** The names of the backups that this host has saved there, from the same endpoints. */
  readonly recorded: ReadonlySet<string>;
}

export interface NewBackup extends ComparedBackup {
  /** Adds to this host's record of the backups with writes that the cluster has lost, and returns it. Never rejects. */
  recordDiverged(names: readonly string[]): Promise<ReadonlySet<string>>;
  /** Reads the cluster's present revision. Never rejects. */
  readRevision(): Promise<number>;
}

const sentences = {
  unrelated: ['it is of another cluster with the same id', 'give each cluster its own directory'],
  diverged: ['it has writes that this cluster lacks', 'move such backups to another directory'],
  bumped: ['it may have writes that a restore has discarded', 'move such backups to another directory'],
  unknown: ['nothing proves that it is of this cluster', 'if it is, remove it yourself'],
} as const;

const damageSentence =
  'it is damaged (its SHA-256 is wrong or missing); check the storage, and move such backups to another directory';

function describeStaying(backups: readonly Backup[], explanation: string): readonly string[] {
  const count = formatCount(backups.length, 'expired backup stays', 'expired backups stay');
  return backups.slice(0, 1).map(({ path }) => `${count}, such as ${path}: ${explanation}`);
}

/**
 * Reads the older backups of a destination, as far as needed to know which cluster they belong to.
 *
 * A restore without a bump can go unnoticed. If the cluster passes the lost revision and compacts before the next backup,
 * dropped keys look like deleted keys, and the backup expires as usual. A bump is noticed by the change that it writes,
 * and a rescue by its new cluster id.
 */
export class BackupOwners {
  readonly #destination: Destination;
  readonly #saved: ComparedBackup;
  /** The oldest first. */
  readonly #backups: readonly Backup[];
  readonly #diverged: ReadonlySet<string>;
  readonly #verdicts = new Map<Backup, Ownership>();
  /** The results of comparing all keys, which reads both backups to their ends. */
  readonly #keyVerdicts = new Map<Backup, Ownership | 'inconclusive'>();
  /** The backups after which the revision went back. */
  readonly #rolledBack = new Set<Backup>();
  readonly #rollbackProofs = new Set<Backup>();

  /** @param diverged the names in this host's record */
  constructor(
    destination: Destination,
    saved: ComparedBackup,
    backups: readonly Backup[],
    diverged: ReadonlySet<string>,
  ) {
    this.#destination = destination;
    this.#saved = saved;
    this.#backups = backups.toSorted((a, b) => a.savedAtMs - b.savedAtMs);
    this.#diverged = diverged;
  }

  /** Selects backups by name: they have the same cluster id or, after a rescue, an id whose backups ended when ours began. */
  listCandidates(): readonly Backup[] {
    const backups = this.#backups;
    const { clusterId, savedAtMs } = this.#saved;
    const sameId = backups.filter((each) => each.clusterId === clusterId);
    if (findRescuedRevision(clusterId) === undefined) {
      return sameId;
    }
    // An id that has saved since our first backup is of a cluster that still exists, so it is not our source.
    const firstMs = sameId.reduce((least, each) => Math.min(least, each.savedAtMs), savedAtMs);
    const activeIds = new Set(
      backups.filter((each) => each.savedAtMs > firstMs).map((each) => each.clusterId),
    );
    return backups.filter((each) => each.clusterId === clusterId || !activeIds.has(each.clusterId));
  }

  /** The weaker check, which is enough to count a backup as retained. */
  async isOwn(backup: Backup): Promise<boolean> {
    if (!this.#verdicts.has(backup)) {
      const quick = await this.#judge(backup, 'quick');
      this.#verdicts.set(backup, quick.kind === 'unknown' ? await this.#judge(backup, 'full') : quick);
    }
    return this.#verdicts.get(backup)?.kind === 'own';
  }

  /** Says why a backup has data that the new backup may lack. Undefined without such a sign, even if its owner is unknown. */
  async describeLoss(backup: Backup): Promise<string | undefined> {
    await this.isOwn(backup);
    const verdict = this.#verdicts.get(backup);
    if (verdict === undefined || verdict.kind === 'own' || verdict.kind === 'unknown') {
      return undefined;
    }
    const cause = verdict.kind === 'unrelated' ? 'it is of another cluster' : sentences[verdict.kind][0];
    return `${cause} (${verdict.reason})`;
  }

  /** The stronger check, which is needed to remove a backup. Call it after `isOwn` has seen the other backups. */
  async isProven(backup: Backup): Promise<boolean> {
    const verdict = await this.#judge(backup, 'full');
    this.#verdicts.set(backup, verdict);
    return verdict.kind === 'own';
  }

  /**
   * True for a backup whose name proves to every host that the revision went back after an earlier backup. It
   * must stay.
   */
  provesRollback(backup: Backup): boolean {
    return this.#rollbackProofs.has(backup);
  }

  listDiverged(): readonly Backup[] {
    return [...this.#verdicts]
      .filter(([, { kind }]) => kind === 'diverged' || kind === 'bumped')
      .map(([backup]) => backup);
  }

  /** Says why expired backups stay, in a sentence for each cause. Clusters with other ids need no mention. */
  async describeSpared(backups: readonly Backup[]): Promise<readonly string[]> {
    const damaged: Backup[] = [];
    const problems: string[] = [];
    for (const [kind, [cause, advice]] of Object.entries(sentences)) {
      const spared = backups.flatMap((backup) => {
        const verdict = this.#verdicts.get(backup);
        const isObvious = kind === 'unrelated' && backup.clusterId !== this.#saved.clusterId;
        return verdict?.kind === kind && 'reason' in verdict && !isObvious ? { ...backup, ...verdict } : [];
      });
      // Bit rot looks like another history, so the backup that the sentence names must be intact.
      while (kind !== 'unknown' && spared[0] !== undefined && (await this.isDamaged(spared[0], true))) {
        damaged.push(...spared.splice(0, 1));
      }
      problems.push(...describeStaying(spared, `${cause} (${spared[0]?.reason}); ${advice}`));
    }
    return [...problems, ...describeStaying(damaged, damageSentence)];
  }

  async isDamaged(backup: Backup, checksHash: boolean): Promise<boolean> {
    if (!(await this.#destination.isDamaged(backup, checksHash))) {
      return false;
    }
    if (this.#verdicts.get(backup)?.kind === 'own') {
      return true;
    }
    // A file that could never be read is not known to be damaged. It does not count as this cluster's either.
    return (await this.#destination.readIdentity(backup, 'quick')).kind !== 'unreadable';
  }

  /** Judges an older backup by samples of its history. Any sign of lost writes overrules samples that agree. */
  async #judge(backup: Backup, reading: ReadDepth): Promise<Ownership> {
    const sampled = await this.#judgeSamples(backup, reading);
    if (sampled.kind === 'unrelated') {
      return sampled;
    }
    // This search comes before the next verdicts, because it also protects the backup that proves the rollback.
    const rollback = await this.#judgeRollback(backup);
    if (sampled.kind === 'diverged') {
      return sampled;
    }
    const loss = (await this.#judgeBump(backup)) ?? rollback;
    if (loss !== undefined) {
      return loss;
    }
    if (this.#diverged.has(basename(backup.path))) {
      return { kind: 'diverged', reason: 'an earlier run found that' };
    }
    // The traces of a restore fade with each write, so the previous backup is compared long before it expires.
    const needsAllKeys = reading === 'full' || backup === this.#findPrevious();
    if (needsAllKeys && !this.#keyVerdicts.has(backup)) {
      this.#keyVerdicts.set(backup, await this.#judgeKeys(backup));
    }
    const byKeys = this.#keyVerdicts.get(backup);
    return byKeys === undefined || byKeys === 'inconclusive' ? sampled : byKeys;
  }

  #findPrevious(): Backup | undefined {
    const { clusterId, savedAtMs } = this.#saved;
    return this.#backups.findLast((each) => each.clusterId === clusterId && each.savedAtMs < savedAtMs);
  }

  /** A bump does not say from which revision it started, so only a change that the cluster has kept clears a backup. */
  async #judgeBump({ clusterId, revision }: Backup): Promise<Ownership | undefined> {
    const mayHaveWrites = clusterId === this.#saved.clusterId && revision > 1;
    const bumped = mayHaveWrites ? await findBumpAfter(this.#saved.snapshot, revision) : undefined;
    return bumped === undefined
      ? undefined
      : { kind: 'bumped', reason: `the revision was raised to ${formatNumber(bumped)} after it` };
  }

  /** A later backup of this cluster with a lower revision proves that a restore has dropped writes of this backup. */
  async #judgeRollback(backup: Backup): Promise<Ownership | undefined> {
    const { recorded, savedAtMs } = this.#saved;
    const lower = this.#backups.filter(
      (each) =>
        each.clusterId === backup.clusterId &&
        each.revision < backup.revision &&
        backup.savedAtMs < each.savedAtMs &&
        each.savedAtMs < savedAtMs,
    );
    // Timestamps give an order only if they differ by more than the possible clock skew, or if this host made both.
    const laterByAnyClock = lower.filter((each) => isFutureDated(each.savedAtMs, backup.savedAtMs));
    const laterByOwnClock = lower.filter((each) =>
      [backup, each].every(({ path }) => recorded.has(basename(path))),
    );
    for (const later of new Set([...laterByAnyClock, ...laterByOwnClock])) {
      // After a second restore, the backup that shows the first restore has diverged, too.
      if ((await this.isOwn(later)) || this.#rolledBack.has(later)) {
        this.#rolledBack.add(backup);
        if (laterByAnyClock.includes(later)) {
          this.#rollbackProofs.add(later);
        }
        const reason = `the revision went back from ${formatNumber(backup.revision)} to ${formatNumber(later.revision)} in a later backup`;
        return { kind: 'diverged', reason };
      }
    }
    return undefined;
  }

  async #judgeKeys(backup: Backup): Promise<Ownership | 'inconclusive'> {
    const { snapshot, keys, clusterId } = this.#saved;
    const counts = await this.#destination.compareKeys?.(backup, { database: snapshot.database, keys });
    if (counts === undefined) {
      return 'inconclusive';
    }
    if (counts.conflicting > 0) {
      const reason = `it contradicts ${formatCount(counts.conflicting, 'write')} in the new backup`;
      return { kind: 'diverged', reason };
    }
    // Under another id, equal writes may be those of a cluster that this cluster was copied from.
    return counts.shared > 0 && backup.clusterId === clusterId ? { kind: 'own' } : 'inconclusive';
  }

  async #judgeSamples(backup: Backup, reading: ReadDepth): Promise<Ownership> {
    const { snapshot, clusterId, rescues, recorded } = this.#saved;
    const stored = await this.#destination.readIdentity(backup, reading);
    const isRecorded = recorded.has(basename(backup.path));
    const hasSameId = backup.clusterId === clusterId;
    if (stored.kind === 'unreadable') {
      return { kind: hasSameId ? 'unknown' : 'unrelated', reason: stored.reason };
    }
    if (stored.kind === 'name-only' && !isRecorded && hasSameId && this.#hasTwin()) {
      return { kind: 'unknown', reason: 'only its id is known, and two clusters with that id save there' };
    }
    const older: ClusterIdentity = {
      revision: backup.revision,
      ...(stored.kind === 'database' && stored.identity),
      ...(stored.kind === 'fingerprint' && { history: stored.history }),
      clusterId: backup.clusterId,
    };
    const { history, ...identity } = await readSnapshotIdentity(snapshot, older);
    // A fingerprint has only hashes, so the new backup's sample is hashed in the same way.
    const comparable =
      history && stored.kind === 'fingerprint' ? maskHistory(history, stored.secret) : history;
    const saved = { ...identity, clusterId, history: comparable };
    return judgeOwnership({ older, saved, rescues, isRecorded });
  }

  #hasTwin(): boolean {
    return [...this.#verdicts].some(
      ([{ clusterId }, { kind }]) => kind === 'unrelated' && clusterId === this.#saved.clusterId,
    );
  }
}

/**
 * Only a backup that is `own` may be removed.
 * - `own`: it is of this cluster, and nothing shows that the cluster has lost one of its writes.
 * - `unrelated`: it is of another cluster.
 * - `diverged`: it has writes that this cluster has lost.
 * - `bumped`: a restore has raised the revision after it, so this cluster may have lost its writes.
 * - `unknown`: nothing proves whose it is.
 */
type Ownership =
  | { readonly kind: 'own' }
  /** `reason` is a clause about the older backup and the new backup. */
  | { readonly kind: 'unrelated' | 'diverged' | 'bumped' | 'unknown'; readonly reason: string };

interface OwnershipEvidence {
  readonly older: ClusterIdentity;
  readonly saved: ClusterIdentity;
  readonly rescues: readonly Rescue[];
  /** True if this host has saved the older backup, from the same endpoints. */
  readonly isRecorded: boolean;
}

/** Decides whether an older backup belongs to the same cluster as the new backup. Names cannot tell: cluster ids repeat. */
function judgeOwnership({ older, saved, rescues, isRecorded }: OwnershipEvidence): Ownership {
  const { relation, reason, rescuedRevision } = compareClusters(older, saved, rescues);
  if (relation === 'unrelated' || relation === 'diverged') {
    return { kind: relation, reason };
  }
  const { isGeneric, sharesPeerUrl } = compareMembers(older, saved);
  const sharesCreation =
    older.history !== undefined &&
    saved.history !== undefined &&
    compareHistories(older.history, saved.history).sharesCreation;
  // A compaction may have dropped every write that the two had in common, so this host's record counts as proof, too.
  // Loopback addresses can lead to any cluster, so with them a key must also have the same creation in both.
  const isProvenByRecord = isRecorded && (!isGeneric || sharesCreation);
  if (older.clusterId === saved.clusterId) {
    return relation === 'same' || isProvenByRecord ? { kind: 'own' } : { kind: 'unknown', reason };
  }
  // Only a rescue gives this cluster another id.
  const isBeforeRescue = relation === 'ancestor' && rescuedRevision !== undefined;
  if (!isBeforeRescue) {
    return { kind: 'unrelated', reason };
  }
  // A staging cluster that was seeded from production's backup also continues its data, but on other hosts.
  const isOnSameHosts = sharesPeerUrl && !isGeneric;
  if (isProvenByRecord || (isOnSameHosts && sharesCreation)) {
    return { kind: 'own' };
  }
  return { kind: 'unknown', reason: `${reason}, but perhaps as a copy of a cluster that still exists` };
}
