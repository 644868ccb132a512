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
export interface NewBackup extends Backup {
  readonly keys: number;
  readonly snapshot: OpenSnapshot;
  readonly rescues: readonly Rescue[];
  /** The names of the backups that this host has saved there, from the same endpoints. */
  readonly recorded: ReadonlySet<string>;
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
  readonly #saved: NewBackup;
  /** The oldest first. */
  readonly #backups: readonly Backup[];
  readonly #diverged: ReadonlySet<string>;
  readonly #verdicts = new Map<Backup, Ownership>();
  /** The verdicts for which all keys were compared. */
  readonly #keyVerdicts = new Map<Backup, Ownership | undefined>();
  readonly #witnesses = new Set<Backup>();
  readonly #witnessed = new Set<Backup>();

  /** @param diverged the names in this host's record */
  constructor(
    destination: Destination,
    saved: NewBackup,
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
  isWitness(backup: Backup): boolean {
    return this.#witnesses.has(backup);
  }

  listDiverged(): readonly Backup[] {
    return [...this.#verdicts].flatMap(([backup, { kind }]) =>
      kind === 'diverged' || kind === 'bumped' ? backup : [],
    );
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

  /** A file that could never be read is not known to be damaged. It does not count as this cluster's either. */
  async isDamaged(backup: Backup, checksHash: boolean): Promise<boolean> {
    return (
      (await this.#destination.isDamaged(backup, checksHash)) &&
      (this.#verdicts.get(backup)?.kind === 'own' ||
        (await this.#destination.readIdentity(backup, 'quick')).failure === undefined)
    );
  }

  async #judge(backup: Backup, reading: ReadDepth): Promise<Ownership> {
    const sampled = await this.#judgeSamples(backup, reading);
    const rollback = sampled.kind === 'unrelated' ? undefined : await this.#findRollback(backup);
    if (sampled.kind === 'unrelated' || sampled.kind === 'diverged') {
      return sampled;
    }
    const bumped = await this.#judgeBump(backup);
    if (bumped !== undefined) {
      return bumped;
    }
    if (rollback !== undefined || this.#diverged.has(basename(backup.path))) {
      return { kind: 'diverged', reason: rollback ?? 'an earlier run found that' };
    }
    // The traces of a restore fade with each write, so the previous backup is compared long before it expires.
    const { clusterId, savedAtMs } = this.#saved;
    const previous = this.#backups.findLast(
      (each) => each.clusterId === clusterId && each.savedAtMs < savedAtMs,
    );
    if ((reading === 'full' || backup === previous) && !this.#keyVerdicts.has(backup)) {
      this.#keyVerdicts.set(backup, await this.#judgeKeys(backup));
    }
    return this.#keyVerdicts.get(backup) ?? sampled;
  }

  /** A bump does not say from which revision it started, so only a change that the cluster has kept clears a backup. */
  async #judgeBump({ clusterId, revision }: Backup): Promise<Ownership | undefined> {
    const mayHaveWrites = clusterId === this.#saved.clusterId && revision > 1;
    const bumped = mayHaveWrites ? await findBumpAfter(this.#saved.snapshot, revision) : undefined;
    return bumped === undefined
      ? undefined
      : { kind: 'bumped', reason: `the revision was raised to ${formatNumber(bumped)} after it` };
  }

  /** Looks for a later backup of this cluster with a lower revision. @returns a clause */
  async #findRollback(backup: Backup): Promise<string | undefined> {
    const { recorded, savedAtMs } = this.#saved;
    const lower = this.#backups.filter(
      (each) =>
        each.clusterId === backup.clusterId &&
        each.revision < backup.revision &&
        backup.savedAtMs < each.savedAtMs &&
        each.savedAtMs < savedAtMs,
    );
    // Timestamps from two hosts give an order only if they differ by more than the possible clock skew.
    const distant = lower.filter((each) => isFutureDated(each.savedAtMs, backup.savedAtMs));
    const local = lower.filter((each) => [backup, each].every(({ path }) => recorded.has(basename(path))));
    for (const later of new Set([...distant, ...local])) {
      // After a second restore, the backup that shows the first restore has diverged, too.
      if ((await this.isOwn(later)) || this.#witnessed.has(later)) {
        this.#witnessed.add(backup);
        if (distant.includes(later)) {
          this.#witnesses.add(later);
        }
        return `the revision went back from ${formatNumber(backup.revision)} to ${formatNumber(later.revision)} in a later backup`;
      }
    }
    return undefined;
  }

  async #judgeKeys(backup: Backup): Promise<Ownership | undefined> {
    const { snapshot, keys, clusterId } = this.#saved;
    const { conflicting = 0, shared = 0 } =
      (await this.#destination.compareKeys?.(backup, { database: snapshot.database, keys })) ?? {};
    if (conflicting > 0) {
      return {
        kind: 'diverged',
        reason: `it contradicts ${formatCount(conflicting, 'write')} in the new backup`,
      };
    }
    return shared > 0 && backup.clusterId === clusterId ? { kind: 'own' } : undefined;
  }

  async #judgeSamples(backup: Backup, reading: ReadDepth): Promise<Ownership> {
    const { snapshot, clusterId, rescues, recorded } = this.#saved;
    const stored = await this.#destination.readIdentity(backup, reading);
    const isRecorded = recorded.has(basename(backup.path));
    if (stored.failure !== undefined) {
      return { kind: backup.clusterId === clusterId ? 'unknown' : 'unrelated', reason: stored.failure };
    }
    if (stored.history === undefined && !isRecorded && backup.clusterId === clusterId && this.#hasTwin()) {
      return { kind: 'unknown', reason: 'only its id is known, and two clusters with that id save there' };
    }
    const older = { revision: backup.revision, ...stored, clusterId: backup.clusterId };
    const { history, ...identity } = await readSnapshotIdentity(snapshot, older);
    const masked = history && stored.secret !== undefined ? maskHistory(history, stored.secret) : history;
    return judgeOwnership({ older, saved: { ...identity, clusterId, history: masked }, rescues, isRecorded });
  }

  #hasTwin(): boolean {
    return [...this.#verdicts].some(
      ([{ clusterId }, { kind }]) => kind === 'unrelated' && clusterId === this.#saved.clusterId,
    );
  }
}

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
  const overlap = older.history && saved.history && compareHistories(older.history, saved.history);
  // A compaction may have dropped every write that the two had in common.
  const isSameSource = isRecorded && (!isGeneric || overlap?.sharesCreation === true);
  if (older.clusterId === saved.clusterId) {
    return relation === 'same' || isSameSource ? { kind: 'own' } : { kind: 'unknown', reason };
  }
  if (relation !== 'ancestor' || rescuedRevision === undefined) {
    return { kind: 'unrelated', reason };
  }
  // A staging cluster that was seeded from production's backup also continues its data.
  return isSameSource || (sharesPeerUrl && !isGeneric && overlap?.sharesCreation === true)
    ? { kind: 'own' }
    : { kind: 'unknown', reason: `${reason}, but perhaps as a copy of a cluster that still exists` };
}
