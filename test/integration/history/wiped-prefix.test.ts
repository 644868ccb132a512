import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { bytes, text } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { field, stored } from '../../support/kubernetes/wire-writer.js';
import { backUp, createMemberHost } from '../backups/member-host.js';
import { compactAll, put, renewLease, writeObject } from '../backups/writes.js';

const definitionKey = '/registry/apiextensions.k8s.io/customresourcedefinitions/dbs.acme.io';

test('a restored cluster tells what its log cannot name, and its snapshot brings that back', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const [stale, origin] = [join(host.root, 'stale.db'), join(host.root, 'origin.db')];
  const first = await host.start();
  await put(first, '/registry/namespaces/default', stored('v1', 'Namespace', field(1, field(1, 'default'))));
  await put(first, definitionKey, '{}');
  await put(first, '/routes/old', 'stale');
  await host.run('snapshot', 'save', stale);
  await put(first, '/routes/old', 'saved');
  await host.run('snapshot', 'save', origin);
  const client = await host.restore(origin);
  await renewLease(client);
  await put(client, '/routes/new', 'logged');
  const { id } = await client.lease.grant({ ttl: 600 });
  await put(client, '/leader', 'one', id);
  await put(client, '/member', 'one', id);
  await client.kv.deleteRange({ key: bytes('/member') });
  await client.lease.revoke(id);
  const widget = { apiVersion: 'acme.io/v1', kind: 'Db', metadata: { name: 'one', namespace: 'shop' } };
  await writeObject(client, '/registry/acme.io/dbs/shop/one', bytes(JSON.stringify(widget)));
  const revision = await put(client, 'before', '');
  await writeObject(client, '/registry/acme.io/dbs/shop/one');
  await writeObject(client, definitionKey);
  await client.kv.deleteRange({ key: bytes('/routes/'), rangeEnd: bytes('/routes0') });
  await renewLease(client);
  const inShop = ['undelete', '--namespace=shop', '--dry-run'];
  const withoutDefinition = /^\/registry\/acme\.io\/dbs\/shop\/one$/mu;
  assert.match((await host.run(...inShop)).stdout, withoutDefinition);
  await compactAll(client);

  const expectations = [
    [['timeline'], /at least 1 key deleted below \/routes\/; the WAL does not name older keys/u],
    [['timeline', `--backups=${origin}`], /^(?!.*does not name).*changes in rev/su],
    [['timeline', `--backups=${origin}`], /etcdscope undelete .* --backups=\S+origin\.db$/mu],
    [inShop, withoutDefinition],
    [['history', '/routes/old'], /1 revision may have deleted an earlier generation/u],
    [['history', '/leader'], / {2}lease ended$/mu],
    [['history', '/member'], / {2}deleted$/mu],
    [
      ['kube', 'get', 'dbs', '--etcd-prefix=/registry', `--rev=${revision}`],
      /"dbs" is unknown, but 1 Custom/u,
    ],
    [['undelete', '/routes/old'], /1 revision may have deleted without naming it/u],
    [['undelete', '--prefix', '/never/'], /the write-ahead log proves nothing older/u],
    [
      ['undelete', '--prefix', '/registry/', '--incident=all'],
      /undelete \/registry\/apiextensions\S+\/dbs\.acme\.io --file SNAPSHOT$/mu,
    ],
    [['undelete', '--prefix', '/routes/', '--dry-run', `--backups=${stale}`], /More may be missing/u],
  ] as const;
  await Promise.all(
    expectations.map(async ([words, expected]) => {
      const { stdout, stderr } = await host.run(...words);
      assert.match(stdout + stderr, expected);
    }),
  );
  const { code, stderr } = await host.run('undelete', '--prefix', '/routes/', '--yes', `--backups=${origin}`);
  const { kvs } = await client.kv.range({ key: bytes('/routes/'), rangeEnd: bytes('/routes0') });
  assert.deepEqual([code, kvs.map(({ value }) => text(value))], [0, ['logged', 'saved']], stderr);
});

test('the values of plain puts come back after the deletion of all keys, without a backup', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const host = await createMemberHost(t, '3.4');
  const first = await host.start();
  await put(first, '/old', 'lost');
  const client = await host.restore(await backUp(host, first, 'origin.db'));
  await put(client, '/routes/a', 'unplaced');
  await client.kv.deleteRange({ key: bytes('/old') });
  await put(client, '/routes/b', 'first');
  const revision = await put(client, '/routes/b', 'second');
  await client.kv.deleteRange({ key: bytes('\0'), rangeEnd: bytes('\0') });
  await compactAll(client);

  const get = ['get', '--prefix', '/routes/', `--rev=${revision}`, '--print-value-only'];
  const [values, versions, old] = await Promise.all([
    host.run(...get),
    host.run('history', '/routes/b'),
    host.run('undelete', '--prefix', '/old', '--dry-run'),
  ]);
  assert.match(values.stdout, /unplaced\s*second/u, values.stderr);
  assert.match(versions.stdout, new RegExp(`^ *${revision} .*^ *${revision - 1} `, 'msu'));
  assert.match(`${old.code} ${old.stderr}`, /^1 .*the WAL has 1 deletion up to rev/su);
  const { code, stderr } = await host.run('undelete', '--prefix', '/routes/', '--yes');
  const { kvs } = await client.kv.range({ key: bytes('/routes/'), rangeEnd: bytes('/routes0') });
  assert.deepEqual([code, kvs.map(({ value }) => text(value))], [1, ['unplaced', 'second']], stderr);
  assert.match(stderr, /More may be missing/u);
});
