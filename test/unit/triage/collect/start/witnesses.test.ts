/** Log lines that the facts confirm or contradict, from the files of a host to the findings. */

import assert from 'node:assert/strict';
import { utimes } from 'node:fs/promises';
import { dirname } from 'node:path';
import { after, type TestContext } from 'node:test';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../../source/messages/command-flags.js';
import { commandText } from '../../../../../source/messages/command-text.js';
import { examineStart } from '../../../../../source/triage/collect/start/examine-start.js';
import type { ClusterEvidence } from '../../../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { findLocal } from '../../../../../source/triage/evidence/host/own-member.js';
import type { PeerTable } from '../../../../../source/triage/evidence/peers/evidence.js';
import { listNewFacts } from '../../../../../source/triage/result/abridge.js';
import { joinJudgements } from '../../../../../source/triage/rules/join-judgements.js';
import { judgeCluster } from '../../../../../source/triage/rules/judge-etcd.js';
import { createAuthority } from '../../../../support/etcd/certificates.js';
import { tree } from '../../../../support/hosts/searching.js';
import { problemOf } from '../../../../support/repair/diagnoses.js';
import { hostOf, memberOf, probedAtMs, silentMember } from '../../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../../support/triage/local.js';
import { installJournal, realLines } from '../../../../support/triage/logs/host-logs.js';
import { blockedRow, rowOf } from '../../../../support/triage/peer-table.js';
import { aloneAndDown, downWithQuorum } from '../../../../support/triage/start-causes.js';
import { stepsText } from '../../../../support/triage/steps-text.js';
import { test } from '../../../../support/untimed-test.js';

const authority = await createAuthority();
after(authority.remove);
const pair = await authority.issue({ commonName: 'm1', hosts: ['127.0.0.1'] });

const unit = '/etc/systemd/system/etcd.service';
const withoutQuorum = { ...aloneAndDown, members: [1, 2, 3].map((ordinal) => silentMember(ordinal)) };

const zap = (level: string, msg: string, error?: string): string => JSON.stringify({ level, msg, error });
const started = zap('info', 'Running: ');
const waiting = zap(
  'warn',
  'failed to publish local member to cluster through raft',
  'context deadline exceeded',
);
const snapshot = zap('info', 'receiving database snapshot');
const timeout = 'systemd: etcd.service: start operation timed out. Terminating.';
const wrongName =
  'tls: "10.0.0.2" does not match any of DNSNames ["localhost"] (lookup 2.0.0.10.in-addr.arpa. on 127.0.0.1:53: read udp 127.0.0.1:34593->127.0.0.1:53: read: connection refused)';

interface State {
  /** The lines of each run. The last run has logged them 20 s ago. */
  readonly runs: readonly (readonly string[])[];
  readonly cluster?: ClusterEvidence;
  readonly isRunning?: boolean;
  readonly command?: string;
  /** The unit was edited after the last run. */
  readonly isEdited?: boolean;
  readonly needsReload?: boolean;
  /** More lines of the unit, and files that are written at the same time. */
  readonly settings?: string;
  readonly files?: Readonly<Record<string, string>>;
  /** The files were written after the last run, and the unit and the program before it. */
  readonly isCorrected?: boolean;
  readonly peers?: PeerTable;
}

const plain = '/usr/bin/etcd --data-dir=/var/lib/etcd --advertise-client-urls=http://127.0.0.1:2';

async function judge(t: TestContext, state: State) {
  const { runs, cluster = downWithQuorum, isRunning = false, command = plain, needsReload, peers } = state;
  const host = await tree(t, {
    [unit]: `[Service]\nEnvironment=ETCD_NAME=m1\nExecStart=${command}\n${state.settings ?? ''}\n`,
    '/etc/etcd/ca.crt': authority.certificate,
    '/usr/bin/etcd': '',
    ...state.files,
  });
  await host.writePair('/etc/etcd/peer', pair);
  // The unit was written just now, so an examination in ten minutes sees only later runs.
  const nowMs = Date.now() + (state.isEdited || state.isCorrected ? 10_000 : 600_000);
  for (const path of state.isCorrected
    ? [unit, '/usr/bin/etcd'].flatMap((file) => [file, dirname(file)])
    : []) {
    await utimes(host.root + path, 1, 1);
  }
  await installJournal(t, host, {
    etcd: runs.map((lines, index) => ({ atMs: nowMs - 20_000 * (runs.length - index), lines })),
  });
  const files = machineHostFiles(host.root);
  const etcd = { ...((await findMember(files)) ?? assert.fail()), needsReload };
  const examined = await examineStart(files, etcd, nowMs, { isThorough: false, signal: t.signal });
  const judged = judgeCluster(
    withLocal({
      ...cluster,
      host: { ...hostOf({ needsReload }), stored: findLocal(cluster)?.stored, isListening: isRunning },
      start: { ...examined, peers, isThorough: true, examinedAtMs: probedAtMs },
    }),
  );
  const { findings } = joinJudgements({ findings: judged, chain: [] }, undefined);
  const problems = findings.filter(({ severity }) => severity === 'critical' || severity === 'warning');
  return {
    codes: problems.map(({ code }) => code),
    first: problems[0],
    evidence: findings.map(({ evidence }) => formatFacts(evidence)).join('\n'),
    commands: problems.flatMap(({ commands = [] }) =>
      commands.map((each) => commandText(each, noCommandFlags)),
    ),
  };
}

const reload = 'systemctl daemon-reload';
const start = ['systemctl reset-failed etcd || true', 'systemctl restart --no-block etcd'];

test('a member does not wait for a quorum that responds: the cause is unknown, and its last lines are shown', async (t) => {
  const noise = [1, 2, 3].map((n) => zap('warn', `dropped message ${n}`));
  const runs = [[started, zap('warn', 'the moon is full'), ...noise, waiting]];
  const { codes, evidence, commands } = await judge(t, { runs, isRunning: true });
  assert.deepEqual([codes, commands], [['unknown-failure'], []]);
  assert.match(evidence, /m2 and m3 have a quorum.*"the moon is full"; "dropped message 3"$/mu);
  const alone = await judge(t, { runs, isRunning: true, cluster: withoutQuorum });
  assert.deepEqual(alone.codes, ['no-member-responds']);
});

test('a member that waits behind a broken path is critical, and has the cause and the steps of that path', async (t) => {
  const state = { runs: [[started, waiting]], isRunning: true };
  const { first, codes, commands } = await judge(t, {
    ...state,
    peers: { rows: [blockedRow(2), blockedRow(3)] },
  });
  assert.deepEqual([first?.code, first?.severity, commands], ['peer-port-blocked', 'critical', []]);
  assert.match(first?.title ?? '', /cannot reach m2 and m3 on port 2380/u);
  assert.match(JSON.stringify(first?.next), /open TCP port 2380/iu);
  // Scripts know this code from 0.3.0.
  assert.ok(codes.includes('no-quorum'));
  const learner = memberOf(4, { isLearner: true });
  const toLearner = await judge(t, {
    ...state,
    cluster: { ...downWithQuorum, members: [...downWithQuorum.members, learner] },
    peers: { rows: [rowOf(2), rowOf(3), blockedRow(learner)] },
  });
  assert.equal(toLearner.first?.code, 'unknown-failure');
});

test('a start timeout that cuts off a snapshot is lifted without a restart', async (t) => {
  const runs = [
    [started, snapshot, waiting, timeout],
    [started, snapshot, waiting],
  ];
  const running = await judge(t, { runs, isRunning: true });
  assert.deepEqual(running.codes, ['stopped-repeatedly']);
  assert.match(
    running.commands.join('\n'),
    /TimeoutStartSec=0.*etcd\.service\.d\/.*\nsystemctl daemon-reload$/u,
  );
  assert.deepEqual((await judge(t, { runs: runs.slice(0, 1) })).commands.slice(-3), [reload, ...start]);
  const edited = { runs, isRunning: true, isEdited: true };
  assert.deepEqual((await judge(t, { ...edited, needsReload: true })).commands, [reload]);
  const lifted = await judge(t, edited);
  assert.deepEqual([lifted.codes, lifted.commands], [['no-quorum'], []]);
});

test('a start timeout of a member that only waits for its peers is told, and is no cause', async (t) => {
  const { codes, evidence } = await judge(t, { runs: [[started, waiting, timeout]], cluster: withoutQuorum });
  assert.deepEqual(codes, ['no-member-responds']);
  assert.match(evidence, /TimeoutStartSec/u);
});

test('an error about a certificate does not blame a host whose certificate is valid', async (t) => {
  const tls = `${plain} --listen-peer-urls=https://127.0.0.1:1 --peer-cert-file=/etc/etcd/peer.crt --peer-key-file=/etc/etcd/peer.key --peer-trusted-ca-file=/etc/etcd/ca.crt`;
  const runs = [[started, zap('warn', 'rejected connection on peer endpoint', wrongName), waiting]];
  const refusal = { by: 'this-host', reason: 'address' } as const;
  const rows = [2, 3].map((ordinal) => rowOf(ordinal, { kind: 'tls-fails', refusal, detail: '' }));
  const state = { runs, isRunning: true, command: tls, peers: { rows } };
  const { codes, commands } = await judge(t, { ...state, cluster: withoutQuorum });
  assert.deepEqual([codes[0], commands], ['peer-certificate-refused', []]);
  // The table knows whose certificate is refused. The log line does not, and stays as a consequence.
  assert.deepEqual((await judge(t, state)).codes, ['peer-certificate-refused', 'certificate-names']);
});

test('an abridged error keeps the clause that its parentheses belong to', () => {
  const evidence = `"rejected connection on peer endpoint: ${wrongName}" (the journal of etcd)`;
  assert.match(listNewFacts(problemOf('any', { evidence })).join(), /"10\.0\.0\.2" does not match/u);
});

const centos = String.raw`/bin/bash -c "GOMAXPROCS=$(nproc) ${plain} --name=\"$ETCD_NAME\""`;

for (const version of ['3.4', '3.6'] as const) {
  test(`a flag that etcd ${version} refuses leads to its line, a reload and a start, and not in a circle`, async (t) => {
    const runs = [realLines(version, 'env')];
    const named = await judge(t, { runs, command: centos });
    assert.deepEqual([named.codes, named.commands], [['conflicting-flags'], [reload, ...start]]);
    assert.match(named.evidence, /--name in \S+etcd\.service:3/u);
    assert.deepEqual((await judge(t, { runs, needsReload: true })).commands, [reload, ...start]);
    const corrected = await judge(t, { runs, isEdited: true });
    assert.deepEqual([corrected.codes, corrected.commands], [['member-down'], start]);
    assert.deepEqual((await judge(t, { runs })).codes, ['unknown-failure'], 'no file has ever set the flag');
  });
}

test('a variable behind a script conflicts only if etcd says so, and every start reloads an edited unit', async (t) => {
  const { codes, commands } = await judge(t, { runs: [[started]], command: centos, needsReload: true });
  assert.deepEqual([codes, commands], [['member-down'], [reload, ...start]]);
});

test('a denied file blames the data directory only if it is there', async (t) => {
  const deny = async (path: string) =>
    (await judge(t, { runs: [[started, zap('fatal', 'failed', `open ${path}: permission denied`)]] })).codes;
  assert.deepEqual(await deny('/var/lib/etcd/member/snap/db'), ['wrong-owner']);
  assert.deepEqual(await deny('/var/log/etcd.log'), ['unknown-failure']);
});

test('a log output that cannot be opened is neither the configuration file nor the data directory', async (t) => {
  const error = 'open sink "/var/log/etcd.log": open /var/log/etcd.log: permission denied';
  const runs = [[started, zap('warn', 'failed to verify flags', error)]];
  for (const command of [plain, centos]) {
    const { codes, evidence, first } = await judge(t, { runs, command });
    assert.deepEqual(codes, ['unknown-failure']);
    assert.match(evidence, /--log-outputs/u);
    assert.match(listNewFacts(first ?? assert.fail())[0] ?? '', /^its log: "… open sink .* denied" \(/u);
  }
});

test('a working directory that systemd cannot enter is named, and not the program', async (t) => {
  const fail = async (step: string, error: string) => {
    const lines = [
      `etcd.service: Failed at step ${step} spawning /usr/bin/etcd: ${error}`,
      `systemd: etcd.service: Main process exited, code=exited, status=${step === 'EXEC' ? 203 : 200}/${step}`,
    ];
    const { first } = await judge(t, { runs: [lines] });
    assert.equal(first?.code, 'cannot-execute');
    return first.title;
  };
  assert.match(await fail('CHDIR', 'No such file or directory'), /WorkingDirectory .* is missing/u);
  assert.match(await fail('CHDIR', 'Permission denied'), /WorkingDirectory .* cannot be entered/u);
  assert.match(await fail('EXEC', 'No such file or directory'), /program cannot be started/u);
});

const failAtStep = (step: string, error = 'No such file or directory') => [
  `etcd.service: Failed at step ${step} spawning /usr/bin/etcd: ${error}`,
  `systemd: etcd.service: Main process exited, code=exited, status=200/${step}`,
];
const failWith = (error: string) => [started, zap('fatal', 'failed', error)];
const noEnvironment = ['systemd: etcd.service: Failed to load environment files: No such file or directory'];

test('a file that was created or changed after the failure ends its cause, and leads to a start', async (t) => {
  const cases = [
    ['cannot-execute', failAtStep('CHDIR', 'Permission denied'), '/srv/etcd/a', 'WorkingDirectory=/srv/etcd'],
    ['cannot-execute', failAtStep('EXEC', 'Permission denied'), '/usr/bin/etcd', ''],
    ['cannot-execute', failAtStep('USER', 'No such process'), '/etc/passwd', ''],
    ['cannot-execute', failAtStep('GROUP', 'No such process'), '/etc/group', ''],
    ['unit-environment', noEnvironment, '/etc/etcd.env', 'EnvironmentFile=/etc/etcd.env'],
    ['missing-file', failWith('open /etc/etcd/jwt: no such file or directory'), '/etc/etcd/jwt', ''],
    ['certificate-file', failWith('open /etc/etcd/a.key: permission denied'), '/etc/etcd/a.key', ''],
    ['wrong-owner', failWith('open /var/lib/etcd/.touch: permission denied'), '/var/lib/etcd/a', ''],
    [
      'key-mismatch',
      failWith('private key does not match public key'),
      '/a.key',
      'Environment=ETCD_KEY_FILE=/a.key',
    ],
  ] as const;
  for (const [code, lines, path, settings] of cases) {
    const state = { runs: [lines], settings, files: { [path]: '' } };
    assert.ok((await judge(t, state)).codes.includes(code), `${code}: ${path} is older than the failure`);
    const { codes, commands } = await judge(t, { ...state, isCorrected: true });
    assert.deepEqual([codes, commands], [['member-down'], start], path);
  }
});

test('a working directory that a mount has brought back is not missing', async (t) => {
  const state = { runs: [failAtStep('CHDIR')], settings: 'WorkingDirectory=/srv/etcd' };
  assert.deepEqual((await judge(t, state)).codes, ['cannot-execute']);
  assert.deepEqual((await judge(t, { ...state, files: { '/srv/etcd/a': '' } })).codes, ['member-down']);
});

test('a failed first start has one finding, whose start has a condition and needs no second triage', async (t) => {
  const empty = { ...hostOf(), stored: { known: true, value: undefined }, isListening: false } as const;
  const cluster = withLocal({ ...aloneAndDown, knownFrom: ['configuration'], host: empty });
  const gaveUp = 'systemd: etcd.service: Start request repeated too quickly.';
  for (const lines of [
    failWith('listen tcp 127.0.0.1:2: bind: address already in use'),
    failWith('the moon is full'),
    [...failAtStep('CHDIR'), gaveUp],
    noEnvironment,
  ]) {
    const state = { cluster, runs: [lines], settings: 'WorkingDirectory=/usr' };
    const { codes, first, commands } = await judge(t, state);
    assert.equal(codes.length, 1, codes.join());
    assert.match(stepsText(first?.next), /only if this cluster is new.*systemctl restart/u);
    assert.doesNotMatch(commands.join(), /restart/u);
  }
  const served = [started, zap('info', 'ready to serve client requests')];
  const lost = await judge(t, { cluster, runs: [served, failWith('the moon is full')] });
  assert.ok(lost.codes.includes('members-unknown'));
  assert.doesNotMatch(`${stepsText(lost.first?.next)} ${lost.commands}`, /systemctl restart/u);
  assert.ok(lost.commands.includes('etcdscope recover'));
});

test('a kill without a line of the kernel names the memory limit of the unit', async (t) => {
  const runs = [[started, 'systemd: etcd.service: Main process exited, code=killed, status=9/KILL']];
  const { evidence } = await judge(t, { runs, settings: 'MemoryMax=48M' });
  assert.match(evidence, /SIGKILL, perhaps .* MemoryMax=48M/u);
});
