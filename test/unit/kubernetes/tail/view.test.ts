import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import { TailSelection } from '../../../../source/kubernetes/tail/selection.js';
import { TailPicture } from '../../../../source/kubernetes/tail/tail-picture.js';
import type { PlainObject } from '../../../support/kubernetes/encode-object.js';
import {
  condition,
  crashingStatus,
  deployment,
  ownedBy,
  podEvent,
  readyStatus,
  replica,
  replicaSet,
  type StoredValue,
  stamp,
  storeObject,
  template,
  waitingStatus,
  writtenBy,
} from '../../../support/kubernetes/workloads.js';
import { FakeObjects, follow } from './fake-objects.js';

const nowMs = Date.UTC(2026, 10, 21, 10);
const [recently, earlier, longAgo] = [nowMs - 38_000, nowMs - 300_000, nowMs - 86_400_000];

async function draw(objects: readonly StoredValue[], columns = 120, rows = 30, filter = ''): Promise<string> {
  const picture = new TailPicture(
    await follow(new FakeObjects(objects, nowMs)),
    new TailSelection([{ kind: 'Pod' }]),
    nowMs,
  );
  return picture
    .layOut({ columns, rows: rows + 1 }, { filter })
    .lines.slice(0, rows)
    .map(({ row }) => rowText(row))
    .join('\n');
}

const name = 'web-a1-x';

const unready = (startedMs: number, sinceMs: number): PlainObject => ({
  phase: 'Running',
  conditions: [condition('Ready', 'False', sinceMs)],
  containerStatuses: [{ name: 'app', state: { running: { startedAt: stamp(startedMs) } } }],
});

const readiness = 'Readiness probe failed: HTTP probe failed with statuscode: 503';
const liveness = 'Container app failed liveness probe, will be restarted';

describe('the cause of a pod', () => {
  const causes: readonly (readonly [what: string, objects: readonly StoredValue[], expected: RegExp])[] = [
    [
      'a crash loop',
      [replica(name, earlier, crashingStatus(recently))],
      /^✖ .*\n +web-a1-x +CrashLoopBackOff +3 +38s +node-1 +33s ago +OOMKilled, exit 137$/u,
    ],
    [
      'a failed init container',
      [
        replica(name, recently, {
          ...waitingStatus(recently, 'PodInitializing'),
          initContainerStatuses: [
            { name: 'migrate', state: { terminated: { reason: 'Error', exitCode: 1 } } },
          ],
        }),
      ],
      /^✖ .*Init:Error .*exit 1 in migrate/su,
    ],
    [
      'a kill by a liveness probe',
      [
        replica(name, earlier, crashingStatus(recently, 'Error')),
        podEvent(name, 'Killing', liveness, recently + 3_000),
        podEvent(name, 'Unhealthy', 'Liveness probe failed: timeout', recently + 3_000),
      ],
      /^✖ .* liveness probe failed\s+timeout/su,
    ],
    [
      'probably the probe that killed an earlier run, since the kubelet throttles its events',
      [
        replica(name, earlier, crashingStatus(recently, 'Error')),
        podEvent(name, 'Killing', liveness, earlier),
      ],
      /^✖ .* probably liveness probe$/su,
    ],
    [
      'not the probe that killed an earlier run, if the container has exited by itself',
      [
        replica(
          name,
          earlier,
          waitingStatus(recently, 'CrashLoopBackOff', {
            lastState: { terminated: { reason: 'Error', exitCode: 1, startedAt: stamp(recently) } },
          }),
        ),
        podEvent(name, 'Killing', liveness, earlier),
      ],
      /^✖ .* exit 1$/su,
    ],
    [
      'an image that cannot be pulled',
      [
        replica(name, recently, waitingStatus(recently, 'ErrImagePull')),
        podEvent(name, 'Failed', 'Failed to pull image "web:9": not found', recently),
      ],
      /^✖ .*ErrImagePull.*"web:9": not found/su,
    ],
    [
      'a volume',
      [
        replica(name, recently, waitingStatus(recently)),
        podEvent(name, 'FailedMount', 'secret "tls" not found', recently),
      ],
      /^▲ .*FailedMount.*secret "tls" not found/su,
    ],
    [
      'the scheduler',
      [
        replica(name, recently, {
          conditions: [
            condition('PodScheduled', 'False', recently, {
              reason: 'Unschedulable',
              message: '0/3 nodes are available',
            }),
          ],
        }),
      ],
      /^▲ .*FailedScheduling.*0\/3 nodes are available/su,
    ],
    ['no scheduler', [replica(name, earlier, {})], /^▲ .*waits for the scheduler/su],
    [
      'an eviction by the kubelet',
      [
        replica(name, recently, {
          phase: 'Failed',
          reason: 'Evicted',
          message: 'The node was low on resource: memory.',
        }),
      ],
      /^✖ .*Evicted.*low on resource: memory/su,
    ],
    [
      'a readiness probe',
      [replica(name, longAgo, unready(longAgo, recently)), podEvent(name, 'Unhealthy', readiness, recently)],
      /^▲ .*readiness probe failed.*503/su,
    ],
    [
      'a finalizer',
      [
        replica(name, longAgo, readyStatus(longAgo), {
          deletionTimestamp: stamp(earlier),
          finalizers: ['acme.io/keep'],
        }),
      ],
      /^▲ .*Terminating .*waits for finalizers.*acme.io\/keep/su,
    ],
  ];
  for (const [what, objects, expected] of causes) {
    test(`is ${what}`, async () => assert.match(await draw(objects), expected));
  }

  const healthy: readonly (readonly [what: string, objects: readonly StoredValue[]])[] = [
    [
      'was scheduled after all',
      [replica(name, recently, waitingStatus(recently)), podEvent(name, 'FailedScheduling', '0/3', recently)],
    ],
    [
      'got its volume after all',
      [replica(name, recently, readyStatus(recently)), podEvent(name, 'FailedMount', 'no', recently)],
    ],
    [
      'has the name of one that failed',
      [
        replica(name, recently, waitingStatus(recently)),
        podEvent(name, 'FailedMount', 'no', earlier, 'other'),
      ],
    ],
    [
      'fails its first probes',
      [
        replica(name, recently, unready(recently + 2_000, recently)),
        podEvent(name, 'Unhealthy', readiness, nowMs),
      ],
    ],
    [
      'was killed at the end of its grace period',
      [
        replica(
          name,
          longAgo,
          { ...crashingStatus(recently, 'Error'), phase: 'Failed' },
          { deletionTimestamp: stamp(nowMs) },
        ),
      ],
    ],
  ];
  for (const [what, objects] of healthy) {
    test(`is none if it ${what}`, async () => assert.doesNotMatch(await draw(objects), /[✖▲]/u));
  }
});

describe('a rollout', () => {
  const versions = [
    replicaSet('web', 'a1', 'acme.io/web:1.4.2', 1, longAgo),
    replicaSet('web', 'b2', 'acme.io/web:1.5.0', 2, recently),
  ];
  const web = (metadata: PlainObject, replicas = 2) =>
    deployment('web', 'acme.io/web:1.5.0', replicas, metadata);
  const pods = [
    replica('web-a1-old', longAgo, readyStatus(longAgo)),
    replica('web-b2-new', recently, readyStatus(recently)),
  ];

  test('has its images, writer, age and progress in a pane at 80 columns', async () => {
    const text = await draw([web(writtenBy('kubectl-set', recently)), ...versions, ...pods], 77);
    assert.match(
      text,
      /^▸ shop\/web +1\/2 new ready\s+█+░+ {2}image 1\.4\.2 → 1\.5\.0\s+by kubectl-set 38s ago$/mu,
    );
  });

  test('is not given to a manager that wrote at another time', async () => {
    for (const atMs of [longAgo, nowMs]) {
      assert.match(await draw([web(writtenBy('helm', atMs)), ...versions, ...pods]), /1\.5\.0 {2}38s ago/u);
    }
  });

  test('is a rollback if its ReplicaSet is older than the one before', async () => {
    const back = [
      deployment('web', 'acme.io/web:1.4.2', 2, writtenBy('kubectl', nowMs - 5_000)),
      replicaSet('web', 'a1', 'acme.io/web:1.4.2', 3, longAgo),
    ];
    assert.match(
      await draw([...versions, ...back, ...pods]),
      /rollback image 1\.5\.0 → 1\.4\.2 {2}by kubectl 5s ago/u,
    );
  });

  test('is not seen where a webhook has changed the registry of the ReplicaSet', async () => {
    const mirrored = replicaSet('web', 'a1', 'mirror.local/web:1.5.0', 1, longAgo);
    assert.doesNotMatch(await draw([web({}, 1), mirrored, ...pods.slice(0, 1)]), /→|new ready/u);
  });

  test('of a StatefulSet comes from its ControllerRevisions', async () => {
    const version = (hash: string, image: string, revision: number, atMs: number) =>
      storeObject('ControllerRevision', `db-${hash}`, atMs, ownedBy('StatefulSet', 'db'), {
        revision,
        data: { spec: { template: template(image) } },
      });
    const pod = (index: number, hash: string) =>
      storeObject(
        'Pod',
        `db-${index}`,
        longAgo,
        { ...ownedBy('StatefulSet', 'db'), labels: { 'controller-revision-hash': `db-${hash}` } },
        { status: readyStatus(longAgo) },
      );
    const set = storeObject(
      'StatefulSet',
      'db',
      longAgo,
      {},
      { spec: { replicas: 2, template: template('postgres:16') } },
    );
    const text = await draw([
      set,
      version('a', 'postgres:15', 1, longAgo),
      version('b', 'postgres:16', 2, recently),
      pod(0, 'a'),
      pod(1, 'b'),
    ]);
    assert.match(text, /shop\/db StatefulSet {2}1\/2 new ready .* image 15 → 16/u);
  });

  test('of 500 pods is read at 80×24, next to thirty workloads that fail', async () => {
    const statuses = [
      readyStatus(recently),
      waitingStatus(recently),
      crashingStatus(recently),
      crashingStatus(recently, 'Error'),
    ];
    const many = Array.from({ length: 500 }, (_, index) =>
      replica(`web-b2-${index}`, recently, statuses[index % 4] ?? {}),
    );
    const others = Array.from({ length: 30 }, (_, index) =>
      replica(`app${index}-a1-x`, longAgo, crashingStatus(earlier)),
    );
    const text = await draw([web({}, 500), ...versions, ...many, ...others], 77, 19);
    assert.match(text, /^✖ shop\/web .*^✖ shop\/app0/msu);
    assert.match(
      text,
      /125\/500 new ready.*(?:\n.* ago)?\n +500 pods: 125 ready · 250 not ready · 125 starting · not all shown\n +125 pods +CrashLoopBackOff .* exit 137/u,
    );
  });
});

describe('at 80 columns', () => {
  const see = (objects: readonly StoredValue[], rows = 30) => draw(objects, 80, rows);
  const running = { running: { startedAt: stamp(earlier) } };
  const pod = (conditions: readonly PlainObject[], containerStatuses: readonly PlainObject[]) =>
    replica(name, earlier, { phase: 'Running', conditions, containerStatuses });

  test('a workload of another kind has the wishes and failures of its ReplicaSets, also without pods', async () => {
    const message =
      '(combined from similar events): Error creating: pods "web-a1-y" is forbidden: exceeded quota: q';
    const set = storeObject('ReplicaSet', 'web-a1', longAgo, ownedBy('Rollout', 'web'), {
      spec: { replicas: 3 },
      status: {
        conditions: [condition('ReplicaFailure', 'True', earlier, { reason: 'FailedCreate', message })],
      },
    });
    assert.match(
      await see([set], 2),
      /^✖ shop\/web Rollout .* 0\/3 ready *\n.* FailedCreate +exceeded quota: q/u,
    );
    assert.match(await see([set, replica(name, longAgo, readyStatus(longAgo))]), /^✖ .* 1\/3 ready/u);
  });

  const cronJob = (spec: PlainObject, status: PlainObject) =>
    storeObject('CronJob', 'report', longAgo, {}, { spec, status });
  const job = (status: PlainObject) =>
    storeObject('Job', 'report-1', earlier, ownedBy('CronJob', 'report'), { status });
  const jobPod = (status: PlainObject) =>
    storeObject('Pod', 'report-1-x', earlier, ownedBy('Job', 'report-1'), { status });

  test('a failed Job is over once its CronJob has succeeded again', async () => {
    const failed = [
      job({ conditions: [condition('Failed', 'True', earlier, { reason: 'BackoffLimitExceeded' })] }),
      jobPod({ phase: 'Failed' }),
    ];
    const succeeded = (atMs: number) => see([...failed, cronJob({}, { lastSuccessfulTime: stamp(atMs) })]);
    assert.match(await succeeded(longAgo), /^✖ .*BackoffLimitExceeded/su);
    assert.match(await succeeded(recently), /^· [^✖]*BackoffLimitExceeded[^✖]*$/u);
  });

  test('a Job in trouble holds up a CronJob that forbids concurrent runs', async () => {
    const state = (concurrencyPolicy: string, status: PlainObject) => [
      cronJob({ concurrencyPolicy }, { active: [{ name: 'report-1' }] }),
      job({}),
      jobPod(status),
    ];
    const stuck = state('Forbid', crashingStatus(recently));
    assert.match(await see(stuck), /later runs are skipped/u);
    assert.doesNotMatch(await see(state('Allow', crashingStatus(recently))), /skipped/u);
    assert.doesNotMatch(await see(state('Forbid', readyStatus(earlier))), /skipped/u);
    const { views } = new TailPicture(
      await follow(new FakeObjects(stuck, nowMs)),
      new TailSelection([{ kind: 'CronJob', name: 'report' }]),
      nowMs,
    );
    assert.deepEqual(
      views?.map(({ workload }) => workload?.name),
      ['report-1'],
    );
  });

  test('a sidecar that exits with 0 is no success', async () => {
    const exit = { reason: 'Completed', startedAt: stamp(earlier), finishedAt: stamp(recently) };
    const state = { waiting: { reason: 'CrashLoopBackOff' } };
    const sidecar = replica(name, earlier, {
      ...waitingStatus(earlier, 'PodInitializing'),
      initContainerStatuses: [{ name: 'otel', restartCount: 4, state, lastState: { terminated: exit } }],
    });
    assert.match(await see([sidecar]), /^✖ .*Init:CrashLoopBackOff.*exit 0 in otel/su);
    const events = [
      podEvent(name, 'Killing', 'Init container otel failed startup probe', recently),
      podEvent(name, 'Unhealthy', 'Startup probe failed: no such file', recently),
    ];
    assert.match(await see([sidecar, ...events]), /startup probe failed in otel.*no such file/su);
  });

  test('a pod that is not ready has the cause that its status holds', async () => {
    const ready = { name: 'proxy', ready: true, state: running };
    const notReady = condition('Ready', 'False', recently);
    const done = { name: 'app', state: { terminated: { reason: 'Completed', startedAt: stamp(earlier) } } };
    assert.match(await see([pod([notReady], [done, ready])]), /app exited with 0, proxy still running/u);
    const over = podEvent(name, 'Unhealthy', readiness, recently);
    assert.match(await see([pod([notReady], [ready]), over]), /not ready, though its containers are/u);
    const gated = [
      {
        ...notReady,
        reason: 'ReadinessGatesNotReady',
        message: 'the status of pod readiness gate "acme.io/lb" is not "True", but False',
      },
      condition('acme.io/lb', 'False', recently, { message: 'Health checks failed' }),
    ];
    assert.match(
      await see([pod(gated, [ready])]),
      /readiness gate closed.*Health checks failed \(acme\.io\/lb\)/su,
    );
  });

  test('the deletion of a pod is advised only for a reverted template of an ordered StatefulSet', async () => {
    const version = (image: string, revision: number, atMs: number) =>
      storeObject('ControllerRevision', `db-${image}`, atMs, ownedBy('StatefulSet', 'db'), {
        revision,
        data: { spec: { template: template(image) } },
      });
    const rollBack = (
      spec: PlainObject,
      currentRevision = 'db-good',
      status = waitingStatus(earlier, 'ErrImagePull'),
    ) =>
      see([
        storeObject(
          'StatefulSet',
          'db',
          longAgo,
          {},
          { spec: { template: template('good'), ...spec }, status: { currentRevision } },
        ),
        version('good', 3, longAgo),
        version('bad', 2, earlier),
        storeObject(
          'Pod',
          'db-0',
          earlier,
          { ...ownedBy('StatefulSet', 'db'), labels: { 'controller-revision-hash': 'db-bad' } },
          { spec: { nodeName: 'node-1' }, status },
        ),
      ]);
    assert.match(await rollBack({}), /waits until the old pod db-0 is deleted.*ErrImagePull \(old\)/su);
    const silent = { ...readyStatus(earlier), conditions: [condition('Ready', 'False', recently)] };
    for (const text of await Promise.all([
      rollBack({ podManagementPolicy: 'Parallel' }),
      rollBack({ updateStrategy: { type: 'OnDelete' } }),
      rollBack({}, 'db-bad'),
      rollBack({}, 'db-good', silent),
    ])) {
      assert.doesNotMatch(text, /deleted/u);
    }
  });

  test('a change is unobserved after two minutes, counted from its arrival if that was seen', async () => {
    const web = (atMs: number, observedGeneration: number) =>
      deployment(
        'web',
        'web:1',
        1,
        { ...writtenBy('kubectl-client-side-apply', atMs), generation: 2 },
        { observedGeneration },
      );
    assert.match(await see([web(earlier, 1)]), /^▲ shop\/web .* image web:1\b.*change not observed/su);
    assert.doesNotMatch(await see([web(recently, 1)]), /observed/u);
    const source = new FakeObjects([web(earlier, 2)], nowMs);
    const follower = await follow(source);
    source.write(web(earlier, 1));
    source.deliver();
    const stateAt = (ms: number) =>
      new TailPicture(follower, new TailSelection([{ kind: 'Pod' }]), ms).views?.[0]?.state;
    assert.deepEqual([stateAt(nowMs), stateAt(nowMs + 180_000)], ['starting', 'warning']);
  });

  test('the only line of a crowded rollout is about its new pods', async () => {
    const objects = [
      deployment('web', 'web:2', 2),
      replicaSet('web', 'a1', 'web:1', 1, longAgo),
      replicaSet('web', 'b2', 'web:2', 2, earlier),
      ...['x', 'y'].map((each) => replica(`web-a1-${each}`, longAgo, crashingStatus(recently))),
      replica('web-b2-x', earlier, waitingStatus(earlier)),
      podEvent('web-b2-x', 'FailedMount', 'secret "tls" not found', recently),
    ];
    assert.match(await see(objects, 3), /FailedMount/u);
    assert.match(await see(objects), /2 pods +CrashLoopBackOff \(old\) +3 .*\s+OOMKilled, exit 137/u);
  });
});

describe('the rows of a master', () => {
  const lastState = { terminated: { reason: 'Error', exitCode: 1, finishedAt: stamp(earlier) } };
  const containerStatuses = [{ name: 'app', ready: true, restartCount: 1, lastState }];
  const staticPods = ['kube-scheduler-m1', 'kube-controller-manager-m1'].map((pod) =>
    storeObject('Pod', pod, longAgo, ownedBy('Node', 'm1'), {
      spec: { nodeName: 'm1', containers: [{ name: 'app' }] },
      status: { ...readyStatus(longAgo), containerStatuses },
    }),
  );
  const jobs = ['Complete', 'Failed', 'Complete', 'Complete'].map((type, run) =>
    storeObject(
      'Job',
      `nightly-report-for-billing-${run}`,
      earlier + run * 60_000,
      ownedBy('CronJob', 'nightly'),
      {
        status: {
          succeeded: Number(type === 'Complete'),
          conditions: [condition(type, 'True', earlier, { reason: type })],
        },
      },
    ),
  );

  test('name the static pods that fail alike', async () => {
    assert.match(await draw(staticPods), /controller-manager, scheduler +Running .*exit 1/u);
  });

  test('name the static pods that are healthy', async () => {
    const healthy = ['etcd', 'kube-apiserver', 'kube-scheduler'].flatMap((name) =>
      ['m1', 'm2'].map((nodeName) =>
        storeObject('Pod', `${name}-${nodeName}`, longAgo, ownedBy('Node', nodeName), {
          spec: { nodeName },
          status: readyStatus(longAgo),
        }),
      ),
    );
    assert.match(await draw([...healthy, ...jobs]), /static pods +6\/6 ready +apiserver, etcd, scheduler$/mu);
    assert.match(await draw([...healthy, ...jobs], 76), /6\/6 ready +apiserver.* \+\d$/mu);
  });

  test('have one line for the Jobs of a CronJob that have succeeded', async () => {
    const text = await draw([...staticPods, ...jobs]);
    assert.deepEqual(text.match(/billing-\d/gu)?.toSorted(), ['billing-1', 'billing-3']);
    assert.match(text, /billing-3.* 1\/1 done, \+2 Jobs/u);
  });

  test('keep STATUS in one column', async () => {
    const lines = (await draw([...staticPods, ...jobs], 76)).split('\n');
    const columns = lines.map((line) => line.search(/\d\/\d|Running/u)).filter((column) => column >= 0);
    assert.equal(columns.length, 4);
    assert.equal(new Set(columns).size, 1, lines.join('\n'));
  });
});

test('a filter does not match inside an age, and node=NAME points to node:NAME', async () => {
  const pods = [replica(name, earlier, crashingStatus(nowMs - 207_000))];
  assert.match(await draw(pods), /3m27s .*3m22s ago/u);
  assert.match(await draw(pods, 120, 30, 'm2'), /hides 1 pod: nothing matches\.$/u);
  assert.match(await draw(pods, 120, 30, '!m2 3m27s 137'), /web-a1-x/u);
  assert.match(await draw(pods, 120, 30, 'node=node-1'), /type node:node-1\.$/u);
});

describe('pods in trouble on a small screen', () => {
  const message = `0/2 nodes are available: ${'1 node(s) had an untolerated taint, '.repeat(6)}`;
  const unscheduled = condition('PodScheduled', 'False', earlier, { reason: 'Unschedulable', message });
  const spec = { nodeName: 'm2', containers: [{ name: 'app' }] };
  const createObjects = (startedMs: number): readonly StoredValue[] => [
    storeObject('Pod', 'big', earlier, {}, { status: { phase: 'Pending', conditions: [unscheduled] } }),
    storeObject('Pod', 'duo', startedMs, {}, { spec, status: unready(startedMs, startedMs) }),
    podEvent('duo', 'Unhealthy', 'Readiness probe failed: ', recently),
    ...['a', 'b', 'c', 'd'].map((owner) => replica(`${owner}-a1-x`, longAgo, readyStatus(longAgo))),
  ];

  test('come before healthy workloads and before the rest of a message', async () => {
    for (const startedMs of [recently, earlier]) {
      for (let rows = 4; rows <= 12; rows += 1) {
        const text = await draw(createObjects(startedMs), 78, rows);
        assert.match(text, /^(?=.* big ).* duo .*readiness probe failed/su, text);
        assert.doesNotMatch(text, /Readiness|not all shown/u);
      }
    }
  });

  test('are not left out silently', async () => {
    assert.match(await draw(createObjects(earlier), 78, 3), /1 not ready · 1 pending · not all shown/u);
  });
});

test('an exit that the deletion of the pod has caused is no crash', async () => {
  const see = (finishedMs: number, deadlineMs: number, grace: number, reason = 'Error'): Promise<string> => {
    const terminated = { reason, exitCode: 143, finishedAt: stamp(finishedMs) };
    const deletion = { deletionTimestamp: stamp(deadlineMs), deletionGracePeriodSeconds: grace };
    const spec = {
      restartPolicy: 'Always',
      terminationGracePeriodSeconds: 30,
      containers: [{ name: 'app' }],
    };
    const status = { phase: 'Failed', containerStatuses: [{ name: 'app', state: { terminated } }] };
    return draw([storeObject('Pod', name, longAgo, deletion, { spec, status })]);
  };
  for (const text of [await see(nowMs - 1_000, nowMs + 28_000, 30), await see(nowMs - 1_000, nowMs, 0)]) {
    assert.match(text, /web-a1-x +Terminating/u);
    assert.doesNotMatch(text, /ago/u);
  }
  assert.match(await see(recently, nowMs + 28_000, 30), /web-a1-x +Error .*38s ago/u);
  assert.match(await see(nowMs - 1_000, nowMs + 28_000, 30, 'OOMKilled'), /OOMKilled .*1s ago/u);
});
