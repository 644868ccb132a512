/** Random requests: those of Kubernetes, and all that mislead a reader of the log. */

import { Permission_Type as PermissionType } from '../../../../../proto/generated/authpb.js';
import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmType,
  AuthUserAddRequest,
  Compare,
  DeleteRangeRequest,
  type InternalRaftRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  Compare_CompareResult as Result,
  Compare_CompareTarget as Target,
  TxnRequest,
} from '../../../../../proto/generated/etcdserverpb.js';
import type { SeededRandom } from '../../../../support/seeded-random.js';
import type { RecordedCluster } from './recorded-cluster.js';

/** All but `keys` are percentages. The rest of the requests are guarded writes, as Kubernetes sends them. */
export interface Habits {
  readonly keys: number;
  readonly plain: number;
  readonly transactions: number;
  readonly leases: number;
  readonly alarms: number;
  readonly users: number;
  /** The last requests are sent again. */
  readonly repeats: number;
  /** A share of the guards. */
  readonly stale: number;
  readonly invented: number;
  /** A share of the puts. */
  readonly sameValues: number;
  /** A share of the grants. etcd chooses the ids of the others. */
  readonly ownLeaseIds: number;
}

export const kubernetesHabits: Habits = {
  keys: 60,
  plain: 0,
  transactions: 0,
  leases: 2,
  alarms: 0,
  users: 0,
  repeats: 0,
  stale: 5,
  invented: 0,
  sameValues: 0,
  ownLeaseIds: 0,
};

export const drawHabits = ({ pick }: SeededRandom): Habits => ({
  keys: pick([1, 3, 10, 40]),
  plain: pick([0, 0, 5, 30, 80]),
  transactions: pick([0, 0, 3, 30]),
  leases: pick([0, 3, 15]),
  alarms: pick([0, 0, 2]),
  users: pick([0, 0, 3]),
  repeats: pick([0, 1, 5]),
  stale: pick([0, 5, 40]),
  invented: pick([0, 5, 40]),
  sameValues: pick([0, 20, 100]),
  ownLeaseIds: pick([0, 100]),
});

type Fields = Partial<InternalRaftRequest>;

export class Clients {
  readonly #cluster: RecordedCluster;
  readonly #random: SeededRandom;
  readonly #habits: Habits;
  readonly #sent: Fields[] = [];
  /** By index. */
  readonly #isRerun: boolean[] = [];
  readonly #leases: bigint[] = [];
  readonly #seenRevisions = new Map<string, number[]>();
  #id = 1n << 50n;

  constructor(cluster: RecordedCluster, random: SeededRandom, habits: Habits) {
    this.#cluster = cluster;
    this.#random = random;
    this.#habits = habits;
    if (habits.users > 0) {
      for (const name of ['root', 'ann']) {
        this.#send({ authUserAdd: AuthUserAddRequest.create({ name, options: { noPassword: true } }) });
        this.#send({ authRoleAdd: { name } });
        this.#send({ authUserGrantRole: { user: name, role: name } });
      }
    }
  }

  send(count: number): void {
    const { chance, below } = this.#random;
    for (let left = count; left > 0; left -= 1) {
      const isRepeat = chance(this.#habits.repeats);
      for (const fields of isRepeat ? this.#sent.slice(-1 - below(25)) : [this.#draw()]) {
        this.#send(fields);
        this.#isRerun[this.#cluster.entries.length] = isRepeat;
      }
    }
  }

  /**
   * Draws the first index of a log without a beginning. Nothing can tell a log that begins with a long, failed rerun
   * from one that begins with the first run, so docs/internals/history-solver.md states that as an assumption.
   * That also holds if the log has the last writes of the first run: they would have failed before the others.
   */
  drawCut(): number {
    const { entries, revisionAfter } = this.#cluster;
    const countFailedReruns = (first: number) =>
      this.#isRerun.filter(
        (is, index) =>
          is &&
          index >= first &&
          revisionAfter[index] === revisionAfter[index - 1] &&
          (revisionAfter[index] ?? 0) <= (revisionAfter[first - 1] ?? 0) + 5,
      ).length;
    let index = 2 + this.#random.below(entries.length);
    while (countFailedReruns(index) > 5) {
      index += 1;
    }
    // Such a rerun must not follow later either.
    if (this.#cluster.revision <= (revisionAfter[index - 1] ?? 0) + 5) {
      this.#sent.length = 0;
    }
    return index;
  }

  #send(fields: Fields): void {
    const { chance, pick } = this.#random;
    const username = this.#habits.users > 0 ? pick(['root', 'root', 'root', 'ann', 'ann', '']) : 'apiserver';
    const authRevision =
      username === '' ? 0 : this.#cluster.state.auth.revision - Number(chance(this.#habits.users));
    this.#id += 1n;
    this.#cluster.apply({ ...fields, header: { id: this.#id, username, authRevision } });
    // etcd never chooses the id of a lease twice.
    if (fields.leaseGrant === undefined || fields.leaseGrant.id < 100n) {
      this.#sent.push(fields);
    }
  }

  #draw(): Fields {
    const { chance, below, pick } = this.#random;
    const { alarms, users, leases, plain, transactions } = this.#habits;
    const [raised] = this.#cluster.state.alarms.list(AlarmType.NONE);
    if (raised !== undefined && chance(8)) {
      return { alarm: { ...raised, action: AlarmAction.DEACTIVATE } };
    }
    if (raised === undefined && chance(alarms)) {
      const alarm = pick([AlarmType.NOSPACE, AlarmType.NOSPACE, AlarmType.CORRUPT]);
      return { alarm: { action: AlarmAction.ACTIVATE, memberID: 1n, alarm } };
    }
    if (chance(2)) {
      return { compaction: { revision: this.#cluster.revision + 2 - below(20), physical: false } };
    }
    if (chance(users)) {
      return this.#changeUsers();
    }
    if (chance(leases)) {
      return this.#changeLeases();
    }
    if (chance(plain) && chance(2)) {
      return { deleteRange: DeleteRangeRequest.create({ key: Buffer.of(0), rangeEnd: Buffer.of(0) }) };
    }
    if (chance(plain)) {
      const { requestPut: put, requestDeleteRange: deleteRange } = this.#write(this.#key(), true);
      return { put, deleteRange };
    }
    return { txn: chance(transactions) ? this.#transaction(new Set(), 0) : this.#guarded() };
  }

  #changeUsers(): Fields {
    const { pick } = this.#random;
    const range = { key: Buffer.from(`/${pick([0, 1])}`), rangeEnd: Buffer.from('/2') };
    const permType = pick([PermissionType.READWRITE, PermissionType.READWRITE, PermissionType.WRITE]);
    return pick<Fields>([
      { authEnable: {} },
      { authEnable: {} },
      { authDisable: {} },
      { authRoleGrantPermission: { name: 'ann', perm: { ...range, permType } } },
      { authRoleRevokePermission: { role: 'ann', ...range } },
    ]);
  }

  #changeLeases(): Fields {
    const { chance, below } = this.#random;
    if (this.#leases.length > 1 && chance(50)) {
      const at = below(this.#leases.length - 1);
      return { leaseRevoke: { id: (chance(90) ? this.#leases.splice(at, 1)[0] : this.#leases[at]) ?? 0n } };
    }
    this.#id += 1n;
    const id = chance(this.#habits.ownLeaseIds) ? BigInt(1 + below(4)) : this.#id;
    this.#leases.push(id);
    return { leaseGrant: { id, ttl: 600 } };
  }

  #guarded(): TxnRequest {
    const { chance, below, pick } = this.#random;
    const key = this.#key();
    const current = this.#cluster.keys.get(key.toString())?.modRevision ?? 0;
    const seen = [...(this.#seenRevisions.get(key.toString()) ?? []), current].slice(-4);
    this.#seenRevisions.set(key.toString(), seen);
    const invented = pick([current, this.#cluster.revision]) + 2 - below(5);
    const modRevision = chance(this.#habits.invented)
      ? invented
      : chance(this.#habits.stale)
        ? pick(seen)
        : current;
    const write = this.#write(key, false);
    return TxnRequest.create({
      compare: [Compare.create({ key, target: Target.MOD, modRevision })],
      success: [modRevision === 0 ? this.#put(key, false) : write],
      failure: [RequestOp.create({ requestRange: RangeRequest.create({ key }) })],
    });
  }

  /**
   * As etcd demands, no key is put twice. A deletion to the end of the keyspace may overlap with a put, but not with one
   * that keeps the value: etcd 3.4 to 3.7 panic at that.
   */
  #transaction(written: Set<string>, depth: number): TxnRequest {
    const { chance, below } = this.#random;
    const operation = (): RequestOp[] => {
      const key = this.#key();
      if (depth < 2 && chance(15)) {
        return [RequestOp.create({ requestTxn: this.#transaction(written, depth + 1) })];
      }
      if (chance(10)) {
        const revision = this.#cluster.revision + 2 - below(25);
        return [RequestOp.create({ requestRange: RangeRequest.create({ key, revision }) })];
      }
      if (chance(1)) {
        written.add('to the end');
        return [
          RequestOp.create({
            requestDeleteRange: DeleteRangeRequest.create({ key, rangeEnd: Buffer.of(0) }),
          }),
        ];
      }
      const isFree = written.size < written.add(key.toString()).size;
      return isFree ? [this.#write(key, depth === 0 && chance(30) && !written.has('to the end'))] : [];
    };
    const some = <T>(most: number, make: () => T[]) => Array.from({ length: below(most + 1) }, make).flat();
    return {
      compare: some(2, () => [this.#compare()]),
      success: some(3, operation),
      failure: some(2, operation),
    };
  }

  #compare(): Compare {
    const { chance, below, pick } = this.#random;
    const key = this.#key();
    const kv = this.#cluster.keys.get(key.toString());
    const near = (number = 0) => (chance(20) ? 0 : number + (chance(70) ? 0 : 1 - below(3)));
    return Compare.create({
      key,
      rangeEnd: Buffer.from(chance(15) ? `${key}~` : ''),
      result: pick([Result.EQUAL, Result.EQUAL, Result.GREATER, Result.LESS, Result.NOT_EQUAL]),
      ...pick<Partial<Compare>>([
        { target: Target.MOD, modRevision: near(kv?.modRevision) },
        { target: Target.CREATE, createRevision: near(kv?.createRevision) },
        { target: Target.VERSION, version: near(kv?.version) },
        { target: Target.LEASE, lease: chance(70) ? (kv?.lease ?? 0n) : 1n },
        { target: Target.VALUE, value: (chance(70) && kv?.value) || Buffer.from('same 0') },
      ]),
    });
  }

  #write(key: Buffer, isExotic: boolean): RequestOp {
    const { chance } = this.#random;
    const rangeEnd = Buffer.from(isExotic && chance(30) ? `${key}~` : '');
    return chance(85)
      ? this.#put(key, isExotic)
      : RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key, rangeEnd }) });
  }

  #put(key: Buffer, isExotic: boolean): RequestOp {
    const { chance, below, pick } = this.#random;
    const ignoreValue = isExotic && chance(5);
    const ignoreLease = isExotic && chance(5);
    const leases = isExotic ? [...this.#leases, 3n] : this.#leases.slice(-1);
    const lease =
      !ignoreLease && leases.length > 0 && chance(5 * Math.min(this.#habits.leases, 8)) ? pick(leases) : 0n;
    // An API server invents no guards.
    const unique = `${this.#habits.invented === 0 ? 'k8s\0' : ''}${this.#id}`;
    const value = Buffer.from(
      ignoreValue ? '' : chance(this.#habits.sameValues) ? `same ${below(2)}` : unique,
    );
    return RequestOp.create({
      requestPut: PutRequest.create({ key, value, lease, ignoreValue, ignoreLease }),
    });
  }

  #key(): Buffer {
    return Buffer.from(`/${this.#random.below(this.#habits.keys)}`);
  }
}
