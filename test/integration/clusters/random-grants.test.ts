import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Permission } from '../../../proto/generated/authpb.js';
import { prepareWrite } from '../../../source/actions/edit/prepare-write.js';
import { prefixEnd, rangeEnd, toBytes } from '../../../source/base/bytes/byte-string.js';
import type { EtcdClient, KvApi } from '../../../source/etcd/client/api.js';
import { isDenied } from '../../../source/etcd/client/read-failure.js';
import { RangeBatch } from '../../../source/etcd/ranges/range-batch.js';
import { Budget, ratesFor } from '../../../source/keyspace/tree/budget.js';
import { DirectoryListing } from '../../../source/keyspace/tree/listing.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';

const rounds = Number(process.env['ETCDSCOPE_SEEDS'] ?? 10);

function drawKey(random: SeededRandom, partsMax: number): string {
  const parts = ['/', '/', 'a', 'a/', 'test1', '.1', '0', '\0', '\xff'];
  return Array.from({ length: 1 + random.below(partsMax) }, () => random.pick(parts)).join('');
}

function drawPermission(random: SeededRandom, keys: readonly string[]): Permission {
  const [from = '', to = ''] = [drawKey(random, 2), drawKey(random, 3)].sort();
  const [key, end] = random.pick([
    [from, rangeEnd(prefixEnd(from))],
    [to, rangeEnd(prefixEnd(to))],
    [from, toBytes(from === to ? '' : to)],
    [to, toBytes('\0')],
    [random.pick(keys), toBytes('')],
  ] as const);
  return Permission.create({ permType: random.pick([0, 1, 2]), key: toBytes(key), rangeEnd: end });
}

const isAllowed = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
    (error: unknown) => (isDenied(error) ? false : Promise.reject(error)),
  );

/** Returns the keys below a directory as the tree finds them, and checks each count on the way. */
async function listKeys(kv: KvApi, prefix: string): Promise<readonly string[]> {
  const budget = new Budget(ratesFor({ isPrivate: true }), { nowMs: Date.now, sleep: async () => {} });
  const listing = new DirectoryListing(
    { prefix, separator: '/', skipsDenied: true },
    { range: kv.range, batch: new RangeBatch(kv), budget, nowMs: Date.now },
  );
  const keys: string[] = [];
  while (!listing.done) {
    for (const found of await listing.readDiscoveries()) {
      if (found.kind === 'leaf') {
        keys.push(found.found.key);
      } else if (found.kind === 'directory') {
        keys.push(...(await listKeys(kv, found.path)));
      }
      if (found.kind !== 'leaf' && found.count !== undefined) {
        assert.equal(found.count, keys.filter((key) => key.startsWith(found.path)).length);
      }
    }
  }
  return keys;
}

async function createUser(
  t: TestContext,
  root: EtcdClient,
  name: string,
  permissions: readonly Permission[],
): Promise<EtcdClient> {
  await root.auth.userAdd({ name, password: 'x' });
  for (const [index, permission] of permissions.entries()) {
    const role = `${name}-${index}`;
    await root.auth.roleAdd(role);
    await root.auth.roleGrantPermission(role, permission);
    await root.auth.userGrantRole(name, role);
  }
  return connect(t, { endpoints: root.endpoints, user: { name, password: 'x' } });
}

for (const version of chooseVersions(['3.4', '3.6', '3.7'])) {
  test(`etcd ${version}: with random grants, the tree and the plans allow what etcd allows`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, auth: { rootPassword: 'x' }, flags: ['--bcrypt-cost=4'] });
    t.after(etcd.stop);
    const root = connect(t, { endpoints: etcd.endpoints, user: { name: 'root', password: 'x' } });
    const seed = testSeed();
    t.diagnostic(`TEST_SEED=${seed}`);
    const random = seededRandom(seed);
    const keys = [...new Set(Array.from({ length: 30 }, () => drawKey(random, 5)))].sort();
    await Promise.all(keys.map((key) => root.kv.put({ key: toBytes(key) })));
    for (let round = 0; round < rounds; round += 1) {
      const permissions = Array.from({ length: 1 + random.below(5) }, () => drawPermission(random, keys));
      const client = await createUser(t, root, `u${round}`, permissions);
      const askEtcd = async (call: (key: Uint8Array) => Promise<unknown>) => {
        const allowed = await Promise.all(keys.map((key) => isAllowed(call(toBytes(key)))));
        return keys.filter((_, index) => allowed[index]);
      };
      const readable = await askEtcd((key) => client.kv.range({ key }, { unexplained: true }));
      const writable = await askEtcd((key) => client.kv.put({ key }, { unexplained: true }));
      const where = `TEST_SEED=${seed}, round ${round}`;
      assert.deepEqual(await listKeys(client.kv, ''), readable, where);
      for (const key of [writable, readable, keys].flatMap(
        (some) => some.at(random.below(some.length)) ?? [],
      )) {
        const planned = await prepareWrite(
          { client, nowMs: Date.now },
          {
            change: 'delete',
            key: toBytes(key),
            value: undefined,
            expected: undefined,
            lease: 'keep',
            bypasses: false,
          },
          'test',
        );
        const isChangeable = readable.includes(key) && writable.includes(key);
        assert.equal(planned.kind, isChangeable ? 'plan' : 'refused', `${where}, ${JSON.stringify(key)}`);
      }
    }
  });
}
