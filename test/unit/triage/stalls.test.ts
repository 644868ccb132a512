import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { EtcdError } from '../../../source/etcd/client/errors.js';
import { StallWatch } from '../../../source/triage/collect/load/stall-watch.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import type { Stall } from '../../../source/triage/evidence/load/stalls.js';
import { triageExitCode } from '../../../source/triage/result/outcome.js';
import { describeVerdict } from '../../../source/triage/result/verdict.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { SimulatedClock } from '../../support/ports/simulated-clock.js';
import {
  clusterOf,
  hostOf,
  memberId,
  membersOf,
  observed,
  probedAtMs,
  stallOf,
  withMetrics,
} from '../../support/triage/cluster-evidence.js';
import type { EvidenceChange } from '../../support/triage/local.js';

interface Script {
  /** The behaviour of m1 at a time. The other members always respond. */
  state(atMs: number): 'responds' | 'hangs' | 'refuses' | 'denies';
  /** etcdscope runs no timer and reads no response between these times. */
  readonly starvedMs?: readonly [number, number];
  readonly members?: number;
}

/** Watches for 40 s on a simulated clock. */
async function watch({ state, starvedMs: [fromMs, untilMs] = [0, 0], members = 1 }: Script) {
  const clock = new SimulatedClock(probedAtMs);
  const pause = (ms: number) => {
    const dueMs = clock.monotonicMs() + ms;
    const delayMs = dueMs > fromMs && dueMs < untilMs ? untilMs - clock.monotonicMs() : ms;
    return new Promise<void>((resolve) => clock.startTimer(delayMs, resolve));
  };
  const evidence = clusterOf(membersOf(members));
  const endpoints = evidence.members.map(({ endpoint }) => endpoint);
  let requests = 0;
  const respond = async (endpoint: string) => {
    requests += 1;
    const ordinal = endpoints.indexOf(endpoint) + 1;
    const readState = () => (ordinal === 1 ? state(clock.monotonicMs()) : 'responds');
    do {
      await pause(10);
    } while (readState() === 'hangs');
    if (readState() !== 'responds') {
      throw new EtcdError(readState() === 'refuses' ? 'unreachable' : 'permission-denied', 'failed', '');
    }
    return { header: { memberId: memberId(ordinal) } };
  };
  const client = {
    endpoints: endpoints.slice(0, 1),
    kv: { range: (_: unknown, { endpoint = '' }) => respond(endpoint) },
    maintenance: { status: ({ endpoint = '' }) => respond(endpoint) },
  } as unknown as EtcdClient;
  const { signal } = new AbortController();
  const watcher = new StallWatch({ client, signal, pause, nowMs: () => clock.wallMs() });
  watcher.addMembers(evidence);
  while (clock.monotonicMs() < 40_000) {
    clock.fireNext(Infinity);
    await setImmediate();
  }
  return { stalls: watcher.listStalls(evidence), requests };
}

const between = (fromMs: number, untilMs: number, state: 'hangs' | 'refuses') => (atMs: number) =>
  atMs >= fromMs && atMs < untilMs ? state : 'responds';

const summarize = (stall: Stall) => ({
  seconds: Math.round(stall.silentMs / 1000),
  facts: Object.entries(stall).flatMap(([name, value]) => (value === true ? [name] : [])),
});

for (const [name, script, expected] of [
  ['a healthy member', { state: () => 'responds' }, []],
  ['a pause of a second', { state: between(3_000, 4_000, 'hangs') }, []],
  ['a starved etcdscope', { state: () => 'responds', starvedMs: [1_025, 30_000] }, []],
  [
    'a stall from before the check',
    { state: between(0, 30_400, 'hangs') },
    [{ seconds: 30, facts: ['isOver'] }],
  ],
  [
    'a stall next to members that respond',
    { state: between(2_000, 10_000, 'hangs'), members: 3 },
    [{ seconds: 8, facts: ['hasRespondedBefore', 'isOver', 'haveOthersResponded'] }],
  ],
  [
    'a stall that continues',
    { state: between(34_000, Infinity, 'hangs') },
    [{ seconds: 6, facts: ['hasRespondedBefore'] }],
  ],
  [
    'a restart',
    { state: between(2_000, 9_000, 'refuses') },
    [{ seconds: 7, facts: ['hasRespondedBefore', 'isOver', 'wasRefused'] }],
  ],
] satisfies readonly (readonly [string, Script, unknown])[]) {
  test(`the watch for stalls measures ${name}`, async () => {
    assert.deepEqual((await watch(script)).stalls.map(summarize), expected);
  });
}

test('a member that denies both requests has no stall, and is not asked again', async () => {
  assert.deepEqual(await watch({ state: () => 'denies' }), { stalls: [], requests: 2 });
});

const old = withMetrics(1);
const young = withMetrics(1, { startedAtSeconds: probedAtMs / 1000 - 40 });
const onHost = { host: hostOf() };
const defragmented = {
  ...onHost,
  hostLog: {
    ...observed({
      failedRuns: [],
      restarts: undefined,
      slowRequests: undefined,
      defragmentations: [{ endMs: probedAtMs, tookMs: 35_000 }],
    }),
    readAtMs: probedAtMs,
  },
};
const fromStart = { hasRespondedBefore: false };

for (const [name, member, stall, change, exitCode] of [
  ['on its host', old, stallOf(1, 30_000, fromStart), onHost, 1],
  ['next to members that respond', old, stallOf(1, 30_000, { haveOthersResponded: true }), {}, 1],
  ['after a response of a young process', young, stallOf(1, 30_000), onHost, 1],
  ['of a young process that logs a defragmentation', young, stallOf(1, 30_000, fromStart), defragmented, 1],
  ['that is short', old, stallOf(1, 3_000), onHost, 0],
  ['that the network may have caused', old, stallOf(1, 30_000), {}, 0],
  ['on a starved machine', old, stallOf(1, 8_000, { startMs: probedAtMs - 30_000 }), onHost, 0],
  ['in a restart', old, stallOf(1, 30_000, { wasRefused: true }), onHost, 0],
  ['in a start', young, stallOf(1, 30_000, fromStart), onHost, 0],
] satisfies readonly (readonly [string, unknown, Stall, EvidenceChange, number])[]) {
  test(`a stall ${name} is reported, and triage exits with code ${exitCode}`, () => {
    const evidence = clusterOf([member], { ...change, stalls: [stall] });
    const findings = judgeCluster(evidence);
    const finding = findings.find(({ code }) => code === 'member-stalled');
    assert.match(finding?.title ?? '', /^m1 did not respond for [\d.]+ s during this check$/u);
    assert.equal(triageExitCode(evidence, findings), exitCode);
    assert.equal(formatFacts(finding?.evidence ?? '').includes('defragmentation'), change === defragmented);
    if (exitCode === 0) {
      const verdict = describeVerdict({ findings, chain: [] }, { store: 'etcd', hasKubernetes: false });
      assert.equal(verdict.severity, 'unknown');
    }
  });
}
