/** Random requests: those of Kubernetes, with lost races, and all other kinds. */

import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmRequest,
  AlarmType,
  CompactionRequest,
  Compare,
  DeleteRangeRequest,
  InternalRaftRequest,
  LeaseGrantRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  Compare_CompareResult as Result,
  Compare_CompareTarget as Target,
  TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Model } from './model.js';

type Fields = Partial<InternalRaftRequest>;

export class Workload {
  readonly #model: Model;
  readonly #random: SeededRandom;
  #count = 0;

  constructor(model: Model, random: SeededRandom) {
    this.#model = model;
    this.#random = random;
  }

  /** Applies a request to the model. @returns the data of its entry */
  next(): Uint8Array {
    this.#count += 1;
    const dice = this.#random.below(100);
    const isRare = this.#model.isFull ? dice < 40 : dice < 10;
    const fields = isRare ? this.#rare(dice) : this.#write(dice);
    return InternalRaftRequest.encode({
      ...fields,
      header: { id: BigInt(this.#count), username: '', authRevision: 0 },
    });
  }

  #rare(dice: number): Fields {
    const model = this.#model;
    if (model.isFull || (dice === 0 && this.#random.chance(30))) {
      model.isFull = !model.isFull;
      const action = model.isFull ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE;
      return { alarm: AlarmRequest.create({ action, memberID: 1n, alarm: AlarmType.NOSPACE }) };
    }
    const revision = model.revision - this.#random.below(30);
    if (dice === 1 && revision > Math.max(1, model.compacted)) {
      model.compact(revision);
      return { compaction: CompactionRequest.create({ revision }) };
    }
    if (dice < 5 && model.leases.size > 0) {
      const id = this.#random.pick([...model.leases]);
      model.revoke(id);
      return { leaseRevoke: { id } };
    }
    model.grant(BigInt(this.#count));
    return { leaseGrant: LeaseGrantRequest.create({ id: BigInt(this.#count), ttl: 600 }) };
  }

  #write(dice: number): Fields {
    const key = this.#key();
    const txn =
      dice < 30
        ? TxnRequest.create({ success: [this.#operation(key)] })
        : dice < 90
          ? this.#update(key)
          : this.#mixed(key);
    this.#model.txn(txn);
    const { requestPut: put, requestDeleteRange: deleteRange } = txn.success[0] ?? {};
    return dice < 30 ? { ...(put && { put }), ...(deleteRange && { deleteRange }) } : { txn };
  }

  #update(key: Buffer): TxnRequest {
    const current = this.#model.keys.get(key.toString());
    const modRevision = this.#random.chance(90)
      ? (current?.modRevision ?? 0)
      : (current?.createRevision ?? 2) - 1;
    const deletes = modRevision > 0 && this.#random.chance(20);
    return TxnRequest.create({
      compare: [Compare.create({ key, target: Target.MOD, modRevision })],
      success: [
        deletes
          ? RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key }) })
          : this.#put(key),
      ],
      failure: [RequestOp.create({ requestRange: RangeRequest.create({ key }) })],
    });
  }

  /** As etcd demands, no key is written twice. */
  #mixed(key: Buffer): TxnRequest {
    const compare = () =>
      this.#random.pick([
        Compare.create({
          key: this.#key(),
          target: Target.VERSION,
          result: Result.GREATER,
          version: this.#random.below(3),
        }),
        Compare.create({ key: this.#key(), target: Target.VALUE, value: Buffer.from('same') }),
      ]);
    const other = (name: string) => this.#put(Buffer.from(`/other/${name}${this.#random.below(5)}`));
    const nested = TxnRequest.create({ compare: [compare()], success: [other('b')], failure: [] });
    return TxnRequest.create({
      compare: [compare()],
      success: [this.#operation(key), other('a')],
      failure: [
        RequestOp.create({ requestTxn: nested }),
        ...(this.#random.chance(50) ? [this.#operation(key)] : []),
      ],
    });
  }

  #operation(key: Buffer): RequestOp {
    if (this.#random.chance(80)) {
      return this.#put(key);
    }
    const rangeEnd = Buffer.from(this.#random.chance(30) ? `${key}~` : '');
    return RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key, rangeEnd }) });
  }

  #put(key: Buffer): RequestOp {
    const random = this.#random;
    const lease = random.chance(20) ? random.pick([...this.#model.leases, 999_999n]) : 0n;
    const ignoreValue = random.chance(3);
    const length = random.chance(3) ? 5_000 + random.below(5_000) : random.below(400);
    const value = random.chance(10) ? 'same' : `${this.#count} `.padEnd(length, `${this.#count},`);
    return RequestOp.create({
      requestPut: PutRequest.create({
        key,
        lease,
        ignoreValue,
        value: Buffer.from(ignoreValue ? '' : value),
      }),
    });
  }

  #key(): Buffer {
    return Buffer.from(`/app/${this.#random.below(4)}/${this.#random.below(30)}`);
  }
}
