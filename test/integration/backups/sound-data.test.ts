/** No reader may find damage in the files that etcd, etcdutl or this program leave. */

import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { defaultPageBytes, readMeta } from '../../../node-core/formats/bbolt/format.js';
import { openOrSalvage } from '../../../node-core/offline/salvage/salvage.js';
import { realClock } from '../../../node-core/ports/real-clock.js';
import { Turns } from '../../../node-core/ports/turns.js';
import { Compare } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { examineData } from '../../../source/triage/collect/start/data/examine-data.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, type EtcdVersion, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { putOperation } from '../../support/node-core/offline-history.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';
import { startHost } from '../clusters/rescue-host.js';
import { backUp, createMemberHost, type MemberHost } from './member-host.js';
import { put } from './writes.js';

const rounds = Number(process.env['ETCDSCOPE_SEEDS'] ?? 1);

/** Asks triage, and the reader behind `open`, `--file` and `rescue` with the whole WAL, its end, and without it. */
async function assertSound(dataDirectory: string, scratch: string, story: string): Promise<void> {
  const { causes, unchecked } = await examineData(
    machineHostFiles('/'),
    { dataDirectory },
    { isThorough: true },
  );
  const found = [...causes.map(({ evidence }) => formatFacts(evidence)), ...unchecked];
  const readings = [[dataDirectory], [dataDirectory, 5], [join(dataDirectory, 'member/snap/db')]] as const;
  for (const [path, checkedEntries] of readings) {
    const { salvage, close } = await openOrSalvage({
      path,
      name: path,
      temporaryDirectory: await mkdtemp(join(scratch, 'open-')),
      turns: new Turns(realClock, setImmediate),
      maxFragmentBytes: 1 << 20,
      onProgress: () => undefined,
      log: { checkedEntries, salvage: { backups: [], includesGuesses: false } },
    });
    await close();
    found.push(...(salvage?.damage ?? []));
  }
  assert.deepEqual(found, [], story);
}

const readLastTxid = (database: Buffer): number =>
  Math.max(...[0, defaultPageBytes].map((at) => Number(readMeta(database.subarray(at))?.txid ?? 0)));

const create = ({ kv }: EtcdClient, key: string, value: string) =>
  kv.txn({ compare: [Compare.create({ key: bytes(key), version: 0 })], success: [putOperation(key, value)] });

/** Keys and values repeat, as when clients write again what a restore has undone. */
async function writeRandomly(client: EtcdClient, random: SeededRandom): Promise<void> {
  const key = () => `k${random.below(4)}`;
  const value = () => `v${random.below(2)}`.repeat(400);
  const id = () => BigInt(1 + random.below(2));
  const requests = [
    () => put(client, key(), value()),
    () => put(client, key(), value()),
    () => put(client, key(), value(), id()),
    () => create(client, key(), value()),
    () => create(client, key(), value()),
    () => client.kv.deleteRange({ key: bytes(key()) }),
    () => (random.chance(60) ? client.lease.grant({ id: id(), ttl: 3_600 }) : client.lease.revoke(id())),
    async () =>
      random.chance(40) &&
      client.kv.compact({
        revision: (await client.maintenance.status()).header?.revision ?? 0,
        physical: random.chance(50),
      }),
  ];
  for (let count = random.pick([0, 0, 1, 3, 8, 30]); count > 0; count -= 1) {
    // Refused requests are in the WAL, too.
    await random
      .pick(requests)()
      .catch(() => undefined);
  }
}

async function succeed({ run }: Pick<MemberHost, 'run'>, ...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(...words);
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stdout + stderr, /damaged|salvage/iu);
  return stdout;
}

/** Lists what an operator may do between two runs of etcd. */
function listRepairs(
  host: MemberHost,
  version: EtcdVersion,
): Record<string, (backup: string) => Promise<unknown>> {
  const bump = ['--bump-revision=1000', '--mark-compacted'];
  const restore = async (...words: readonly string[]) => {
    await rm(host.data, { recursive: true });
    await succeed(host, 'utl', 'snapshot', 'restore', ...words, `--data-dir=${host.data}`, ...host.names);
  };
  const rescue = async (...words: readonly string[]) => {
    await succeed(host, 'rescue', ...words, '--yes', '--endpoints', host.endpoint);
    const kept = (await readdir(host.data)).find((name) => name.startsWith('before-')) ?? assert.fail();
    const moved = await mkdtemp(join(host.root, 'moved-'));
    await rename(join(host.data, kept), moved);
    await succeed(host, 'get', 'k', '--prefix', '--file', moved);
  };
  return {
    restart: async () => undefined,
    etcdutl: (backup) => host.restoreFiles(backup),
    'etcdutl with a bump': (backup) => host.restoreFiles(backup, ...(version === '3.4' ? [] : bump)),
    restore: (backup) => restore(backup),
    'restore with a bump': (backup) => restore(backup, ...bump),
    rescue: () => rescue(),
    'rescue of a backup': (backup) => rescue(backup),
  };
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  for (let round = 0; round < rounds; round += 1) {
    const seed = testSeed() + round;
    test(`etcd ${version}: a member is sound after restores, rescues, stops and kills (TEST_SEED=${seed})`, async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const random = seededRandom(seed);
      const host = await createMemberHost(t, version);
      const story: string[] = [version];
      const check = (event: string) => {
        story.push(event);
        return assertSound(host.data, host.temporary, story.join(', '));
      };
      const runEtcd = async (...flags: readonly string[]) => {
        const client = await host.start(...flags);
        await writeRandomly(client, random);
        const backup = await backUp(host, client, `${story.length}.db`);
        await writeRandomly(client, random);
        client.close();
        const signal = random.pick(['SIGTERM', 'SIGKILL'] as const);
        await host.stop(signal);
        await check([...flags, signal].join(' '));
        return backup;
      };
      const repairs = Object.entries(listRepairs(host, version));
      let backup = await runEtcd();
      while (repairs.length > 0) {
        const [name, repair] = repairs.splice(random.below(repairs.length), 1)[0] ?? assert.fail();
        await repair(backup);
        await check(name);
        backup = await runEtcd(...random.pick([[], [], ['--force-new-cluster'], ['--snapshot-count=5']]));
      }
    });
  }

  const seed = testSeed();
  test(`etcd ${version}: a kill between the pages of a commit and its meta page is no damage (TEST_SEED=${seed})`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const random = seededRandom(seed);
    const host = await createMemberHost(t, version);
    const client = await host.start('--backend-batch-interval=5ms');
    const database = join(host.data, 'member/snap/db');
    const interrupted: Buffer[] = [];
    for (let count = 1; count <= 30; count += 1) {
      const before = await readFile(database);
      await (random.chance(25)
        ? client.lease.grant({ id: BigInt(count), ttl: 3_600 })
        : put(client, `k${random.below(8)}`, 'v'.repeat(random.pick([10, 900, 5_000]))));
      const after = await eventually('etcd has committed', async () => {
        const file = await readFile(database);
        // A second read proves that no commit was under way during the first.
        const isNew = readLastTxid(file) > readLastTxid(before) && file.equals(await readFile(database));
        return isNew ? file : undefined;
      });
      if (readLastTxid(after) === readLastTxid(before) + 1) {
        before.copy(after, 0, 0, 2 * defaultPageBytes);
        interrupted.push(after);
      }
    }
    await host.stop();
    assert.ok(interrupted.length > 0);
    for (const [position, file] of interrupted.entries()) {
      await writeFile(database, file);
      await assertSound(host.data, host.temporary, `commit ${position}`);
    }
  });

  test(`etcd ${version}: young, forced, rescued and rejoined members are sound (TEST_SEED=${seed})`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const random = seededRandom(seed);
    const first = await startHost(t, version, 2);
    const { etcd, host, data } = first;
    const second = join(etcd.directory, 'm2');
    const endpoints = ['--endpoints', etcd.endpoints[0] ?? ''];
    const stopSecond = () => (random.chance(50) ? etcd.kill(1) : etcd.terminate(1));
    const write = () => writeRandomly(connect(t, { endpoints: etcd.endpoints.slice(0, 1) }), random);
    await put(first.client, 'young', 'cluster');
    await etcd.terminate(0);
    await stopSecond();
    await first.powerOff();
    await assertSound(data, host.root, 'young m1');
    await assertSound(second, host.root, 'young m2');

    await succeed(first, 'rescue', '--yes', ...endpoints);
    const rescued = await first.start();
    await write();
    await succeed(first, 'rejoin', '--data-dir', second, '--yes', ...endpoints);
    await etcd.restartMember(1);
    await write();
    await stopSecond();
    await assertSound(second, host.root, 'learner');

    await etcd.restartMember(1);
    const { cluster } = connect(t, { endpoints: etcd.endpoints.slice(0, 1) });
    const { id } = (await cluster.memberList()).members.find(({ isLearner }) => isLearner) ?? assert.fail();
    await eventually('the learner has caught up', () => cluster.memberPromote(id).catch(() => undefined));
    await write();
    await rescued.end('SIGKILL');
    await stopSecond();
    await assertSound(second, host.root, 'rejoined');
    await assertSound(data, host.root, 'rescued');

    await (await first.start('--force-new-cluster')).end('SIGTERM');
    await assertSound(data, host.root, 'forced');
  });
}

test('refused repeats of restored writes are no damage, and hide none', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const host = await createMemberHost(t, '3.4');
  const createAll = async (client: EtcdClient, prefix: string) => {
    for (let count = 10; count < 40; count += 1) {
      await create(client, `${prefix}/${count}`, `${prefix} value ${count}`);
    }
  };
  const original = await host.start();
  await createAll(original, 'defaults');
  await put(original, 'other', 'value');
  const backup = await backUp(host, original, 'backup.db');
  const assertChangeFound = async (text: string) => {
    await host.stop('SIGTERM');
    await assertSound(host.data, host.temporary, text);
    const database = join(host.data, 'member/snap/db');
    await writeFile(
      database,
      (await readFile(database, 'latin1')).replaceAll(text, text.toUpperCase()),
      'latin1',
    );
    await assert.rejects(assertSound(host.data, host.temporary, text), ({ actual }) =>
      /contradicts the WAL/u.test(actual),
    );
  };
  const restored = await host.restore(backup);
  await createAll(restored, 'defaults');
  await put(restored, 'first', 'write');
  await put(restored, 'second', 'a later write');
  await assertChangeFound('a later write');
  for (const text of ['new value 25', 'new/25']) {
    await createAll(await host.restore(backup), 'new');
    await assertChangeFound(text);
  }
});
