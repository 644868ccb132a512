import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { judgeKubernetes, kubernetesExitCode } from '../../../../source/triage/rules/kubernetes/judge.js';
import { exampleFaults, masterFiles, stoppedKubernetes } from '../../../support/kubernetes/example-faults.js';
import {
  type FakeKubernetes,
  judgeFake,
  lookAtFake,
  refusal,
} from '../../../support/kubernetes/fake-kubernetes.js';
import {
  apiServerLease,
  apiService,
  crashing,
  endpoints,
  healthyObjects,
  kubernetesWith,
  lease,
  minuteMs,
  namespace,
  neverStarted,
  node,
  nowMs,
  pod,
  replicaFailure,
  service,
  timeBefore,
  webhook,
  workload,
} from '../../../support/kubernetes/objects.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const problemsOf = async (kubernetes: FakeKubernetes, atMs = nowMs): Promise<readonly Finding[]> =>
  (await judgeFake(kubernetes, atMs)).filter(({ severity }) => severity !== 'ok');

const codesOf = async (kubernetes: FakeKubernetes, atMs?: number): Promise<readonly string[]> =>
  (await problemsOf(kubernetes, atMs)).map(({ code }) => code);

/** Each problem as its code, followed by the numbers and numbered names in its title. */
const figuresOf = async (kubernetes: FakeKubernetes): Promise<readonly string[]> =>
  (await problemsOf(kubernetes)).map(({ code, title }) =>
    [code, ...(title.match(/[\w-]*\d+(?:[hm]\b)?/gu) ?? [])].join(', '),
  );

test('a healthy cluster has no finding', async () => {
  assert.deepEqual(await codesOf(kubernetesWith([], { files: masterFiles })), []);
  // A worker has the directory of static pods, and nothing in it.
  const worker = { '/var/lib/kubelet/kubeadm-flags.env': '', '/etc/kubernetes/manifests/.keep': '' };
  assert.deepEqual(await codesOf(kubernetesWith([], { files: worker })), []);
  // An API server can run without keeping a sign of life, as with --endpoint-reconciler-type=none.
  assert.deepEqual(await codesOf(kubernetesWith([], { apiServers: [] })), []);
  // Without leader election the controllers have no lease.
  const alone = healthyObjects.filter(({ metadata }) => !metadata.name.startsWith('kube-'));
  assert.deepEqual(await codesOf({ objects: alone, apiServers: ['10.0.0.1'] }), []);
});

test('each fault is found by its rule, and nothing else is said', async () => {
  for (const [rule, clusters] of Object.entries(exampleFaults)) {
    for (const cluster of clusters) {
      const found = (await problemsOf(cluster)).map((finding) => finding.rule);
      const expected = rule === 'static-pods' && !cluster.apiServers ? [rule, 'api-server'] : [rule];
      assert.deepEqual(found, expected, rule);
    }
  }
});

test('a system workload without its pods is a finding, with the cause of this shortage', async () => {
  const causeOf = async (ageMs: number) => {
    const event = {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: 'kube-proxy.1', namespace: 'kube-system' },
      involvedObject: { kind: 'DaemonSet', name: 'kube-proxy' },
      reason: 'FailedCreate',
      message: '(combined from similar events): Error creating: violates PodSecurity',
      lastTimestamp: timeBefore(ageMs),
    };
    const short = workload('DaemonSet', 'kube-proxy', { currentNumberScheduled: 1 });
    const [finding] = await problemsOf(kubernetesWith([short, event]));
    assert.equal(finding?.code, 'system-pods-missing');
    assert.match(finding.title, /kube-system\/kube-proxy .*1 of 2/u);
    return formatFacts(finding.evidence);
  };
  assert.match(await causeOf(minuteMs), /; FailedCreate: violates PodSecurity$/u);
  assert.doesNotMatch(await causeOf(50 * minuteMs), /FailedCreate/u);
});

test('a shortage is no finding in a rollout, without controllers, or if another finding explains it', async () => {
  const cases = [
    [[workload('DaemonSet', 'kube-proxy', { currentNumberScheduled: 1 }, 5_000)], []],
    [[workload('Deployment', 'coredns', replicaFailure('quota', 5_000))], []],
    [[workload('Deployment', 'coredns', { observedGeneration: 0 }, 5_000)], []],
    [[workload('Deployment', 'coredns', { replicas: 2 })], []],
    [[workload('StatefulSet', 'db', { replicas: 1 }), pod('db-0', crashing('db'))], ['db-0']],
    [
      [workload('Deployment', 'coredns'), lease('kube-system', 'kube-controller-manager', 20 * minuteMs)],
      ['kube-controller-manager'],
    ],
  ] as const;
  for (const [objects, subjects] of cases) {
    const found = await problemsOf(kubernetesWith(objects));
    assert.deepEqual(
      found.map(({ subject }) => subject),
      subjects,
    );
  }
});

test('a system pod that is not ready although its containers are says why', async () => {
  const conditions = [{ type: 'Ready', status: 'False', message: 'readiness gate "lb" is not "True"' }];
  const [finding] = await problemsOf(kubernetesWith([pod('dns-0', { conditions })]));
  assert.equal(finding?.code, 'system-pod-not-ready');
  assert.match(formatFacts(finding.evidence), /readiness gate "lb"/u);
});

test('an aggregated API that was just created is not said to respond', async () => {
  const condition = { status: 'False', reason: 'MissingEndpoints', lastTransitionTime: timeBefore(minuteMs) };
  const objects = [apiService('v1beta1.metrics.k8s.io', condition), service('kube-system', 'metrics-server')];
  const findings = await judgeFake(kubernetesWith(objects), nowMs);
  assert.deepEqual(
    findings.filter(({ rule }) => rule === 'api-services').map(({ severity, title }) => [severity, title]),
    [['ok', 'aggregated API v1beta1.metrics.k8s.io has not responded for 60s']],
  );
});

test('a stopped API server is one cause, however many leases grew old', async () => {
  const nodes = Array.from({ length: 50 }, (_, index) => `worker-${index}`);
  const objects = [
    ...stoppedKubernetes.objects,
    ...nodes.flatMap((name) => [node(name), lease('kube-node-lease', name, 60 * minuteMs)]),
  ];
  assert.deepEqual(await figuresOf({ objects }), ['api-server-stopped, 60m']);
});

test('what had failed before the API server stopped is still said', async () => {
  const objects = [
    node('worker-9'),
    lease('kube-node-lease', 'worker-9', 80 * minuteMs),
    lease('kube-system', 'kube-scheduler', 70 * minuteMs),
    ...stoppedKubernetes.objects.filter(({ metadata }) => metadata.name !== 'kube-scheduler'),
  ];
  assert.deepEqual(await figuresOf({ objects }), [
    'api-server-stopped, 60m',
    'scheduler-down, 10m',
    'node-not-reporting, worker-9, 20m',
  ]);
});

/** Other writes, as many as the renewals of one lease in ten minutes. */
const writesOfTenMinutes = Array.from({ length: 60 }, (_, index) => service('shop', `write-${index}`));

test('the only node that renews its lease shows that the API server is reached', async () => {
  const objects = [
    node('master-1'),
    lease('kube-system', 'kube-scheduler', 10 * minuteMs),
    lease('kube-system', 'kube-controller-manager', 10 * minuteMs),
    ...writesOfTenMinutes,
    lease('kube-node-lease', 'master-1', 4_000),
    apiServerLease('master-1', 2_000),
  ];
  assert.deepEqual((await figuresOf({ objects, apiServers: ['10.0.0.1'] })).toSorted(), [
    'controller-manager-down, 10m',
    'scheduler-down, 10m',
  ]);
});

test('an API server that ran on alone stopped with its own lease', async () => {
  const objects = [
    node('master-1'),
    lease('kube-node-lease', 'master-1', 30 * minuteMs),
    ...writesOfTenMinutes,
    apiServerLease('master-1', 20 * minuteMs),
  ];
  const [first] = await figuresOf({ objects });
  assert.equal(first, 'api-server-stopped, 20m');
});

test('wrong clocks do not make a node silent', async () => {
  const worker = 'worker-1';
  const written = healthyObjects.filter(
    ({ metadata }) => metadata.name !== worker || metadata.namespace === undefined,
  );
  const cluster = (ageMs: number): FakeKubernetes => ({
    apiServers: ['10.0.0.1'],
    objects: [...written, lease('kube-node-lease', worker, ageMs)],
  });
  assert.deepEqual(await codesOf(cluster(30 * minuteMs)), [], 'the clock of the node is slow');
  assert.deepEqual(await codesOf(cluster(-30 * minuteMs)), [], 'it is fast');
  assert.deepEqual(
    await codesOf(kubernetesWith([]), nowMs + 30 * minuteMs),
    [],
    'that of this machine is fast',
  );
  assert.deepEqual(await codesOf(kubernetesWith([]), nowMs - 30 * minuteMs), [], 'it is slow');
});

test('silent nodes of a large cluster are counted, however many they are', async () => {
  const cluster = (silent: number) => {
    const names = Array.from({ length: 500 }, (_, index) => `n${index}`);
    const leases = names.map((name, index) =>
      lease('kube-node-lease', name, index < silent ? 12 * minuteMs : 4_000),
    );
    return figuresOf(kubernetesWith([...names.map((name) => node(name)), ...leases]));
  };
  assert.deepEqual(await cluster(3), ['node-not-reporting, 3, 502, 12m']);
  assert.deepEqual(await cluster(300), ['node-not-reporting, 300, 502, 12m']);
});

test('the readiness of each node of the largest supported cluster is judged', async () => {
  const down = { status: 'False', message: 'container runtime is down' };
  const objects = Array.from({ length: 4_998 }, (_, index) => [
    node(`x${index}`, index % 2 === 0 ? {} : down),
    lease('kube-node-lease', `x${index}`),
  ]);
  assert.deepEqual(await figuresOf(kubernetesWith(objects.flat())), ['node-not-ready, 2499']);
});

test('a node that is lost together with its lease is not ready', async () => {
  const lost = node('worker-9', { status: 'Unknown', message: 'Kubelet stopped posting node status.' });
  assert.deepEqual(await codesOf(kubernetesWith([lost])), ['node-not-ready']);
});

test('leases of nodes that were removed are not missed', async () => {
  assert.deepEqual(await codesOf(kubernetesWith([lease('kube-node-lease', 'gone', 20 * minuteMs)])), []);
});

test('controllers of OpenShift renew their leases rarely', async () => {
  const rare = lease('kube-system', 'kube-scheduler', 2 * minuteMs);
  const spec = { ...(rare['spec'] as object), leaseDurationSeconds: 270 };
  assert.deepEqual(await codesOf(kubernetesWith([{ ...rare, spec }])), []);
});

test('the command that renews certificates can be copied, and the step says that it restarts', async () => {
  const [expired] = exampleFaults['host-certificates'];
  assert.ok(expired !== undefined);
  const [finding] = await problemsOf(expired);
  assert.match(stepsText(finding?.next), /one master at a time.*restart/u);
  const lines = finding?.commands?.map((command) => commandText(command, noCommandFlags));
  assert.match(String(lines), /^kubeadm certs renew all && pkill /u);
});

test('a certificate of Kubernetes does not lead to etcd where the two are renewed apart', async () => {
  const [expired] = exampleFaults['host-certificates'];
  assert.ok(expired?.host !== undefined);
  for (const kind of ['static-pod', 'openshift'] as const) {
    const [finding] = await problemsOf({ ...expired, host: { ...expired.host, kind } });
    assert.equal(finding?.rule, 'host-certificates');
    assert.doesNotMatch(nextText(finding, noCommandFlags), /etcd/u, kind);
  }
});

const guarded = (more: Parameters<typeof webhook>[2], ready: readonly boolean[] = []) =>
  problemsOf(
    kubernetesWith([
      namespace('guard', { 'kubernetes.io/metadata.name': 'guard', team: 'security' }),
      service('guard', 'guard'),
      endpoints('guard', 'guard', ready),
      webhook('guard', 'guard', more),
    ]),
  );

test('a webhook without an endpoint is worst where its own pods need it', async () => {
  const [deadlock] = await guarded({});
  assert.equal(deadlock?.severity, 'critical');
  assert.match(deadlock.why, /its own pods/u);
  assert.match(deadlock.why, /kube-system/u);

  const elsewhere = { matchExpressions: [{ key: 'team', operator: 'NotIn', values: ['security'] }] };
  const [spared] = await guarded({ namespaceSelector: elsewhere });
  assert.doesNotMatch(spared?.why ?? '', /its own pods/u);

  const [own] = await guarded({ namespaceSelector: { matchLabels: { team: 'security' } } });
  assert.match(own?.why ?? '', /its own pods/u);
  assert.doesNotMatch(own?.why ?? '', /kube-system/u);

  const [labelled] = await guarded({ objectSelector: { matchLabels: { guard: 'yes' } } });
  assert.equal(labelled?.severity, 'warning', 'its pods may lack the label');

  const [leases] = await guarded({ apiGroups: ['*'], resources: ['*'] });
  assert.match(leases?.why ?? '', /no node can renew its lease/u);
});

test('a webhook that responds, or whose failure is ignored, is no finding', async () => {
  assert.deepEqual(await guarded({}, [false, true]), []);
  assert.deepEqual(await guarded({ failurePolicy: 'Ignore' }), []);
  const external = kubernetesWith([service('guard', 'guard', 'ExternalName'), webhook('guard', 'guard')]);
  assert.deepEqual(await problemsOf(external), []);
});

test('pods of one workload are one finding, and those on a silent node none', async () => {
  const waiting = { phase: 'Pending', containerStatuses: [] };
  const dns = ['x2x7k', 'm4c9d', 'q8r5t'].map((end) => pod(`coredns-7d4b9c8f5b-${end}`, waiting));
  assert.deepEqual(await figuresOf(kubernetesWith(dns)), ['system-pod-pending, 3']);
  const silent = [
    pod('kube-proxy-9k2lm', waiting, 'worker-1'),
    lease('kube-node-lease', 'worker-1', 9 * minuteMs),
  ];
  assert.deepEqual(await figuresOf(kubernetesWith(silent)), ['node-not-reporting, worker-1, 9m']);
});

test('a pod that ran leads to its log, and one that never started to its events', async () => {
  const stepsOf = async (status: object): Promise<readonly string[]> => {
    const [finding] = await problemsOf(kubernetesWith([pod('kube-proxy-9k2lm', status)]));
    return (finding?.commands ?? []).map((command) => commandText(command, noCommandFlags));
  };
  const showObject = 'etcdscope kube get pod kube-proxy-9k2lm -n kube-system -o yaml';
  const showEvents =
    'etcdscope kube get events -n kube-system --field-selector=involvedObject.name=kube-proxy-9k2lm';
  assert.deepEqual(await stepsOf(crashing('kube-proxy')), [
    "find /var/log/pods -path '*_kube-proxy-9k2lm_*/kube-proxy/*.log' -exec tail -n 50 '{}' +",
    showObject,
  ]);
  for (const reason of ['ErrImagePull', 'CreateContainerConfigError']) {
    assert.deepEqual(await stepsOf(neverStarted(reason, 'not found')), [showEvents, showObject]);
  }
});

test('an API server that stopped is found while another runs', async () => {
  const [finding] = await problemsOf(kubernetesWith([apiServerLease('master-2', 20 * minuteMs)]));
  assert.equal(finding?.code, 'api-server-instance-down');
  assert.match(finding.title, /master-2/u);
});

test('what may not be read is unknown, with the reason', async () => {
  const evidence = await lookAtFake(kubernetesWith([]), nowMs, (key) => key.includes('/pods/'));
  const findings = judgeKubernetes(evidence);
  assert.deepEqual(
    findings.flatMap((finding) =>
      finding.severity === 'ok' ? [] : [[finding.severity, formatFacts(finding.evidence)]],
    ),
    // The state of the pods, and how they are stored.
    [
      ['unknown', refusal.message],
      ['unknown', refusal.message],
    ],
  );
  assert.equal(kubernetesExitCode(evidence, findings), 0);
  const blind = await lookAtFake(kubernetesWith([]), nowMs, () => true);
  assert.equal(kubernetesExitCode(blind, judgeKubernetes(blind)), 3);
});

test('no text of the cluster controls the terminal', async () => {
  const nasty = 'x\u001b]0;pwned\u0007\u202e';
  const findings = await problemsOf({
    objects: JSON.parse(
      JSON.stringify(
        Object.values(exampleFaults).flatMap((clusters) => clusters.flatMap(({ objects }) => objects)),
      )
        .replaceAll('worker-1', `worker-1${JSON.stringify(nasty).slice(1, -1)}`)
        .replaceAll('metrics', `metrics${JSON.stringify(nasty).slice(1, -1)}`)
        .replaceAll('archive', `archive${JSON.stringify(nasty).slice(1, -1)}`),
    ),
  });
  assert.ok(findings.length > 5);
  for (const { title, why, evidence, next, subject, commands = [] } of findings) {
    const lines = commands.map((command) => commandText(command, noCommandFlags));
    for (const text of [title, why, formatFacts(evidence), stepsText(next), subject, ...lines]) {
      assert.doesNotMatch(text, /[\u0000-\u001f\u007f-\u009f\u202e]/u);
    }
  }
});
