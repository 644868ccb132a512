import assert from 'node:assert/strict';
import { readdir, readFile, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { after, before, describe, type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { momentMark } from '../../../node-core/formats/schema/moment-mark.js';
import { findBackups } from '../../../source/actions/rescue/find-backups.js';
import { describeUploadedBackup } from '../../../source/actions/rescue/uploaded-backup.js';
import { hourMs, minuteMs } from '../../../source/base/text/quantities.js';
import { triageCommand } from '../../../source/commands/diagnose/triage.js';
import { openClient } from '../../../source/commands/shared/connection.js';
import { snapshotCommand } from '../../../source/commands/snapshot/snapshot.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { openBucket } from '../../../source/etcd/s3/open-bucket.js';
import { formatBackupName } from '../../../source/etcd/snapshots/backup-name.js';
import { renderPlain } from '../../../source/messages/render.js';
import { LocalEvidence } from '../../../source/triage/collect/backups/local-evidence.js';
import { StoreChecks } from '../../../source/triage/collect/backups/stores/store-checks.js';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { sampleDatabase, withHash } from '../../support/etcd/snapshots.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import {
  k3sFiles,
  k3sPeerUrl,
  k3sSnapshots,
  kopsFiles,
  rancherFiles,
} from '../../support/hosts/uploading-hosts.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import { encryptValue, testKey, writeConfiguration } from '../../support/kubernetes/encryption.js';
import { runCommandWith } from '../../support/program/run-command.js';
import { runProgram } from '../../support/program/run-program.js';
import { type Fault, startFaultyProxy } from '../../support/s3/faulty-proxy.js';
import { type RunningS3, s3Skip, startS3 } from '../../support/s3/start-s3.js';
import { test } from '../../support/untimed-test.js';

interface Found {
  readonly rule: string;
  readonly severity: string;
  readonly code: string;
  readonly title: string;
  readonly why: string;
  readonly evidence: string;
  readonly next: string;
  readonly commands: readonly string[];
}

const selectFindings = ({ stdout }: { readonly stdout: string }): readonly Found[] =>
  JSON.parse(stdout).findings.filter(({ rule }: Found) => rule === 'backup-store');

let s3: RunningS3;
/** The server takes seconds to prepare a bucket, so each test has a folder in the same one. */
let bucketName: string;
let sample: Promise<Buffer> | undefined;
let running: Promise<RunningEtcd> | undefined;

/** A host, a bucket, and a proxy that counts the requests to it. The shell has no credentials. */
async function openStage(t: TestContext) {
  running ??= startEtcd({ version: '3.6', advertisePeer: async () => k3sPeerUrl });
  const [etcd, tree] = await Promise.all([running, createHostTree()]);
  const folder = basename(tree.root);
  const name = `${bucketName}/${folder}`;
  const faults: { next?: Fault | undefined } = {};
  const ranges: (string | undefined)[] = [];
  const proxy = await startFaultyProxy(s3, ({ method, url = '', headers }) => {
    ranges.push(...(method === 'GET' && !url.includes('?') ? [headers.range] : []));
    return faults.next;
  });
  const client = await openClient(localConnection(etcd.endpoints[0] ?? ''));
  t.after(() => Promise.all([proxy.stop(), client.close(), tree.remove()]));
  const bucket = await openBucket(bucketName, { environment: s3.environment, signal: t.signal });
  const {
    AWS_ENDPOINT_URL,
    AWS_ACCESS_KEY_ID: id = '',
    AWS_SECRET_ACCESS_KEY: secret = '',
    ...shell
  } = s3.environment;
  const env = {
    ...shell,
    // A store gets only 30 % of this time.
    ETCDCTL_COMMAND_TIMEOUT: '10m',
    ETCDSCOPE_ROOT: tree.root,
    XDG_STATE_HOME: join(tree.root, 'state'),
    XDG_CONFIG_HOME: tree.root,
  };
  sample ??= sampleDatabase().then(withHash);
  const snapshot = await sample;
  return {
    ...{ etcd, tree, name, faults, proxy, ranges, client, env, id, secret, snapshot },
    endpoint: etcd.endpoints[0] ?? '',
    settings: {
      'etcd-s3-endpoint': new URL(proxy.endpoint).host,
      'etcd-s3-insecure': 'true',
      'etcd-s3-bucket': bucketName,
      'etcd-s3-folder': `${folder}/prod`,
      'etcd-s3-access-key': id,
      'etcd-s3-secret-key': secret,
    },
    upload: (key: string, metadata = {}, content: Uint8Array = snapshot) =>
      bucket.write(`${folder}/${key}`, {
        chunks: ReadableStream.from([content]),
        bytes: content.length,
        metadata,
      }),
    /** Runs triage as from a laptop. */
    judge: async (directory: string) =>
      selectFindings(
        await runCommandWith(
          { ...env, ...s3.environment },
          triageCommand,
          etcd,
          '-w',
          'json',
          '--backups',
          `s3://${name}/${directory}`,
        ),
      ),
    triage: (...flags: string[]) => runCommandWith(env, triageCommand, etcd, '-w', 'json', ...flags),
  };
}

const nameSnapshot = (node: string, ageMs: number): string =>
  `etcd-snapshot-${node}-${Math.floor((Date.now() - ageMs) / 1000)}`;

async function readTree(directory: string): Promise<string> {
  const files = (await readdir(directory, { recursive: true, withFileTypes: true })).filter((each) =>
    each.isFile(),
  );
  return (await Promise.all(files.map((each) => readFile(join(each.parentPath, each.name), 'utf8')))).join();
}

// One test at a time: they share an event loop, and the test of a hanging store needs a short command timeout.
describe('triage and the store', { skip: s3Skip }, () => {
  before(async () => {
    s3 = await startS3();
    bucketName = await s3.createBucket();
  });
  after(() => Promise.all([s3.stop(), running?.then((etcd) => etcd.stop())]));

  test('the store of k3s is asked only while that is turned on, and shows that this node no longer uploads', async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { tree, name, proxy, ranges, env, endpoint, settings, id, secret, upload, triage } =
      await openStage(t);
    const local = `${k3sSnapshots}/${nameSnapshot('m1', hourMs)}`;
    await tree.write({ ...k3sFiles(endpoint, { 'etcd-s3': 'true', ...settings }), [local]: '' });
    await (await running)?.etcdctl('snapshot', 'save', join(tree.root, local));
    await utimes(join(tree.root, local), new Date(), new Date(Date.now() - hourMs));
    const [own, other] = [nameSnapshot('m1', 13 * hourMs), nameSnapshot('m2', hourMs)];
    await Promise.all([upload(`prod/${own}`), upload(`prod/${other}`)]);

    const [unasked, ...others] = selectFindings(await triage());
    assert.deepEqual(
      [unasked?.severity, unasked?.evidence, others],
      ['unknown', `s3://${name}/prod/ was not asked`, []],
    );
    assert.match(unasked?.commands[0] ?? '', /^etcdscope triage --check-store on/u);
    assert.deepEqual(proxy.requests, []);

    const asked = await triage('--check-store', 'on', '--report', join(env.XDG_STATE_HOME, 'report'));
    const [behind] = selectFindings(asked);
    assert.equal(behind?.code, 'upload-missing');
    assert.ok(behind.evidence.includes(local) && behind.evidence.includes(own), behind.evidence);
    const written = asked.stdout + asked.stderr + (await readTree(env.XDG_STATE_HOME));
    assert.ok(written.includes(own) && !written.includes(secret) && !written.includes(id));
    assert.deepEqual(ranges, ['bytes=0-4095', 'bytes=0-4095'], 'nothing is downloaded');

    const listed = await runProgram(['snapshot', 'list', `s3://${name}/prod`], { env });
    assert.ok(listed.stdout.includes(other), listed.stderr);

    const { length } = proxy.requests;
    const etcd = {
      installation: { kind: 'k3s' },
      name: 'm1',
      peerUrls: [],
      clientUrls: [],
      metricsUrls: [],
      quotaBytes: undefined,
    } as const;
    const advice = (
      await describeUploadedBackup({ etcd, peerUrls: [] }, { environment: env, nowMs: Date.now })
    ).map(renderPlain);
    assert.ok(advice[0]?.includes(`s3://${name}/prod/${other}`), advice.join());
    assert.ok(advice[1]?.endsWith(`--cluster-reset-restore-path=${other}`), advice.join());
    const { problems } = await findBackups({ etcd, peerUrls: [], stored: undefined }, undefined, {
      environment: env,
      signal: t.signal,
    });
    assert.ok(problems.join().includes(`--backups s3://${name}/prod/`), problems.join());
    assert.equal(selectFindings(await triage('--check-store', 'off'))[0]?.evidence, unasked?.evidence);
    assert.equal(proxy.requests.length, length);
  });

  test("the settings in an encrypted Secret are used, and another cluster's uploads do not count", async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { tree, name, client, env, endpoint, settings, upload, triage } = await openStage(t);
    await tree.write(k3sFiles(endpoint, { 'etcd-s3': 'true', 'etcd-s3-config-secret': 's3' }));
    const put = (key: string, value: Uint8Array) => client.kv.put({ key: Buffer.from(key), value });
    const [key, cipherKey] = ['/registry/secrets/kube-system/s3', testKey('aescbc')];
    const data = Object.fromEntries(Object.entries(settings).map(([each, value]) => [each, btoa(value)]));
    const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 's3' }, data };
    await put(key, encryptValue(cipherKey, key, Buffer.from(JSON.stringify(object))));
    await put(
      '/registry/namespaces/kube-system',
      encodeObject('v1', 'Namespace', { metadata: { name: 'kube-system', uid: 'ours' } }),
    );
    const own = nameSnapshot('m1', 240 * hourMs);
    await upload(`prod/${own}`, { 'k3s-cluster-id': 'ours' });
    await upload(`prod/${nameSnapshot('m1', hourMs)}`, { 'k3s-cluster-id': 'theirs' });

    const [locked] = selectFindings(await triage('--check-store', 'on'));
    assert.equal(locked?.severity, 'unknown');
    assert.match(locked.evidence, /secrets\/kube-system\/s3 .* encrypted at rest with aescbc/u);
    const keys = await writeConfiguration(join(tree.root, 'keys.yaml'), { secrets: [cipherKey] });
    const [old] = selectFindings(await triage(keys));
    assert.deepEqual(
      [old?.severity, old?.title],
      ['warning', `the last backup in s3://${name}/prod/ is 10d old`],
    );
    const { stderr } = await runProgram(['snapshot', 'list', `s3://${name}/prod`], { env });
    assert.match(stderr, /AWS_ENDPOINT_URL.*kubectl -n kube-system get secret s3 /u);
  });

  test("kops' lost control files are reported, also while the store hangs", async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { tree, name, faults, proxy, env, endpoint, id, secret, upload } = await openStage(t);
    const variables = { S3_ENDPOINT: proxy.endpoint, S3_ACCESS_KEY_ID: id, S3_SECRET_ACCESS_KEY: secret };
    await tree.write(kopsFiles(endpoint, `s3://${name}/prod`, variables));
    const backup = `${new Date(Date.now() - hourMs).toISOString().slice(0, 19)}Z-000001/etcd.backup.gz`;
    const keys = [
      `main/${backup}`,
      `events/${backup}`,
      'events/control/etcd-cluster-created',
      'events/control/etcd-cluster-spec',
    ];
    await Promise.all(keys.map((key) => upload(`prod/backups/etcd/${key}`)));
    // The keys of the shell are for something else.
    const shell = { ...env, AWS_ACCESS_KEY_ID: 'other', AWS_SECRET_ACCESS_KEY: 'other' };
    const triage = async (...flags: string[]) =>
      selectFindings(await runProgram(['triage', '-w', 'json', ...flags], { env: shell }));

    const found = await triage('--check-store', 'on');
    assert.deepEqual(
      found.map(({ severity }) => severity),
      ['warning', 'ok', 'ok'],
    );
    assert.equal(
      found[0]?.title,
      "etcd-manager's control/ has lost etcd-cluster-created and etcd-cluster-spec",
    );
    assert.deepEqual(found[0].commands, [
      `echo '{}' | aws s3 cp - s3://${name}/prod/backups/etcd/main/control/etcd-cluster-created --endpoint-url=${proxy.endpoint}`,
    ]);

    faults.next = 'hang';
    const late = await triage('--command-timeout', '5s');
    assert.deepEqual(
      late.map(({ severity }) => severity),
      ['warning', 'unknown', 'unknown'],
    );
    assert.match(
      late[1]?.evidence ?? '',
      /^it was not read in 1.5 s\. .* its newest backup was .*main.*etcd\.backup\.gz/u,
    );
  });

  test('only an object that can be a present snapshot counts as the last backup', async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { snapshot, upload, judge } = await openStage(t);
    const past = Buffer.from(snapshot);
    past.set(momentMark.bytes, momentMark.offset);
    const text = Buffer.from('Error: denied\n');
    const cases = [
      ['new.db', text, /does not begin like a snapshot/u],
      ['new.db', Buffer.alloc(0), /it is empty/u],
      ['new.db', snapshot.subarray(0, 10_000), /no snapshot has 10,000 bytes/u],
      ['new.db', snapshot.subarray(0, 8192), /no snapshot has 8,192 bytes/u],
      ['new.db.gz', gzipSync(''), /does not begin like a snapshot/u],
      ['new.db.gz', gzipSync(snapshot), 'new.db.gz'],
      ['new.db', past, 'good'],
      ['new.db.gz', gzipSync(past), 'good'],
      ['backup-status', text, 'good'],
    ] as const;
    const good = nameSnapshot('good', hourMs);
    const checks = cases.map(async ([key, content, expected], index) => {
      await Promise.all([upload(`${index}/${good}`), upload(`${index}/${key}`, {}, content)]);
      const [found] = await judge(`${index}`);
      if (typeof expected === 'string') {
        assert.deepEqual([found?.severity, found?.why.includes(expected)], ['ok', true], found?.why);
      } else {
        assert.equal(found?.severity, 'warning', key);
        assert.match(found.evidence, expected);
        assert.ok(found.evidence.includes(good), found.evidence);
      }
    });
    await Promise.all(checks);
  });

  test("a named store shows kops' lost marker, Gardener's gap, and the backups from before a rescue", async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { name, upload, judge } = await openStage(t);
    const backup = `${new Date().toISOString().slice(0, 19)}Z-000001/etcd.backup.gz`;
    const seconds = Math.floor(Date.now() / 1000);
    const earlier = formatBackupName({ clusterId: 1n, savedAtMs: Date.now(), revision: 9 });
    const keys = [
      ...[`spec/${backup}`, 'spec/control/etcd-cluster-spec', `none/${backup}`],
      ...[`marker/${backup}`, 'marker/control/etcd-cluster-created', 'bare/control/etcd-cluster-spec'],
      ...['Full-0-21', 'Incr-22-31', 'Incr-42-51'].map((part) => `gap/v2/${part}-${seconds}`),
      ...[`rescued/${earlier}`, `locked/${earlier}.age`],
    ];
    await Promise.all([
      ...keys.map((key) => upload(key)),
      upload(`text/v2/Full-0-21-${seconds}`, {}, Buffer.from('text')),
    ]);
    const [spec, none, marker, bare, gap, text, rescued, locked] = await Promise.all(
      ['spec', 'none', 'marker', 'bare', 'gap', 'text', 'rescued', 'locked'].map(
        async (each) => (await judge(each))[0],
      ),
    );
    assert.deepEqual(
      [spec, bare, none, marker, gap, text].map((found) => found?.severity),
      ['critical', 'critical', 'warning', 'warning', 'warning', 'warning'],
    );
    assert.match(marker?.next ?? '', /^do not run kops update cluster .* events/u);
    assert.match(gap?.evidence ?? '', /revisions 32 to 41 are missing/u);
    assert.ok(rescued?.commands[0]?.includes(`snapshot save --dir s3://${name}/rescued/`), rescued?.next);
    assert.match(locked?.next ?? '', /new id: run the backup job now$/u);
  });

  test("RKE2's uploads are a warning where they are cut or cannot work, and else unknown", async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { tree, name, faults, env, endpoint, settings, snapshot, upload, triage } = await openStage(t);
    const judge = async (changes: Readonly<Record<string, string>>) => {
      await tree.write(rancherFiles('rke2', endpoint, { 'etcd-s3': 'true', ...settings, ...changes }));
      return selectFindings(await triage('--check-store', 'on'));
    };
    const listSeverities = async (changes = {}) =>
      (await judge(changes)).map(({ severity }) => severity).join();
    for (const changes of [
      { 'etcd-s3-bucket': 'missing' },
      { 'etcd-s3-access-key': 'other' },
      { 'etcd-s3-secret-key': 'other' },
      { 'etcd-s3-endpoint': s3.endpoint },
    ]) {
      assert.equal(await listSeverities(changes), 'warning', Object.keys(changes).join());
    }
    const listed = await runProgram(['snapshot', 'list', `s3://${name}/prod`], {
      env: { ...env, ...s3.environment },
    });
    assert.doesNotMatch(listed.stderr, /RKE2/u, 'own variables work next to wrong settings');
    faults.next = { status: 403, code: 'AccessDenied' };
    assert.equal(await listSeverities(), 'unknown');
    faults.next = undefined;

    // Only the twin shows that a compressed snapshot is cut.
    const [file, packed] = [`${nameSnapshot('m1', minuteMs)}.zip`, gzipSync(snapshot)];
    const local = `/var/lib/rancher/rke2/server/db/snapshots/${file}`;
    await tree.write({ [local]: '' });
    await writeFile(join(tree.root, local), packed);
    await Promise.all([
      upload(`cut/${file}`, {}, packed.subarray(0, -9)),
      upload(`prod/${file}`, {}, packed),
    ]);
    const [cut] = await judge({ 'etcd-s3-folder': `${basename(tree.root)}/cut` });
    assert.match(cut?.evidence ?? '', /the file of its name on this host has/u);
    const [whole] = await judge({});
    assert.equal(whole?.severity, 'ok', whole?.evidence);
  });

  test('--check-store on says why no store is asked', async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { tree, name, proxy, endpoint, triage } = await openStage(t);
    assert.match((await triage('--check-store', 'on')).stderr, /names no store .* --backups s3:/u);
    await tree.write(kopsFiles(endpoint, `s3://${name}/prod`, { S3_ENDPOINT: proxy.endpoint }));
    const [found] = selectFindings(await triage());
    assert.deepEqual(
      [found?.severity, found?.commands, proxy.requests],
      ['unknown', ['etcdscope triage'], []],
    );
    assert.ok(found?.evidence.includes(`s3://${name}/prod/backups/etcd/main/`), found?.evidence);
  });

  test('the store of snapshot save is remembered, and the inspector neither waits for it nor asks at each probe', async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { etcd, name, faults, proxy, client, env, upload } = await openStage(t);
    const environment = { ...env, ...proxy.environment };
    const saved = await runCommandWith(
      environment,
      snapshotCommand,
      etcd,
      'save',
      '--dir',
      `s3://${name}/own`,
      '-w',
      'json',
    );
    const { path } = JSON.parse(saved.stdout);
    await upload(`own/${formatBackupName({ clusterId: 1n, savedAtMs: Date.now() + minuteMs, revision: 9 })}`);
    assert.doesNotMatch(
      await readTree(join(env.XDG_STATE_HOME, 'etcdscope/clusters')),
      /"backups"/u,
      'released versions take it for a directory',
    );

    const [newest] = (
      await describeUploadedBackup(
        { etcd: undefined, peerUrls: [k3sPeerUrl] },
        { environment, nowMs: Date.now },
      )
    ).map(renderPlain);
    assert.ok(newest?.includes(path), newest);

    let nowMs = Date.now();
    const local = new LocalEvidence({ environment, endpoints: client.endpoints });
    const checks = new StoreChecks({ client, local, environment, signal: t.signal, nowMs: () => nowMs });
    const evidence = await collectEvidence(client, undefined, Date.now);
    const probeAfter = async (ms: number) => {
      nowMs += ms;
      const { length } = proxy.requests;
      await checks.start({ ...evidence, probedAtMs: nowMs });
      const meanwhile = checks.evidence[0]?.state.kind;
      await checks.finish();
      return [meanwhile, checks.evidence[0]?.state.kind, proxy.requests.length > length];
    };
    assert.deepEqual(await probeAfter(0), ['pending', 'read', true]);
    assert.deepEqual(
      checks.evidence[0]?.contents?.newest.map((each) => each.path),
      [path],
    );
    assert.deepEqual(await probeAfter(14 * minuteMs), ['read', 'read', false]);
    faults.next = { status: 403, code: 'AccessDenied' };
    assert.deepEqual(await probeAfter(2 * minuteMs), ['read', 'failed', true]);
  });
});
