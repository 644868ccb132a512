/** The requests of Patroni (dcs/etcd3.py), and of the locks, elections and STM of etcd's clientv3/concurrency. */

import { Compare_CompareResult, Compare_CompareTarget } from '../../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import type { SeededRandom } from '../../../support/seeded-random.js';
import type { CallStep, Fields } from '../../../support/wire/random-program.js';
import { type Truth, textOf } from '../truth.js';

const { CREATE, MOD, VALUE } = Compare_CompareTarget;
const clients = [0, 1, 2];
const leaderKey = '/app/db/leader';

const txn = (compare: Fields[], success: Fields[], failure: Fields[] = []): CallStep => ({
  call: 'txn',
  request: { compare, success, failure },
});

const create = (put: Fields & { readonly key: string }, failure: Fields[] = []): CallStep =>
  txn([{ key: put.key, target: CREATE, createRevision: 0 }], [{ requestPut: put }], failure);

export class Recipes {
  readonly #random: SeededRandom;
  readonly #truth: Truth;
  readonly #valueBytes: number;
  /** By client: the lease of its session. */
  readonly #leases = new Map<number, number>();
  #count = 0;

  constructor(random: SeededRandom, truth: Truth, valueBytes: number) {
    this.#random = random;
    this.#truth = truth;
    this.#valueBytes = valueBytes;
  }

  /** Returns requests to send at once. Racers follow the same recipe, and have read the same state. */
  drawRacers(): readonly CallStep[] {
    const random = this.#random;
    const recipe = random.pick([this.#report, this.#report, this.#lead, this.#lock, this.#transfer]);
    const racers = random.chance(15) ? clients : [random.pick(clients)];
    return racers.map((client) => {
      const lease = this.#leases.get(client);
      return lease === undefined || random.chance(3)
        ? this.#changeSession(client, lease)
        : recipe.call(this, client, lease);
    });
  }

  /** A session with a lease of one second expires while its client still writes. */
  #changeSession(client: number, lease: number | undefined): CallStep {
    if (lease !== undefined) {
      this.#leases.delete(client);
      return { call: 'leaseRevoke', request: { id: lease } };
    }
    this.#count += 1;
    this.#leases.set(client, this.#count);
    return { call: 'leaseGrant', request: { id: this.#count, ttl: this.#random.chance(15) ? 1 : 5_000 } };
  }

  #report(client: number, lease: number): CallStep {
    const value = this.#value();
    const sync = '/app/db/sync';
    return this.#random.pick<CallStep>([
      { call: 'put', request: { key: `/app/db/members/${client}`, value, lease } },
      { call: 'put', request: { key: '/app/db/status', value } },
      txn([this.#isUnchanged(sync)], [{ requestPut: { key: sync, value } }]),
    ]);
  }

  #lead(client: number, lease: number): CallStep {
    const put = { key: leaderKey, value: `node ${client}`, lease };
    const leader = this.#read(leaderKey);
    if (leader === undefined || textOf(leader.value) !== put.value) {
      return create(put);
    }
    return this.#random.chance(50)
      ? txn([this.#isUnchanged(leaderKey)], [{ requestDeleteRange: { key: leaderKey } }])
      : txn(
          [{ key: leaderKey, target: VALUE, value: put.value }],
          [{ requestPut: put }],
          [{ requestTxn: create(put).request }],
        );
  }

  /** Asks for a lock, proclaims a value, resigns or unlocks. */
  #lock(_client: number, lease: number): CallStep {
    const key = `/app/lock/${lease}`;
    const createRevision = this.#read(key)?.createRevision;
    if (createRevision === undefined) {
      return create({ key, lease }, [{ requestRange: { key } }]);
    }
    const isOwner = [{ key, target: CREATE, createRevision }];
    return this.#random.pick<CallStep>([
      txn(isOwner, [{ requestPut: { key, value: this.#value(), lease } }]),
      txn(isOwner, [{ requestDeleteRange: { key } }]),
      { call: 'deleteRange', request: { key } },
    ]);
  }

  #transfer(): CallStep {
    const first = this.#random.below(4);
    const keys = [first, (first + 1) % 4].map((account) => `/app/accounts/${account}`);
    const isOlder = {
      target: MOD,
      result: Compare_CompareResult.LESS,
      modRevision: this.#truth.revision + 1,
    };
    return txn(
      [...keys.map((key) => this.#isUnchanged(key)), ...keys.map((key) => ({ key, ...isOlder }))],
      keys.map((key) => ({ requestPut: { key, value: this.#value() } })),
      keys.map((key) => ({ requestRange: { key } })),
    );
  }

  #isUnchanged(key: string): Fields {
    return { key, target: MOD, modRevision: this.#read(key)?.modRevision ?? 0 };
  }

  #read(key: string): KeyValue | undefined {
    const change = this.#truth.changes.findLast(({ kv }) => textOf(kv.key) === key);
    return change?.isDeletion === false ? change.kv : undefined;
  }

  #value(): string {
    this.#count += 1;
    return `value ${this.#count}`.padEnd(this.#valueBytes);
  }
}
