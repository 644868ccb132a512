/** The inspector opens after something has happened on a real etcd. */

import assert from 'node:assert/strict';
import { readdir, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { startGrpcProxy } from '../../support/etcd/start-proxy.js';
import { tree } from '../../support/hosts/searching.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import { openTerminal, type Terminal } from '../../support/program/terminal.js';

const home = '\x1b[H';

function openOn(
  t: TestContext,
  endpoint: string,
  env: Readonly<Record<string, string>>,
  args: readonly string[] = [],
): Terminal {
  const terminal = openTerminal([`--endpoints=${endpoint}`, ...args], {
    env: { ETCDSCOPE_FIRST_PANE: 'overview', ...env },
  });
  t.after(() => terminal.kill());
  return terminal;
}

async function startCluster(t: TestContext) {
  const etcd = await startEtcd({ version: '3.4' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const host = await tree(t);
  /** An empty root hides the member's process, and with it the WAL. */
  const open = (hasWal: boolean, ...args: readonly string[]): Terminal =>
    openOn(t, endpoint, { HOME: host.root, ...(!hasWal && { ETCDSCOPE_ROOT: host.root }) }, args);
  return { etcd, endpoint, host, open, client: connect(t, { endpoints: [endpoint] }) };
}

async function put(client: EtcdClient, key: string, value: string | Uint8Array): Promise<number> {
  const request = { key: bytes(key), value: typeof value === 'string' ? bytes(value) : value };
  return (await client.kv.put(request)).header?.revision ?? 0;
}

async function putMany(client: EtcdClient, prefix: string, count: number, value = ''): Promise<void> {
  for (let first = 0; first < count; first += 100) {
    const success = Array.from({ length: 100 }, (_, index) =>
      RequestOp.create({
        requestPut: PutRequest.create({ key: bytes(`${prefix}${first + index}`), value: bytes(value) }),
      }),
    );
    await client.kv.txn({ success });
  }
}

async function showWatch(terminal: Terminal): Promise<void> {
  await terminal.see('Overview ─');
  terminal.type('3');
  await terminal.see('Watch ─');
}

for (const hasWal of [true, false]) {
  const source = hasWal ? 'the WAL' : "etcd's history";

  test(`Watch opens with the last changes of ${source}, and reads more at its top`, async (t) => {
    if (!haveEtcd(t, '3.4')) {
      return;
    }
    const { client, open } = await startCluster(t);
    for (let index = 0; index < 700; index += 1) {
      await put(client, `/old/${index}`, 'x');
    }
    await client.kv.compact({ revision: 101 });
    await put(client, '/old/5', 'changed');
    const terminal = open(hasWal);
    await terminal.see(/earlier +~ \/old\/5 +x→changed/u);
    await showWatch(terminal);
    await terminal.see(/\/old\/699 .*\n.*\/old\/5 .*\n.*watching from rev 703/u);
    terminal.type(home);
    await terminal.see(hasWal ? ' 701 changes' : ' 601 changes');
    terminal.type(home);
    await terminal.see(
      hasWal
        ? /history begins here.*\n.*\/old\/0 /u
        : /rev 102: older changes are compacted.*\n.*\/old\/100 /u,
    );
  });

  test(`${source} gives the changes of the last hour among the renewals of leases, with their times`, async (t) => {
    if (!haveEtcd(t, '3.4')) {
      return;
    }
    const { client, open } = await startCluster(t);
    const [renewals, everyMs] = [1_500, 2_000];
    const startMs = Math.floor(Date.now() / 1_000) * 1_000 - renewals * everyMs;
    const metadata = { name: 'kube-scheduler', namespace: 'kube-system' };
    for (let index = 0; index < renewals; index += 1) {
      const spec = { renewTime: new Date(startMs + index * everyMs).toISOString() };
      const lease = encodeObject('coordination.k8s.io/v1', 'Lease', { metadata, spec });
      await put(client, '/registry/leases/kube-system/kube-scheduler', lease);
      if (index === 10) {
        await put(client, '/app/limit', '250');
      }
    }
    const terminal = open(hasWal);
    await showWatch(terminal);
    const time = new Date(startMs + 10 * everyMs).toISOString().slice(11, 16);
    await terminal.see(new RegExp(`[>~]${time}\\S* +\\+ /app/limit`, 'u'));
  });

  test(`a mass deletion in ${source} is counted, and a later deletion joins the events`, async (t) => {
    if (!haveEtcd(t, '3.4')) {
      return;
    }
    const { etcd, client, open } = await startCluster(t);
    await putMany(client, '/bulk/', 3_000);
    await putMany(client, '/jobs/', 100);
    await etcd.etcdctl('del', '--prefix', '/bulk/');
    const terminal = open(hasWal);
    await terminal.see('3,000 keys deleted below /bulk/');
    await etcd.etcdctl('del', '--prefix', '/jobs/');
    await terminal.see('100 keys deleted below /jobs/');
    await showWatch(terminal);
    terminal.type('/no-such-key\r');
    await terminal.see('changed 2,800 more keys');
  });
}

test('previous values that the end of the WAL lacks are read from etcd for the newest changes only', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const { client, host, open } = await startCluster(t);
  await putMany(client, '/app/', 3_000, 'old');
  // More than the inspector reads of the WAL by itself.
  for (let megabyte = 0; megabyte < 40; megabyte += 1) {
    await put(client, '/filler', 'x'.repeat(1 << 20));
  }
  await putMany(client, '/app/', 3_000, 'new');
  const log = join(host.root, 'debug.log');
  const terminal = open(true, `--debug=${log}`);
  await showWatch(terminal);
  await terminal.see(/\/app\/2999 +old→new/u);
  const reads = (await readFile(log, 'utf8')).match(/ request .*method=KV\//gu)?.length ?? 0;
  assert.ok(reads > 0 && reads < 500, `${reads} reads`);
});

test('a user who is limited to a prefix gets the past of that prefix', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const { etcd, client, open } = await startCluster(t);
  await put(client, '/app/limit', '100');
  await put(client, '/other/hidden', 'x');
  await put(client, '/app/limit', '250');
  const setup = [
    'user add root:secret',
    'user grant-role root root',
    'user add app:secret',
    'role add app',
    'role grant-permission app read /app/ --prefix',
    'user grant-role app app',
    'auth enable',
  ];
  for (const line of setup) {
    await etcd.etcdctl(...line.split(' '));
  }
  const terminal = open(true, '--user=app:secret');
  await showWatch(terminal);
  assert.doesNotMatch(await terminal.see(/\/app\/limit +100→250/u), /hidden/u);
});

test("while etcd is down, the past ends with the last change of this host's member", async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const { etcd, endpoint, client, host, open } = await startCluster(t);
  await put(client, '/app/limit', '100');
  await put(client, '/app/limit', '250');
  await etcd.kill();
  const [name = ''] = (await readdir(etcd.directory)).filter((each) => !each.includes('.'));
  const [own, moved] = [join(etcd.directory, name), join(host.root, 'data')];
  await rename(own, moved);
  const flags = `--data-dir /data --listen-client-urls ${endpoint} --advertise-client-urls ${endpoint}`;
  await host.write({ '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd ${flags}\n` });
  const terminal = open(false);
  await terminal.see(/\/app\/limit +100→250/u);
  await showWatch(terminal);
  await terminal.see(/100→250.*\n.*stopped member ends here/u);
  await rename(moved, own);
  await etcd.restart();
  const screen = await terminal.see(/100→250.*\n.*watching from rev 4/u);
  assert.equal(screen.match(/100→250/gu)?.length, 1);
});

test('the past comes through a gRPC proxy', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const { etcd, client, host } = await startCluster(t);
  await put(client, '/app/limit', '100');
  await put(client, '/app/limit', '250');
  const proxy = await startGrpcProxy('3.4', etcd.endpoints);
  t.after(() => proxy.end('SIGKILL'));
  await openOn(t, proxy.endpoint, { HOME: host.root, ETCDSCOPE_ROOT: host.root }).see(
    /\/app\/limit +100→250/u,
  );
});
