/** The reads, the tail and triage over each way to a store. etcdctl on the same path and kubectl are the judges. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../support/etcd/etcd-process.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { haveKine, startKine } from '../../support/etcd/start-kine.js';
import { startGrpcProxy } from '../../support/etcd/start-proxy.js';
import { eventually } from '../../support/eventually.js';
import {
  haveKubernetes,
  type RunningApiServer,
  startApiServer,
} from '../../support/kubernetes/api-server.js';
import { freePorts } from '../../support/network/free-ports.js';
import { startRelay } from '../../support/network/relay.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

interface Stored {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: number;
}

const decode = (text = '') => Buffer.from(text, 'base64').toString('latin1');

/** @param settle waits until each member has the writes so far, because the program's reads are serializable */
function openPath(t: TestContext, endpoint: string, settle?: () => Promise<unknown>) {
  const home = temporaryDirectory(t);
  const env = { HOME: home, ETCDSCOPE_ROOT: home };
  const at = `--endpoints=${endpoint}`;
  const run = (...args: string[]) => runProgram([...args, at], { env });
  const etcdctl = async (...args: string[]) =>
    (await promisify(execFile)(findEtcd('3.6')?.etcdctl ?? '', [at, ...args], { maxBuffer: 1 << 26 })).stdout;
  return {
    run,
    etcdctl,
    read: async (...args: string[]) => {
      await settle?.();
      const { code, stdout, stderr } = await run(...args);
      assert.equal(code, 0, `${args.join(' ')}: ${stdout}${stderr}`);
      return stdout;
    },
    start: (...args: string[]) => {
      const program = startProgram([...args, at], { env });
      t.after(() => program.signal('SIGKILL'));
      return program;
    },
    list: async (prefix: string, ...flags: string[]) => {
      const { header, kvs = [] } = JSON.parse(
        await etcdctl('get', prefix, '--prefix', '-w', 'json', ...flags),
      );
      return { revision: header.revision as number, kvs: kvs as Stored[] };
    },
  };
}

type Path = ReturnType<typeof openPath>;

async function compareKeys({ read, list, etcdctl }: Path): Promise<void> {
  const { revision, kvs } = await list('');
  const keys = kvs.map(({ key }) => decode(key));
  const rev = `--rev=${revision}`;
  assert.ok(
    (await read('get', '/', '--prefix', rev)) === (await etcdctl('get', '/', '--prefix', rev)),
    'get differs from etcdctl',
  );
  // kine itself reads no key for an open end.
  const later = await read('get', '/registry/n', '--from-key', '--keys-only', rev);
  assert.deepEqual(
    later.split('\n').filter(Boolean),
    keys.filter((key) => key >= '/registry/n'),
  );
  const usage = JSON.parse(await read('du', '--exact', '--yes', rev, '-w', 'json'));
  const bytes = kvs.reduce((sum, { key, value }) => sum + decode(key).length + decode(value).length, 0);
  assert.deepEqual([usage.keys, usage.bytes], [keys.length, bytes]);
  const children = new Set(keys.flatMap((key) => /^\/registry\/([^/]+\/?)/u.exec(key)?.[1] ?? []));
  const tree = await read('tree', '/registry/', rev);
  assert.deepEqual(
    tree
      .trimEnd()
      .split('\n')
      .map((line) => line.split(' ')[0]),
    [...children],
  );
  const found = await read('search', '--exact', 'kube-system', rev);
  assert.deepEqual(
    found.trimEnd().split('\n').toSorted(),
    keys.filter((key) => key.includes('kube-system')),
  );
}

async function compareChanges(path: Path, api: RunningApiServer, name: string): Promise<void> {
  const { read, list, start } = path;
  const key = `/registry/configmaps/default/${name}`;
  const { revision } = await list(key);
  const watch = start('watch', key, '--max-events=3', '-w', 'json');
  const tail = start('kube', 'watch', 'pods');
  await watch.see('"revision"');
  await api.kubectl(['create', 'configmap', name, '--from-literal=colour=red']);
  assert.match(await read('get', key), /colour.*red/su);
  // The write does not go through the proxy, whose cache then has the old value.
  await api.kubectl(['patch', 'configmap', name, '-p', '{"data":{"colour":"blue"}}']);
  assert.match(await read('get', key), /colour.*blue/su);
  const [changed] = (await list(key)).kvs;
  const object = ['get', 'configmap', name, '-o', 'json', '--show-managed-fields'];
  assert.deepEqual(JSON.parse(await read('kube', ...object)), JSON.parse(await api.kubectl(object)));
  assert.match(await read('history', key), /data\.colour red→blue.*\n.*created/u);
  await api.kubectl(['delete', 'configmap', name]);
  const events = (await watch.finished).stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter((each) => (each.kv ?? each).key === key);
  assert.deepEqual(
    events.map(({ type }) => type),
    ['put', 'put', 'delete'],
  );
  assert.equal(events[1].kv.modRevision, changed?.mod_revision);
  assert.equal(JSON.parse(await read('top', key, `--since=${revision}`, '-w', 'json')).events, 3);
  assert.match(await read('undelete', key), /colour: blue/u);

  await tail.see('\nread ', 'stderr');
  await api.kubectl(['run', name, '--image=app:1']);
  const pods = (await api.kubectl(['get', 'pods', '-o', 'name'])).trimEnd().split('\n');
  await tail.see(`0/${pods.length} ready`);
  tail.signal('SIGTERM');
  const toNames = (table: string) => table.split('\n').map((line) => line.split(/ +/u).slice(0, 3));
  assert.deepEqual(toNames(await read('kube', 'get', 'pods')), toNames(await api.kubectl(['get', 'pods'])));
}

/** A busy machine is a warning, so only a critical finding differs from etcdctl's "healthy". */
async function compareHealth({ run, etcdctl }: Path): Promise<void> {
  await etcdctl('get', 'health');
  const { code, stdout, stderr } = await run('triage', '-w', 'json');
  const findings: { rule: string; severity: string }[] = JSON.parse(stdout).findings;
  const isWrong = ({ rule, severity }: (typeof findings)[number]) =>
    severity === 'critical' ||
    (severity === 'warning' && ['member-answers', 'quorum', 'leader'].includes(rule));
  assert.deepEqual(findings.filter(isWrong), [], stderr);
  assert.notEqual(code, 64);
}

async function comparePath(
  t: TestContext,
  name: string,
  endpoint: string,
  api: RunningApiServer,
  settle?: () => Promise<unknown>,
) {
  const path = openPath(t, endpoint, settle);
  await t.test(`${name}: keys`, () => compareKeys(path));
  await t.test(`${name}: changes and the pod tail`, () => compareChanges(path, api, name));
  await t.test(`${name}: triage`, () => compareHealth(path));
}

async function startKubernetes(t: TestContext, endpoint: string): Promise<RunningApiServer> {
  const api = await startApiServer(endpoint);
  t.after(api.stop);
  await api.kubectl(['wait', '--for=create', 'namespace/default']);
  return api;
}

test('etcd: directly, through a gRPC proxy, a balancer and one forwarded port', async (t) => {
  if (!haveEtcd(t, '3.6') || !haveKubernetes(t)) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(etcd.stop);
  const api = await startKubernetes(t, etcd.endpoints.join());
  const proxy = await startGrpcProxy('3.6', etcd.endpoints);
  t.after(() => proxy.end('SIGKILL'));
  const settle = () => etcd.etcdctl('endpoint', 'health');
  await comparePath(t, 'direct', etcd.endpoints.join(), api, settle);
  await comparePath(t, 'proxy', proxy.endpoint, api, settle);
  await comparePath(t, 'balancer', await startRelay(t, etcd.endpoints), api, settle);
  await comparePath(t, 'forwarded', await startRelay(t, etcd.endpoints.slice(-1)), api, settle);

  await t.test('the drop-in and copy follow changes through the proxy', async () => {
    const { start, etcdctl, read } = openPath(t, proxy.endpoint, settle);
    const holder = start('ctl', 'lock', 'door');
    await holder.see('door/');
    const waiter = start('ctl', 'lock', 'door', 'echo', 'entered');
    await eventually(
      'the second lock waits',
      async () => (await etcdctl('get', 'door/', '--prefix', '--keys-only')).split('door/').length === 3,
    );
    holder.signal('SIGINT');
    await waiter.see('entered');
    const target = await startEtcd({ version: '3.6' });
    t.after(target.stop);
    await start('copy', '/app/', `--to=${target.endpoints[0]}`, '--yes').see('following');
    await etcd.etcdctl('put', '/app/a', 'new');
    await eventually('the change arrives', async () =>
      (await target.etcdctl('get', '/app/a')).includes('new'),
    );
    assert.equal(await read('ctl', 'get', '/app/a'), await etcdctl('get', '/app/a'));
  });

  await t.test('an address without a host, and a trailing comma', async () => {
    const [first = ''] = etcd.endpoints;
    for (const endpoint of [`:${new URL(first).port}`, `${first},`]) {
      const { read, etcdctl } = openPath(t, endpoint);
      assert.equal(await read('ctl', 'get', '/app/a'), await etcdctl('get', '/app/a'));
      assert.equal(await read('get', '/app/a'), await etcdctl('get', '/app/a'));
    }
  });
});

test('etcd on a unix socket', async (t) => {
  if (!haveEtcd(t, '3.6') || !haveKubernetes(t)) {
    return;
  }
  const directory = temporaryDirectory(t);
  const url = `unix://${join(directory, 'etcd.sock')}`;
  const peerUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const etcd = await spawnEtcd(findEtcd('3.6')?.etcd ?? '', [
    ...[`--data-dir=${join(directory, 'data')}`, '--unsafe-no-fsync'],
    ...[`--listen-client-urls=${url}`, '--advertise-client-urls=unix://etcd.sock:0'],
    ...[`--listen-peer-urls=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
    `--initial-cluster=default=${peerUrl}`,
  ]);
  t.after(() => etcd.end('SIGKILL'));
  await comparePath(t, 'socket', url, await startKubernetes(t, url));
  assert.match(await openPath(t, url).read('put', '/a', 'b', '--yes'), /^done/mu);
  await etcd.end('SIGKILL');
  assert.match(
    (await openPath(t, url).run('get', '/a')).stderr,
    /refuses connections: check that its server runs/u,
  );
  assert.match(
    (await openPath(t, `${url}2`).run('get', '/a')).stderr,
    /sock2 does not exist: check the path/u,
  );
});

test('kine under an API server', async (t) => {
  if (!haveEtcd(t, '3.6') || !haveKubernetes(t) || !haveKine(t)) {
    return;
  }
  const kine = await startKine(temporaryDirectory(t));
  t.after(() => kine.end('SIGKILL'));
  await comparePath(t, 'kine', kine.endpoint, await startKubernetes(t, kine.endpoint));
  const { run, list } = openPath(t, kine.endpoint);

  await t.test('du says what fills the store', async () => {
    const { stderr } = await run('du');
    assert.match(stderr, /The database has [\d.]+ [kM]B in use/u);
    assert.match(stderr, /keeps \d+ revisions of history.* % clusterroles/u);
  });

  await t.test('changes and what kine lacks are refused in one sentence', async () => {
    const changes = ['put /a b', 'del /registry/health', 'compact 5', 'defrag', 'lease grant 5'];
    for (const line of [
      ...changes.map((each) => `${each} --yes`),
      'lease list',
      'auth status',
      'alarm list',
    ]) {
      const { code, stdout, stderr } = await run(...line.split(' '));
      assert.deepEqual([code, stdout], [1, ''], line);
      assert.match(stderr, /^etcdscope: [^\n]* is not available on kine[^\n]*\n$/u, line);
    }
    assert.match((await run('get', '/', '--prefix', '--order=DESCEND')).stderr, /kine neither sorts/u);
    assert.deepEqual([(await list('/a')).kvs.length, (await list('/registry/health')).kvs.length], [0, 1]);
  });
});
