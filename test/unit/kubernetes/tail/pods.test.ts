import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import { podJson } from '../../../../source/commands/kube/watch/json.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { summariseObject } from '../../../../source/keyspace/history/summarise-object.js';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import type { FieldSelection } from '../../../../source/kubernetes/codec/field-selection.js';
import type { KubeMap } from '../../../../source/kubernetes/codec/tree.js';
import { builtInKinds } from '../../../../source/kubernetes/objects/built-in-kinds.js';
import { describeObject } from '../../../../source/kubernetes/objects/describe-object.js';
import type { StoredObject } from '../../../../source/kubernetes/objects/object-source.js';
import { findEndPhase, podTable } from '../../../../source/kubernetes/objects/tables/pods.js';
import { hasPodTrouble } from '../../../../source/kubernetes/tail/change-cause.js';
import type { TailFollower } from '../../../../source/kubernetes/tail/follow.js';
import { TailSelection, type TailTarget } from '../../../../source/kubernetes/tail/selection.js';
import { TailPicture } from '../../../../source/kubernetes/tail/tail-picture.js';
import { countPods } from '../../../../source/triage/collect/kubernetes/census.js';
import { readAllPods, tallyPods } from '../../../../source/triage/collect/kubernetes/not-ready-pods.js';
import type { ObjectReader, ReadRange } from '../../../../source/triage/collect/kubernetes/read-objects.js';
import { checkRow } from '../../../support/kubernetes/check-row.js';
import type { PlainObject } from '../../../support/kubernetes/encode-object.js';
import {
  condition,
  crashingStatus,
  deployment,
  ownedBy,
  readyStatus,
  replica,
  type StoredValue,
  stamp,
  storeObject,
  stuckRollout,
  waitingStatus,
} from '../../../support/kubernetes/workloads.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';
import { FakeObjects, follow, listRows, settle } from './fake-objects.js';

const nowMs = Date.UTC(2026, 10, 21, 10);
const ago = (seconds: number): number => nowMs - seconds * 1_000;

async function layOut(
  objects: readonly StoredValue[],
  columns = 160,
  rows = 30,
  selection = new TailSelection([{ kind: 'Pod' }]),
) {
  const picture = new TailPicture(await follow(new FakeObjects(objects, nowMs)), selection, nowMs);
  return listRows(picture.layOut({ columns, rows }));
}

const draw = async (...args: Parameters<typeof layOut>): Promise<string> =>
  (await layOut(...args)).map(rowText).join('\n');

const pod = (createdMs: number, spec: PlainObject, status: PlainObject, metadata: PlainObject = {}) =>
  storeObject('Pod', 'web', createdMs, metadata, {
    spec: { restartPolicy: 'Always', containers: [{ name: 'app' }], ...spec },
    status,
  });

function randomPod(random: SeededRandom) {
  const time = () => ago(random.pick([1, 20, 90, 200, 5_000]));
  const ended = () => ({
    ...random.pick([
      { reason: 'Completed' },
      { reason: 'Error', exitCode: 143 },
      { reason: 'OOMKilled', exitCode: 137 },
      { reason: 'Unknown', exitCode: 255 },
      { exitCode: 2 },
    ]),
    finishedAt: stamp(time()),
  });
  const reasons = [
    'ContainerCreating',
    'PodInitializing',
    'CrashLoopBackOff',
    'ErrImagePull',
    'CreateContainerConfigError',
  ];
  const container = (name: string) => ({
    name,
    ...random.pick([{}, { restartCount: 1 + random.below(200), lastState: { terminated: ended() } }]),
    ...random.pick([
      { state: { waiting: { reason: random.pick(reasons) } } },
      {
        state: { running: { startedAt: stamp(time()) } },
        started: random.chance(70),
        ready: random.chance(50),
      },
      { state: { terminated: ended() } },
    ]),
  });
  const [names, inits] = [random.pick([['app'], ['app', 'proxy']]), random.pick([[], [], ['init']])];
  const conditions = ['PodScheduled', 'PodReadyToStartContainers', 'Initialized', 'Ready']
    .filter(() => random.chance(80))
    .map((type) => condition(type, random.pick(['True', 'False']), time()));
  const phase = random.pick(['Pending', 'Pending', 'Running', 'Running', 'Failed', 'Succeeded', 'Unknown']);
  const spec = {
    nodeName: random.pick(['', 'node-1', 'node-1']),
    restartPolicy: random.pick(['Always', 'OnFailure', 'Never']),
    containers: names.map((name) => ({ name })),
    initContainers: inits.map((name) => ({ name, ...random.pick([{}, { restartPolicy: 'Always' }]) })),
  };
  const reported = { containerStatuses: names.map(container), initContainerStatuses: inits.map(container) };
  const status = {
    phase,
    conditions,
    ...(random.chance(85) && reported),
    ...(random.chance(5) && { reason: 'Evicted' }),
  };
  const isUnready = conditions.some((each) => each['type'] === 'Ready' && each['status'] === 'False');
  const isDone =
    spec.restartPolicy !== 'Always' &&
    phase !== 'Failed' &&
    status.containerStatuses?.every(({ state }) => state.terminated?.reason === 'Completed');
  const [createdMs, isDeleted] = [time(), random.chance(15)];
  return {
    stored: pod(createdMs, spec, status, isDeleted ? { deletionTimestamp: stamp(time()) } : {}),
    isDeleted,
    needsCause:
      phase !== 'Succeeded' &&
      !isDone &&
      (isUnready || (!('containerStatuses' in status) && conditions.length === 0)),
  };
}

/** The tail differs from kubectl in one status: a deleted pod that exits with an error during its shutdown stays Terminating. */
const undoShutdownStatus = (ofTail: string | undefined, ofTable: unknown, isDeleted: boolean) =>
  isDeleted && ofTail === 'Terminating' && ofTable === 'Error' ? ofTable : ofTail;

test('any pod has the status and colour of the table, and a cause and a time if it is not ready', async (t) => {
  const seed = testSeed();
  t.diagnostic(`TEST_SEED=${seed}`);
  const random = seededRandom(seed);
  for (let round = 0; round < Number(process.env['ETCDSCOPE_SEEDS'] ?? 200); round += 1) {
    const { stored, needsCause, isDeleted } = randomPod(random);
    const whole = describeValue(stored.value);
    assert.ok(whole.kind === 'object');
    const [header = [], , row = []] = await layOut([stored]);
    const [heading, text] = [rowText(header), rowText(row)];
    const [, , ofTable, restarts] = podTable.cells(whole.tree, nowMs);
    const [, status, shownRestarts] = text.trim().split(/ +/u);
    assert.deepEqual(
      [undoShutdownStatus(status, ofTable, isDeleted), shownRestarts],
      [ofTable, String(restarts).split(' ')[0]],
    );
    const tone = row.find((each) => each.text === status)?.tone;
    const severity = podTable.isHealthy(whole.tree, nowMs) ? undefined : podTable.severityOf?.(whole.tree);
    assert.equal(tone === 'plain' || tone === 'dim' ? undefined : tone, severity, text);
    if (needsCause) {
      assert.match(text.slice(heading.indexOf('SINCE')), /^\d/u, text);
      assert.match(text.slice(heading.indexOf('CAUSE')), /^\w/u, text);
    }
  }
});

test("a container's own restart rules and policy decide whether its pod has ended", () => {
  const kind = builtInKinds.find((each) => each.kind === 'Pod') ?? assert.fail();
  const restartIf = (operator: string, ...values: number[]) => ({
    restartPolicy: 'Never',
    restartPolicyRules: [{ action: 'Restart', exitCodes: { operator, values } }],
  });
  for (const [restartPolicy, own, exitCode, phase] of [
    ['Never', {}, 1, 'Failed'],
    ['OnFailure', {}, 1, undefined],
    ['OnFailure', {}, 0, 'Succeeded'],
    ['Never', { restartPolicy: 'OnFailure' }, 1, undefined],
    ['Never', { restartPolicy: 'Always' }, 0, undefined],
    ['Always', { restartPolicy: 'Never' }, 0, 'Succeeded'],
    ['OnFailure', { restartPolicy: 'Never' }, 1, 'Failed'],
    ['Never', restartIf('In', 42), 42, undefined],
    ['Never', restartIf('In', 42), 1, 'Failed'],
    ['Never', restartIf('In', 0), 0, undefined],
    ['Never', restartIf('NotIn', 42), 42, 'Failed'],
    ['Never', restartIf('NotIn', 42), 0, undefined],
  ] as const) {
    const terminated = { exitCode, reason: exitCode === 0 ? 'Completed' : 'Error' };
    const { value } = pod(
      ago(20),
      { restartPolicy, containers: [{ name: 'app', ...own }] },
      { phase: 'Running', containerStatuses: [{ name: 'app', state: { terminated } }] },
    );
    const [whole, name] = [describeValue(value), JSON.stringify([restartPolicy, own, exitCode])];
    assert.ok(whole.kind === 'object');
    assert.equal(findEndPhase(whole.tree), phase, name);
    checkRow(kind, value, name);
  }
});

describe('a pod with a sidecar', () => {
  const spec = {
    nodeName: 'm1',
    restartPolicy: 'Never',
    initContainers: [{ name: 'side', restartPolicy: 'Always' }],
  };
  const withStates = (phase: string, app: PlainObject, side: PlainObject) =>
    pod(ago(20), spec, {
      phase,
      conditions: [condition('Initialized', 'True', ago(19)), condition('Ready', 'False', ago(1))],
      containerStatuses: [{ name: 'app', ...app }],
      initContainerStatuses: [{ name: 'side', ...side }],
    });
  const exit = (reason: string, exitCode: number) => ({
    state: { terminated: { reason, exitCode, finishedAt: stamp(ago(1)) } },
  });

  test('does not fail when the kubelet kills the sidecar at its end', async () => {
    assert.doesNotMatch(
      await draw([withStates('Running', exit('Completed', 0), exit('Error', 137))]),
      /✖|▲|137/u,
    );
    for (const phase of ['Running', 'Failed']) {
      const text = await draw([withStates(phase, exit('Error', 3), exit('Error', 137))]);
      assert.match(text, /exit 3/u);
      assert.doesNotMatch(text, /137/u);
    }
  });
});

describe('a pod has one status and one count of restarts', () => {
  const podKind = builtInKinds.find(({ kind }) => kind === 'Pod') ?? assert.fail();
  const decode = (value: Uint8Array, selection?: FieldSelection) => {
    const object = describeValue(value, selection);
    assert.ok(object.kind === 'object');
    return object;
  };

  /** Returns `STATUS RESTARTS` of each view. The views decode different fields of the pod. */
  async function readViews(stored: StoredValue): Promise<Readonly<Record<string, string>>> {
    const whole = decode(stored.value);
    const join = (status: unknown, restarts: unknown) => `${status} ${Number.parseInt(String(restarts), 10)}`;
    const cells = podTable.cells(decode(stored.value, podTable.narrowSelection).tree, nowMs);
    const described = new Map(describeObject(podKind, whole.tree, nowMs)[0]?.rows);
    const { words } = summariseObject(undefined, whole);
    const findWord = (label: string) => words.find((word) => word.startsWith(label))?.slice(label.length);
    const follower = await follow(new FakeObjects([stored], nowMs));
    const { views } = new TailPicture(follower, new TailSelection([{ kind: 'Pod' }]), nowMs);
    const view = views?.[0]?.pods[0];
    const json = view && JSON.parse(JSON.stringify(podJson(view)));
    const place = { key: stored.key, namespace: 'shop', name: 'web', revision: 1, value: stored.value };
    const read = async (
      { selection }: ReadRange,
      convert: (pod: KubeMap, stored: StoredObject) => readonly unknown[],
    ) => ({ items: convert(decode(stored.value, selection).tree, place) });
    const suspect = (await readAllPods({ read } as unknown as ObjectReader, 1)).items[0];
    return {
      table: join(cells[2], cells[3]),
      describe: join(described.get('Status'), described.get('Restarts')),
      changes: join(findWord('status '), findWord('restarts ') ?? 0),
      ...(view && {
        tail: join(view.facts.status, view.facts.restarts),
        json: join(json.status, json.restarts),
      }),
      ...(view?.trouble?.restarts !== undefined && { cause: join(view.facts.status, view.trouble.restarts) }),
      ...(suspect && { triage: join(suspect.status.split(',')[0], suspect.restarts) }),
    };
  }

  test("they are kubectl's: a sidecar counts, and an init container only until it is done", async () => {
    const runs = { ready: true, started: true, state: { running: { startedAt: stamp(ago(9)) } } };
    const lastState = { terminated: { exitCode: 1, finishedAt: stamp(ago(10)) } };
    const crashes = { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState };
    const cases: readonly (readonly [string, PlainObject, PlainObject, PlainObject])[] = [
      [
        'CrashLoopBackOff 6',
        { restartPolicy: 'Always' },
        { ...runs, restartCount: 5 },
        { ...crashes, restartCount: 1 },
      ],
      [
        'Init:CrashLoopBackOff 7',
        {},
        { ...crashes, restartCount: 7 },
        { state: { waiting: { reason: 'PodInitializing' } } },
      ],
      [
        'CrashLoopBackOff 1',
        {},
        { state: { terminated: { reason: 'Completed' } }, restartCount: 7 },
        { ...crashes, restartCount: 1 },
      ],
    ];
    for (const [expected, spec, init, app] of cases) {
      const views = await readViews(
        pod(
          ago(600),
          { nodeName: 'm1', initContainers: [{ name: 'init', ...spec }] },
          {
            phase: expected.startsWith('Init') ? 'Pending' : 'Running',
            initContainerStatuses: [{ name: 'init', ...init }],
            containerStatuses: [{ name: 'app', ...app }],
          },
        ),
      );
      assert.deepEqual(Object.values(views), Array(7).fill(expected), JSON.stringify(views));
    }
  });

  test('in every view of generated pods', async () => {
    const seed = testSeed();
    const random = seededRandom(seed);
    for (let round = 0; round < 300; round += 1) {
      const { stored, isDeleted } = randomPod(random);
      const views = await readViews(stored);
      const [ofTable] = views['table']?.split(' ') ?? [];
      const texts = Object.entries(views).map(([view, text]) => {
        const [status, restarts] = text.split(' ');
        const isOfTail = ['tail', 'json', 'cause'].includes(view);
        return `${isOfTail ? undoShutdownStatus(status, ofTable, isDeleted) : status} ${restarts}`;
      });
      assert.equal(new Set(texts).size, 1, `seed ${seed}, round ${round}: ${JSON.stringify(views)}`);
    }
  });
});

test('the tail and the description name a scheduler that has not responded, and no other', async () => {
  const podKind = builtInKinds.find(({ kind }) => kind === 'Pod') ?? assert.fail();
  const refused = (reason: string) => ({
    conditions: [condition('PodScheduled', 'False', ago(300), { reason })],
  });
  const cases: readonly (readonly [isNamed: boolean, spec: PlainObject, status: PlainObject])[] = [
    [true, {}, {}],
    // The condition outlives the last gate.
    [true, {}, refused('SchedulingGated')],
    [false, { schedulingGates: [{ name: 'acme.io/ok' }] }, refused('SchedulingGated')],
    [false, {}, refused('Unschedulable')],
    [false, { nodeName: 'm1' }, {}],
    [false, { schedulerName: 'default-scheduler' }, {}],
  ];
  for (const [isNamed, spec, status] of cases) {
    const stored = pod(ago(300), { schedulerName: 'volcano', ...spec }, { phase: 'Pending', ...status });
    const whole = describeValue(stored.value);
    assert.ok(whole.kind === 'object');
    for (const text of [
      await draw([stored], 200),
      JSON.stringify(describeObject(podKind, whole.tree, nowMs)),
    ]) {
      assert.equal(
        /Scheduler \S+ has neither bound/u.exec(text)?.[0].split(' ')[1],
        isNamed ? 'volcano' : undefined,
        text,
      );
    }
  }
});

describe('a pod that waits says so at once, and only its colour depends on the time', () => {
  const onNode = { nodeName: 'm9' };
  const running = (atMs: number, started: boolean) => ({
    ...waitingStatus(atMs),
    phase: 'Running',
    containerStatuses: [{ name: 'app', started, state: { running: { startedAt: stamp(atMs) } } }],
  });
  const cases: readonly (readonly [
    cause: string,
    spec: PlainObject,
    status: (atMs: number) => PlainObject,
  ])[] = [
    ['waits for the scheduler', { schedulerName: 'default-scheduler' }, () => ({ phase: 'Pending' })],
    ['waits for scheduler volcano', { schedulerName: 'volcano' }, () => ({ phase: 'Pending' })],
    [
      'waits for gate acme.io/ok',
      { schedulingGates: [{ name: 'acme.io/ok' }] },
      () => ({ phase: 'Pending' }),
    ],
    ['waits for node m9', onNode, () => ({ phase: 'Pending' })],
    ['waits for the kubelet', onNode, (atMs) => ({ ...waitingStatus(atMs), containerStatuses: [] })],
    ['waits for its containers', onNode, waitingStatus],
    [
      'wait-for-db still runs',
      { ...onNode, initContainers: [{ name: 'wait-for-db' }] },
      (atMs) => ({
        ...waitingStatus(atMs, 'PodInitializing'),
        initContainerStatuses: [{ name: 'wait-for-db', state: { running: { startedAt: stamp(atMs) } } }],
      }),
    ],
    ['startup probe pending', onNode, (atMs) => running(atMs, false)],
    ['readiness probe pending', onNode, (atMs) => running(atMs, true)],
  ];
  for (const [cause, spec, status] of cases) {
    test(cause, async () => {
      for (const [seconds, sign, age] of [
        [3, '▸', '3s'],
        [278, '▲', '4m38s'],
      ] as const) {
        const text = await draw([pod(ago(seconds), spec, status(ago(seconds)))]);
        assert.match(text, new RegExp(`^${sign} shop standalone pods.*\\n.* ${age} .* ${cause}`, 'mu'));
      }
    });
  }

  test('a pod that no kubelet reports is a problem before Kubernetes deletes it', async () => {
    assert.match(await draw([pod(ago(30), onNode, { phase: 'Pending' })]), /▲.*Check that m9/su);
  });
});

describe('a pod on a missing node', () => {
  const bound = pod(ago(5), { nodeName: 'm9' }, { phase: 'Pending' });
  const node = (name: string): StoredValue => ({ key: `/registry/minions/${name}`, value: Buffer.from('') });
  const read = (follower: TailFollower): string =>
    listRows(
      new TailPicture(follower, new TailSelection([{ kind: 'Pod' }]), nowMs).layOut({
        columns: 160,
        rows: 30,
      }),
    )
      .map(rowText)
      .join('\n');

  test('says so in the first picture', async () => {
    assert.match(await draw([bound, node('m1'), node('m90')]), /▲.*Pending .* node m9 does not exist/su);
  });

  test('only waits if the node exists, if another etcd may have the nodes, or if they cannot be read', async () => {
    const refusing = new FakeObjects([bound, node('m1')], nowMs);
    refusing.countFailure = new EtcdError('permission-denied', 'Permission denied.', '');
    for (const source of [
      new FakeObjects([bound, node('m9')], nowMs),
      new FakeObjects([bound], nowMs),
      refusing,
    ]) {
      assert.match(read(await follow(source)), /▸.*waits for node m9/su);
    }
  });

  test('follows its node, and the checks end with the pod', async () => {
    const source = new FakeObjects([node('m1')], nowMs);
    const waits: (() => void)[] = [];
    const follower = await follow(source, waits);
    const after = async (change: () => void): Promise<string> => {
      change();
      source.deliver();
      waits.shift()?.();
      await settle();
      return read(follower);
    };
    assert.equal(waits.length, 0);
    assert.match(await after(() => source.write(bound)), /node m9 does not exist/u);
    assert.match(await after(() => source.write(node('m9'))), /waits for node m9/u);
    assert.match(await after(() => source.delete(node('m9').key)), /node m9 does not exist/u);
    await after(() => source.delete(bound.key));
    assert.equal(waits.length, 0);
  });
});

describe('a pod between two restarts', () => {
  const terminated = { reason: 'Error', exitCode: 143, finishedAt: stamp(ago(311)) };
  const restarted = {
    ...readyStatus(ago(15)),
    containerStatuses: [
      {
        name: 'app',
        ready: true,
        restartCount: 9,
        state: { running: { startedAt: stamp(ago(11)) } },
        lastState: { terminated },
      },
    ],
  };

  test('still fails after a back-off of five minutes', async () => {
    assert.match(
      await draw([pod(0, {}, restarted)]),
      /✖.*Running +9 .* 5m11s ago +exit 143 \(SIGTERM\), crash loop/su,
    );
  });

  test('is unhealthy in the tail, the table and the census until it has outlasted its previous run', async () => {
    const kind = builtInKinds.find((each) => each.kind === 'Pod') ?? assert.fail();
    const lost = { reason: 'Unknown', exitCode: 255 };
    const cases = [
      { restartCount: 2, ran: 5, runs: 119, loops: true },
      { restartCount: 2, ran: 5, runs: 121, loops: false },
      { restartCount: 9, ran: 200, runs: 399, loops: true },
      { restartCount: 9, ran: 200, runs: 401, loops: false },
      { restartCount: 9, ran: 590, runs: 599, loops: true },
      { restartCount: 9, ran: 590, runs: 601, loops: false },
      { restartCount: 9, ran: 600, runs: 10, loops: false },
      { restartCount: 1, ran: 5, runs: 10, loops: false },
      { restartCount: 9, ran: 5, runs: 10, loops: false, end: lost },
    ];
    for (const { restartCount, ran, runs, loops, end } of cases) {
      const times = { startedAt: stamp(ago(runs + 20 + ran)), finishedAt: stamp(ago(runs + 20)) };
      const calm = { ready: true, started: true, state: { running: { startedAt: stamp(ago(runs)) } } };
      const crashed = {
        ...calm,
        restartCount,
        lastState: { terminated: { ...terminated, ...times, ...end } },
      };
      for (const [app, sidecars] of [
        [crashed, []],
        [calm, [{ name: 'proxy', ...crashed }]],
      ] as const) {
        const name = JSON.stringify({ restartCount, ran, runs, sidecars: sidecars.length });
        const stored = pod(
          ago(86_400),
          { initContainers: sidecars.map(() => ({ name: 'proxy', restartPolicy: 'Always' })) },
          { ...restarted, containerStatuses: [{ name: 'app', ...app }], initContainerStatuses: sidecars },
        );
        const decode = (selection?: FieldSelection) => {
          const object = describeValue(stored.value, selection);
          return object.kind === 'object' ? object.tree : assert.fail(name);
        };
        assert.equal((await draw([stored])).includes('crash loop'), loops, name);
        assert.equal(podTable.isHealthy(decode(podTable.selection), nowMs), !loops, name);
        checkRow(kind, stored.value, name);

        const place = { key: stored.key, namespace: 'shop', name: 'web', revision: 1, value: stored.value };
        const read = async (
          { selection }: ReadRange,
          convert: (pod: KubeMap, stored: StoredObject) => readonly unknown[],
        ) => ({ read: 1, total: 1, items: convert(decode(selection), place) });
        const pods = await readAllPods({ read } as unknown as ObjectReader, 1);
        const { worst, starting } = await countPods(pods, nowMs);
        const listed = worst.map(({ status, severity }) => `${severity} ${status}`);
        assert.deepEqual([listed, starting], [loops ? ['critical Running, crash loop'] : [], 0], name);
        const { wanted, notReady } = await tallyPods(pods, [], nowMs);
        assert.deepEqual({ wanted, notReady }, { wanted: 1, notReady: 0 }, name);
      }
    }
  });

  test('was not killed by its probe if the kubelet has invented the exit code', async () => {
    const containers = [{ name: 'app', livenessProbe: { periodSeconds: 8 } }];
    for (const reason of ['ContainerStatusUnknown', 'RestartingAllContainers']) {
      const lastState = { terminated: { reason, exitCode: 137 } };
      const containerStatuses = restarted.containerStatuses.map((each) => ({ ...each, lastState }));
      const text = await draw([pod(0, { containers }, { ...restarted, containerStatuses })]);
      assert.ok(text.includes(reason), text);
      assert.doesNotMatch(text, /liveness/u);
    }
  });

  test('fails if it exits with 0 and must keep running', async () => {
    const state = { terminated: { reason: 'Completed', finishedAt: stamp(ago(1)) } };
    const status = {
      ...waitingStatus(ago(3)),
      phase: 'Running',
      containerStatuses: [{ name: 'app', state }],
    };
    assert.match(await draw([pod(ago(3), {}, status)]), /✖.*Completed .* exit 0 /su);
  });
});

describe('the columns', () => {
  const failing = (count: number) =>
    Array.from({ length: count }, (_, at) =>
      replica(
        `app${'x'.repeat(at)}-85c7854775-fm64s`,
        ago(300),
        at % 2 ? crashingStatus(ago(60)) : waitingStatus(ago(60), 'CreateContainerConfigError'),
      ),
    );

  test('keep whole names at 80 columns while there are rows, with one sign for each workload', async () => {
    const text = await draw(failing(4), 77, 19);
    assert.doesNotMatch(text, /…/u);
    assert.equal(text.match(/✖/gu)?.length, 4);
    assert.match(text, /OOMKilled, exit 137.*55s ago/u);
  });

  test('have nine failures and their causes in one column at 80×24', async () => {
    const [header = '', ...lines] = (await draw(failing(9), 77, 19)).split('\n');
    assert.equal(lines.length, 18);
    for (const line of lines.filter((each) => !each.startsWith('✖'))) {
      assert.match(line, /^ {4}app/u);
      assert.match(
        line.slice(header.indexOf('STATUS')),
        /^(?:CrashLoopBackOff|CreateContainerConfigError) /u,
      );
      assert.match(line.slice(header.indexOf('CAUSE')), /^(?:OOMKilled, exit 137|CreateContainer)/u);
    }
  });

  test('have nothing of a workload under the headings about pods', async () => {
    const long = deployment('kube-prometheus-stack-admission-webhook-receiver', 'hook:1', 1);
    for (let columns = 60; columns <= 200; columns += 7) {
      const [header = '', ...lines] = (await draw([...stuckRollout(nowMs), long], columns)).split('\n');
      const [from, to] = [header.indexOf('RESTARTS'), header.indexOf('CAUSE')];
      const heads = lines.filter((line) => /^\S/u.test(line));
      assert.deepEqual(
        heads.map((line) => line.slice(from, to < 0 ? undefined : to).trim()),
        ['', ''],
        `${columns} columns`,
      );
    }
  });

  const withProxy = (status: PlainObject, image = 'https://ann:Otter4711x@acme.io/mesh/proxy:2.1') =>
    pod(
      ago(900),
      {
        nodeName: 'm1',
        containers: [
          { name: 'app', image: 'acme.io:5000/web:1.5' },
          { name: 'proxy', image },
        ],
      },
      status,
    );
  const proxyCrashes = {
    ...crashingStatus(ago(60)),
    containerStatuses: [
      { name: 'app', ready: true },
      {
        name: 'proxy',
        restartCount: 2,
        state: {
          terminated: {
            reason: 'ContainerCannotRunWithItsSeccompProfile',
            exitCode: 128,
            finishedAt: stamp(ago(9)),
          },
        },
      },
    ],
  };

  test('have the image of the container that fails, or else of the first, without its registry', async () => {
    assert.match(await draw([withProxy(readyStatus(ago(900)))], 116), /IMAGE.* m1 +web:1\.5$/su);
    const text = await draw([withProxy(proxyCrashes)], 200);
    assert.match(text, / m1 +proxy:2\.1 +9s ago/u);
    assert.doesNotMatch(text, /Otter/u);
    assert.match(await draw([withProxy(proxyCrashes, 'a\x1b[2J:1')], 200), / a\\x1b\[2J:1 /u);
  });

  test('give up the image before any other column, and before a word of the cause', async () => {
    const seen = new Set<boolean>();
    for (let columns = 60; columns <= 200; columns += 1) {
      const text = await draw([withProxy(proxyCrashes)], columns, 3);
      seen.add(text.includes('IMAGE'));
      if (text.includes('IMAGE')) {
        assert.match(text, /SINCE +NODE +IMAGE +LAST CRASH.*Profile, exit 128 in proxy/su, text);
      }
    }
    assert.equal(seen.size, 2);
  });

  test('have the pods as the only source of the counts', async () => {
    const pods = [
      replica('web-a1-x', 0, crashingStatus(0)),
      replica('web-a1-y', 0, waitingStatus(0, 'ErrImagePull')),
    ];
    const text = await draw([deployment('web', 'web:1', 2, {}, { readyReplicas: 1 }), ...pods]);
    assert.match(text, /0\/2 ready.*2 pods: 1 not ready · 1 waiting/su);
  });

  test('call the mirrors of static pods by their name', async () => {
    assert.match(await draw([pod(0, {}, readyStatus(0), ownedBy('Node', 'm1'))]), /shop static pods/u);
  });
});

test('a part of a name selects pods and workloads without pods, and --exclude leaves them out', async () => {
  const objects = [
    deployment('webhook', 'a:1', 1),
    ...['web-a1-x', 'web-a1-canary', 'cart-a1-x'].map((name) => replica(name, ago(9), readyStatus(ago(9)))),
  ];
  const select = async (target: Omit<TailTarget, 'kind'>, ...excluded: readonly string[]) =>
    (await draw(objects, 160, 30, new TailSelection([{ kind: 'Pod', ...target }], false, excluded)))
      .match(/webhook|\w+-a1-\w+/gu)
      ?.sort();
  assert.equal(await select({ name: 'web' }), undefined);
  assert.deepEqual(await select({ name: 'eb', isPart: true }), ['web-a1-canary', 'web-a1-x', 'webhook']);
  assert.deepEqual(await select({ name: '', isPart: true }, 'canary', 'hook'), ['cart-a1-x', 'web-a1-x']);
  assert.equal(await select({}, 'shop/'), undefined);
});

test('a drain leaves a line for the pods that it stops, and none for a pod that had finished', async () => {
  for (const [restartPolicy, finishedMs, isEvicted] of [
    ['Never', ago(600), false],
    ['Never', ago(4), true],
    // The clock of the node is behind.
    ['Always', ago(7), true],
  ] as const) {
    const stored = pod(
      ago(900),
      { nodeName: 'm1', restartPolicy },
      {
        phase: 'Succeeded',
        conditions: [condition('DisruptionTarget', 'True', ago(5), { reason: 'EvictionByEvictionAPI' })],
        containerStatuses: [
          { name: 'app', state: { terminated: { reason: 'Completed', finishedAt: stamp(finishedMs) } } },
        ],
      },
    );
    const source = new FakeObjects([stored], nowMs);
    const follower = await follow(source);
    source.delete(stored.key);
    source.deliver();
    const picture = new TailPicture(follower, new TailSelection([{ kind: 'Pod' }]), nowMs);
    const text = listRows(picture.layOut({ columns: 120, rows: 30 }))
      .map(rowText)
      .join('\n');
    assert.equal(/web +gone .*Evicted/u.test(text), isEvicted, text);
    const whole = describeValue(stored.value);
    assert.equal(whole.kind === 'object' && hasPodTrouble(whole.tree), isEvicted);
  }
});
