import assert from 'node:assert/strict';
import { addResults } from '../../../source/triage/collect/host/each-installation.js';
import { addHostReport, type HostReport } from '../../../source/triage/collect/host/host-report.js';
import { probes } from '../../../source/triage/collect/probe-list.js';
import { addStartEvidence } from '../../../source/triage/collect/start/add-start.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import {
  findLocal,
  findLocalOf,
  findMemberOnHost,
  listLocalViews,
} from '../../../source/triage/evidence/host/own-member.js';
import { isProblem } from '../../../source/triage/result/severity.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  memberOf,
  notRead,
  observed,
  probedAtMs,
  silentMember,
} from '../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../support/triage/diagnosis.js';
import { staleDatabase, wrongOwner } from '../../support/triage/start-causes.js';
import { test } from '../../support/untimed-test.js';

const signal = new AbortController().signal;
const causes = new Map([
  ['m2', wrongOwner],
  ['m3', staleDatabase],
]);
/** m1, m4 and m5 have a quorum. */
const twoDown = clusterOf([memberOf(1), silentMember(2), silentMember(3), memberOf(4), memberOf(5)]);

function etcdOf(ordinal: number) {
  const { name, peerUrls, clientUrls } = memberOf(ordinal);
  const installation = { kind: 'service', unit: `etcd@${name}` } as const;
  return (
    hostOf({ name, peerUrls, clientUrls, installation, dataDirectory: `/var/lib/${name}` }).etcd ??
    assert.fail()
  );
}

/** A host with these members. `calls` records each probe with the name of its etcd. */
function createHost(ordinals: readonly number[]) {
  const calls: string[] = [];
  const record =
    <T>(probe: string, result: (name: string) => T) =>
    async (etcd: { readonly name: string | undefined } | undefined) => {
      calls.push(`${probe} ${etcd?.name}`);
      return result(etcd?.name ?? '');
    };
  const installations = ordinals.map(etcdOf);
  const report: Partial<HostReport> = {
    installations,
    certificateFiles: ordinals.length === 0 ? undefined : ({ certificates: [], problems: [] } as never),
    examineHost: async (evidence, configured) => ({
      host: configured.host,
      installations: configured.installations.map((local) => {
        const member = evidence.members.find(({ name }) => name === local.etcd?.name) ?? assert.fail();
        const stored = observed({ clusterId, memberId: member.id, members: [] });
        const disks = notRead(`no disk of ${member.name}`);
        return { ...local, disks, ...(!member.status.known && { stored, isListening: false }) };
      }),
    }),
    examineStart: record('start', (name) => ({
      causes: [causes.get(name) ?? assert.fail()],
      unchecked: [],
      lastRun: undefined,
    })),
    readLog: record('log', (name) => notRead(`no log of ${name}`)),
    readMember: record('runs', (name) => notRead(`no runs of ${name}`) as never),
    examineServices: record('services', () => notRead('no services')),
    examineSetup: record('setup', () => ({ causes: [], unchecked: [] })),
    probePeers: async () => undefined,
    askPeerUrls: async () => [],
    compareWithProcess: async () => ({ known: true, value: undefined }) as const,
  };
  const readHost = async () => report as HostReport;
  async function collect(cluster: ClusterEvidence, previous?: ClusterEvidence): Promise<ClusterEvidence> {
    const withHost = await addHostReport(cluster, previous, readHost);
    const evidence = await addStartEvidence(withHost, previous, readHost, { isThorough: false, signal });
    // Without a quorum read, no probe of the list needs a client.
    const input = { ...evidence, quorumRead: notRead('not asked') };
    const results = probes
      .slice(0, 3)
      .map(({ read }) => read(input, { previous, readHost, signal } as never));
    return addResults(evidence, await Promise.all(results));
  }
  return { calls, collect };
}

const listProblems = (evidence: ClusterEvidence) =>
  diagnoseEvidence(evidence)
    .findings.filter(({ severity }) => isProblem(severity))
    .map(({ subject, code }) => `${subject}: ${code}`)
    .toSorted();

test('a host without a member has no installation, and reports the members as remote', async () => {
  const { calls, collect } = createHost([]);
  const evidence = await collect(twoDown);
  assert.deepEqual([evidence.installations, calls, findMemberOnHost(evidence)], [[], [], undefined]);
  assert.deepEqual(listProblems(evidence), ['m2 and m3: member-down']);
});

test('a host with one member explains only that member, and needs no view', async () => {
  const { calls, collect } = createHost([2]);
  const evidence = await collect(twoDown);
  assert.deepEqual(calls.toSorted(), ['runs m2', 'services m2', 'start m2']);
  assert.equal(listLocalViews(evidence)[0], evidence);
  assert.deepEqual(listProblems(evidence), ['m2: wrong-owner', 'm3: member-down']);
});

test('each of three installations has its own observations, and is linked to its member', async () => {
  const { calls, collect } = createHost([1, 2, 3]);
  const evidence = await collect(twoDown);
  assert.deepEqual(
    calls.toSorted().join(),
    'log m1,runs m1,runs m2,runs m3,services m1,services m2,services m3,setup m1,start m2,start m3',
  );
  assert.deepEqual(
    listLocalViews(evidence).map((view) => findMemberOnHost(view)?.name),
    ['m1', 'm2', 'm3'],
  );
  assert.deepEqual(
    evidence.members.map((member) => findLocalOf(evidence, member)?.start?.causes[0]?.id),
    [undefined, 'wrong-owner', 'stale-database', undefined, undefined],
  );
  assert.equal(findLocal(evidence)?.etcd?.name, 'm1');
});

test('a later probe reuses the results of the same installation, also in another order', async () => {
  const previous = await createHost([1, 2, 3]).collect(twoDown);
  const { calls, collect } = createHost([3, 2, 1]);
  await collect({ ...twoDown, probedAtMs: probedAtMs + 1_000 }, previous);
  assert.deepEqual(
    calls.filter((call) => !/^(services|setup)/u.test(call)),
    [],
  );
  const later = await collect({ ...twoDown, probedAtMs: probedAtMs + 20_000 }, previous);
  assert.deepEqual(calls.filter((call) => !/^(services|setup)/u.test(call)).toSorted(), [
    'runs m2',
    'runs m3',
    'start m2',
    'start m3',
  ]);
  assert.deepEqual(
    later.installations?.map(({ runs }) => runs?.known === false && runs.why.message),
    ['no runs of m3', 'no runs of m2', 'no runs of m1'],
  );
});

test('each local member gets its own findings, and no finding about the cluster is repeated', async () => {
  const evidence = await createHost([1, 2, 3]).collect(twoDown);
  assert.deepEqual(listProblems(evidence), ['m2: wrong-owner', 'm3: stale-database']);
  const { findings, chain } = diagnoseEvidence(evidence);
  const titles = findings.map(({ title }) => title);
  assert.deepEqual(titles, [...new Set(titles)]);
  assert.deepEqual(
    findings.filter(({ rule }) => rule === 'disk-space').map(({ subject }) => subject),
    ['m1', 'm2', 'm3'],
  );
  assert.match(JSON.stringify(findings.find(({ code }) => code === 'wrong-owner')?.commands), /etcd@m2/u);
  const { label, finding } = chain.find(({ id }) => id === 'member') ?? assert.fail();
  assert.equal(label, finding?.subject);
});

test('a lost quorum is reported once next to the causes of two local members', async () => {
  const members = [memberOf(1), silentMember(2), silentMember(3)];
  const evidence = await createHost([1, 2, 3]).collect(
    clusterOf(members, { quorumRead: notRead('timed out') }),
  );
  const problems = listProblems(evidence);
  assert.equal(problems.filter((problem) => problem.includes('quorum')).length, 1, problems.join());
  assert.deepEqual(
    problems.filter((problem) => /^m\d:/u.test(problem)),
    ['m2: wrong-owner', 'm3: stale-database'],
  );
});
