import { isDeepStrictEqual } from 'node:util';
import { toBytes } from '../../base/bytes/byte-string.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { UnreadableRangeError } from '../../etcd/ranges/range-ports.js';
import { KindScan, type KnownValue, type ReadSpan } from './kind-scan.js';
import { isPlain, isReadWhole, type KindStorage, type StorageSurvey } from './kind-storage.js';
import { KindTally } from './kind-tally.js';
import { type CountedKind, type CountedKinds, type RegistryPorts, readTypes } from './read-types.js';

/**
 * A survey ends when one of these is spent, but not before it has read the first values of every kind. A sample of one
 * kind would not do, because one unreadable value breaks the list of its kind.
 */
export interface SurveyBudget {
  readonly values: number;
  readonly bytes: number;
  /** In a small registry, this limits only the wait for a KMS. */
  readonly ms: number;
}

/** A registry of up to this many objects is read whole, however slow the host is. */
export const smallRegistryMax = 10_000;

const endless = Number.POSITIVE_INFINITY;
export const unlimitedBudget: SurveyBudget = { values: endless, bytes: endless, ms: endless };

/** Each value of a KMS v1 costs a request to the KMS, so it counts as this many values. */
const kmsV1Weight = 100;

const kindsAtOnce = 4;

/** Longest run before the survey yields to the event loop. */
const sliceMs = 5;

interface KindReading {
  readonly kind: CountedKind;
  readonly scan: KindScan;
  readonly tally: KindTally;
  /** The share of the budget that went to this kind. */
  spent: number;
  isCut: boolean;
  problem: string | undefined;
}

/**
 * Reads and judges the values of a registry, in rounds of pages. Each round takes the kinds that have cost least so
 * far: small kinds are read whole, and the large kinds share the rest of the budget evenly. The budget is checked between
 * rounds, so the result does not depend on the order of the responses.
 * @param known values that the caller has read; they are not requested again
 * @param unchanged kinds of an earlier survey that nobody has written since
 */
export async function surveyStorage(
  counted: CountedKinds,
  budget: SurveyBudget,
  ports: RegistryPorts,
  known: readonly ReadSpan[] = [],
  unchanged: readonly KindStorage[] = [],
): Promise<StorageSurvey> {
  const { root } = ports;
  const { origin, entries } = ports.keyring;
  const types = await readTypes(counted, ports);
  const reusable = unchanged.filter((kind) => isReusable(kind, ports));
  const results = new Map(reusable.map((kind) => [kind.directory, kind]));
  const unread = counted.kinds.filter(({ directory, count }) => results.get(directory)?.count !== count);
  for (const kind of await new Surveyor({ ...counted, kinds: unread }, budget, ports, known).readKinds()) {
    results.set(kind.directory, kind);
  }
  const kinds = counted.kinds.flatMap(({ directory }) => results.get(directory) ?? []);
  return { root, revision: counted.revision, kinds, types, keyring: { origin, entries } };
}

const findKeys = (
  { largest, directory }: Pick<KindStorage, 'largest' | 'directory'>,
  { keyring, root }: RegistryPorts,
) => keyring.keysFor(toBytes(largest[0]?.key ?? root + directory));

/** A KMS can fail, and the configured keys can change, without any write. */
const isReusable = (kind: KindStorage, ports: RegistryPorts): boolean =>
  isReadWhole(kind) && kind.protections.every(isPlain) && isDeepStrictEqual(kind.keys, findKeys(kind, ports));

class Surveyor {
  readonly #budget: SurveyBudget;
  readonly #ports: RegistryPorts;
  readonly #readings: readonly KindReading[];
  readonly #endMs: number;
  readonly #total: number;
  readonly #spent = { read: 0, values: 0, bytes: 0 };

  constructor(
    { kinds, revision }: CountedKinds,
    budget: SurveyBudget,
    ports: RegistryPorts,
    known: readonly ReadSpan[],
  ) {
    const { root, pastRevision } = ports;
    const start = { revision, isPast: pastRevision !== undefined, withValues: true, isOnDemand: true };
    this.#budget = budget;
    this.#ports = ports;
    this.#endMs = ports.nowMs() + budget.ms;
    this.#total = kinds.reduce((sum, { count }) => sum + count, 0);
    this.#readings = kinds.map((kind) => ({
      kind,
      scan: new KindScan({ ...start, prefix: root + kind.directory }, known, ports),
      tally: new KindTally(ports, root + kind.directory, Math.min(kind.count, budget.values)),
      spent: 0,
      isCut: false,
      problem: undefined,
    }));
  }

  async readKinds(): Promise<readonly KindStorage[]> {
    for (let round = this.#chooseRound(); round.length > 0; round = this.#chooseRound()) {
      await Promise.all(round.map((reading) => this.#readPage(reading)));
    }
    return this.#readings.map(({ kind, scan, tally, isCut, problem }) => {
      const { facts } = tally;
      const count = scan.done && !isCut && scan.isShifted ? facts.read : kind.count;
      const keys = findKeys({ ...kind, ...facts }, this.#ports);
      return { ...kind, ...facts, count, problem, keys };
    });
  }

  get #isLate(): boolean {
    return this.#ports.nowMs() >= this.#endMs;
  }

  get #isSpent(): boolean {
    const { values, bytes } = this.#budget;
    return (
      this.#spent.values >= values ||
      this.#spent.bytes >= bytes ||
      (this.#total > smallRegistryMax && this.#isLate)
    );
  }

  #chooseRound(): readonly KindReading[] {
    const isSpent = this.#isSpent;
    return this.#readings
      .filter(({ scan, isCut, problem }) => !scan.done && !isCut && problem === undefined)
      .filter(({ scan }) => !isSpent || scan.scanned === 0)
      .toSorted((one, other) => one.spent - other.spent)
      .slice(0, kindsAtOnce);
  }

  async #readPage(reading: KindReading): Promise<void> {
    const { signal, progress } = this.#ports;
    try {
      await this.#addValues(reading, await reading.scan.next(signal));
    } catch (error) {
      if (
        signal?.aborted === true ||
        !(error instanceof EtcdError || error instanceof UnreadableRangeError)
      ) {
        throw error;
      }
      reading.problem = error.message;
    }
    progress?.({ kind: 'reading', keys: this.#spent.read, of: this.#total, bytes: this.#spent.bytes });
  }

  async #addValues(reading: KindReading, page: readonly KnownValue[]): Promise<void> {
    const { keyring, signal, pause } = this.#ports;
    let untilMs = this.#ports.nowMs() + sliceMs;
    for (const [index, { key, value = new Uint8Array() }] of page.entries()) {
      const result = keyring.decrypt(toBytes(key), value);
      const decryption = result instanceof Promise ? await result : result;
      reading.tally.add(key, value, decryption);
      const isKmsV1 = decryption.kind !== 'plain' && decryption.provider === 'kms v1';
      this.#spend(reading, isKmsV1 ? kmsV1Weight : 1, value.length);
      if (this.#ports.nowMs() < untilMs) {
        continue;
      }
      await pause?.();
      signal?.throwIfAborted();
      untilMs = this.#ports.nowMs() + sliceMs;
      // A slow KMS must not hold the survey for a whole page.
      if (result instanceof Promise && index < page.length - 1 && (this.#isSpent || this.#isLate)) {
        reading.isCut = true;
        return;
      }
    }
  }

  #spend(reading: KindReading, values: number, bytes: number): void {
    this.#spent.read += 1;
    this.#spent.values += values;
    this.#spent.bytes += bytes;
    reading.spent += Math.max(values / this.#budget.values, bytes / this.#budget.bytes);
  }
}
