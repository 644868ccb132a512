import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CompactionRequest,
  Compare,
  DeleteRangeRequest,
  InternalRaftRequest,
  LeaseGrantRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { databasePath, encodeDatabase, LogFiles, listBuckets } from '../../support/salvage/member-files.js';
import { Model } from '../../support/salvage/model.js';
import { openSalvage } from '../../support/salvage/open-salvage.js';
import { type SeededRandom, seededRandom } from '../../support/seeded-random.js';

const seeds = Number(process.env['ETCDSCOPE_SEEDS'] ?? 200);

/** Applies a request to the model. There are so few keys, values and leases that many repeat, and many are refused. */
function applyRequest(model: Model, random: SeededRandom): Partial<InternalRaftRequest> {
  const key = Buffer.from(`k${random.below(4)}`);
  const id = BigInt(1 + random.below(2));
  const dice = random.below(100);
  if (dice < 8) {
    model.grant(id);
    return { leaseGrant: LeaseGrantRequest.create({ id, ttl: 600 }) };
  }
  if (dice < 13) {
    model.revoke(id);
    return { leaseRevoke: { id } };
  }
  if (dice < 18) {
    model.compact(model.revision);
    return { compaction: CompactionRequest.create({ revision: model.revision }) };
  }
  const requestPut = PutRequest.create({
    key,
    value: Buffer.from(`v${random.below(2)}`),
    lease: dice < 45 ? id : 0n,
  });
  const txn = TxnRequest.create({
    compare: dice < 72 ? [] : [Compare.create({ key, version: 0 })],
    success: [
      RequestOp.create(
        dice < 30 ? { requestDeleteRange: DeleteRangeRequest.create({ key }) } : { requestPut },
      ),
    ],
  });
  model.txn(txn);
  return { txn };
}

test('a restored member whose clients repeat their requests is sound', async (t) => {
  const directory = temporaryDirectory(t);
  const misjudged: number[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) {
    const random = seededRandom(seed);
    const model = new Model();
    const log = new LogFiles(true);
    const write = () =>
      Array.from({ length: random.pick([3, 8, 15, 40]) }, () =>
        InternalRaftRequest.encode(applyRequest(model, random)),
      );
    const writeLogged = () => {
      for (const data of write()) {
        log.append(data);
      }
    };
    write();
    writeLogged();
    const database = await encodeDatabase(listBuckets(model, log.index));
    writeLogged();
    const { salvage, close } = await openSalvage(directory, log.finish().set(databasePath, database));
    await close();
    if (salvage !== undefined) {
      misjudged.push(seed);
    }
  }
  assert.deepEqual(misjudged, []);
});
