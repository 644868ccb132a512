import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { utimesSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { acceptsConnections } from '../../../source/commands/shared/reachability.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { findEtcd } from '../../support/etcd/etcd-binaries.js';
import { formatPrintedLogin, testWithLogins } from '../../support/etcd/logins.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { everyKey, listKept, type startHost, startLoggedInHost } from './rescue-host.js';
import { connect } from './stopped-member.js';

type Host = Awaited<ReturnType<typeof startHost>>;

const flags = ['--snapshot-count=20', '--unsafe-no-fsync'];
const pageBytes = 4096;
const databaseOf = (data: string): string => join(data, 'member/snap/db');
const logOf = (data: string): string => join(data, 'member/wal/0000000000000000-0000000000000000.wal');

/** A snapshot makes etcd commit its database. */
async function fill(client: EtcdClient, first: number, last: number, prefix = '/app/'): Promise<void> {
  for (let at = first; at <= last; at += 1) {
    await client.kv.put({ key: Buffer.from(`${prefix}k${at}`), value: Buffer.from(`v${at}`.padStart(300)) });
  }
  await finished(Readable.from(client.maintenance.snapshot()).resume());
}

async function zeroPagesWith(path: string, text: string): Promise<void> {
  const bytes = await readFile(path);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text)) {
    bytes.fill(0, at - (at % pageBytes), at - (at % pageBytes) + pageBytes);
  }
  await writeFile(path, bytes);
}

/** Each begins with 60 keys. `prepare` runs before the power cut, and `damage` after it. */
const outages: Readonly<
  Record<string, { keys: number; prepare?(host: Host): Promise<void>; damage(host: Host): Promise<void> }>
> = {
  'a database that is older than the last Raft snapshot': {
    keys: 120,
    prepare: async ({ etcd, host, client }) => {
      await copyFile(databaseOf(join(etcd.directory, 'm1')), join(host.root, 'old.db'));
      await fill(client, 61, 120);
    },
    damage: ({ host, data }) => copyFile(join(host.root, 'old.db'), databaseOf(data)),
  },
  'a zeroed page of a compacted database': {
    keys: 70,
    prepare: async ({ client }) => {
      await client.kv.compact({ revision: 61, physical: true });
      await fill(client, 61, 70);
    },
    damage: ({ data }) => zeroPagesWith(databaseOf(data), '/app/k25'),
  },
  'a changed record of the WAL': {
    keys: 60,
    damage: async ({ data }) => {
      const bytes = await readFile(logOf(data));
      bytes.write('ZZ', bytes.indexOf('/app/k55'));
      await writeFile(logOf(data), bytes);
    },
  },
  'an empty database and no Raft snapshot': {
    keys: 60,
    damage: async ({ data }) => {
      await rm(join(data, 'member/snap'), { recursive: true });
      await mkdir(join(data, 'member/snap'));
      await writeFile(databaseOf(data), '');
    },
  },
  'a missing log': { keys: 60, damage: ({ data }) => rm(join(data, 'member/wal'), { recursive: true }) },
};

for (const [name, { keys, prepare, damage }] of Object.entries(outages)) {
  testWithLogins(`one command brings back all keys after ${name}`, async (t, setup) => {
    const host = await startLoggedInHost(t, setup, 1, flags);
    await fill(host.client, 1, 60);
    await prepare?.(host);
    const before = await host.client.kv.range(everyKey);
    await host.powerOff();
    await damage(host);
    const damaged = await readFile(databaseOf(host.data));

    const { code, stdout, stderr } = await host.run('rescue', '--yes', '-w', 'json');
    assert.equal(code, 0, stderr);
    assert.notDeepEqual(JSON.parse(stdout).salvage.damage, []);
    const [kept = ''] = await listKept(host.data);
    assert.deepEqual(await readFile(databaseOf(join(host.data, kept))), damaged);
    await host.start();
    const after = await connect(t, host.etcd.endpoints[0], setup.user).kv.range(everyKey);
    assert.equal(after.count, keys);
    assert.deepEqual(after.kvs, before.kvs);
  });
}

testWithLogins(
  'a snapshot is compared with what the log adds to it, and the printed command brings that back',
  async (t, setup) => {
    const { etcd, host, client, data, run, powerOff, start } = await startLoggedInHost(t, setup, 1, flags);
    await fill(client, 1, 40);
    await powerOff();
    // After a rescue, the log does not reach back to the first keys.
    assert.equal((await run('rescue', '--yes')).code, 0);
    const running = await start(...flags);
    const writer = connect(t, etcd.endpoints[0], setup.user);
    const backup = join(host.root, 'backup.db');
    await fill(writer, 41, 45);
    await run('snapshot', 'save', backup);
    await fill(writer, 46, 93);
    const before = await writer.kv.range(everyKey);
    await running.end('SIGKILL');
    await rm(databaseOf(data));

    const { stdout } = await run('rescue', backup, '--dry-run');
    const [, command = ''] = /alone has 45 keys.* gives 93 keys.*run: etcdscope (.*)$/mu.exec(stdout) ?? [];
    const rescued = await run(...command.split(' '), '--yes', '-w', 'json');
    assert.equal(JSON.parse(rescued.stdout).salvage.exact, true, stdout + rescued.stderr);
    await start();
    assert.deepEqual((await connect(t, etcd.endpoints[0], setup.user).kv.range(everyKey)).kvs, before.kvs);
  },
);

testWithLogins(
  'a partial salvage of Kubernetes is named by kind, raises the revision, and is never taken for sound',
  async (t, setup) => {
    const { etcd, host, client, data, run, powerOff, start } = await startLoggedInHost(t, setup, 1, flags);
    await fill(client, 1, 60, '/registry/pods/shop/');
    await powerOff();
    await zeroPagesWith(databaseOf(data), 'shop/k25');
    await rm(join(data, 'member/wal'), { recursive: true });

    const read = await run('get', '--prefix', '/', '--count-only', '--file', data, '-w', 'json');
    assert.match(read.stderr, /is damaged, and was salvaged: .*possibly stale/u);
    for (const judge of [
      ['verify'],
      ['status'],
      ['drill'],
      ['restore', '--skip-hash-check', `--data-dir=${host.root}/new`],
    ]) {
      assert.notEqual((await run('snapshot', ...judge, databaseOf(data))).code, 0, judge[0]);
    }
    const shown = JSON.parse((await run('open', data, '-w', 'json')).stdout);
    const { stdout, stderr } = await run('rescue', '--yes', '-w', 'json');
    assert.match(stderr, /Possibly stale: pods in shop \(\d+\)/u);
    const result = JSON.parse(stdout);
    assert.deepEqual(result.salvage, shown.salvage);
    const [kept = ''] = await listKept(data);
    assert.match(await readFile(join(data, kept, 'salvage.txt'), 'utf8'), /^ +\/registry\/pods\/shop\/k1$/mu);
    const audit = (await readFile(result.auditLog, 'utf8'))
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    assert.ok(audit.some(({ salvage, bump_revision: bump }) => salvage === 'partial' && bump >= 1e9));
    const reference = new JsonReference();
    reference.validate('Result', result);
    reference.validate('open', shown);
    reference.validate('Audit log', audit.at(-1));
    assert.deepEqual([...reference.violations], []);
    await start();
    const after = await connect(t, etcd.endpoints[0], setup.user).kv.range(everyKey);
    assert.equal(after.count, JSON.parse(read.stdout).count);
    assert.ok((after.header?.revision ?? 0) > 1e9);
  },
);

testWithLogins(
  'a damaged member is led to the others: to rejoin their quorum, or to the sound data of a survivor',
  async (t, setup) => {
    const { etcd, client, data, run, powerOff, start } = await startLoggedInHost(t, setup, 3, flags);
    await fill(client, 1, 30);
    await powerOff();
    // The salvage is partial, and must not pass for newer than the idle cluster's data.
    await zeroPagesWith(databaseOf(data), '/app/k15');
    await zeroPagesWith(logOf(data), '/app/k15');
    await eventually('the others have a leader', () =>
      connect(t, etcd.endpoints[1], setup.user)
        .kv.range(everyKey)
        .catch(() => false),
    );
    const refused = await run('rescue', '--yes');
    assert.equal(refused.code, 1);
    assert.match(
      refused.stdout,
      new RegExp(`the cluster works.*^etcdscope rejoin${formatPrintedLogin(setup)}$`, 'msu'),
    );
    const joined = await eventually('etcd accepts a new member', async () => {
      const { code, stdout } = await run('rejoin', '--yes');
      return code === 0 && stdout;
    });
    const running = await start(...flags);
    const promotion = /etcdscope (member promote .*)$/mu.exec(String(joined))?.[1] ?? '';
    assert.equal((await run(...promotion.split(' '), '--yes')).code, 0);
    assert.equal((await connect(t, etcd.endpoints[0], setup.user).kv.range(everyKey)).count, 30);

    await Promise.all([running.end('SIGKILL'), etcd.kill(2)]);
    await rm(join(data, 'member/wal'), { recursive: true });
    const stranger = connect(t, etcd.endpoints[1]);
    await eventuallySucceeds('m2 knows that it has no leader', () =>
      assert.rejects(stranger.kv.range(everyKey), { kind: 'no-leader' }),
    );
    const steered = await run('rescue', '--yes');
    assert.equal(steered.code, 1);
    assert.match(steered.stdout, /m2 runs on sound data.*On the host of m2/su);
  },
);

testWithLogins(
  'nothing is moved under a lone survivor, or under an etcd that is started again and again',
  async (t, setup) => {
    const { etcd, client, data, peerUrl, words, run, powerOff, start } = await startLoggedInHost(
      t,
      setup,
      2,
      flags,
    );
    await fill(client, 1, 30);
    await Promise.all([powerOff(), etcd.kill(1)]);
    // A member without a quorum accepts connections, and never responds.
    const briefly = ['--dial-timeout=300ms', '--command-timeout=300ms'];
    const assertRefused = async (reason: RegExp) => {
      const { code, stdout } = await run('rescue', '--yes', ...briefly);
      assert.equal(code, 1);
      assert.match(stdout, reason);
      assert.match(stdout, /--dry-run(?: --user=root)? && \\\nsystemctl stop etcd && \\\netcdscope rescue /u);
      assert.equal((await run('rescue', '--dry-run', ...briefly)).code, 0);
      assert.deepEqual(await readdir(data), ['member']);
    };
    // Without a quorum it never gets ready.
    const survivor = spawn(findEtcd(setup.version)?.etcd ?? '', words, { stdio: 'ignore' });
    t.after(() => survivor.kill('SIGKILL'));
    await eventually('it listens', () => acceptsConnections(peerUrl));
    await assertRefused(/✖ m1 runs on this host: stop it first/u);
    survivor.kill('SIGKILL');
    await once(survivor, 'exit');
    // Each failed start writes to the database, and is over before a probe sees it.
    const restarts = setInterval(() => utimesSync(databaseOf(data), new Date(), new Date()), 5);
    await assertRefused(/✖ m1 .* is started again and again/u).finally(() => clearInterval(restarts));
    assert.equal((await run('rescue', '--yes')).code, 0);
    await start();
    assert.equal((await connect(t, etcd.endpoints[0], setup.user).kv.range(everyKey)).count, 30);
  },
);
