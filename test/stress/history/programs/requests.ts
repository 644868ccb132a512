import { Compare_CompareResult, Compare_CompareTarget } from '../../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import type { SeededRandom } from '../../../support/seeded-random.js';
import type { CallStep, Fields } from '../../../support/wire/random-program.js';
import { type Truth, textOf } from '../truth.js';

/** `kubernetes` sends only the transactions of an API server, `plain` none at all, and `mixed` everything. */
export type Style = 'kubernetes' | 'plain' | 'mixed';

export const directories = ['/registry/pods/', '/registry/events/', '/app/'] as const;
export const endOf = (directory: string): string => `${directory.slice(0, -1)}0`;

const leases = [1, 2, 3, 4, 5, 6];

/** Draws requests that fit the keys of the truth, or nearly do. */
export class Requests {
  readonly #random: SeededRandom;
  readonly #truth: Truth;
  readonly #style: Style;
  readonly #keysPerDirectory: number;
  /** The share of comparisons with a number that the key never had. */
  readonly #inventedPercent: number;
  readonly #valueBytes: number;
  #count = 0;
  #isCalm = false;

  constructor(random: SeededRandom, truth: Truth, style: Style, valueBytes: number) {
    this.#random = random;
    this.#truth = truth;
    this.#style = style;
    this.#keysPerDirectory = random.pick([2, 5, 20]);
    this.#inventedPercent = random.pick([0, 5, 25]);
    this.#valueBytes = valueBytes;
  }

  /** Returns requests to send at once. Calm stretches give a log without a base revisions to start from. */
  drawRacers(): readonly CallStep[] {
    this.#isCalm = this.#random.chance(this.#isCalm ? 96 : 3);
    return Array.from({ length: this.#isCalm ? 1 : this.#random.pick([1, 1, 1, 2]) }, () => this.#draw());
  }

  #draw(): CallStep {
    const random = this.#random;
    if (this.#isCalm) {
      return this.#update();
    }
    if (random.chance(10)) {
      return this.#lease();
    }
    switch (this.#style === 'mixed' ? random.pick(['kubernetes', 'plain', 'mixed'] as const) : this.#style) {
      case 'kubernetes':
        return { call: 'txn', request: this.#kubernetesTxn() };
      case 'plain':
        return random.chance(75)
          ? { call: 'put', request: this.#put() }
          : { call: 'deleteRange', request: this.#range() };
      default:
        return { call: 'txn', request: this.#txn(2) };
    }
  }

  /** Succeeds, unless etcd refuses it. */
  #update(): CallStep {
    this.#count += 1;
    const value = `value ${this.#count}`.padEnd(this.#valueBytes);
    if (this.#style === 'plain') {
      return { call: 'put', request: { key: `/app/at-rest-${this.#count}`, value } };
    }
    const key = `${this.#random.pick(directories)}${this.#random.below(2)}`;
    const name = Buffer.from(key, 'latin1');
    const last = this.#truth.changes.findLast(({ kv }) => name.equals(kv.key));
    const modRevision = last?.isDeletion === false ? last.kv.modRevision : 0;
    const compare = [{ key, target: Compare_CompareTarget.MOD, modRevision }];
    return { call: 'txn', request: { compare, success: [{ requestPut: { key, value } }] } };
  }

  /** A lease of one second expires during a program. */
  #lease(): CallStep {
    const id = this.#random.pick(leases);
    return this.#random.chance(65)
      ? { call: 'leaseGrant', request: { id, ttl: this.#random.pick([1, 5_000, 5_000]) } }
      : { call: 'leaseRevoke', request: { id } };
  }

  #kubernetesTxn(): Fields {
    const random = this.#random;
    const key = this.#key();
    const modRevision = this.#stateOf(key, 'modRevision');
    const lease = key.includes('events') ? random.pick(leases) : 0;
    const isDeletion = modRevision > 0 && random.chance(25);
    return {
      compare: [{ key, target: Compare_CompareTarget.MOD, modRevision }],
      success: [
        isDeletion
          ? { requestDeleteRange: { key } }
          : { requestPut: { key, value: this.#value(key), lease } },
      ],
      failure: modRevision > 0 ? [{ requestRange: { key } }] : [],
    };
  }

  /** etcd refuses a branch that writes a key twice. */
  #txn(depth: number): Fields {
    const some = (most: number, draw: () => Fields) =>
      Array.from({ length: this.#random.below(most + 1) }, draw);
    return {
      compare: some(2, () => this.#compare()),
      success: some(3, () => this.#operation(depth)),
      failure: some(2, () => this.#operation(depth)),
    };
  }

  #operation(depth: number): Fields {
    const draw = this.#random.below(depth > 0 ? 12 : 10);
    if (draw < 6) {
      return { requestPut: this.#put() };
    }
    if (draw < 8) {
      return { requestDeleteRange: this.#range() };
    }
    // A read of a compacted or future revision fails its whole transaction.
    const revision = this.#random.chance(30) ? this.#random.below(this.#truth.revision + 5) : 0;
    return draw < 10
      ? { requestRange: { ...this.#range(), revision } }
      : { requestTxn: this.#txn(depth - 1) };
  }

  #compare(): Fields {
    const random = this.#random;
    const range = this.#range();
    const key = String(range['key']);
    const { VERSION, CREATE, MOD, VALUE, LEASE } = Compare_CompareTarget;
    const operand = random.pick([
      () => ({ target: VERSION, version: this.#stateOf(key, 'version') }),
      () => ({ target: CREATE, createRevision: this.#stateOf(key, 'createRevision') }),
      () => ({ target: MOD, modRevision: this.#stateOf(key, 'modRevision') }),
      () => ({ target: VALUE, value: textOf(this.#recall(key)?.value ?? new Uint8Array()) }),
      () => ({ target: LEASE, lease: String(this.#recall(key)?.lease ?? 0) }),
    ] as (() => Fields)[])();
    return {
      ...range,
      ...operand,
      result: random.chance(60) ? Compare_CompareResult.EQUAL : random.below(4),
    };
  }

  #put(): Fields {
    const random = this.#random;
    const key = this.#key();
    const value = random.below(1_000) < 3 ? { repeat: 'x', times: 1_573_000 } : this.#value(key);
    return {
      key,
      ...(random.chance(8) ? { ignoreValue: true } : { value }),
      ...(random.chance(8) ? { ignoreLease: true } : { lease: random.chance(25) ? random.pick(leases) : 0 }),
    };
  }

  #range(): Fields {
    const random = this.#random;
    const [key = '', other = ''] = [this.#key(), this.#key()].sort();
    const directory = random.pick(directories);
    return random.chance(75)
      ? { key: random.pick([key, other]) }
      : random.pick([
          { key, rangeEnd: other },
          { key: directory, rangeEnd: endOf(directory) },
        ]);
  }

  #key(): string {
    return `${this.#random.pick(directories)}${this.#random.below(this.#keysPerDirectory)}`;
  }

  /** Some values equal one that the key has, or had. */
  #value(key: string): string {
    this.#count += 1;
    const known = this.#random.chance(15) ? this.#recall(key) : undefined;
    return known === undefined ? `value ${this.#count}`.padEnd(this.#valueBytes) : textOf(known.value);
  }

  #stateOf(key: string, field: 'version' | 'createRevision' | 'modRevision'): number {
    const real = this.#recall(key)?.[field] ?? 0;
    return this.#random.chance(this.#inventedPercent)
      ? Math.max(0, this.#random.pick([real, this.#truth.revision]) + this.#random.below(7) - 3)
      : real;
  }

  /** Returns the present state of a key, or sometimes a stale one. */
  #recall(key: string): KeyValue | undefined {
    const name = Buffer.from(key, 'latin1');
    const changes = this.#truth.changes.filter(({ kv }) => name.equals(kv.key));
    const change = changes.at(this.#random.chance(80) ? -1 : -2 - this.#random.below(3));
    return change?.isDeletion === false ? change.kv : undefined;
  }
}
