import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { mayServeOnHost } from '../../../../source/commands/diagnose/read-past.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import {
  narrowByStarts,
  toMemberBits,
} from '../../../../source/keyspace/history/timeline/narrow-by-starts.js';
import { formatBounds } from '../../../../source/keyspace/history/timeline/time-bounds.js';
import type { Timeline, TimelineMark } from '../../../../source/keyspace/history/timeline/timeline.js';
import { readRunRecord } from '../../../../source/triage/collect/logs/run-record.js';
import { requestMetrics } from '../../../../source/triage/collect/requests.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { extendHistory } from '../../../../source/triage/evidence/cluster/history.js';
import { listAllEvents, type RecentPast } from '../../../../source/triage/result/recent/recent-past.js';
import { summarizePast } from '../../../../source/triage/result/recent/summarize-past.js';
import { judgePast } from '../../../../source/triage/rules/recent/judge-past.js';
import { orderEvents } from '../../../../source/triage/rules/recent/order-events.js';
import { addProbe } from '../../../../source/triage/rules/recent/probed-observations.js';
import { writeExamplePage } from '../../../support/etcd/example-page.js';
import { tree } from '../../../support/hosts/searching.js';
import {
  clusterOf,
  healthyPage,
  hostOf,
  memberId,
  membersOf,
  observed,
  probedAtMs,
  silentMember,
  statusOf,
  withMetrics,
} from '../../../support/triage/cluster-evidence.js';
import type { EvidenceChange } from '../../../support/triage/local.js';
import {
  criFile,
  etcdOf,
  type Invocation,
  installJournal,
  podLogs,
  realLines,
} from '../../../support/triage/logs/host-logs.js';
import { test } from '../../../support/untimed-test.js';

const ago = (seconds: number): number => probedAtMs - seconds * 1_000;
const day = 86_400;
const hex = (ordinal: number): string => memberId(ordinal).toString(16);
const linesOf = (past: RecentPast, width = Infinity) =>
  summarizePast(past, probedAtMs, { width, hint: 'ask' });
const statesOf = (past: RecentPast, ordinal: number) =>
  past.members[ordinal - 1]?.periods.map(({ state }) => state);

/** A member that has run for some seconds, and has counted some leaders. */
function running(
  ordinal: number,
  seconds: number,
  { leaders = 1, leader = 1, term = 36, values = {} } = {},
): MemberEvidence {
  const page = {
    startedAtSeconds: ago(seconds) / 1_000,
    values: { etcd_server_leader_changes_seen_total: leaders, ...values },
  };
  const status = statusOf(ordinal, {
    leader: memberId(leader),
    term,
    revision: 10,
    connectedSinceMs: probedAtMs,
  });
  return { ...withMetrics(ordinal, page), status: observed(status) };
}

/** The evidence of a command, which has seen nothing before. */
const arrive = (members: readonly MemberEvidence[], change: EvidenceChange = {}): ClusterEvidence =>
  clusterOf(members, { history: extendHistory(undefined, { atMs: probedAtMs, members }), ...change });

function timelineOf(
  ...marks: readonly (Pick<TimelineMark, 'kind' | 'time'> & Partial<TimelineMark>)[]
): Timeline {
  const range = { fromRevision: 5, toRevision: 5 };
  return {
    ...range,
    origin: { kind: 'log' },
    isAtBeginning: false,
    totals: new Float64Array(2),
    holes: [],
    clock: {
      samples: [],
      floors: [],
      ceilings: [],
      jumps: [],
      source: 'files',
      intervalMs: 0,
      skew: undefined,
    },
    endMs: probedAtMs,
    marks: marks.map((mark) => ({ ...range, text: '', facts: {}, ...mark })),
    writers: undefined,
  };
}

const between = (earliest: number, latest = earliest) => ({
  earliestMs: ago(earliest),
  latestMs: ago(latest),
});

test('a quiet cluster and a new cluster get no line, and nobody has restarted', () => {
  const quiet = judgePast({ evidence: arrive([1, 2, 3].map((each) => running(each, 19 * day))) });
  assert.deepEqual([quiet.events, linesOf(quiet)], [[], []]);
  assert.deepEqual([statesOf(quiet, 1), statesOf(quiet, 2)], [['leader'], ['follower']]);
  const fresh = judgePast({ evidence: arrive([1, 2, 3].map((each) => running(each, 20, { term: 2 }))) });
  assert.deepEqual(
    listAllEvents(fresh.events).map(({ kind }) => kind),
    ['start', 'start', 'start', 'election'],
  );
  assert.deepEqual(linesOf(fresh), []);
});

test('from another host, a start is a restart only if the peers have heard from an earlier process', () => {
  const judge = (received: number) => {
    const heard = { [`etcd_network_peer_received_bytes_total{From="${hex(3)}"}`]: received };
    const sent = { [`etcd_network_peer_sent_bytes_total{To="${hex(1)}"}`]: 40_000 };
    const members = [
      running(1, day, { leaders: 2, values: heard }),
      running(2, day, { leaders: 2 }),
      running(3, 45, { values: sent }),
    ];
    return judgePast({ evidence: arrive(members) });
  };
  assert.deepEqual(linesOf(judge(39_000)), ['m3 started 45s ago']);
  const past = judge(9_000_000);
  assert.deepEqual(linesOf(past), ['m3 restarted 45s ago'], 'the election may be a day old');
  assert.equal(past.leader?.since.precision, 'at-least');
  assert.deepEqual(statesOf(past, 1), ['up', 'leader']);
});

test('the header Date corrects the start of a member whose clock is wrong', async () => {
  const measure = async (aheadMs: number) => {
    const metricsPage = async (_: string, options?: { onDate?: ((ms: number) => void) | undefined }) => {
      options?.onDate?.(probedAtMs + aheadMs);
      return writeExamplePage({ ...healthyPage(1), startedAtSeconds: (ago(600) + aheadMs) / 1_000 });
    };
    const ports = {
      client: { metricsPage, commandTimeoutMs: 5_000 },
      nowMs: () => probedAtMs + 500,
      signal: undefined,
    };
    const [page, member] = [await requestMetrics(ports, 'http://m1'), running(1, 0)];
    assert.ok(page.known && page.value && member.metrics.known);
    const metrics = observed({ ...member.metrics.value, readings: [page.value] });
    return judgePast({ evidence: arrive([{ ...member, metrics }]) }).members[0]?.upSince?.atMs;
  };
  for (const aheadMs of [0, 7_200_000, -7_200_000]) {
    assert.equal(await measure(aheadMs), ago(600));
  }
});

test('kine and a proxy have no members with a past', () => {
  for (const change of [{ isProxied: true }, { sqlStore: { name: 'kine' } }]) {
    const { events, members, leader } = judgePast({ evidence: arrive([running(1, 5)], change) });
    assert.deepEqual([events, members, leader], [[], [], undefined]);
  }
});

test('the WAL names no winner of a past election, and its start is the start in the metrics', () => {
  const timeline = timelineOf(
    { kind: 'election', time: between(900, 898), facts: { count: 1, term: 35 } },
    { kind: 'election', time: between(50, 48), facts: { count: 1, term: 36 } },
    { kind: 'start', time: between(41), facts: { member: 'm3' } },
    { kind: 'deletion', time: between(11, 9), text: 'deployment shop/web deleted' },
    { kind: 'deletion', time: { earliestMs: ago(day), latestMs: probedAtMs }, text: '/a deleted' },
  );
  const past = judgePast({
    evidence: arrive([running(1, day, { leaders: 3 }), running(2, day, { leaders: 3 }), running(3, 45)]),
    timeline,
  });
  assert.deepEqual(
    listAllEvents(past.events)
      .filter(({ term }) => term)
      .map((each) => each.memberId),
    [undefined, memberId(1)],
  );
  assert.deepEqual(linesOf(past), [
    'a leader was elected for term 35 about 14m ago',
    'm3 started 45s ago; m1 became the leader',
    'deployment shop/web deleted about 10s ago',
  ]);
});

test('a narrow line keeps its time', () => {
  const timeline = timelineOf({ kind: 'deletion', time: between(20), text: `/${'x'.repeat(90)} deleted` });
  const [line = ''] = linesOf(judgePast({ evidence: arrive([running(1, day)]), timeline }), 60);
  assert.match(line, /^.{51}… 20s ago$/u);
});

test('a crash loop is one row', () => {
  const timeline = timelineOf(...[400, 300, 200, 100].map((age) => startOf('m3', 3, age)));
  const evidence = arrive([running(1, day), running(2, day), running(3, 100)]);
  assert.deepEqual(linesOf(judgePast({ evidence, timeline })), [
    'm3 started 6m40s ago',
    'm3 restarted at least 3 times, last 100s ago',
  ]);
});

test('the inspector keeps what it has seen of a leader that stops and returns', () => {
  const probe = (seconds: number, members: readonly MemberEvidence[]) => {
    const history = extendHistory(undefined, { atMs: ago(seconds), members });
    return clusterOf(members, { probedAtMs: ago(seconds), history });
  };
  const later = [2, 3].map((each) => running(each, day, { leaders: 2, leader: 2, term: 37 }));
  const evidence = probe(0, [running(1, 10, { leader: 2, term: 37 }), ...later]);
  const probed = [
    probe(
      32,
      [1, 2, 3].map((each) => running(each, day)),
    ),
    probe(30, [silentMember(1), ...later]),
    probe(12, [silentMember(1), ...later]),
    evidence,
  ].reduce<ReturnType<typeof addProbe> | undefined>(addProbe, undefined);
  const past = judgePast({ evidence, probed });
  assert.deepEqual(linesOf(past), ['m1 was down for 20s, starting 30s ago; m2 became the leader']);
  assert.deepEqual(statesOf(past, 1), ['leader', 'down', 'follower']);
});

test('a silence that is over has its length apart from its age', () => {
  const members = [1, 2, 3].map((each) => running(each, day));
  const silent = [...members.slice(0, 2), silentMember(3)];
  const evidence = arrive(members);
  const probed = [
    arrive(members, { probedAtMs: ago(65) }),
    ...[63, 50].map((seconds) => arrive(silent, { probedAtMs: ago(seconds) })),
    evidence,
  ].reduce<ReturnType<typeof addProbe> | undefined>(addProbe, undefined);
  assert.deepEqual(linesOf(judgePast({ evidence, probed })), [
    'm3 did not respond for 13s, starting 63s ago',
  ]);
});

test('an outage in whose middle the inspector was opened has no beginning', () => {
  const members = [running(1, day), running(2, day), running(3, 10)];
  const evidence = arrive(members);
  const probed = [
    ...[40, 12].map((seconds) =>
      arrive([...members.slice(0, 2), silentMember(3)], { probedAtMs: ago(seconds) }),
    ),
    evidence,
  ].reduce<ReturnType<typeof addProbe> | undefined>(addProbe, undefined);
  assert.deepEqual(linesOf(judgePast({ evidence, probed })), [
    'm3 was down for at least 30s, starting 40s ago or earlier',
  ]);
});

test('a member has stopped responding only if it was seen to respond', () => {
  const members = [1, 2, 3].map((each) => running(each, day));
  const evidence = arrive([...members.slice(0, 2), silentMember(3)]);
  const probed = addProbe(addProbe(undefined, arrive(members, { probedAtMs: ago(4) })), evidence);
  assert.deepEqual(linesOf(judgePast({ evidence, probed })), ['m3 stopped responding about 2s ago']);
  const timeline = timelineOf({ kind: 'start', time: between(40), facts: { member: 'm3' } });
  assert.deepEqual(linesOf(judgePast({ evidence, timeline })), ['m3 started 40s ago']);
});

test('a start before the proven revisions does not say how far back the WAL was read', () => {
  const timeline = timelineOf();
  const findReachMs = (revision: number) =>
    judgePast({
      evidence: arrive([running(1, day)]),
      timeline: {
        ...timeline,
        isAtLimit: true,
        clock: { ...timeline.clock, floors: [{ revision, atMs: ago(120) }] },
      },
    }).sources.find(({ kind }) => kind === 'wal')?.fromMs;
  assert.deepEqual([findReachMs(4), findReachMs(5)], [undefined, ago(120)]);
});

const startOf = (name: string, ordinal: number, seconds: number) =>
  ({
    kind: 'start',
    time: between(seconds),
    facts: { member: name },
    memberBits: toMemberBits(memberId(ordinal)),
  }) as const;

test('a member that replaces another of its name has started, after it was added', () => {
  const timeline = timelineOf(
    startOf('m3', 7, 900),
    { kind: 'membership', time: between(900, 0), text: 'removed' },
    { kind: 'membership', time: between(900, 0), text: 'added', memberBits: toMemberBits(memberId(3)) },
    startOf('m3', 3, 45),
  );
  const marks = narrowByStarts(timeline.marks, [1, 2, 3].map(memberId));
  const evidence = arrive([running(1, day), running(2, day), running(3, 45)]);
  const { events, members } = judgePast({ evidence, timeline: { ...timeline, marks } });
  assert.deepEqual(
    events.slice(1).map(({ text, time }) => [text, time]),
    [
      ['removed', between(900, 45)],
      ['added', between(900, 45)],
      ['m3 started', between(45)],
    ],
  );
  assert.deepEqual(
    members[2]?.starts.map(({ kind }) => kind),
    ['start'],
  );
});

test('a line joins only events that are provably close, and counts the changes of the leader', () => {
  const judge = (leaders: number, term: number) =>
    linesOf(
      judgePast({ evidence: arrive([50, 50, 30].map((age, at) => running(at + 1, age, { leaders, term }))) }),
    );
  const starts = ['m1 and m2 started 50s ago', 'm3 started 30s ago'];
  assert.deepEqual(judge(2, 3), [...starts, 'm1 became the leader within the last 50s']);
  assert.deepEqual(judge(4, 5), [
    ...starts,
    'the leader changed 3 times; m1 became the leader within the last 50s',
  ]);
  assert.deepEqual(judge(4, 3), judge(2, 3), 'a leader that is found again is no change');
});

test('events keep the order of the WAL, and only the start of a sole member bounds their times', () => {
  const timeline = timelineOf(
    { kind: 'deletion', time: between(600, 0), text: '/a deleted' },
    { kind: 'election', time: between(600, 0), facts: { count: 1, term: 36 } },
    startOf('m1', 1, 44),
    { kind: 'deletion', time: between(44, 0), text: '/b deleted' },
  );
  const judge = (members: readonly MemberEvidence[]) => {
    const marks = narrowByStarts(
      timeline.marks,
      members.flatMap(({ id }) => id ?? []),
    );
    return { marks, ...judgePast({ evidence: arrive(members), timeline: { ...timeline, marks } }) };
  };
  const sole = judge([running(1, 45)]);
  const three = judge([running(1, 45), running(2, day), running(3, day)]);
  const listKinds = ({ events }: RecentPast) =>
    listAllEvents(events).map(({ kind }) => kind.replace('restart', 'start'));
  assert.deepEqual(listKinds(three), ['incident', 'start', 'election', 'incident']);
  assert.deepEqual(
    sole.events.map(({ text }) => text),
    ['/a deleted', 'm1 started', '/b deleted'],
    'a lone member’s election is no row',
  );
  assert.deepEqual([sole.events[0]?.time, sole.marks[1]?.time], [between(600, 45), between(44, 0)]);
  assert.deepEqual(three.marks[0]?.time, between(600, 0));
  assert.match(formatBounds(between(11, 0), probedAtMs), /^~/u);
});

test('a start and an election at the same time share a line', () => {
  const timeline = timelineOf({ kind: 'election', time: between(50, 48), facts: { count: 1, term: 36 } });
  const evidence = arrive([running(1, day, { leaders: 2 }), running(2, day, { leaders: 2 }), running(3, 45)]);
  assert.deepEqual(linesOf(judgePast({ evidence, timeline })), ['m3 started 45s ago; m1 became the leader']);
});

test('a first election with more revisions than entries is a restore', () => {
  const members = [1, 2, 3].map((each) => ({
    ...running(each, 20),
    status: observed(
      statusOf(each, {
        leader: memberId(1),
        term: 2,
        revision: 900,
        raftIndex: 9,
        connectedSinceMs: probedAtMs,
      }),
    ),
  }));
  const past = judgePast({ evidence: arrive(members) });
  assert.match(linesOf(past).join(), /from a restored snapshot about/u);
  assert.deepEqual(
    listAllEvents(past.events)
      .map(({ kind }) => kind)
      .filter((kind) => kind !== 'start'),
    ['election', 'restore'],
  );
});

test('the WAL is searched for a member with an address of this host, and not for a remote cluster', () => {
  const at = (url: string) => mayServeOnHost(arrive([{ ...running(1, day), clientUrls: [url] }]));
  assert.deepEqual([at('http://127.0.0.1:21018'), at('https://m1.example:2379')], [true, false]);
});

const raft = (text: string): string => JSON.stringify({ level: 'info', logger: 'raft', msg: text });
const elected = (own: number, leader: number, term: number) =>
  raft(`raft.node: ${hex(own)} elected leader ${hex(leader)} at term ${term}`);
const serving = realLines('3.6', 'serving').filter((line) => !line.includes('raft.node'));
const killed = 'systemd: etcd.service: Main process exited, code=killed, status=9/KILL';
const restarted = [
  running(1, 45, { leader: 2 }),
  ...[2, 3].map((each) => running(each, day, { leaders: 2, leader: 2 })),
];

async function judgeUnit(t: TestContext, runs: readonly Invocation[], members = restarted) {
  const host = await tree(t, {});
  await installJournal(t, host, { etcd: runs });
  const record = await readRunRecord(
    machineHostFiles(host.root),
    etcdOf({ kind: 'service', unit: 'etcd' }),
    probedAtMs,
  );
  return judgePast({
    evidence: arrive(members, { host: hostOf(), hostRuns: { ...record, readAtMs: probedAtMs } }),
  });
}

test('the journal says why the run ended, and who led before', async (t) => {
  const past = await judgeUnit(t, [
    { atMs: ago(50), lines: [...serving, elected(1, 1, 35), killed] },
    { atMs: ago(45), lines: [...serving, elected(1, 2, 36)] },
  ]);
  assert.deepEqual(linesOf(past), [
    'm1 was down for 5s, starting 50s ago (it was killed by SIGKILL); m2 became the leader',
  ]);
  assert.deepEqual(
    listAllEvents(past.events)
      .filter(({ term }) => term)
      .map((each) => each.memberId),
    [memberId(1), memberId(2)],
  );
  assert.deepEqual(statesOf(past, 1), ['down', 'follower']);
});

test('no event falls into the time during which the only member was down', () => {
  const [mark] = timelineOf({ kind: 'alarm', time: between(55, 45) }).marks;
  assert.ok(mark);
  const outages = [{ fromMs: ago(52), toMs: ago(45) }];
  const [event] = orderEvents([{ ...mark, kind: 'alarm', mark }], { marks: [mark], memberCount: 1, outages });
  assert.deepEqual(event?.time, between(55, 52));
});

test('the runs and leaders of another member in the same log prove nothing', async (t) => {
  const past = await judgeUnit(t, [
    { atMs: ago(50), lines: [...serving, elected(7, 7, 35), killed] },
    { atMs: ago(45), lines: [...serving, elected(1, 2, 36)] },
  ]);
  assert.deepEqual(linesOf(past), ['m1 started 45s ago']);
});

test('while etcd is down, the journal says when and why it stopped', async (t) => {
  const past = await judgeUnit(
    t,
    [{ atMs: ago(50), lines: [...serving, killed] }],
    [1, 2, 3].map((each) => silentMember(each)),
  );
  assert.deepEqual(linesOf(past), ['m1 started 50s ago', 'm1 stopped 50s ago (it was killed by SIGKILL)']);
  assert.deepEqual([statesOf(past, 1), statesOf(past, 2)], [['down'], []]);
});

test('a process that runs and has never responded has not stopped responding', async (t) => {
  const silent = [1, 2, 3].map((each) => silentMember(each));
  const past = await judgeUnit(t, [{ atMs: ago(50), lines: serving.slice(0, 2) }], silent);
  assert.deepEqual(
    past.events.filter(({ kind }) => kind === 'stop'),
    [],
  );
});

test('a killed container has a cause only in the record of the runtime', async (t) => {
  const id = 'a'.repeat(64);
  const judge = async (status?: object) => {
    const times = { StartedAt: ago(day) * 1e6, FinishedAt: ago(47) * 1e6 };
    const { root } = await tree(t, {
      [`${podLogs}/0.log`]: criFile(serving, ago(day)),
      [`${podLogs}/1.log`]: criFile(serving, ago(45)),
      [`/var/log/containers/etcd-m1_kube-system_etcd-${id}.log`]: '',
      [`/var/lib/containerd/io.containerd.grpc.v1.cri/containers/${id}/status`]: JSON.stringify(
        status ? { ...times, ...status } : {},
      ),
    });
    const hostRuns = {
      ...(await readRunRecord(machineHostFiles(root), etcdOf(), probedAtMs)),
      readAtMs: probedAtMs,
    };
    return linesOf(judgePast({ evidence: arrive(membersOf(1), { host: hostOf(), hostRuns }) })).join();
  };
  assert.equal(await judge(), 'm1 restarted 45s ago');
  assert.equal(await judge({ ExitCode: 255, Reason: 'Unknown' }), 'm1 restarted 45s ago');
  assert.match(
    await judge({ ExitCode: 137, Reason: 'Error' }),
    /down for 2s, starting 47s ago \(it was killed by SIGKILL\)$/u,
  );
  assert.match(await judge({ ExitCode: 137, Reason: 'OOMKilled' }), /lack of memory/u);
});

test('a mirror pod says why the member of another master has ended', () => {
  const lastRun = { startMs: ago(day), endMs: ago(47), exitCode: 137, reason: 'OOMKilled' };
  const evidence = arrive([running(1, day), running(2, day), running(3, 45)]);
  const past = judgePast({ evidence, mirrorPods: [{ program: 'etcd', node: 'm3', lastRun }] });
  assert.match(linesOf(past).join(), /^m3 was down for 2s, .*lack of memory/u);
});
