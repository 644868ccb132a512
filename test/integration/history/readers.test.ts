/** The commands that read the past, on a real etcd. What they printed before a compaction is the expectation after it. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import {
  Compare,
  Compare_CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes, kubernetesBinary } from '../../support/kubernetes/api-server.js';
import { encryptValue, testKey, writeConfiguration } from '../../support/kubernetes/encryption.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { type Finished, runProgram, startProgram } from '../../support/program/run-program.js';

const minuteMs = 60_000;
/** A fixed day, so that no test depends on the clock. */
const startMs = Date.parse('2026-03-03T02:00:00Z');
const leaseKey = '/registry/leases/kube-system/kube-scheduler';
const secretKey = '/registry/secrets/shop/token';
const configKey = (name: string): string => `/registry/configmaps/shop/${name}`;
const encryptionKey = testKey('aescbc');

/** Writes as an API server does: one key in each transaction, guarded by its last revision. */
class Registry {
  readonly #client: EtcdClient;
  readonly #revisions = new Map<string, number>();
  #minute = 0;
  revision = 0;

  constructor(client: EtcdClient) {
    this.#client = client;
  }

  /** Deletes the key if there is no value. */
  async write(name: string, value?: Uint8Array): Promise<number> {
    const key = bytes(name);
    const modRevision = this.#revisions.get(name) ?? 0;
    const { header, succeeded } = await this.#client.kv.txn({
      compare: [Compare.create({ key, target: Compare_CompareTarget.MOD, modRevision })],
      success: [
        RequestOp.create(
          value === undefined
            ? { requestDeleteRange: DeleteRangeRequest.create({ key }) }
            : { requestPut: PutRequest.create({ key, value }) },
        ),
      ],
    });
    assert.ok(succeeded);
    this.revision = header?.revision ?? 0;
    this.#revisions.set(name, value === undefined ? 0 : this.revision);
    return this.revision;
  }

  writeConfig(name: string, mode: string): Promise<number> {
    return this.write(configKey(name), encode('v1', 'ConfigMap', name, { data: { mode } }));
  }

  writeSecret(password: string): Promise<number> {
    const secret = encode('v1', 'Secret', 'token', { data: { password: btoa(password) } });
    return this.write(secretKey, encryptValue(encryptionKey, secretKey, secret));
  }

  /** Renews the Lease once a minute. */
  async passMinutes(count: number): Promise<void> {
    for (const end = this.#minute + count; this.#minute < end; this.#minute += 1) {
      const renewTime = new Date(startMs + this.#minute * minuteMs).toISOString();
      await this.write(
        leaseKey,
        encode('coordination.k8s.io/v1', 'Lease', 'kube-scheduler', { spec: { renewTime } }),
      );
    }
  }
}

const encode = (apiVersion: string, kind: string, name: string, fields: object): Uint8Array =>
  bytes(JSON.stringify({ apiVersion, kind, metadata: { name, namespace: 'shop' }, ...fields }));

async function setUp(t: TestContext) {
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const endpoints = `--endpoints=${etcd.endpoints[0]}`;
  const env = { HOME: etcd.directory };
  const run = (line: string, source = endpoints): Promise<Finished> =>
    runProgram([...line.split(' '), source], { env });
  return { etcd, client, endpoints, env, run, registry: new Registry(client) };
}

const origin = /^history since 2026-03-03 02:00, from this host's WAL$/mu;

function parseJson(title: string, text: string): Record<string, unknown> {
  const [reference, value] = [new JsonReference(), JSON.parse(text) as Record<string, unknown>];
  reference.validate(title, value);
  assert.deepEqual([...reference.violations], []);
  return value;
}

test('the commands print after a compaction what they printed before it', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, client, run, registry } = await setUp(t);
  const keyring = await writeConfiguration(join(etcd.directory, 'keys.json'), { secrets: [encryptionKey] });
  await registry.passMinutes(10);
  await registry.writeConfig('kept', 'old');
  await registry.writeConfig('lost', 'short-lived');
  const then = await registry.writeSecret('hunter2');
  await registry.passMinutes(10);
  await registry.writeConfig('kept', 'new');
  await registry.write(configKey('lost'));
  await registry.write(secretKey);
  await registry.passMinutes(10);
  const lines = [
    `get --prefix /registry/configmaps/ --rev ${then} --sort-by MODIFY --order DESCEND -w table`,
    `get ${secretKey} --rev ${then} -w yaml ${keyring}`,
    `get ${secretKey} --rev ${then} -w yaml --show-secrets ${keyring}`,
    `tree /registry/ --depth 3 --rev ${then}`,
    `search --exact shop --value short-lived --yes --rev ${then} ${keyring}`,
    `diff --prefix /registry/ --from 2026-03-03T02:15:30Z`,
    `history ${configKey('lost')} --limit 2`,
    `kube get configmaps -n shop -o yaml --at 2026-03-03T02:15:30Z`,
    `top --since ${then} --by prefix -w json`,
  ];
  // The end of top's span is the time of the run.
  const runAll = async () =>
    (await Promise.all(lines.map((line) => run(line)))).map((finished) => ({
      ...finished,
      stdout: finished.stdout
        .replace(/"time":"[^"]+","seconds":\d+,|,"history":\{[^}]+\}/gu, '')
        .replace(/^history is .*\n|^there are older.*\n/mu, ''),
    }));
  const before = await runAll();
  await client.kv.compact({ revision: registry.revision, physical: true });
  const after = await runAll();
  for (const [index, line] of lines.entries()) {
    assert.doesNotMatch(before[index]?.stderr ?? '', /'s log/u, line);
    assert.notEqual(before[index]?.stdout, '', line);
    assert.deepEqual(
      [after[index]?.code, after[index]?.stdout],
      [before[index]?.code, before[index]?.stdout],
      `${line}: ${after[index]?.stderr}`,
    );
    assert.match(after[index]?.stderr ?? '', origin, line);
  }
  const password = btoa('hunter2');
  assert.deepEqual([after[1]?.stdout.includes(password), after[2]?.stdout.includes(password)], [false, true]);

  await etcd.terminate();
  const file = `--file=${join(etcd.directory, 'm1')}`;
  const log = await run(
    `watch /registry/ --since 2026-03-03T02:19:00Z --kind configmaps,secrets ${keyring}`,
    file,
  );
  assert.equal(log.code, 0);
  assert.match(log.stderr, /from the data directory's WAL/u);
  assert.match(
    log.stdout,
    /^>02:19:00 +~ configmaps shop\/kept .*\n>02:19:00 +− configmaps shop\/lost .*\n>02:19:00 +− secrets shop\/token .*\n$/u,
  );
  assert.ok(!log.stdout.includes(password));
});

/** Restores a snapshot in place of the member's data, which leaves an empty log. */
async function emptyLog(etcd: RunningEtcd): Promise<void> {
  const snapshot = join(etcd.directory, 'snapshot');
  const listed = JSON.parse(await etcd.etcdctl('member', 'list', '-w', 'json')) as {
    members: { peerURLs: string[] }[];
  };
  const peerUrl = listed.members[0]?.peerURLs[0];
  await etcd.etcdctl('snapshot', 'save', snapshot);
  await etcd.terminate();
  await etcd.removeData(0);
  const restored = await runProgram(
    [
      ...['snapshot', 'restore', snapshot, '--name=m1', `--data-dir=${join(etcd.directory, 'm1')}`],
      ...[`--initial-cluster=m1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
    ],
    { env: { HOME: etcd.directory, ETCDSCOPE_ROOT: etcd.directory } },
  );
  assert.equal(restored.code, 0, restored.stderr);
  await etcd.restart();
}

test('a value from before the log is named, and is neither empty nor absent', async (t) => {
  if (!haveEtcd(t, '3.6') || !haveKubernetes(t)) {
    return;
  }
  const { etcd, client, endpoints, env, run, registry } = await setUp(t);
  await registry.writeConfig('early', 'before the log');
  await registry.writeConfig('kept', 'before the log');
  await emptyLog(etcd);
  await eventually('the client reconnects', () => client.maintenance.status().catch(() => undefined));
  await registry.passMinutes(30);
  await registry.writeConfig('kept', 'in the log');
  const then = await registry.writeConfig('late', 'in the log');
  await registry.passMinutes(5);
  for (const name of ['early', 'kept', 'late']) {
    await registry.write(configKey(name));
  }
  await registry.passMinutes(30);
  await etcd.etcdctl('compact', String(registry.revision), '--physical');
  const leftOut =
    /Left out: 1 key that existed, with a value from before the WAL begins: \/registry\/configmaps\/shop\/early\./u;

  const [all, one, object, history, tooOld, watched, top] = await Promise.all([
    run(`get --prefix /registry/configmaps/ --rev ${then} -w json`),
    run(`get ${configKey('early')} --rev ${then}`),
    run(`kube get configmap early -n shop --rev ${then}`),
    run(`history ${configKey('early')} -w json`),
    run(`get ${configKey('early')} --at 2026-03-03T01:00:00Z`),
    run('watch /registry/ --rev 1 --max-events 1 -w json'),
    run('top --since 2026-03-03T01:00:00Z'),
  ]);
  assert.deepEqual([top.code, /^configmaps +\d/mu.test(top.stdout)], [2, true]);
  assert.match(top.stderr, /so all of it is shown, since rev \d+/u);
  assert.match(watched.stdout, /"type":"hole"/u);
  assert.equal(watched.code, 0);
  const { kvs, history: source } = parseJson('get', all.stdout) as {
    kvs: { key: string; version?: number }[];
    history: { complete: boolean; withoutValue: unknown };
  };
  assert.deepEqual(
    kvs.map(({ key, version }) => [key, version]),
    [
      [configKey('kept'), undefined],
      [configKey('late'), 1],
    ],
  );
  assert.deepEqual(
    [all.code, source.complete, source.withoutValue],
    [2, false, { count: 1, keys: [{ key: configKey('early') }] }],
  );
  assert.match(all.stderr, leftOut);
  for (const { code, stdout, stderr } of [one, object]) {
    assert.deepEqual([code, stdout], [1, '']);
    assert.match(stderr, /shop\/early existed at rev \d+, but its value was written before the WAL begins/u);
  }
  assert.deepEqual(parseJson('history', history.stdout)['end'], { kind: 'unknown', revision: then + 5 });
  assert.match(tooOld.stderr, /does not reach 2026-03-03 01:00:00: .* first known time is 2026-03-03 02:/u);

  const kubeconfig = join(etcd.directory, 'kubeconfig');
  const serve = startProgram(['kube', 'serve', `--rev=${then}`, `--kubeconfig=${kubeconfig}`, endpoints], {
    env,
  });
  t.after(() => serve.signal('SIGKILL'));
  await serve.see('The WAL may lack objects', 'stderr');
  const listed = await promisify(execFile)(
    kubernetesBinary('kubectl'),
    ['get', 'configmaps', '-n', 'shop', '-o', 'name'],
    {
      env: { ...env, KUBECONFIG: kubeconfig },
    },
  );
  assert.equal(listed.stdout, 'configmap/kept\nconfigmap/late\n');
  assert.match(listed.stderr, leftOut);
});
