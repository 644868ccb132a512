import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { eventRow } from '../../../../source/inspector/components/event-row.js';
import { LiveActivity } from '../../../../source/keyspace/history/recent/activity/live-activity.js';
import { LiveMarks } from '../../../../source/keyspace/history/recent/live-marks.js';
import { readSilences } from '../../../../source/triage/collect/logs/logged-silences.js';
import type { LoggedSilence } from '../../../../source/triage/evidence/logs/runs.js';
import { listAllEvents, type RecentEvent } from '../../../../source/triage/result/recent/recent-past.js';
import { judgePast } from '../../../../source/triage/rules/recent/judge-past.js';
import { ScriptedMaster } from '../../../support/history/scripted-master.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';
import {
  clusterOf,
  hostOf,
  memberId,
  probedAtMs,
  withMetrics,
} from '../../../support/triage/cluster-evidence.js';

const day = 86_400;
const ago = (seconds: number): number => probedAtMs - seconds * 1_000;
const running = (ordinal: number, seconds = day) =>
  withMetrics(ordinal, { startedAtSeconds: ago(seconds) / 1_000 });
const tell = ({ text, cause, result }: RecentEvent): string =>
  [text, cause, result].filter(Boolean).join(' | ');

const startMaster = (): ScriptedMaster => new ScriptedMaster(ago(3_000)).run(60);

/** The operator arrives at the end of the master's history. */
async function arrive(master: ScriptedMaster, members = [running(1)]) {
  master.run((probedAtMs - master.history.nowMs) / 1_000);
  return judgePast({ evidence: clusterOf(members), timeline: await master.read() });
}

const listRows = async (master: ScriptedMaster) => (await arrive(master)).events.map(tell);

describe('an outage of Kubernetes', () => {
  test('is one row with its cause, and its consequences are its parts', async () => {
    const { events } = await arrive(startMaster().stopApiServer(94));
    assert.deepEqual(events.map(tell), ['the API server was down for 96s | it exited with code 1']);
    assert.deepEqual(events[0]?.parts?.map(({ text }) => text).sort(), [
      'no writes for 96s',
      'the scheduler was down for 96s',
    ]);
  });

  test('is not proven by silence', async () => {
    assert.deepEqual(await listRows(startMaster().pause(92)), ['no writes for 94s']);
    assert.deepEqual(await listRows(startMaster().pause(20)), []);
  });

  test('is not made of revisions that the WAL does not prove', async () => {
    const master = startMaster().pause(92);
    master.history.skip(50);
    assert.deepEqual(await listRows(master), []);
  });

  test('of many nodes is one row', async () => {
    const master = startMaster();
    for (const node of ['w1', 'w2', 'w3', 'w4']) {
      master.reportNode('Unknown', undefined, '', node).run(2);
    }
    assert.deepEqual(await listRows(master), [
      '4 nodes became not ready (w1, w2, w3 and 1 more) | the kubelet did not report',
    ]);
  });

  test('keeps its cause after the next restart', async () => {
    const master = startMaster()
      .stopApiServer(28, { exitCode: 137, reason: 'OOMKilled' })
      .run(60)
      .stopApiServer(28);
    assert.match((await listRows(master)).join('\n'), /lack of memory\n.*code 1$/u);
  });

  test('is a power cut of the member if the node has another boot id', async () => {
    const master = startMaster();
    const startedAge = (probedAtMs - master.history.nowMs) / 1_000 - 60;
    const past = await arrive(master.cutPower(70), [running(1, startedAge)]);
    assert.deepEqual(past.events.map(tell), ['m1 was down for 60s | its host rebooted']);
    assert.equal(past.members[0]?.periods[0]?.state, 'down');
  });

  test('of a node has the node’s reason, and is not blamed on a later reboot', async () => {
    const master = startMaster()
      .reportNode('False', undefined, 'container runtime is down')
      .run(30)
      .reportNode('True');
    const [node] = await listRows(master.run(60).cutPower(50));
    assert.equal(node, 'node m1 was not ready for 30s | container runtime is down');
    assert.deepEqual(await listRows(startMaster().reportNode('Unknown')), [
      'node m1 became not ready | the kubelet did not report',
    ]);
  });

  test('is told exactly where a generated hour has one', async () => {
    const seed = testSeed();
    for (let round = 0; round < 12; round += 1) {
      const [random, master] = [seededRandom(seed + round), startMaster()];
      const truth: { fromMs: number; toMs: number }[] = [];
      for (let step = 0; step < 8; step += 1) {
        const [seconds, fromMs] = [2 * (8 + random.below(50)), master.history.nowMs];
        const kind = random.below(3);
        [() => master.stopApiServer(seconds), () => master.pause(seconds), () => master.run(seconds)][
          kind
        ]?.();
        truth.push(...(kind === 0 ? [{ fromMs, toMs: fromMs + seconds * 1_000 }] : []));
        master.run(30 + 2 * random.below(40));
      }
      const told = listAllEvents((await arrive(master)).events).filter(
        ({ run }) => run?.program === 'kube-apiserver',
      );
      assert.equal(told.length, truth.length, `seed ${seed + round}`);
      for (const [index, { time, endMs = 0 }] of told.entries()) {
        const { fromMs = 0, toMs = 0 } = truth[index] ?? {};
        assert.ok((time.earliestMs ?? 0) <= fromMs && fromMs <= (time.latestMs ?? 0), `seed ${seed + round}`);
        assert.ok(Math.abs(endMs - toMs) <= 2_000, `seed ${seed + round}`);
      }
    }
  });
});

describe('the silence of a peer in this host’s log', () => {
  function judge(silences: readonly LoggedSilence[], m2 = day, m3 = day) {
    const run = {
      memberId: memberId(1),
      fromMs: ago(day),
      toMs: probedAtMs,
      isCut: false,
      end: undefined,
      leaders: [],
    };
    const hostRuns = {
      known: true,
      value: { runs: [{ ...run, silences }], restarts: 0 },
      readAtMs: probedAtMs,
    } as const;
    const members = [running(1), running(2, m2), running(3, m3)];
    return judgePast({ evidence: clusterOf(members, { host: hostOf(), hostRuns }) });
  }
  const silence = (ordinal: number, from: number, to: number) => ({
    peerId: memberId(ordinal),
    fromMs: ago(from),
    toMs: ago(to),
  });

  test('is an outage if a new process ends it, and two of them are a lost quorum', () => {
    assert.deepEqual(judge([silence(3, 200, 131)], day, 132).events.map(tell), ['m3 was down for 68s']);
    const past = judge([silence(2, 201, 120), silence(3, 200, 131)], 121, 132);
    assert.deepEqual(past.events.map(tell), ['no quorum for 68s | m2 and m3 were down']);
    assert.deepEqual(
      past.members.map(({ periods }) => periods.some(({ state }) => state === 'down')),
      [false, true, true],
    );
  });

  test('has only a least duration if it was noticed late', () => {
    const late = [silence(2, 201, 120), silence(3, 200, 131)].map((each) => ({ ...each, lateMs: 45_000 }));
    assert.deepEqual(judge(late.slice(1), day, 132).events.map(tell), ['m3 was down for at least 68s']);
    assert.match(judge(late, 121, 132).events.map(tell).join(), /^no quorum for at least 68s/u);
  });

  test('proves neither of the two if the peers have kept running', () => {
    const { events } = judge([silence(2, 200, 130), silence(3, 200, 130)]);
    assert.deepEqual(
      events.map(tell),
      ['m2', 'm3'].map((name) => `${name} was out of this host’s reach for 70s`),
    );
    assert.deepEqual(
      judge([{ ...silence(3, 200, 0), toMs: Infinity }]).events,
      [],
      'm3 responds to the probe',
    );
  });

  test('is read from the lines of zap and of etcd 3.4', () => {
    const line = (seconds: number, message: string, fields = {}) =>
      ({ message, fields, atMs: seconds * 1_000, kind: 'logged' }) as const;
    const late = 'leader failed to send out heartbeat on time; took too long';
    const entries = [
      line(10, 'peer became inactive (message send to peer failed): i/o timeout', { 'peer-id': 'a' }),
      line(11, 'peer b became inactive (message send to peer failed)'),
      line(12, 'peer b became active'),
      line(30, 'peer became active', { 'peer-id': 'a' }),
      line(31, 'added remote peer', { 'remote-peer-id': 'd' }),
      line(32, 'health check for peer d could not connect: connection refused'),
      line(35, 'prober detected unhealthy status: x509: certificate has expired', { 'remote-peer-id': 'a' }),
      line(39, 'peer d became active'),
      line(40, 'prober detected unhealthy status: dial tcp: i/o timeout', { 'remote-peer-id': 'c' }),
      line(50, 'health check for peer c could not connect: dial tcp: i/o timeout'),
      line(55, 'peer became inactive (message send to peer failed): connection reset', { 'peer-id': 'c' }),
      line(55, 'peer became active', { 'peer-id': 'c' }),
      line(60, late, { 'exceeded-duration': '19.5s' }),
      line(60, late, { 'exceeded-duration': '19.5s' }),
      line(70, late, { 'exceeded-duration': '12ms' }),
      line(80, 'failed to send out heartbeat on time (exceeded the 100ms timeout for 5s, to b)'),
      line(90, 'peer b became inactive (message send to peer failed)'),
    ];
    assert.deepEqual(
      readSilences(entries, Infinity).map(({ peerId, fromMs, toMs }) => [
        peerId,
        fromMs / 1_000,
        toMs / 1_000,
      ]),
      [
        [10n, 10, 30],
        [11n, 90, Infinity],
        [12n, 40, 55],
        [undefined, 40.5, 60],
        [undefined, 75, 80],
      ],
    );
  });
});

describe('a change', () => {
  const [conf, cart] = ['configmaps/shop/conf', 'deployments/shop/cart'];
  const withObjects = (): ScriptedMaster =>
    startMaster()
      .write(conf, 'ConfigMap', 'kubectl-create', { data: { level: 'info' } })
      .write(cart, 'Deployment', 'helm', { spec: { replicas: 2 } })
      .run(20);

  test('of a person names the fields and a recorded writer, but no value', async () => {
    const master = withObjects()
      .write(conf, 'ConfigMap', 'kubectl-edit', { data: { level: 'hunter2' } })
      .run(10)
      .write(cart, 'Deployment', undefined, { spec: { replicas: 0 } });
    assert.deepEqual(await listRows(master), [
      'configmap shop/conf changed (data.level), by kubectl-edit',
      'deployment shop/cart scaled 2 → 0',
    ]);
  });

  test('of a controller, of a status, of a label and of a dependent is no event', async () => {
    const owner = { ownerReferences: [{ apiVersion: 'v1', kind: 'Shop', name: 'a', uid: '1' }] };
    const master = withObjects()
      .write(cart, 'Deployment', 'kube-controller-manager', { spec: { replicas: 5 } })
      .run(4)
      .write(cart, 'Deployment', 'reporter', { status: { replicas: 5 } })
      .run(4)
      .write(conf, 'ConfigMap', 'kubectl-label', {}, { labels: { a: 'b' } })
      .run(4)
      .write(conf, 'ConfigMap', 'agent', { data: { level: 'warn' } }, owner);
    assert.deepEqual(await listRows(master), []);
  });

  test('of an object at rest is found without its previous value', async () => {
    const master = withObjects();
    master.history.purge();
    master.run(20).write(conf, 'ConfigMap', 'kubectl-edit', { data: { level: 'debug' } });
    assert.deepEqual(await listRows(master), ['configmap shop/conf changed, by kubectl-edit']);
  });

  test('of two objects keeps both rows, although no pause between them is proven', async () => {
    const master = withObjects()
      .write(conf, 'ConfigMap', 'kubectl-apply', { data: { level: 'debug' } })
      .write(cart, 'Deployment', 'kubectl-apply', { spec: { replicas: 3 } });
    assert.deepEqual(await listRows(master), [
      'configmap shop/conf changed (data.level), by kubectl-apply',
      'deployment shop/cart scaled 2 → 3, by kubectl-apply',
    ]);
  });

  test('of many objects by one command is one row, and so is a drain', async () => {
    const master = withObjects()
      .write('configmaps/shop/flags', 'ConfigMap', 'kubectl-create', { data: { beta: 'off' } })
      .run(20)
      .write('configmaps/shop/flags', 'ConfigMap', 'kubectl-apply', { data: { beta: 'on' } })
      .write(conf, 'ConfigMap', 'kubectl-apply', { data: { level: 'debug' } })
      .write(cart, 'Deployment', 'kubectl-apply', { spec: { replicas: 3 } })
      .run(20)
      .write('minions/m1', 'Node', 'kubectl', { spec: {} })
      .run(2)
      .write('minions/m1', 'Node', 'kubectl', { spec: { unschedulable: true } });
    for (const name of ['a', 'b', 'c']) {
      const status = { conditions: [{ type: 'DisruptionTarget', reason: 'EvictionByEvictionAPI' }] };
      master.write(`pods/shop/${name}`, 'Pod', undefined, { spec: { nodeName: 'm1' }, status });
      master.write(`pods/shop/${name}`, 'Pod', 'kubelet', {}).run(6);
    }
    const rows = await listRows(master);
    assert.match(rows[0] ?? '', /^3 objects changed, by kubectl-apply \(configmap shop\/flags, configmap/u);
    assert.equal(rows.at(-1), 'node m1 drained: 3 pods evicted');
  });

  test('that repeats for long is routine, and so is a queue, until its backlog is deleted', async () => {
    const master = withObjects();
    for (let job = 0; job < 30; job += 1) {
      master.history.put(`/jobs/queue/${job}`, 'mail');
      master.write(conf, 'ConfigMap', 'sync', { data: { level: `${job}` } }).run(20);
      master.history.delete(`/jobs/queue/${job}`);
    }
    const backlog = Array.from({ length: 50 }, (_, job) => `/jobs/queue/late-${job}`);
    master.run(10).history.write(backlog.map((key) => [key, 'mail']));
    master.run(10).history.write(backlog.map((key) => [key, undefined]));
    const { events } = await arrive(master);
    assert.deepEqual(
      events.map(({ kind }) => kind),
      ['routine', 'routine', 'incident'],
    );
    assert.match(events[2]?.text ?? '', /^50 keys deleted/u);
  });
});

test('a queue that has run for longer than the hour is routine from its next round on', async () => {
  const master = new ScriptedMaster(ago(4_200));
  for (let job = 0; job < 700; job += 1) {
    master.history.put(`/jobs/queue/${job}`, 'mail');
    master.run(6).history.delete(`/jobs/queue/${job}`);
  }
  assert.deepEqual(await listRows(master), ['keys below /jobs/queue/ come and go, as in a queue']);
});

describe('the deletion of one key', () => {
  const draw = (events: readonly RecentEvent[]) =>
    events.map((event) => /[▲•].*/u.exec(rowText(eventRow(event, probedAtMs)))?.[0]);

  test('is no warning in the first round of a queue, but it is for an older key that was just written', async () => {
    const master = startMaster();
    master.history.put('/config/leader', 'a');
    master.run(600).history.put('/jobs/queue/1', 'mail');
    master.run(20).history.delete('/jobs/queue/1');
    master.run(20).history.put('/config/leader', 'b');
    master.run(20).history.delete('/config/leader');
    assert.deepEqual(draw((await arrive(master)).events), [
      '• /jobs/queue/1 deleted',
      '▲ /config/leader deleted',
    ]);
  });

  test('is judged alike in a live watch', async () => {
    const past = await startMaster().read();
    const live = new LiveMarks({ roots: [], readLive: async () => [], readStored: async () => undefined });
    const first = past.toRevision + 1;
    const note = (seconds: number, name: string, revision: number, createRevision = revision) => {
      const kv = { key: Buffer.from(name), value: Buffer.from('v'), lease: 0n, version: 1, createRevision };
      const event =
        revision === createRevision
          ? { type: Event_EventType.PUT, kv: { ...kv, modRevision: revision }, prevKv: undefined }
          : {
              type: Event_EventType.DELETE,
              kv: { ...kv, modRevision: revision, createRevision: 0, version: 0 },
              prevKv: { ...kv, modRevision: createRevision },
            };
      live.note([event], ago(seconds));
    };
    note(900, '/config/leader', first);
    note(60, '/jobs/queue/1', first + 1);
    note(40, '/jobs/queue/1', first + 2, first + 1);
    note(20, '/config/leader', first + 3, first);
    const timeline = await live.update(past, probedAtMs);
    assert.deepEqual(draw(judgePast({ evidence: clusterOf([running(1)]), timeline }).events), [
      '• /jobs/queue/1 deleted',
      '▲ /config/leader deleted',
    ]);
  });
});

describe('a live watch', () => {
  /** @param deliver returns the time at which the watch delivers a revision, or undefined if it skips it */
  async function follow(
    master: ScriptedMaster,
    script: () => void,
    deliver = (atMs: number): number | undefined => atMs,
  ) {
    const [past, live] = [await master.read(), new LiveActivity(['/registry/'])];
    script();
    const all = {
      key: Buffer.from([0]),
      rangeEnd: Buffer.from([0]),
      values: 'both',
      toRevision: master.history.revision,
    } as const;
    for (let fromRevision: number | undefined = past.toRevision + 1; fromRevision !== undefined;) {
      const { revisions, nextRevision } = await master.history.changes({ ...all, fromRevision });
      for (const { kv, previous } of revisions.flatMap(({ changes }) => changes)) {
        const atMs = deliver(master.history.times.get(kv.modRevision) ?? 0);
        const event = {
          type: Event_EventType.PUT,
          kv,
          prevKv: typeof previous === 'string' ? undefined : previous,
        };
        if (atMs !== undefined) {
          live.note(event, String(kv.key), atMs);
        }
      }
      fromRevision = nextRevision;
    }
    const timeline = { ...past, activity: live.update(past, master.history.nowMs).activity };
    return judgePast({ evidence: clusterOf([running(1)]), timeline }).events.map(tell);
  }

  test('brings the same events as the history', async () => {
    const master = startMaster()
      .write('configmaps/a/b', 'ConfigMap', 'helm', { data: { level: 'info' } })
      .run(10);
    const edit = () =>
      master.write('configmaps/a/b', 'ConfigMap', 'kubectl-edit', { data: { level: 'debug' } });
    const rows = await follow(master, () => edit().run(10).stopApiServer(28));
    assert.deepEqual([rows.length, rows], [2, await listRows(master)]);
  });

  test('invents no silence from a flood, from changes that come late, or from changes that it has lost', async () => {
    const flooded = startMaster();
    const flood = (): void => {
      for (let pod = 0; pod < 6_000; pod += 1) {
        flooded.history.put(`/registry/pods/a/${pod}`, '{}');
        flooded.run(pod % 1_000 === 0 ? 10 : 0);
      }
    };
    assert.deepEqual(await follow(flooded, flood), []);
    for (const deliver of [
      (atMs: number) => Math.max(atMs, ago(2_700)),
      (atMs: number) => (atMs > ago(2_700) ? atMs : undefined),
    ]) {
      const master = startMaster();
      assert.deepEqual(await follow(master, () => master.run(300), deliver), []);
    }
  });
});
