import { basename } from 'node:path';
import { formatCount } from '../../base/text/quantities.js';
import type { Rescue } from '../identity/compare-clusters.js';
import { findRescuedRevision } from '../identity/rescued-cluster.js';
import { readSnapshotIdentity } from '../identity/snapshot-identity.js';
import type { Backup } from '../snapshots/keep-backups.js';
import type { Destination, OpenSnapshot, Reading } from './destination.js';
import { maskHistory } from './fingerprint.js';
import { judgeOwnership, type Ownership } from './ownership.js';

/** The backup that was just saved, and what this host knows about its cluster. */
export interface NewBackup extends Backup {
  readonly keys: number;
  readonly snapshot: OpenSnapshot;
  readonly rescues: readonly Rescue[];
  /** The names of the backups that this host has saved there, from the same endpoints. */
  readonly recorded: ReadonlySet<string>;
  /** Reads the cluster's present revision. Never rejects. */
  readRevision(): Promise<number>;
}

const sentences = {
  unrelated: ['it is of another cluster with the same id', 'give each cluster its own directory'],
  diverged: ['it has writes that this cluster lacks', 'move such backups to another directory'],
  unknown: ['nothing proves that it is of this cluster', 'if it is, remove it yourself'],
} as const;

/** Reads the older backups of a destination, as far as it takes to know whose they are. */
export class BackupOwners {
  readonly #destination: Pick<Destination, 'readIdentity'>;
  readonly #saved: NewBackup;
  readonly #verdicts = new Map<Backup, Ownership>();

  constructor(destination: Pick<Destination, 'readIdentity'>, saved: NewBackup) {
    this.#destination = destination;
    this.#saved = saved;
  }

  /** Chooses by their names: the same id or, after a rescue, an id whose backups ended when ours began. */
  listCandidates(backups: readonly Backup[]): readonly Backup[] {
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

  /** Enough to count a backup among those that stay. */
  async isOwn(backup: Backup): Promise<boolean> {
    if (!this.#verdicts.has(backup)) {
      const quick = await this.#judge(backup, 'quick');
      this.#verdicts.set(backup, quick.kind === 'unknown' ? await this.#judge(backup, 'full') : quick);
    }
    return this.#verdicts.get(backup)?.kind === 'own';
  }

  /** Enough to remove a backup. Call it after `isOwn` has seen the others. */
  async isProven(backup: Backup): Promise<boolean> {
    const verdict = await this.#judge(backup, 'full');
    this.#verdicts.set(backup, verdict);
    return verdict.kind === 'own';
  }

  /** Says why expired backups stay, in a sentence for each cause. Clusters with other ids need no mention. */
  describeSpared(backups: readonly Backup[]): readonly string[] {
    return Object.entries(sentences).flatMap(([kind, [cause, advice]]) => {
      const spared = backups.flatMap((backup) => {
        const verdict = this.#verdicts.get(backup);
        const isObvious = kind === 'unrelated' && backup.clusterId !== this.#saved.clusterId;
        return verdict?.kind === kind && 'reason' in verdict && !isObvious ? { ...backup, ...verdict } : [];
      });
      const count = formatCount(spared.length, 'expired backup stays', 'expired backups stay');
      return spared
        .slice(0, 1)
        .map(({ path, reason }) => `${count}, such as ${path}: ${cause} (${reason}); ${advice}`);
    });
  }

  async #judge(backup: Backup, reading: Reading): Promise<Ownership> {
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
