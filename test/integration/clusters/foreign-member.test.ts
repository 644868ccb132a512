import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { failedChecks } from '../../../source/actions/plans/plan.js';
import { checkCompact, checkDefragment } from '../../../source/actions/plans/plan-checks.js';
import type { EtcdClient, WatchMessage } from '../../../source/etcd/client/api.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { commandText } from '../../../source/messages/command-text.js';
import type { TypedCommand } from '../../../source/messages/typed-command.js';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import { triageExitCode } from '../../../source/triage/result/outcome.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { bytes, connect, failure, text } from '../../support/etcd/connect.js';
import { chooseVersions, etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { typeCommand } from '../../support/program/type-command.js';
import { replaceMember } from '../../support/triage/repairs.js';

const key = bytes('whose');

/** Reads the key from any endpoint. */
async function read(client: EtcdClient): Promise<string> {
  const { kvs } = await client.kv.range({ key, serializable: true });
  return kvs[0] === undefined ? 'nothing' : text(kvs[0].value);
}

/**
 * Starts three members. The last one runs as a cluster of its own. In each cluster the key holds the
 * cluster's name.
 */
async function startSplit(t: TestContext, version: RunningEtcd['version']): Promise<RunningEtcd> {
  const etcd = await startEtcd({ version, members: 3 });
  t.after(etcd.stop);
  const endpoints = etcd.endpoints.slice(2);
  const sessions = [{}, { otherMembers: [] }].map((more) => connect(t, { endpoints, ...more }));
  for (const each of sessions) {
    // Only a write waits until the client has learned its cluster, and the member is about to be killed.
    await each.kv.put({ key, value: bytes('real') });
    await each.cluster.memberList({ linearizable: false });
  }
  await etcd.secede(2);
  const real = connect(t, { endpoints: etcd.endpoints.slice(0, 1) });
  await eventually('the two others have a leader', () =>
    real.kv.put({ key, value: bytes('real') }).then(
      () => true,
      () => false,
    ),
  );
  await connect(t, { endpoints }).kv.put({ key, value: bytes('foreign') });
  await staysWithItsCluster(sessions);
  return etcd;
}

/**
 * Asserts that neither client reads from the foreign cluster. Both began with the third member alone, and the
 * second one may also ask the others.
 */
async function staysWithItsCluster([bound, roaming]: readonly EtcdClient[]): Promise<void> {
  assert.ok(bound && roaming);
  const down = await eventually('the third is known to have left', () => {
    const { connection } = bound;
    return connection.kind === 'down' && connection.error.message.includes('another cluster') && connection;
  });
  assert.equal((await failure(read(bound))).message, down.error.message);
  await eventually('others are asked', () => roaming.connection.kind === 'ready');
  assert.equal(await read(roaming), 'real');
}

const look = (client: EtcdClient, previous?: ClusterEvidence) => collectEvidence(client, previous, Date.now);

async function readsOneCluster(t: TestContext, endpoints: readonly string[], foreign: string): Promise<void> {
  const client = connect(t, { endpoints });
  const watched: WatchMessage[] = [];
  client.watch({ key }, (message) => watched.push(message));
  const values = await Promise.all(Array.from({ length: 8 }, () => read(client)));
  assert.deepEqual(new Set(values), new Set(['real']));
  assert.ok(client.connection.kind === 'ready' && client.connection.endpoint !== foreign);
  assert.equal((await failure(client.kv.range({ key }, { endpoint: foreign }))).kind, 'other-cluster');
  const defragmenting = client.maintenance.defragment({ endpoint: foreign });
  assert.equal((await failure(defragmenting)).kind, 'other-cluster');
  const blobs: Uint8Array[] = [];
  for await (const { blob } of client.maintenance.snapshot()) {
    blobs.push(blob);
  }
  const snapshot = Buffer.concat(blobs);
  assert.ok(snapshot.includes('real') && !snapshot.includes('foreign'));
  await eventually('the watch is set up', () => watched.some(({ kind }) => kind === 'created'));
  await client.kv.put({ key, value: bytes('real') });
  await eventually('the change is told', () => watched.some(({ kind }) => kind === 'events'));
}

async function judgesOneCluster(t: TestContext, endpoints: readonly string[]): Promise<void> {
  const evidence = await look(connect(t, { endpoints }));
  const findings = judgeCluster(evidence);
  const [first] = findings;
  assert.equal(first?.severity, 'critical');
  assert.deepEqual([first?.code, first?.subject], ['member-runs-other-cluster', 'm3']);
  assert.match(
    formatFacts(first?.evidence),
    /of m1, m2 and m3 \(.*\), reported by m1 and m2; cluster \w+ of m3 \(/u,
  );
  assert.equal(findings.find(({ rule }) => rule === 'quorum')?.title, 'quorum 2/3, survives 0 failures');
  assert.match(first?.why ?? '', /stops at the next failure$/u);
  assert.equal(triageExitCode(evidence, findings), 2);
  assert.deepEqual(failedChecks(checkCompact(evidence)), []);
  assert.ok(failedChecks(checkDefragment(evidence)).length > 0);
}

/** Asserts that a minority does not win because it responds first. Of the real cluster, only m1 runs. */
async function waitsForSlowMember(t: TestContext, etcd: RunningEtcd, endpoints: string[]): Promise<void> {
  const foreign = etcd.pids()[2];
  assert.ok(foreign);
  process.kill(foreign, 'SIGSTOP');
  const client = connect(t, { endpoints, dialTimeoutMs: 60_000 });
  const refusal = failure(read(client));
  try {
    // More round trips to m1 than the client needs for its status and member list.
    const direct = connect(t, { endpoints: etcd.endpoints.slice(0, 1) });
    for (let round = 0; round < 10; round += 1) {
      await read(direct);
    }
  } finally {
    process.kill(foreign, 'SIGCONT');
  }
  assert.equal((await refusal).kind, 'two-clusters');
}

/**
 * Runs a command until it succeeds, because etcd refuses to change members shortly after it lost or got one.
 */
async function type(command: TypedCommand, { endpoints, version }: RunningEtcd): Promise<void> {
  const flags = { ...noCommandFlags, etcdscope: [`--endpoints=${endpoints.join()}`] };
  const line = `${commandText(command, flags)} --yes`;
  await eventually(line, () =>
    typeCommand(line, version).then(
      () => true,
      () => false,
    ),
  );
}

/** Runs the commands that triage recommends, exactly as written, but without their confirmations. */
async function followAdvice(t: TestContext, etcd: RunningEtcd): Promise<void> {
  const evidence = await look(connect(t, { endpoints: etcd.endpoints }));
  const [finding] = judgeCluster(evidence);
  await etcd.kill(2);
  await etcd.removeData(2);
  const [replace, ...others] = finding?.commands ?? [];
  assert.ok(replace);
  assert.deepEqual(others, []);
  await replaceMember(etcd, () => type(replace, etcd));
  const client = connect(t, { endpoints: etcd.endpoints.slice(0, 2) });
  await eventually('all is healthy again', async () => {
    const healed = await look(client);
    return healed.members.length === 3 && triageExitCode(healed, judgeCluster(healed)) === 0;
  });
}

for (const version of chooseVersions(etcdVersions)) {
  test(`etcd ${version}: a member that runs as a cluster of its own is named, and never mixed in`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startSplit(t, version);
    const [m1 = '', m2 = '', m3 = ''] = etcd.endpoints;
    for (const endpoints of [
      [m3, m1, m2],
      [m3, m1],
      [m2, m3],
    ]) {
      await readsOneCluster(t, endpoints, m3);
      await judgesOneCluster(t, endpoints);
    }
    await judgesOneCluster(t, [m1]);

    await etcd.kill(1);
    await waitsForSlowMember(t, etcd, [m3, m1, m2]);
    const undecided = connect(t, { endpoints: [m3, m1, m2], dialTimeoutMs: 1_000 });
    assert.equal((await failure(read(undecided))).kind, 'two-clusters');
    const evidence = await look(undecided);
    const findings = judgeCluster(evidence);
    assert.ok(findings.some(({ code }) => code === 'no-majority-cluster'));
    assert.ok(findings.some(({ rule, severity }) => rule === 'quorum' && severity === 'critical'));
    assert.equal(triageExitCode(evidence, findings), 2);
    assert.ok(failedChecks(checkCompact(evidence)).length > 0);
    const first = connect(t, { endpoints: [m1] });
    assert.equal(await read(first), 'real');
    await eventually('m1 has no leader', async () => (await first.maintenance.status()).leader === 0n);
    await waitsForSlowMember(t, etcd, [m3, m1]);

    await etcd.kill(0);
    const lonely = connect(t, { endpoints: [m3, m1, m2], dialTimeoutMs: 1_000 });
    assert.equal((await failure(read(lonely))).kind, 'two-clusters');
    const alone = judgeCluster(await look(lonely));
    assert.ok(alone.some(({ code, title }) => code === 'lone-member' && title.includes('m3')));
    assert.equal(await read(connect(t, { endpoints: [m3] })), 'foreign');

    await etcd.restart();
    await eventuallySucceeds('the real cluster is back', () => read(undecided));
    assert.equal(await read(undecided), 'real');
    await followAdvice(t, etcd);
  });
}
