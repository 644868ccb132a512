/**
 * Holds `docs/reference/json.md` against the built program, on the bundled server. Scripts rely on these fields: add new ones to
 * `scripts/docs/json/`, and never remove or change one.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { mkdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../proto/generated/etcdserverpb.js';
import { isAccessField } from '../../../scripts/docs/json/access.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { createAuthority } from '../../support/etcd/certificates.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { type NodeClusterMember, startNodeCluster } from '../../support/etcd/node-cluster.js';
import { eventually } from '../../support/eventually.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import { readyStatus, replica, stuckRollout } from '../../support/kubernetes/workloads.js';
import { freePorts } from '../../support/network/free-ports.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { type RunningProgram, runProgram, startProgram } from '../../support/program/run-program.js';

/**
 * Fields that need a race, a fault, enough time or members on other hosts. They are validated when they appear. Otherwise the test
 * can only check that the source still has their names.
 */
const rareFields: ReadonlySet<string> = new Set([
  'Member status: metrics.peers[].roundTripP99Ms',
  'Report file: host.etcd.member',
  'Check: doubt',
  // This needs a WAL that lacks a value. `compaction/undelete.test.ts` checks it.
  'diff of a prefix: changes[].mayBeEqual',
  // These need Kubernetes. `report.test.ts` checks them.
  ...['Verdict', 'Problems[].code', 'Problems[].severity'].map((field) => `Report file: kubernetes${field}`),
  // Only systemd's journal has it.
  'Report file: start.ending',
  // These need a supervisor, and the WAL of a master.
  'triage: recent.events[].cause',
  'triage: recent.events[].end',
  'triage: recent.events[].revision',
  // Only the files of the machine's own member have a remedy. The recorded outages check these fields.
  ...[
    '',
    '.code',
    '.note',
    '.title',
    '.command',
    '.steps',
    '.steps[].text',
    '.steps[].command',
    '.doubts',
    '.reason',
    '.choices',
    '.choices[].text',
    '.choices[].commands',
  ].map((field) => `triage: remedy${field}`),
  // These need a master's mirror pods. The recorded outages validate them.
  ...['number', 'sign', 'text'].map((field) => `Finding: change.lines[].${field}`),
  // These need a restore. `streams-after-restore.test.ts` checks them.
  'watch: continuity',
  'watch: seenRevision',
  'Plan: diff',
  // Only a repair prints its undo before it runs.
  'Plan: undoCommands',
  'Key and value: omitted',
  ...['withoutValue', 'undecided'].flatMap((gap) =>
    ['', '.count', '.keys', '.keys[].key'].map((field) => `Source of the past: ${gap}${field}`),
  ),
  'Source of the past: unnamedDeletions',
  ...['tree', 'du', 'du by key', 'search', 'history', 'diff', 'diff of a prefix', 'kube storage'].map(
    (title) => `${title}: history`,
  ),
  'history: end.revision',
  ...['deleted[].backup', 'deleted[].freshness', 'missing', 'missing[].key'].map(
    (field) => `undelete: ${field}`,
  ),
  // These need the objects and the clock of a living control plane.
  ...['watch: leftSelection', 'history: revisions[].writtenAfter', 'undelete: related[].key'],
  ...[
    'replayed',
    'scaledFrom',
    'scaledAt',
    'scaledBy',
    'autoscaled',
    'leftSelection',
    'pods[].leftSelection',
  ].map((field) => `kube watch: ${field}`),
  'top: approximate',
  'top of the past: approximate',
  'watch: note',
  'search: compactedRevisions[].revision',
  'search: compactedRevisions[].upTo',
  'search: stoppedAt',
  'search: error',
  'watch: bypassUser',
  'history: revisions[].bypassUser',
  'Plan: backup',
  'Plan: backup.text',
  'Plan: backup.command',
  'check perf: failure',
  'check perf: members[].roundTripP99Ms',
  ...['auditLog', 'steps', 'steps[].outcome', 'steps[].message', 'steps[].durationMs'].map(
    (field) => `repair: ${field}`,
  ),
  'repair: afterwards[].text',
  'repair: afterwards[].commands',
  'Audit log: command',
  'Audit log: found_revision',
  'Audit log: left_out',
]);

const lineShapes: ReadonlySet<string> = new Set(['search', 'watch', 'kube watch', 'top', 'Audit log']);
const arrayShapes: ReadonlySet<string> = new Set(['health', 'open with several directories']);

const reference = new JsonReference();

function validate(title: string, text: string): void {
  const texts = lineShapes.has(title) ? text.trimEnd().split('\n') : [text];
  for (const each of texts) {
    const value: unknown = JSON.parse(each);
    assert.equal(Array.isArray(value), arrayShapes.has(title), title);
    for (const object of [value].flat()) {
      reference.validate(title, object);
    }
  }
}

/** Starts a cluster, and a host whose files and home directory are empty. `~` in a command line is that directory. */
async function setUp(t: TestContext, size: number) {
  const host = await createHostTree();
  t.after(host.remove);
  // A busy machine must not cause an election between two commands.
  const cluster = await startNodeCluster(size, { flags: ['--election-timeout=3000'] });
  t.after(cluster.stop);
  const endpoints = cluster.members.map(({ address }) => `http://${address}`);
  const env = {
    HOME: host.root,
    ETCDSCOPE_ROOT: host.root,
    ETCDCTL_ENDPOINTS: endpoints.join(),
    SUDO_USER: 'ada',
  };
  const toArguments = (line: string) => [...line.replaceAll('~', host.root).split(' '), '-w', 'json'];
  const start = (line: string): RunningProgram => startProgram(toArguments(line), { env });
  const finish = async (title: string, program: Pick<RunningProgram, 'finished'>): Promise<void> => {
    const { stdout, stderr } = await program.finished;
    assert.notEqual(stdout, '', `${title}: ${stderr}`);
    validate(title, stdout);
  };
  const file = (name: string): string => path.join(host.root, name);
  return {
    members: cluster.members,
    client: connect(t, { endpoints }),
    host,
    file,
    start,
    finish,
    run: (title: string, line: string) => finish(title, { finished: runProgram(toArguments(line), { env }) }),
    validateFile: async (title: string, name: string) => validate(title, await readFile(file(name), 'utf8')),
  };
}

type Stage = Awaited<ReturnType<typeof setUp>>;

const auditLog = '.local/state/etcdscope/audit.log';

function firstOf(members: readonly NodeClusterMember[]): NodeClusterMember {
  assert.ok(members[0]);
  return members[0];
}

const object = (kind: string, name: string, phase: string, second: number): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind,
    metadata: {
      name,
      namespace: 'shop',
      managedFields: [{ manager: 'kubelet', operation: 'Update', time: `2026-01-01T00:00:0${second}Z` }],
    },
    status: { phase },
  });

/** Writes the revisions 2 to 16. */
async function fill({ kv, lease }: EtcdClient): Promise<void> {
  const { id: leaseId } = await lease.grant({ ttl: 3600 });
  const put = (key: string, value: string, id = 0n) =>
    kv.put({ key: bytes(key), value: bytes(value), lease: id });
  const remove = (key: string) => kv.deleteRange({ key: bytes(key) });
  await put('/registry/pods/shop/web-1', object('Pod', 'web-1', 'Pending', 0));
  await put('/config/a', '{"a":1}');
  await put('/config/gone', 'x', leaseId);
  await put('/registry/pods/shop/web-1', object('Pod', 'web-1', 'Running', 1), leaseId);
  await put('/registry/secrets/shop/token', object('Secret', 'token', '', 0));
  await put('/config/a', '{"a":2}', leaseId);
  await remove('/config/gone');
  await put('/registry/events/shop/e', object('Event', 'e', '', 0));
  await put('/registry/pods/shop/web-2', object('Pod', 'web-2', 'Running', 0));
  await put('/registry/pods/shop/web-2', 'k8s\0\x0a\x7f');
  await put('/registry/configmaps/shop/lost', object('ConfigMap', 'lost', '', 0));
  await put('/registry/configmaps/shop/again', object('ConfigMap', 'again', '', 0));
  await kv.deleteRange({ key: bytes('/registry/configmaps/'), rangeEnd: bytes('/registry/configmaps0') });
  await put('/registry/configmaps/shop/again', object('ConfigMap', 'again', 'other', 1));
  await kv.put({ key: Uint8Array.of(0xff), value: Uint8Array.of(0xff) });
}

async function readKeys({ run, start, finish, client }: Stage): Promise<void> {
  await run('get', 'get --from-key /');
  await run('get', 'get --prefix / --count-only');
  await run('tree', 'tree / --depth 2');
  const { id } = await client.lease.grant({ ttl: 3600 });
  await client.kv.put({ key: bytes(`/lock/${id.toString(16)}`), lease: id });
  await run('tree', 'tree /lock/');
  await run('du', 'du /');
  await run('du', 'du /config/');
  await run('du', 'du --by kind --exact --yes');
  await run('du', 'du --by namespace --count-only');
  await run('du by key', 'du --by key');
  await run('search', 'search web');
  await run('damaged', 'damaged');
  await run('watch', 'watch / --rev 1 --max-events 12');
  await run('watch', 'kube watch pods --rev 1 --max-events 2');
  await run('history', 'history /config/gone');
  await run('diff', 'diff /config/a');
  await run('diff', 'diff /registry/secrets/shop/token');
  await run('diff of a prefix', 'diff --prefix / --from 4');
  await run('undelete', 'undelete --prefix /registry/configmaps/ --rev 13 --dry-run');
  await run('triage', 'kube triage');
  await run('triage', 'triage --kubernetes');
  await client.kv.put({
    key: bytes('/registry/cronjobs/shop/old'),
    value: bytes('{"apiVersion":"batch/v2alpha1","kind":"CronJob"}'),
  });
  await client.kv.put({
    key: bytes('/registry/secrets/shop/sealed'),
    value: bytes('k8s:enc:aesgcm:v1:key1:…'),
  });
  await run('kube storage', 'kube storage --backups /nonexistent');
  await run('search', 'search sealed --value password');
  await run('damaged', 'damaged');
  const locked = bytes('/registry/secrets/shop/locked');
  await client.kv.put({ key: locked, value: bytes('k8s:enc:aesgcm:v1:key1:…') });
  await client.kv.deleteRange({ key: locked });
  await run('undelete', 'undelete /registry/secrets/shop/locked --dry-run');
  const top = start('top --interval 1s');
  await top.see('\n');
  // The first table may come before the watch has begun.
  const counted = top.see('"name"').then(() => true);
  await eventually('top has counted a write', async () => {
    await client.kv.put({ key: bytes('/busy'), value: bytes('1') });
    return Promise.race([counted, false]);
  });
  top.signal('SIGINT');
  await finish('top', top);
}

async function readSnapshots({ run, file, client }: Stage): Promise<void> {
  await mkdir(file('backups'));
  await run('snapshot save', 'snapshot save --dir ~/backups');
  await run('snapshot save', 'snapshot save ~/a.db');
  await run('snapshot status', 'snapshot status ~/a.db');
  await run('snapshot verify', 'snapshot verify ~/a.db');
  await run('snapshot drill', 'snapshot drill ~/a.db');
  await run('snapshot restore', 'snapshot restore ~/a.db --data-dir ~/restored');
  await run('open', 'open ~/a.db');
  await client.kv.put({ key: bytes('/config/a'), value: bytes('{"b":1}') });
  await run('diff', 'diff /config/a --file ~/a.db --live');
  await run('diff of a prefix', 'diff --prefix /config/ --file ~/a.db --live');
  const snapshot = await readFile(file('a.db'));
  await mkdir(file('mixed'));
  await writeFile(file('mixed/packed.db.gz'), gzipSync(snapshot));
  await writeFile(file('mixed/cut.db'), snapshot.subarray(0, 9000));
  await writeFile(file('mixed/notes'), 'no snapshot');
  await writeFile(file('mixed/Full-00000000-00000009-1767225600'), snapshot);
  await utimes(file('mixed/notes'), new Date('2100-01-01'), new Date('2100-01-01'));
  await run('snapshot list', 'snapshot list ~/mixed');
}

async function rescueDamaged({ run, file }: Stage): Promise<void> {
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const member = `--data-dir ~/damaged --initial-advertise-peer-urls ${url}`;
  await run('snapshot restore', `snapshot restore ~/a.db ${member} --initial-cluster default=${url}`);
  await rm(file('damaged/member/wal'), { recursive: true });
  await run('open', 'open ~/damaged');
  await run('Plan', `rescue ${member} --dry-run`);
  await run('Result', `rescue ${member} --yes`);
}

/** Reads the log of a stopped member, whose history is compacted. The first write of a pod has a time. */
async function readPast({ run, members }: Stage): Promise<void> {
  const file = `--file ${firstOf(members).dataDirectory}`;
  await run('get', `get /config/a --rev 3 ${file}`);
  await run('watch', `watch / --rev 2 --max-events 9 ${file}`);
  await run('top of the past', `top --since 9 ${file}`);
}

async function copyKeys({ run, start, finish, client }: Stage, target: Stage): Promise<void> {
  const { id } = await client.lease.grant({ ttl: 3_600 });
  await client.kv.put({ key: bytes('/config/0'), value: bytes('1'), lease: id });
  const copy = start(`copy /config/ --to http://${firstOf(target.members).address} --yes`);
  const key = bytes('/config/a');
  await eventually('the copy', async () => (await target.client.kv.range({ key })).kvs.length > 0);
  await target.client.kv.put({ key, value: bytes('another') });
  copy.signal('SIGINT');
  await finish('copy', copy);
  await run(
    'copy',
    `copy /config/ --to http://${firstOf(target.members).address} --to-prefix /kept/ --drop-leases --once --yes`,
  );
  await client.lease.revoke(id);
}

async function changeKeys({ run, client }: Stage): Promise<void> {
  await run('Plan', 'compact 6 --dry-run');
  await run('Result', 'put /config/a 3 --yes');
  await run('Result', 'del /config/a --yes');
  await run('Result', 'undelete /config/a --yes');
  await run('Plan', 'cp /config/a /copy/a --dry-run');
  await run('Result', 'cp /config/a /copy/a --yes');
  await run('export', 'export /copy/ ~/copy.json');
  const { header: beforeDeletion } = await client.kv.range({ key: bytes('/copy/a') });
  await run('Result', 'del /copy/ --prefix --prev-kv --yes');
  await run('Result', `undo ${beforeDeletion?.revision} del /copy/ --prefix --yes`);
  await client.kv.deleteRange({ key: bytes('/copy/a') });
  await run('Result', `put /copy/a --from-revision ${beforeDeletion?.revision} --yes`);
  await client.kv.deleteRange({ key: bytes('/copy/a') });
  await run('Result', 'disarm --yes');
  await client.maintenance.alarm({
    action: AlarmRequest_AlarmAction.ACTIVATE,
    memberID: 1n,
    alarm: AlarmType.NOSPACE,
  });
  await run('status', 'status');
  await run('Plan', 'reclaim --no-snapshot --dry-run');
  await run('Result', 'reclaim --snapshot ~/before.db --keep 1 --yes');
  await run('Result', 'defrag --yes');
}

async function loseOnlyMember(stage: Stage): Promise<void> {
  const { start, finish, run, members, client } = stage;
  const member = firstOf(members);
  for (const each of stuckRollout(Date.now())) {
    await client.kv.put({ key: bytes(each.key), value: each.value });
  }
  await run('history', 'history /config/a');
  const renewTime = new Date().toISOString();
  const lease = bytes(
    JSON.stringify({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', spec: { renewTime } }),
  );
  await client.kv.put({ key: bytes('/registry/leases/kube-system/a'), value: lease });
  const { header } = await client.kv.put({ key: bytes('/registry/leases/kube-system/a'), value: lease });
  await run('top of the past', `top --since ${(header?.revision ?? 0) - 1}`);
  const tail = start('kube watch deploy/web');
  await tail.see('"workload"');
  const pending = replica('web-7d9f-late', Date.now(), {});
  await client.kv.put({ key: bytes(pending.key), value: pending.value });
  await tail.see('"waitsFor"');
  const { key, value } = replica('web-7d9f-late', Date.now(), readyStatus(Date.now()));
  await client.kv.put({ key: bytes(key), value });
  await tail.see('"readyMs"');
  const watch = start('watch / --rev 2');
  const top = start('top --interval 1s');
  await watch.see('"hole"');
  await top.see('\n');
  await member.end('SIGKILL');
  await watch.see('"interrupted"');
  await top.see('"interrupted"');
  await tail.see('"interrupted"');
  tail.signal('SIGINT');
  await finish('kube watch', tail);
  watch.signal('SIGINT');
  top.signal('SIGINT');
  await finish('watch', watch);
  await finish('top', top);
  await readPast(stage);
  const url = `https://${member.address}`;
  await member.start(`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, '--auto-tls');
  await stage.host.write({
    '/etc/default/etcd': `ETCD_NAME=m1\nETCD_LISTEN_CLIENT_URLS=${url}\n`,
  });
  await run('triage', `triage --all --report ~/report.json --endpoints ${url} --insecure-skip-tls-verify`);
  await stage.validateFile('Report file', 'report.json');
  await run(
    'triage',
    `triage --backups ~/none --ignore no-good-backup --endpoints ${url} --insecure-skip-tls-verify`,
  );
}

/** The member is down, and its log has a fatal line. */
async function failToStart({ host, start, finish, validateFile, members }: Stage): Promise<void> {
  const member = firstOf(members);
  await member.end('SIGKILL');
  const command = ['etcd', '--data-dir=/data', `--listen-client-urls=https://${member.address}`];
  await host.write({
    '/etc/kubernetes/manifests/etcd.yaml': JSON.stringify({
      kind: 'Pod',
      spec: { containers: [{ name: 'etcd', command }] },
    }),
    '/var/log/pods/kube-system_etcd-m1_1/etcd/0.log': `${new Date().toISOString()} stderr F panic: something new\n`,
  });
  await finish('triage', start(`triage --report ~/down.json --endpoints https://${member.address}`));
  await validateFile('Report file', 'down.json');
  await finish('repair', start(`repair --endpoints https://${member.address}`));
}

async function saveContexts(t: TestContext, { start, run, host }: Stage): Promise<void> {
  const authority = await createAuthority();
  t.after(authority.remove);
  const { certificateFile, keyFile } = await authority.issue({ commonName: 'ada' });
  await host.write({ '/password': 'secret' });
  const flags = [
    `--cacert ${authority.certificateFile} --cert ${certificateFile} --key ${keyFile} --tls-server-name etcd`,
    '--insecure-skip-tls-verify --insecure-transport=true --user ada --password-file ~/password',
    '--dial-timeout 3s --command-timeout 3s --keepalive-time 30s --keepalive-timeout 3s',
  ];
  await start(`context save all ${flags.join(' ')}`).finished;
  await start('context save prod --user ada').finished;
  await start('context use prod').finished;
  await run('context show', 'context show');
  await run('context list', 'context list');
}

async function loseMembers(t: TestContext, { run, start, finish, members, file }: Stage): Promise<void> {
  const [first, second, third] = members;
  assert.ok(first && second && third);
  const { maintenance } = connect(t, { endpoints: [`http://${first.address}`] });
  const status = () => maintenance.status();
  await run('members', 'members');
  await run('snapshot save', 'snapshot save ~/a.db');
  await run('snapshot save', 'snapshot save --dir ~/');
  await run('check perf', 'check perf --duration 1s --yes');
  const { leader, header } = await status();
  await run('Result', `move-leader ${leader === header?.memberId ? 'm2' : 'm1'} --yes`);
  const [port] = await freePorts(1);
  await run('Plan', `member add m4 http://127.0.0.1:${port} --dry-run`);
  await third.end('SIGKILL');
  await run('status', 'status');
  await run('health', 'health');
  const replace = start('member replace m3 --yes');
  await eventually('the confirmation', () => readFileSync(file(auditLog), 'utf8').includes('"replaced"'));
  replace.signal('SIGINT');
  await finish('Result', replace);
  await run('Result', 'member remove m3 --yes');
  await run('Result', `member add m3 ${third.peerUrl} --yes`);
  await second.end('SIGKILL');
  await eventually('the leader steps down', async () => (await status()).leader === 0n);
  await run('recover', 'recover');
  await first.end('SIGKILL');
  await run('open with several directories', `open ${first.dataDirectory} ${second.dataDirectory}`);
  const moment = `--rev ${header?.revision} --backups ~/a.db`;
  await run('snapshot save', `snapshot save ~/moment.db ${moment} --file ${first.dataDirectory}`);
  await run('snapshot list', 'snapshot list ~/');
  await run('Plan', `rescue --data-dir ${first.dataDirectory} --dry-run`);
  await run('Result', `rescue --data-dir ${second.dataDirectory} --yes`);
  await run('Result', `rescue ${moment} --data-dir ${first.dataDirectory} --yes`);
  await run('snapshot list', 'snapshot list ~/');
}

test('the program prints the fields of docs/reference/json.md, and no others', async (t) => {
  const single = await setUp(t, 1);
  const three = await setUp(t, 3);
  await fill(single.client);
  await readKeys(single);
  await readSnapshots(single);
  await rescueDamaged(single);
  await copyKeys(single, three);
  await changeKeys(single);
  await single.run('timeline', 'timeline');
  await loseOnlyMember(single);
  await failToStart(single);
  await saveContexts(t, single);
  await loseMembers(t, three);
  await single.validateFile('Audit log', auditLog);
  await three.validateFile('Audit log', auditLog);

  assert.deepEqual([...reference.violations], []);
  // The tests of the timeline, of the incidents and of the load validate their own output.
  const unseen = reference
    .listUnseen()
    .filter(
      (field) =>
        !(
          rareFields.has(field) ||
          isAccessField(field) ||
          /^(?:timeline|undelete without|top of the load)/iu.test(field)
        ),
    );
  assert.deepEqual(unseen, [], 'the reference lists these fields, and no command printed them');
});

test('the source still has the names of the fields that are rarely printed', () => {
  const root = path.join(import.meta.dirname, '../../..');
  const sources = globSync('source/**/*.ts', { cwd: root }).map((file) =>
    readFileSync(path.join(root, file), 'utf8'),
  );
  for (const field of rareFields) {
    const name = /\w+$/u.exec(field)?.[0];
    const written = new RegExp(`\\b${name}(?::| \\}|')`, 'u');
    assert.ok(
      sources.some((text) => written.test(text)),
      field,
    );
  }
});
