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

/**
 * Tells a harmless outage from a twin while many keys are changed. The client often cannot, because the run itself deletes
 * the last writes that the client has seen.
 */
export class RunWitnesses {
  readonly #kv: Pick<KvApi, 'range'>;
  readonly #revision: number;
  #witnesses: readonly Witness[];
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
    if (!compared.includes('different') && compared.includes('same')) {
      this.#settled = found;
    } else if (compared.includes('different') || (await this.#needsProof(batch))) {
      const message = `the run stopped, because ${describeDiscontinuity(found)}. The keys of the plan do not prove it either, so check that this is the right cluster`;
      throw new EtcdError('other-cluster', message, 'unproven history');
    } else {
      this.#inconclusive = found;
    }
  }

  async #compare({ key, modRevision }: Witness): Promise<'same' | 'different' | 'superseded'> {
    const past = await this.#readRevision(key, modRevision).catch((error: unknown) =>
      isRevisionGone(error) ? undefined : Promise.reject(error),
    );
    const found = past ?? (await this.#readRevision(key));
    if (past === undefined && found > Math.max(modRevision, this.#revision)) {
      return 'superseded';
    }
    return found === modRevision ? 'same' : 'different';
  }

  /** A deletion whose response was lost finds nothing left to delete, and the first puts of a run have no witness yet. */
  async #needsProof(batch: readonly KeyChange[]): Promise<boolean> {
    if (this.#witnesses.length > 0 && batch.some(({ put }) => put !== undefined)) {
      return true;
    }
    const removed = batch.flatMap(({ remove }) => remove ?? []);
    const revisions = await Promise.all(removed.map((key) => this.#readRevision(key)));
    return revisions.some((revision) => revision <= this.#revision);
  }

  /** Returns Infinity for an absent key, which may have been deleted at any later revision. */
  async #readRevision(key: ByteString, revision = 0): Promise<number> {
    const { kvs } = await this.#kv.range({ key: toBytes(key), revision, keysOnly: true });
    return kvs[0]?.modRevision ?? Infinity;
  }
}
