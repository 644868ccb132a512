import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';
import { scaleRounds } from '../../support/rounds.js';
import { type SeededRandom, seededRandom } from '../../support/seeded-random.js';
import { test } from '../../support/untimed-test.js';

const writers = 50;

async function write(
  { kv }: EtcdClient,
  count: number,
  describe: (index: number) => readonly [key: string, bytes: number],
): Promise<void> {
  for (let first = 0; first < count; first += writers) {
    const puts = Array.from({ length: Math.min(writers, count - first) }, (_, each) =>
      describe(first + each),
    );
    await Promise.all(
      puts.map(([key, bytes]) => kv.put({ key: Buffer.from(key), value: randomBytes(bytes) })),
    );
  }
}

async function deleteMany(client: EtcdClient): Promise<void> {
  await write(client, 300, (index) => [`/config/${index}`, 3_000]);
  await write(client, 3_000, (index) => [`/jobs/${index}`, 5_000 + (index % 7) * 1_000]);
  await client.kv.deleteRange({ key: Buffer.from('/jobs/'), rangeEnd: Buffer.from('/jobs0') });
}

/** Five in ten writes renew a lease, three update a pod, one updates a node, and one creates an event. */
function describeChurn(index: number): readonly [string, number] {
  const [kind, round] = [index % 10, Math.floor(index / 10)];
  if (kind < 5) {
    return [`/registry/leases/kube-node-lease/node-${round % 40}`, 480];
  }
  if (kind < 8) {
    const pod = (round * 3 + kind) % 500;
    return [`/registry/pods/team-${pod % 8}/web-${pod}`, 2_500 + ((pod * 37) % 5_000)];
  }
  return kind === 8
    ? [`/registry/minions/node-${round % 40}`, 9_000]
    : [`/registry/events/team-${round % 8}/web.${round}`, 500 + (round % 300)];
}

const cases: readonly {
  readonly name: string;
  readonly flags?: readonly string[];
  readonly fill: (client: EtcdClient) => Promise<void>;
  readonly keepsMost?: true;
}[] = [
  { name: 'one busy key', fill: (client) => write(client, 2_000, () => ['/state', 15_000]) },
  {
    name: 'a few large values among many small values',
    fill: async (client) => {
      await write(client, 3_000, (index) => [`/objects/${index}`, index % 331 === 7 ? 1e6 : 100]);
      await write(client, 400, () => ['/leader', 40]);
    },
  },
  { name: 'a mass deletion in the kept history', fill: deleteMany, keepsMost: true },
  { name: 'a mass deletion, with --keep 0', fill: deleteMany, flags: ['--keep', '0'] },
  {
    name: 'a mass deletion before many small writes',
    fill: async (client) => {
      await deleteMany(client);
      await write(client, 1_000, () => ['/leader', 40]);
    },
  },
  {
    name: 'the churn of Kubernetes',
    fill: async (client) => {
      await write(client, 12_000, describeChurn);
      await client.kv.compact({ revision: 4_000, physical: true });
      await write(client, 2_000, (index) => describeChurn(12_000 + index));
    },
  },
];

interface Plan {
  readonly space: { readonly dbSizeBytesAfterMin: number; readonly dbSizeBytesAfterMax: number };
  readonly checks: readonly { readonly text: string }[];
}

for (const version of chooseVersions(etcdVersions)) {
  for (const { name, fill, flags = [], keepsMost = false } of cases) {
    test(`etcd ${version}: reclaim estimates the size after ${name} within 25 %`, async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const etcd = await startEtcd({ version, members: 1 });
      t.after(etcd.stop);
      const client = connect(t, { endpoints: etcd.endpoints });
      await fill(client);
      const env = { XDG_STATE_HOME: await emptyFolder(t) };
      const words = [
        'reclaim',
        '--no-snapshot',
        ...flags,
        '-w',
        'json',
        '--endpoints',
        etcd.endpoints.join(),
      ];
      const dry = await runProgram([...words, '--dry-run'], { env });
      assert.equal(dry.code, 0, dry.stderr);
      const { space, checks } = JSON.parse(dry.stdout) as Plan;
      const done = await runProgram([...words, '--yes'], { env });
      assert.equal(done.code, 0, done.stderr);
      const { dbSize } = await client.maintenance.status();
      const figures = `${JSON.stringify(space)}, result ${dbSize}`;
      t.diagnostic(figures);
      const middle = (space.dbSizeBytesAfterMin + space.dbSizeBytesAfterMax) / 2;
      assert.ok(Math.abs(middle - dbSize) <= dbSize * 0.25, figures);
      assert.equal(
        checks.some(({ text }) => text.includes('--keep 0')),
        keepsMost,
      );
    });
  }
}

const distributions: readonly ((random: SeededRandom, usual: number) => number)[] = [
  (_, usual) => usual,
  (random, usual) => random.below(2 * usual),
  (random) => 2 ** random.below(15),
  (random) => (random.below(150) === 0 ? 100_000 + random.below(400_000) : 100),
  (random) => Math.floor(300_000 / (1 + random.below(2_000))),
];

/** Writes three phases, each with its own sizes and number of keys. A phase may end with a mass deletion. */
async function writeGenerated(client: EtcdClient, random: SeededRandom): Promise<void> {
  for (const directory of ['/a', '/b', '/c']) {
    const [size, usual, keys] = [
      random.pick(distributions),
      random.below(5_000),
      random.pick([1, 30, 1_000]),
    ];
    await write(client, 100 + random.below(300), (index) => [
      `${directory}/${index % keys}`,
      size(random, usual),
    ]);
    if (random.chance(25)) {
      await client.kv.deleteRange({
        key: Buffer.from(`${directory}/`),
        rangeEnd: Buffer.from(`${directory}0`),
      });
    }
  }
}

for (const version of chooseVersions(etcdVersions)) {
  test(`etcd ${version}: the estimate holds for generated sizes`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    // The status counts only committed pages, so each write is committed at once.
    const etcd = await startEtcd({ version, members: 1, flags: ['--backend-batch-limit=1'] });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const env = { XDG_STATE_HOME: await emptyFolder(t) };
    const shrink = async (kept: number): Promise<number> => {
      const { header } = await client.maintenance.status();
      await client.kv.compact({ revision: (header?.revision ?? 0) - kept, physical: true });
      await client.maintenance.defragment();
      return (await client.maintenance.status()).dbSize;
    };
    // The seeds are fixed, because an estimate may miss a rare distribution.
    for (let seed = 1; seed <= scaleRounds(100); seed += 1) {
      const random = seededRandom(seed);
      await writeGenerated(client, random);
      const kept = random.pick([0, 20, 150]);
      const flags = ['--keep', String(kept), '-w', 'json', '--endpoints', etcd.endpoints.join()];
      const dry = await runProgram(['reclaim', '--dry-run', ...flags], { env });
      assert.equal(dry.code, 0, dry.stderr);
      const { dbSizeBytesAfterMin: low, dbSizeBytesAfterMax: high } = (JSON.parse(dry.stdout) as Plan).space;
      const result = await shrink(kept);
      const figures = `seed ${seed}: ${low} to ${high}, result ${result}`;
      t.diagnostic(figures);
      const middle = (low + high) / 2;
      assert.ok(result >= Math.min(low, middle / 1.5) && result <= Math.max(high, middle * 1.5), figures);
      await write(client, 1, () => ['/last', 0]);
      await client.kv.deleteRange({ key: Buffer.from('/'), rangeEnd: Buffer.from('0') });
      await shrink(0);
    }
  });
}

test('reclaim says what still fills a file, and its next step frees the space', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 1, flags: ['--quota-backend-bytes=10000000'] });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const env = { XDG_STATE_HOME: await emptyFolder(t) };
  const reclaim = async (kept: string): Promise<string> => {
    const flags = ['--keep', kept, '--endpoints', etcd.endpoints.join()];
    const done = await runProgram(['reclaim', '--no-snapshot', '--yes', ...flags], { env });
    assert.equal(done.code, 0, done.stderr);
    return done.stdout;
  };
  await write(client, 1_050, (index) => [`/jobs/${index}`, 8_000]);
  assert.match(await reclaim('10'), /still uses 8\d % of its quota\. .*most in \/jobs\/.*delete keys/u);
  await write(client, 200, () => ['/leader', 10]);
  await client.kv.deleteRange({ key: Buffer.from('/jobs/'), rangeEnd: Buffer.from('/jobs0') });
  assert.match(await reclaim('10'), /still uses 8\d % of its quota\. .*10 kept revisions.*--keep 0/u);
  assert.match(await reclaim('0'), /done: freed 8\.\d MB on 1 member( \(.*\))?\n/u);
});
