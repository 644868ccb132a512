import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { connect } from '../support/etcd/connect.js';
import { type EtcdVersion, haveEtcd, oldestAndNewest } from '../support/etcd/etcd-binaries.js';
import { parseEtcdctl } from '../support/etcd/etcdctl-json.js';
import { type RunningEtcd, startEtcd } from '../support/etcd/start-etcd.js';
import { eventually } from '../support/eventually.js';
import { temporaryDirectory } from '../support/node-core/temporary-backend.js';
import { bundle } from '../support/program/bundle.js';
import { runProgram, startProgram } from '../support/program/run-program.js';
import { openTerminal } from '../support/program/terminal.js';

/** Runs a command, which must succeed, and returns its JSON output. */
async function json(etcd: RunningEtcd, ...args: string[]): Promise<unknown> {
  const { code, stdout, stderr } = await runProgram([...args, '-w', 'json', ...endpoints(etcd)]);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

/** Runs a command, which must succeed, and returns the cells of its table. */
async function table(etcd: RunningEtcd, ...args: string[]): Promise<readonly (readonly string[])[]> {
  const { code, stdout, stderr } = await runProgram([...args, '-w', 'table', ...endpoints(etcd)]);
  assert.equal(code, 0, stderr);
  return stdout.split('\n').map((line) => line.split(/ {2,}/u));
}

const endpoints = (etcd: RunningEtcd): string[] => ['--endpoints', etcd.endpoints.join(',')];

const hex = (id: string | number): string => BigInt(id).toString(16);

interface EndpointStatus {
  readonly Endpoint: string;
  readonly Status: {
    readonly header: { readonly cluster_id: string; readonly member_id: string; readonly revision: number };
    readonly version: string;
    readonly dbSize: number;
    readonly dbSizeInUse: number;
    readonly leader: string;
    readonly raftTerm: number;
    readonly raftIndex: number;
    readonly raftAppliedIndex: number;
  };
}

async function oneEtcd(t: TestContext, version: EtcdVersion): Promise<RunningEtcd> {
  const etcd = await startEtcd({ version });
  t.after(etcd.stop);
  return etcd;
}

/** A terminal without cursor movement gets plain lines, and no escape sequences. */
async function printsStatus(etcd: RunningEtcd): Promise<void> {
  const terminal = openTerminal(endpoints(etcd), { env: { TERM: 'dumb' } });
  await terminal.see(/cannot draw on this terminal \(TERM=dumb\).*MEMBER +ENDPOINT.*leader/s);
  assert.equal(await terminal.exited, 0);
  assert.doesNotMatch(terminal.written(), /\x1b/);
}

for (const version of oldestAndNewest) {
  test(`etcd ${version}: status shows the same as etcdctl`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, members: 3 });
    t.after(etcd.stop);
    await etcd.etcdctl('put', 'a', 'one');
    await printsStatus(etcd);
    const { ours, theirs } = await eventually('nothing moves while both look', async () => {
      const before = await etcd.etcdctl('endpoint', 'status', '-w', 'json');
      const seen = (await json(etcd, 'status')) as { clusterId: string; members: Record<string, unknown>[] };
      const after = await etcd.etcdctl('endpoint', 'status', '-w', 'json');
      return before === after && { ours: seen, theirs: parseEtcdctl(after) as EndpointStatus[] };
    });
    assert.equal(ours.members.length, 3);
    for (const { Endpoint, Status } of theirs) {
      const member = ours.members.find(({ endpoint }) => endpoint === Endpoint) ?? {};
      assert.equal(ours.clusterId, hex(Status.header.cluster_id));
      assert.equal(member['id'], hex(Status.header.member_id));
      assert.equal(member['role'], Status.leader === Status.header.member_id ? 'leader' : 'follower');
      assert.equal(member['version'], Status.version);
      assert.equal(member['revision'], Status.header.revision);
      assert.equal(member['dbSizeBytes'], Status.dbSize);
      assert.equal(member['dbSizeInUseBytes'], Status.dbSizeInUse);
      assert.equal(member['raftTerm'], Status.raftTerm);
      assert.equal(member['raftIndex'], Status.raftIndex);
      assert.equal(member['raftAppliedIndex'], Status.raftAppliedIndex);
      assert.deepEqual(member['alarms'], []);
    }
    const rows = await table(etcd, 'status');
    assert.deepEqual(rows[0]?.slice(0, 4), ['MEMBER', 'ENDPOINT', 'ROLE', 'VERSION']);
    assert.deepEqual(
      rows.slice(1, 4).map(([name]) => name),
      ['m1', 'm2', 'm3'],
    );
  });

  test(`etcd ${version}: members and health`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, members: 3 });
    t.after(etcd.stop);
    const theirs = parseEtcdctl(await etcd.etcdctl('member', 'list', '-w', 'json')) as {
      header: { cluster_id: string };
      members: { ID: string; name: string; peerURLs: string[]; clientURLs: string[] }[];
    };
    const expected = theirs.members.map(({ ID, name, peerURLs, clientURLs }) => ({
      id: hex(ID),
      name,
      peerUrls: peerURLs,
      clientUrls: clientURLs,
      isLearner: false,
    }));
    assert.deepEqual(await json(etcd, 'members'), {
      clusterId: hex(theirs.header.cluster_id),
      members: expected,
    });
    const rows = await table(etcd, 'members');
    assert.deepEqual(rows[0], ['ID', 'STATE', 'NAME', 'PEER URLS', 'CLIENT URLS', 'LEARNER']);
    assert.deepEqual(
      rows.slice(1, 4),
      expected.map(({ id, name, peerUrls, clientUrls }) => [
        id,
        'started',
        name,
        peerUrls.join(','),
        clientUrls.join(','),
        'false',
      ]),
    );

    await etcd.kill(1);
    // The killed member may have been the leader. The others are healthy after an election.
    const health = await eventually('the two others are healthy', async () => {
      const { code, stdout } = await runProgram(['health', '-w', 'json', ...endpoints(etcd)]);
      assert.equal(code, 1);
      const answers = JSON.parse(stdout) as { endpoint: string; healthy: boolean; error?: string }[];
      return answers.filter(({ healthy }) => healthy).length === 2 ? answers : undefined;
    });
    assert.deepEqual(
      health.map(({ endpoint, healthy }) => [endpoint, healthy]),
      etcd.endpoints.map((endpoint, index) => [endpoint, index !== 1]),
    );
    assert.match(health[1]?.error ?? '', /refuses connections/u);
  });

  test(`etcd ${version}: get`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await oneEtcd(t, version);
    const lease = /lease ([0-9a-f]+) granted/u.exec(await etcd.etcdctl('lease', 'grant', '600'))?.[1] ?? '';
    await etcd.etcdctl('put', '/p/a', 'first');
    await etcd.etcdctl('put', '/p/a', 'second');
    await etcd.etcdctl('put', '/p/b', 'two\nlines', '--lease', lease);
    await etcd.etcdctl('put', '/q', 'else');
    const theirs = parseEtcdctl(await etcd.etcdctl('get', '--prefix', '/p/', '-w', 'json')) as {
      header: { revision: number };
      kvs: Record<'key' | 'value' | 'create_revision' | 'mod_revision' | 'version', string>[];
      count: number;
    };
    const text = (base64: string): string => Buffer.from(base64, 'base64').toString();
    assert.deepEqual(await json(etcd, 'get', '--prefix', '/p/'), {
      kvs: theirs.kvs.map((kv, index) => ({
        key: text(kv.key),
        createRevision: kv.create_revision,
        modRevision: kv.mod_revision,
        version: kv.version,
        ...(index === 1 ? { lease } : {}),
        value: text(kv.value),
      })),
      count: theirs.count,
      revision: theirs.header.revision,
    });
    for (const args of [
      ['--prefix', '/p/'],
      ['/p/a'],
      ['/p/a', '/p/b'],
      ['--from-key', '/p/b'],
      ['--prefix', '', '--keys-only'],
      ['--prefix', '', '--limit', '2', '--order', 'DESCEND', '--sort-by', 'MODIFY'],
      ['/p/b', '--print-value-only'],
      ['/p/a', '--rev', '2'],
      ['/absent'],
    ]) {
      const plain = await runProgram(['get', ...args, '-w', 'simple', ...endpoints(etcd)]);
      // With `--keys-only`, etcdctl prints an empty line after each key.
      const expected = await etcd.etcdctl('get', ...args);
      const withoutBlanks = args.includes('--keys-only') ? expected.replaceAll('\n\n', '\n') : expected;
      assert.equal(plain.stdout, withoutBlanks, args.join(' '));
    }
    const rows = await table(etcd, 'get', '--prefix', '/p/');
    assert.deepEqual(rows[0], ['KEY', 'MOD REVISION', 'VERSION', 'SIZE', 'VALUE']);
    assert.deepEqual(rows[1], ['/p/a', '3', '2', '6', 'second']);
  });

  test(`etcd ${version}: tree`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await oneEtcd(t, version);
    const keys = ['/r/pods/default/a', '/r/pods/default/b', '/r/pods/other/c', '/r/single', 'beside'];
    for (const key of keys) {
      await etcd.etcdctl('put', key, 'x');
    }
    assert.deepEqual(await json(etcd, 'tree', '/r/', '--depth', '2'), {
      entries: [
        {
          path: '/r/pods/',
          kind: 'directory',
          keys: 3,
          children: {
            entries: [
              { path: '/r/pods/default/', kind: 'directory', keys: 2 },
              { path: '/r/pods/other/', kind: 'directory', keys: 1 },
            ],
            complete: true,
          },
        },
        { path: '/r/single', kind: 'key', modRevision: 5 },
      ],
      complete: true,
    });
    const { stdout } = await runProgram(['tree', '/r/', ...endpoints(etcd)]);
    assert.equal(stdout, 'pods/  3 keys\nsingle\n');
  });
}

test('get writes values into a pipe byte for byte, sorted or not', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await oneEtcd(t, '3.6');
  const value = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  await connect(t, { endpoints: etcd.endpoints }).kv.put({ key: Buffer.from('k'), value });
  for (const order of [[], ['--order=DESCEND']]) {
    const args = [bundle, 'get', 'k', '--print-value-only', ...order, ...endpoints(etcd)];
    const { stdout } = await promisify(execFile)(process.execPath, args, { encoding: 'buffer' });
    assert.deepEqual(stdout, Buffer.concat([value, Buffer.from('\n')]));
  }
});

test('output to a full disk is a failure', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await oneEtcd(t, '3.4');
  await connect(t, { endpoints: etcd.endpoints }).kv.put({ key: Buffer.from('/a'), value: Buffer.from('1') });
  for (const line of ['get /a', 'status', 'triage', 'watch /a --rev 1', 'diff /a --from 1', '--version']) {
    const args = ['-c', `exec "$@" ${line} >/dev/full`, 'sh', process.execPath, bundle, ...endpoints(etcd)];
    const { code, stderr } = await promisify(execFile)('sh', args).catch((error) => error);
    assert.equal(code, 74, `${line}: ${stderr}`);
    assert.match(stderr, /cannot write to stdout \(ENOSPC.*incomplete/u);
  }
});

test('a closed pipe ends a listing with 0, and never a verdict or a change', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await oneEtcd(t, '3.4');
  await connect(t, { endpoints: etcd.endpoints }).kv.put({ key: Buffer.from('/a'), value: Buffer.from('1') });
  const env = { HOME: temporaryDirectory(t) };
  const runUnread = (line: string) => {
    const program = startProgram([...line.split(' '), ...endpoints(etcd)], { env });
    program.closeStdout();
    return program.finished;
  };
  for (const line of ['get /a', 'tree', 'members', '--help', '--version']) {
    assert.deepEqual(await runUnread(line), { code: 0, stdout: '', stderr: '' }, line);
  }
  for (const line of ['status', 'health', 'triage', 'diff /a --from 1', 'put /b 1 --yes', 'del /a --yes']) {
    const { code, stderr } = await runUnread(line);
    assert.equal(code, 141, `${line}: ${stderr}`);
    assert.match(stderr, /^etcdscope: stopped, because the reader of stdout has closed the pipe.*\n$/u, line);
  }
});

test('SIGTERM ends a command whose output nobody reads', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await oneEtcd(t, '3.4');
  const { kv } = connect(t, { endpoints: etcd.endpoints });
  await kv.put({ key: Buffer.from('/a'), value: Buffer.alloc(1_400_000, 'x') });
  const stop = async (line: string) => {
    const child = spawn(process.execPath, [bundle, ...line.split(' '), ...endpoints(etcd)]);
    t.after(() => child.kill('SIGKILL'));
    child.stdout.on('readable', () => undefined);
    await eventually(`${line} prints the value`, () => child.stdout.readableLength > 10_000);
    child.kill('SIGTERM');
    await eventually(`${line} ends`, () => child.exitCode !== null);
    child.stdout.destroy();
    assert.equal(child.exitCode, 143, line);
  };
  await Promise.all(['get /a', 'watch /a --rev 1 -w json', 'ctl get /a', 'ctl watch /a --rev 1'].map(stop));
});

test('get says that its output is incomplete when a compaction overtakes it', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await oneEtcd(t, '3.4');
  const { kv } = connect(t, { endpoints: etcd.endpoints });
  const put = (index: number) => kv.put({ key: Buffer.from(`/${index}`), value: Buffer.alloc(20_000, 'v') });
  await Promise.all(Array.from({ length: 200 }, (_, index) => put(index)));
  const get = spawn(process.execPath, [bundle, 'get', '--prefix', '/', ...endpoints(etcd)]);
  // The first page is larger than a pipe, so the program waits until it is read.
  await once(get.stdout, 'readable');
  await kv.compact({ revision: (await put(0)).header?.revision ?? 0 });
  const [, stderr, [code]] = await Promise.all([
    get.stdout.toArray(),
    get.stderr.toArray(),
    once(get, 'close'),
  ]);
  assert.equal(code, 1);
  assert.match(stderr.join(''), /compacted, so the output is incomplete/u);
});

test('a table cuts a value between whole characters, by its width', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await oneEtcd(t, '3.4');
  const value = Buffer.from('🚀'.repeat(60));
  await connect(t, { endpoints: etcd.endpoints }).kv.put({ key: Buffer.from('/a'), value });
  assert.match((await table(etcd, 'get', '/a'))[1]?.at(-1) ?? '', /^🚀{39}…$/u);
});

test('an argument that is not UTF-8 is refused, because Node has replaced its bytes', async () => {
  const put = (bytes: string) =>
    promisify(execFile)('sh', [
      '-c',
      `"$@" "$(printf '${bytes}')"`,
      '-',
      process.execPath,
      bundle,
      'put',
      '--ttl=x',
      '/k',
    ]);
  await assert.rejects(put('\\262\\342'), { code: 64, stderr: /argument 4 is not UTF-8.*--file/u });
  await assert.rejects(
    put('\\357\\277\\275'),
    { code: 64, stderr: /--ttl takes/u },
    'U+FFFD itself is UTF-8',
  );
});
