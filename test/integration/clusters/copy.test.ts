import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { DeleteRangeRequest, PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { clientOf, connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../support/etcd/etcd-process.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { freePorts } from '../../support/network/free-ports.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { bundle } from '../../support/program/bundle.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';
import { openTerminal } from '../../support/program/terminal.js';

const mark = 'etcdscope-copy';

/** Returns all keys below a prefix with their values, without the prefix. */
async function readAll({ kv }: EtcdClient, prefix: string): Promise<ReadonlyMap<string, string>> {
  const end = Buffer.from(prefix);
  end.writeUInt8(end.readUInt8(end.length - 1) + 1, end.length - 1);
  const { kvs } = await kv.range({ key: Buffer.from(prefix), rangeEnd: end });
  return new Map(
    kvs.map(({ key, value }) => [
      Buffer.from(key).toString('latin1').slice(prefix.length),
      Buffer.from(value).toString('latin1'),
    ]),
  );
}

const put = (key: string, value: string | Uint8Array) =>
  RequestOp.create({
    requestPut: PutRequest.create({ key: Buffer.from(key, 'latin1'), value: Buffer.from(value) }),
  });
const deletion = (key: string) =>
  RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key: Buffer.from(key) }) });

async function fill({ kv }: EtcdClient, prefix: string, count: number): Promise<void> {
  const names = Array.from({ length: count }, (_, at) => `${prefix}${String(at).padStart(6, '0')}`);
  for (let at = 0; at < names.length; at += 100) {
    const success = names.slice(at, at + 100).map((name) => put(name, `value of ${name}`));
    await kv.txn({ compare: [], success });
  }
}

async function start(t: TestContext, version: '3.4' | '3.6' | '3.7'): Promise<RunningEtcd & { url: string }> {
  const etcd = await startEtcd({ version });
  t.after(etcd.stop);
  return { ...etcd, url: etcd.endpoints[0] ?? '' };
}

async function stateDirectory(t: TestContext): Promise<Readonly<Record<string, string>>> {
  const directory = await emptyFolder(t);
  return { HOME: directory, XDG_STATE_HOME: directory, XDG_CONFIG_HOME: directory };
}

test('copies 3.4 to 3.7 with other certificates, follows writes, and proves at SIGTERM that both are equal', async (t) => {
  if (!haveEtcd(t, '3.4') || !haveEtcd(t, '3.7')) {
    return;
  }
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const client = await authority.issue({ commonName: 'operator' });
  const tls = { server, authorityFile: authority.certificateFile, client, requireClient: true };
  const source = await start(t, '3.4');
  const target = await startEtcd({ version: '3.7', tls });
  t.after(target.stop);
  const env = await stateDirectory(t);
  const writer = connect(t, { endpoints: source.endpoints });
  await fill(writer, '/config/', 700);
  await writer.kv.put({ key: Buffer.from('/config/\x00\xff', 'latin1'), value: Buffer.from([0, 255, 10]) });
  await writer.kv.put({ key: Buffer.from('/other'), value: Buffer.from('stays') });
  const to = [
    ...['--to', target.endpoints[0] ?? '', '--to-cacert', authority.certificateFile],
    ...['--to-cert', client.certificateFile, '--to-key', client.keyFile, '--to-prefix', '/moved/'],
    // Smaller than the transactions of the source.
    ...['--max-txn-ops', '20'],
  ];
  const args = ['copy', '/config/', '--endpoints', source.url, ...to, '--yes'];
  const copy = startProgram(args, { env });
  await copy.see('following /config/');
  await writer.kv.put({ key: Buffer.from('/config/new'), value: Buffer.from('1') });
  await writer.kv.txn({
    success: [put('/config/new', '2'), put('/config/a', 'x'), deletion('/config/000007')],
  });
  await fill(writer, '/config/more/', 100);
  await writer.kv.deleteRange({ key: Buffer.from('/config/0001'), rangeEnd: Buffer.from('/config/0003') });
  const getDeleted = () => target.etcdctl('get', '/moved/000299');
  await eventually('the target has the last change', async () => (await getDeleted()) === '');
  copy.signal('SIGTERM');
  const { code, stdout, stderr } = await copy.finished;
  assert.equal(code, 0, stdout + stderr);
  // 700, three and 100, without one and the two hundred from 000100 to 000299.
  assert.match(stdout, /✔ 602 keys equal \(source at revision/u);
  const expected = await readAll(writer, '/config/');
  const { kvs } = JSON.parse(await target.etcdctl('get', '', '--from-key', '-w', 'json')) as {
    readonly kvs: readonly { readonly key: string; readonly value?: string }[];
  };
  const decode = (text = ''): string => Buffer.from(text, 'base64').toString('latin1');
  assert.deepEqual(
    new Map(kvs.map(({ key, value }) => [decode(key).replace(/^\/moved\//u, ''), decode(value)])),
    expected,
  );
  const audit = await readFile(join(env['HOME'] ?? '', 'etcdscope', 'audit.log'), 'utf8');
  assert.match(
    audit,
    /"action":"confirm".*\n.*"action":"copy-keys".*"outcome":"done".*"to_prefix":"\/moved\/"/u,
  );
});

test('after SIGKILL it continues, with what was deleted meanwhile, into the bundled server', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const source = await start(t, '3.6');
  const [clientPort, peerPort] = await freePorts(2);
  const url = `http://127.0.0.1:${clientPort}`;
  const peerUrl = `http://127.0.0.1:${peerPort}`;
  const node = await spawnEtcd(process.execPath, [
    ...[bundle, 'node', '--name=new', `--data-dir=${join(temporaryDirectory(t), 'data')}`],
    ...[`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peerUrl}`],
    ...[`--initial-advertise-peer-urls=${peerUrl}`, `--initial-cluster=new=${peerUrl}`],
  ]);
  t.after(() => node.end('SIGTERM'));
  const env = await stateDirectory(t);
  const writer = connect(t, { endpoints: source.endpoints });
  const reader = connect(t, { endpoints: [url] });
  const keys = 8_000;
  await fill(writer, '/app/', keys);
  const args = ['copy', '/app/', '--endpoints', source.url, '--to', url, '--yes'];
  const isCopied = async (name: string) =>
    (await reader.kv.range({ key: Buffer.from(`/app/${name}`) })).kvs.length > 0;
  const cutOff = async (signal: NodeJS.Signals, name: string) => {
    const copy = startProgram([...args, '--max-txn-ops', '5'], { env });
    await eventually(`${name} is copied`, () => isCopied(name));
    copy.signal(signal);
    return copy.finished;
  };
  const interrupted = await cutOff('SIGINT', '000200');
  assert.equal(interrupted.code, 130);
  assert.match(interrupted.stderr, /stopped before all keys were copied.*the same command continues/u);
  await cutOff('SIGKILL', '002000');
  assert.equal(await isCopied('007999'), false);
  await writer.kv.deleteRange({ key: Buffer.from('/app/000100') });
  await writer.kv.deleteRange({ key: Buffer.from('/app/007000') });
  await writer.kv.put({ key: Buffer.from('/app/000101'), value: Buffer.from('changed') });

  const second = await runProgram([...args, '--once', '-w', 'json'], { env });
  assert.equal(second.code, 0, second.stderr);
  const result = JSON.parse(second.stdout) as { readonly equalKeys: number; readonly writtenKeys: number };
  assert.equal(result.equalKeys, keys - 2);
  assert.ok(result.writtenKeys < keys - 1_900, `${result.writtenKeys} keys were written again`);
  assert.deepEqual(await readAll(reader, '/app/'), await readAll(writer, '/app/'));

  const third = startProgram(args, { env });
  await third.see('following /app/');
  await writer.kv.put({ key: Buffer.from('/app/last'), value: Buffer.from('1') });
  await eventually('the change is copied', () => isCopied('last'));
  third.signal('SIGKILL');
  await third.finished;
  await writer.kv.deleteRange({ key: Buffer.from('/app/last') });
  const { header } = await writer.kv.put({ key: Buffer.from('/app/000102'), value: Buffer.from('later') });
  await writer.kv.compact({ revision: header?.revision ?? 0, physical: true });
  // The compaction has removed the proof that the source deleted the key.
  const unproved = await runProgram([...args, '--once'], { env });
  assert.equal(unproved.code, 3);
  assert.match(unproved.stderr, /1 key of the target would be lost, such as \/app\/last.*--replace/u);
  const fourth = startProgram([...args, '--replace'], { env });
  await fourth.see('following /app/');
  fourth.signal('SIGINT');
  const ended = await fourth.finished;
  assert.equal(ended.code, 0, ended.stdout + ended.stderr);
  assert.deepEqual(await readAll(reader, '/app/'), await readAll(writer, '/app/'));
});

test('overwrites and deletes nothing on the target without --replace, and names what another client changes', async (t) => {
  if (!haveEtcd(t, '3.4') || !haveEtcd(t, '3.6')) {
    return;
  }
  const source = await start(t, '3.6');
  const target = await start(t, '3.4');
  const env = await stateDirectory(t);
  await source.etcdctl('put', '/a/same', '1');
  await source.etcdctl('put', '/a/other', 'of the source');
  await target.etcdctl('put', '/a/same', '1');
  await target.etcdctl('put', '/a/other', 'of the target');
  await target.etcdctl('put', '/a/own', '1');
  const reader = clientOf(target.url);
  t.after(() => reader.close());
  const before = await readAll(reader, '/a/');
  const args = ['copy', '/a/', '--endpoints', source.url, '--to', target.url];
  const refused = await runProgram([...args, '--once', '--yes'], { env });
  assert.equal(refused.code, 3);
  assert.match(refused.stderr, /2 keys of the target would be lost, such as \/a\/other.*--replace/u);
  assert.deepEqual(await readAll(reader, '/a/'), before);
  const itself = await runProgram([...args.slice(0, -1), source.url, '--once', '--yes'], { env });
  assert.equal(itself.code, 3);
  assert.match(itself.stderr, /are the same cluster/u);

  const copy = startProgram([...args, '--replace', '--yes'], { env });
  await copy.see('following /a/');
  assert.deepEqual(
    [...(await readAll(reader, '/a/'))].filter(([name]) => name !== mark),
    [
      ['other', 'of the source'],
      ['same', '1'],
    ],
  );
  // The target is in use now, while the copy still runs.
  await target.etcdctl('put', '/a/same', 'newer on the target');
  copy.signal('SIGINT');
  const { code, stdout } = await copy.finished;
  assert.equal(code, 1, stdout);
  assert.match(stdout, /✖ 1 key differs, 1 equal .*\n {4}\/a\/same has another value on the target/u);
  assert.equal((await readAll(reader, '/a/')).get('same'), 'newer on the target');
  const again = await runProgram([...args, '--once', '--yes'], { env });
  assert.equal(again.code, 3);
  assert.match(again.stderr, /somebody else has written \/a\/same on the target since/u);
  assert.equal((await readAll(reader, '/a/')).get('same'), 'newer on the target');
});

test('users who may use only the prefix copy it, and both clusters may restart meanwhile', async (t) => {
  if (!haveEtcd(t, '3.4') || !haveEtcd(t, '3.6')) {
    return;
  }
  const source = await startEtcd({ version: '3.6', auth: { rootPassword: 'of root' } });
  t.after(source.stop);
  const target = await startEtcd({ version: '3.4', auth: { rootPassword: 'of root' } });
  t.after(target.stop);
  for (const [etcd, right] of [
    [source, 'read'],
    [target, 'readwrite'],
  ] as const) {
    await etcd.etcdctl('role', 'add', 'mover');
    await etcd.etcdctl('role', 'grant-permission', 'mover', right, '/a/', '--prefix');
    await etcd.etcdctl('user', 'add', `mover:${right}`);
    await etcd.etcdctl('user', 'grant-role', 'mover', 'mover');
  }
  await source.etcdctl('put', '/a/1', 'one');
  await source.etcdctl('put', '/b/1', 'not for everybody');
  const env = await stateDirectory(t);
  const passwordFile = join(env['HOME'] ?? '', 'password');
  await writeFile(passwordFile, 'readwrite\n');
  const connection = ['--endpoints', source.endpoints[0] ?? '', '--user', 'mover:read'];
  const to = ['--to', target.endpoints[0] ?? '', '--to-user', 'mover', '--to-password-file', passwordFile];
  const elsewhere = await runProgram(['copy', '/b/', ...connection, ...to, '--once', '--yes'], { env });
  assert.equal(elsewhere.code, 3);
  assert.match(elsewhere.stderr, /\/a\//u);

  const copy = startProgram(['copy', '/a/', ...connection, ...to, '--yes'], { env });
  await copy.see('following /a/');
  const isCopied = (key: string, value: string) =>
    eventually(`${key} is copied`, async () => (await target.etcdctl('get', key)).includes(value));
  await target.terminate();
  await source.etcdctl('put', '/a/2', 'while the target was away');
  await target.restart();
  await isCopied('/a/2', 'while the target was away');
  await source.terminate();
  await source.restart();
  await source.etcdctl('put', '/a/3', 'after the source was away');
  await isCopied('/a/3', 'after the source was away');
  copy.signal('SIGINT');
  const { code, stdout, stderr } = await copy.finished;
  assert.equal(code, 0, stdout + stderr);
  assert.match(stdout, /✔ 3 keys equal/u);
});

/** Starts two clusters, and returns a way to start copies of `/app/` between them. */
async function startPair(t: TestContext) {
  const [one, other] = await Promise.all([start(t, '3.6'), start(t, '3.6')]);
  const env = await stateDirectory(t);
  const follow = async (from = one, to = other) => {
    const copy = startProgram(['copy', '/app/', '--endpoints', from.url, '--to', to.url, '--yes'], { env });
    t.after(() => copy.signal('SIGKILL'));
    await copy.see('following /app/');
    return copy;
  };
  const read = async (key: string) => (await other.etcdctl('get', key, '--print-value-only')).trim();
  const arrive = async (key: string, value: string) => {
    await one.etcdctl('put', key, value);
    await eventually(`${key} on the target`, async () => (await read(key)) === value);
  };
  return { one, other, follow, read, arrive };
}

test("keeps another client's write that later transactions of the copy have passed", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { one, other, follow, read, arrive } = await startPair(t);
  await one.etcdctl('put', '/app/a', 'source');
  const copy = await follow();
  await other.etcdctl('put', '/app/a', 'client');
  await arrive('/app/b', '1');
  await other.etcdctl('put', '/unrelated', 'client');
  await arrive('/app/b', '2');
  await arrive('/app/b', '3');
  await one.etcdctl('put', '/app/a', 'later');
  const { code, stderr } = await copy.finished;
  assert.equal(code, 3);
  assert.match(stderr, /another client writes to the target \/app\/a;/u);
  assert.equal(await read('/app/a'), 'client');
});

test('two copies in opposite directions stop each other', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { one, other, follow, arrive } = await startPair(t);
  await one.etcdctl('put', '/app/a', '1');
  const forward = await follow();
  await arrive('/app/a', '2');
  await follow(other, one);
  const { code, stderr } = await forward.finished;
  assert.equal(code, 3);
  assert.match(stderr, /another copy runs from the target to the source/u);
});

test('a closed terminal is no switch: the same command continues, and says when the keys with a lease expire', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { one, follow, arrive } = await startPair(t);
  const lease = (await one.etcdctl('lease', 'grant', '600')).split(' ')[1] ?? '';
  await one.etcdctl('put', '/app/leader', 'pg1', '--lease', lease);
  await one.etcdctl('put', '/app/member', 'pg1', '--lease', lease);
  await one.etcdctl('put', '/app/a', '1');
  const first = await follow();
  first.signal('SIGHUP');
  assert.equal((await first.finished).code, 129);
  await one.etcdctl('put', '/app/a', '2');
  const second = await follow();
  await arrive('/app/a', '3');
  second.signal('SIGTERM');
  const { code, stdout, stderr } = await second.finished;
  assert.equal(code, 0, stderr);
  assert.match(stdout, /2 keys with a lease expire .*\n +\/app\/leader in .*\n +\/app\/member in /u);
});

test('a phase has its own line on a terminal, and JSON lists the keys that lost their lease', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [{ one, other }, env] = [await startPair(t), await stateDirectory(t)];
  const lease = (await one.etcdctl('lease', 'grant', '600')).split(' ')[1] ?? '';
  await one.etcdctl('put', '/app/leader', 'pg1', '--lease', lease);
  await one.etcdctl('put', '/app/a', '1');
  const args = ['copy', '/app/', '--endpoints', one.url, '--to', other.url, '--once', '--yes'];
  const terminal = openTerminal(args, { env, columns: 200, rows: 80 });
  assert.equal(await terminal.exited, 0);
  await terminal.see(/^2 keys as of revision 3:/mu);
  const { stdout } = await runProgram([...args, '--to-prefix', '/new/', '--drop-leases', '-w', 'json'], {
    env,
  });
  assert.deepEqual(JSON.parse(stdout).keysWithoutLease, [{ key: '/new/leader' }]);
});
