import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import type { KvApi } from '../../etcd/client/api.js';
import { type Discontinuity, describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import type { KeyChange } from './key-change.js';

/** A key that a plan has read, or that its run has written. A compaction keeps its revision. */
export interface Witness {
  readonly key: ByteString;
  readonly modRevision: number;
}

export const witnessesMax = 100;

function createUnprovenError(found: Discontinuity): EtcdError {
  const message = `the run stopped, because ${describeDiscontinuity(found)}. The keys of the plan do not prove it either, so check that this is the right cluster`;
  return new EtcdError('other-cluster', message, 'unproven history');
}

/**
 * Tells a harmless outage from a switch to another cluster with the same id, while many keys are changed. The client
 * often cannot, because the run itself deletes the last writes that the client has seen.
 */
export class RunWitnesses {
  readonly #kv: Pick<KvApi, 'range'>;
  readonly #revision: number;
  #witnesses: readonly Witness[];
  /** The witnesses have proven that the history continues after this reconnection. */
  #settled: Discontinuity | undefined;
  /** All witnesses were superseded after this reconnection. They stay so, and are not read again for each batch. */
  #inconclusive: Discontinuity | undefined;

  /** @param revision the revision of the plan */
  constructor(kv: Pick<KvApi, 'range'>, revision: number, planned: readonly Witness[] = []) {
    this.#kv = kv;
    this.#revision = revision;
    this.#witnesses = planned;
  }

  notePuts(applied: readonly KeyChange[], modRevision: number): void {
    const puts = applied.flatMap(({ put }) => (put === undefined ? [] : { key: put.key, modRevision }));
    this.#witnesses = [...this.#witnesses, ...puts].slice(-witnessesMax);
    if (puts.length > 0) {
      this.#inconclusive = undefined;
    }
  }

  /** @throws EtcdError `other-cluster` if the batch could change the keys of another store */
  async check(found: Discontinuity, batch: readonly KeyChange[]): Promise<void> {
    const isBeforePlan = found.revision <= this.#revision;
    if (isBeforePlan || found === this.#settled) {
      return;
    }
    const witnesses = found === this.#inconclusive ? [] : this.#witnesses;
    const compared = await Promise.all(witnesses.map((each) => this.#compare(each)));
    // One different witness outweighs all others, because a restored cluster still has the older keys.
    if (compared.includes('different')) {
      throw createUnprovenError(found);
    }
    if (compared.includes('same')) {
      this.#settled = found;
      return;
    }
    if (await this.#needsProof(batch)) {
      throw createUnprovenError(found);
    }
    this.#inconclusive = found;
  }

  /** Says whether the cluster that responds has the witness's write. A `superseded` witness proves nothing. */
  async #compare({ key, modRevision }: Witness): Promise<'same' | 'different' | 'superseded'> {
    const past = await this.#readRevision(key, modRevision).catch((error: unknown) =>
      isRevisionGone(error) ? ('unreadable' as const) : Promise.reject(error),
    );
    if (past !== 'unreadable') {
      return past === modRevision ? 'same' : 'different';
    }
    const present = await this.#readRevision(key);
    if (present === modRevision) {
      return 'same';
    }
    // A deletion, or a write after both the witness and the plan, can also happen in the right cluster.
    const isWrittenLater = present !== 'absent' && present > modRevision && present > this.#revision;
    return present === 'absent' || isWrittenLater ? 'superseded' : 'different';
  }

  /** True if the batch must not be sent while no witness confirms the cluster. */
  async #needsProof(batch: readonly KeyChange[]): Promise<boolean> {
    // The first puts of a run are exempt, because they have no witness yet.
    if (this.#witnesses.length > 0 && batch.some(({ put }) => put !== undefined)) {
      return true;
    }
    // Deletions are harmless if each key is absent, as after a lost response, or is newer than the plan and so stays.
    const removed = batch.flatMap(({ remove }) => remove ?? []);
    const revisions = await Promise.all(removed.map((key) => this.#readRevision(key)));
    return revisions.some((revision) => revision !== 'absent' && revision <= this.#revision);
  }

  /** Returns the revision of the key's last write. @param revision the revision to read at, or 0 for the newest */
  async #readRevision(key: ByteString, revision = 0): Promise<number | 'absent'> {
    const { kvs } = await this.#kv.range({ key: toBytes(key), revision, keysOnly: true });
    return kvs[0]?.modRevision ?? 'absent';
  }
}
