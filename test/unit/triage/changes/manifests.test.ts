/** A real master's files and mirror pods, with the recorded evidence of a master whose etcd is down. */

import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { findChangeRemedy } from '../../../../source/actions/repair/remedies/changes.js';
import type { Choices } from '../../../../source/actions/repair/remedy.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { compactJson } from '../../../../source/kubernetes/codec/print-json.js';
import { observeChanges } from '../../../../source/triage/collect/changes/observe.js';
import { diagnose } from '../../../../source/triage/diagnose.js';
import type { StaticPod } from '../../../../source/triage/evidence/changes/evidence.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { findKubernetes } from '../../../../source/triage/evidence/observations.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import { explainDiagnosis } from '../../../../source/triage/rules/changes/explain.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import {
  keyOf,
  manifestOf,
  mirrorOf,
  type Pairs,
  programs,
  writeDatabase,
  writeMember,
} from '../../../support/hosts/mirror-pods.js';
import { readRecordings } from '../../../support/real-hosts/recording.js';
import { criFile } from '../../../support/triage/logs/host-logs.js';
import { test } from '../../../support/untimed-test.js';

const { changes: _, ...recorded } =
  readRecordings().get('kubelet-removed-flag')?.observations ?? assert.fail();
const directory = '/etc/kubernetes/manifests';
const needed = programs.flatMap(
  (each) => manifestOf(each).match(/\/etc\/kubernetes\/\S+\.(?:crt|key|pub|conf)/gu) ?? [],
);

/** The API server also reads JSON. */
function editMirror(program: string, edit: (json: string) => string): Pairs[number] {
  const stored = describeValue(mirrorOf(program));
  return {
    key: keyOf(program),
    value: Buffer.from(edit(stored.kind === 'object' ? compactJson(stored.tree) : assert.fail())),
  };
}
const asNewPod = (json: string): string => json.replace(/"uid":"./u, '"uid":"x');
const asUnready = (json: string): string =>
  json.replace('"Ready","status":"True"', '"Ready","status":"False"');
const working: Pairs = programs.map((each) => ({ key: keyOf(each), value: mirrorOf(each) }));

interface State {
  readonly program?: StaticPod;
  /** Returns undefined to delete the manifest. */
  readonly edit: (text: string) => string | undefined;
  readonly database?: Pairs;
  readonly wal?: Pairs;
  readonly backup?: Pairs;
  /** The log of the pod since the edit. */
  readonly log?: readonly string[];
  readonly ageMs?: number;
  readonly choice?: Choices['change'];
}

async function examine(t: TestContext, state: State) {
  const {
    program = 'kube-apiserver',
    edit,
    database = working,
    wal = [],
    backup,
    log,
    ageMs = 600_000,
  } = state;
  const tree = await createHostTree();
  t.after(tree.remove);
  const path = `${directory}/${program}.yaml`;
  await writeMember(`${tree.root}/var/lib/etcd/member`, { database, wal });
  await tree.write({
    ...Object.fromEntries(needed.map((each) => [each, ''])),
    ...Object.fromEntries(programs.map((each) => [`${directory}/${each}.yaml`, manifestOf(each)])),
    '/proc/sys/kernel/hostname': 'm1\n',
    [path]: edit(manifestOf(program)) ?? '',
    ...(log && {
      [`/var/log/pods/kube-system_${program}-m1_${'0'.repeat(32)}/${program}/0.log`]: criFile(
        log,
        Date.now() + 1_000,
      ),
    }),
  });
  await (edit('') === undefined && rm(tree.root + path));
  await (backup && writeDatabase(`${tree.root}/backup.db`, backup));
  const newest = backup && { path: `${tree.root}/backup.db`, savedAtMs: 0, state: 'checked' as const };
  const etcd = {
    ...recorded.etcd,
    backups: [{ path: tree.root, newest, usualGapMs: undefined, problem: undefined }],
  };
  const [host, kubernetes, nowMs] = [
    machineHostFiles(tree.root),
    findKubernetes(recorded),
    Date.now() + ageMs,
  ];
  const ports = { host, client: {} as EtcdClient, signal: t.signal, nowMs: () => nowMs };
  const value = await observeChanges({ etcd, kubernetes }, [[program]], ports);
  const failure: Finding = {
    rule: 'api-server',
    code: 'api-server-unhealthy',
    severity: 'critical',
    link: 'api-server',
    subject: 'this host',
    program,
    title: 'it fails',
    why: '',
    evidence: '',
    next: '',
  };
  const observations = { ...recorded, changes: { known: true, value } as const };
  const { findings } = explainDiagnosis({
    ...diagnose(recorded, []),
    findings: [failure],
    headline: failure,
    observations,
  });
  const choices = { ...noChoices, change: state.choice };
  const answer = await findChangeRemedy(findings[0], {
    etcd,
    kubernetes,
    findings,
    changes: value?.changes,
    choices,
    host,
    environment: {},
    directory: '/kept',
  });
  return {
    finding: findings[0] ?? assert.fail(),
    refusal: answer && 'reason' in answer ? answer.reason : undefined,
    remedy: answer && 'steps' in answer ? answer : undefined,
    written:
      answer && 'steps' in answer ? answer.steps.find(({ writes }) => writes)?.writes?.text : undefined,
  };
}

const wrongPort = (text: string): string => text.replace('127.0.0.1:2379', '127.0.0.1:2380');
const original = manifestOf('kube-apiserver');

test('the last mirror pod that was ready is found behind later versions, in the database and in the WAL', async (t) => {
  const broken = editMirror('kube-apiserver', (json) => asUnready(asNewPod(wrongPort(json))));
  const line = original.split('\n').findIndex((each) => each.includes('--etcd-servers')) + 1;
  for (const files of [
    { database: [...working, broken] },
    { database: [broken], wal: [...working, broken] },
  ]) {
    const { finding, written } = await examine(t, { edit: wrongPort, ...files });
    assert.deepEqual(
      [
        finding.code,
        finding.change?.basis,
        finding.change?.lines.map(({ number, sign }) => `${number}${sign}`),
      ],
      ['api-server-unhealthy', 'cause', [`${line}-`, `${line}+`]],
    );
    assert.equal(written, original);
  }
});

test('a manifest that is unchanged is not blamed, and one without a record says so', async (t) => {
  const same = await examine(t, { edit: (text) => `# note\n${text}` });
  assert.deepEqual(
    [same.finding.change?.path.startsWith(directory) ?? false, same.remedy],
    [false, undefined],
  );
  const gone = await examine(t, { edit: wrongPort, database: [] });
  assert.match(formatFacts(gone.finding.evidence), /correlation.*earlier state is gone/u);
  assert.equal(gone.remedy, undefined);
});

test('a new version gets its time to start, unless it has failed', async (t) => {
  const starting = await examine(t, { edit: wrongPort, ageMs: 20_000 });
  assert.deepEqual([starting.finding.change?.basis, starting.remedy], ['correlation', undefined]);
  const failed = await examine(t, { edit: wrongPort, ageMs: 20_000, log: ['Error: unknown flag: --x'] });
  assert.equal(failed.written, original);
});

test('a version that became ready is put back only with --revert', async (t) => {
  const database = [...working, editMirror('kube-apiserver', (json) => asNewPod(wrongPort(json)))];
  const plain = await examine(t, { edit: wrongPort, database });
  assert.deepEqual([plain.finding.change?.basis, plain.remedy], ['correlation', undefined]);
  assert.equal((await examine(t, { edit: wrongPort, database, choice: 'revert' })).written, original);
});

const encrypt = (text: string) =>
  text.replace('    image:', '    - --encryption-provider-config=/etc/kubernetes/pki/e.yaml\n    image:');
const invalidate = (text: string) => text.replace('    name:', '   name:');
const moveData = (text: string) => text.replace('--data-dir=/var/lib/etcd', '--data-dir=/var/lib/new');

for (const [name, state, reason] of [
  [
    'another data directory that etcd is only starting on',
    { program: 'etcd', edit: moveData, ageMs: 7_000 },
    /goes back to its data in \/var\/lib\/etcd/u,
  ],
  [
    'another minor version',
    { edit: (text: string) => text.replace('v1.34.3', 'v1.35.0') },
    /from version 1\.35 to 1\.34/u,
  ],
  ['encryption', { edit: encrypt }, /encryption/u],
  ['encryption in an invalid file', { edit: (text: string) => invalidate(encrypt(text)) }, /encryption/u],
  ['another --data-dir', { program: 'etcd', edit: moveData }, /data in \/var\/lib\/etcd/u],
  [
    'another --data-dir in an invalid file',
    { program: 'etcd', edit: (text: string) => invalidate(moveData(text)) },
    /data in/u,
  ],
  [
    'another volume',
    { program: 'etcd', edit: (text: string) => text.replace(' path: /var/lib/etcd', ' path: /mnt') },
    /data in/u,
  ],
  ['a record in a backup', { edit: wrongPort, database: [], backup: working }, /backup\.db/u],
] as const) {
  test(`${name} needs an explicit choice`, async (t) => {
    assert.match((await examine(t, state)).refusal ?? '', reason);
    assert.ok((await examine(t, { ...state, choice: 'revert' })).written);
  });
}

test('an invalid or lost manifest is rebuilt, and the plan says that its comments are lost', async (t) => {
  const invalid = await examine(t, { edit: invalidate });
  assert.equal(invalid.written, original.replace('status: {}\n', ''));
  assert.equal(invalid.finding.change?.lines.length, 2);
  const lost = await examine(t, { edit: () => undefined });
  assert.match(`${lost.remedy?.cautions} ${lost.written}`, /comments are lost.*--etcd-servers=/su);
});

test('etcd never gets --force-new-cluster back', async (t) => {
  const forced = editMirror('etcd', (json) =>
    json.replace('"--name=m1"', '"--name=m1","--force-new-cluster"'),
  );
  const edit = (text: string) => text.replace('--name', '--nmae');
  assert.equal((await examine(t, { program: 'etcd', edit, database: [forced] })).written, manifestOf('etcd'));
});

test('the plan checks the data that etcd will start on, although an invalid manifest names no member', async (t) => {
  const { remedy } = await examine(t, { program: 'etcd', edit: invalidate });
  const effects = remedy?.steps.flatMap(({ effects = [] }) => effects);
  assert.deepEqual(
    effects?.find(({ kind }) => kind === 'starts-on-data'),
    {
      kind: 'starts-on-data',
      manifest: `${directory}/etcd.yaml`,
      directory: '/var/lib/etcd',
      declined: [],
    },
  );
});
