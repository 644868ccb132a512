/** The objects that a healthy Kubernetes collects in a year, and the objects of its daily work. */

import { day, hour, minute, type Noise, type Scene, system } from './scene.js';

const masterTaint = '1 node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }';

const waiting = (s: Scene, age: number, reason: string, phase = 'Pending') => ({
  age,
  status: {
    phase,
    conditions: [s.condition('PodScheduled', 'True', age), s.condition('Ready', 'False', age)],
    containerStatuses: [{ name: 'main', ready: false, state: { waiting: { reason } } }],
  },
});

function addUnschedulable(s: Scene, age: number, ...reasons: readonly string[]): string {
  const message = `0/${reasons.length + 1} nodes are available: ${[...reasons, masterTaint].join(', ')}.`;
  const conditions = [s.condition('PodScheduled', 'False', age, 'Unschedulable', message)];
  return s.addPod(s.name('shop/app'), '', { age, status: { conditions } });
}

/** Most pods of a healthy cluster run. Returns their node. */
function addTenants(s: Scene): string {
  const node = s.addNode();
  for (const path of Array.from({ length: 4 }, () => s.name('shop/app'))) {
    s.addDeployment(path, 6);
    for (let count = 0; count < 6; count++) {
      s.addPod(path, node);
    }
  }
  return node;
}

export const objectNoise: Readonly<Record<string, Noise>> = {
  'tenant pods that fail'(s) {
    const node = addTenants(s);
    const pickAge = () => s.between(5, 90 * day);
    s.repeat(3, () =>
      s.addPod(s.name('shop/app'), node, waiting(s, pickAge(), 'CrashLoopBackOff', 'Running')),
    );
    s.repeat(3, () => s.addPod(s.name('shop/app'), node, waiting(s, pickAge(), 'ImagePullBackOff')));
    s.repeat(3, () => addUnschedulable(s, pickAge(), '1 Insufficient cpu'));
  },
  'a tenant at its quota'(s) {
    addTenants(s);
    const message =
      'pods "batch-x" is forbidden: exceeded quota: team, requested: pods=1, used: pods=8, limited: pods=8';
    const conditions = [
      s.condition('ReplicaFailure', 'True', s.between(5, 90 * day), 'FailedCreate', message),
    ];
    s.addDeployment('shop/batch', 0, { spec: { replicas: s.between(1, 3) }, status: { conditions } });
  },
  'evicted and completed pods'(s) {
    const [node, namespace] = [s.addNode(), s.random.pick(['shop', system])];
    const evicted = { phase: 'Failed', reason: 'Evicted', containerStatuses: [] };
    s.repeat(120, () =>
      s.addPod(`${namespace}/cache`, node, { age: s.between(hour, 90 * day), status: evicted }),
    );
    const state = { terminated: { exitCode: 0, reason: 'Completed' } };
    const status = { phase: 'Succeeded', containerStatuses: [{ name: 'main', ready: false, state }] };
    s.repeat(60, (index) => s.addPod(`${namespace}/report-${29_000_000 + index}`, node, { status }, 'Job'));
  },
  'workloads that rest'(s) {
    s.add('batch/v1', 'CronJob', 'shop/report', { spec: { suspend: true } });
    s.addDeployment(`${s.random.pick(['shop', system])}/spare`, 0, { spec: { paused: s.random.chance(50) } });
  },
  'a rollout'(s) {
    const [node, age, path] = [s.addNode(), s.between(1, 60), `${s.random.pick(['shop', system])}/gateway`];
    const count = s.repeat(10, () => s.addPod(path, node));
    s.addDeployment(path, count, { age, status: { replicas: count + 1, updatedReplicas: 1 } });
    s.addPod(path, node, waiting(s, age, 'ContainerCreating'));
    s.addPod(path, node, { metadata: { deletionTimestamp: s.ago(-s.between(1, 30)) } });
  },
  'queued jobs'(s) {
    const age = s.between(5, 7 * day);
    const status = { conditions: [s.condition('PodScheduled', 'False', age, 'SchedulingGated')] };
    const spec = { schedulingGates: [{ name: 'kueue.x-k8s.io/admission' }] };
    s.repeat(40, () => s.addPod(s.name('shop/train'), '', { age, spec, status }, 'Job'));
    s.repeat(40, () => s.addPod(s.name('shop/gang'), '', { age, spec: { schedulerName: 'volcano' } }, 'Job'));
  },
  'a network plugin with old restarts'(s) {
    const age = s.between(hour, 19 * day);
    const container = {
      name: 'main',
      ready: true,
      restartCount: s.between(1, 500),
      state: { running: { startedAt: s.ago(age) } },
      lastState: { terminated: { exitCode: 137, reason: 'OOMKilled', finishedAt: s.ago(age) } },
    };
    s.addPod(`${system}/cilium`, s.addNode(), { status: { containerStatuses: [container] } }, 'DaemonSet');
  },
  'many nodes with older kubelets'(s) {
    const nodeInfo = { kubeletVersion: `v1.${s.between(31, 34)}.${s.random.below(3)}` };
    s.repeat(300, () => s.addNode({ status: { nodeInfo } }));
  },
  'a node that joins'(s) {
    const age = s.between(10, 150);
    const conditions = [s.condition('Ready', 'False', age, 'KubeletNotReady', 'cni plugin not initialized')];
    s.addNode({ age, status: { conditions } });
  },
  'a new node that pulls a large image'(s) {
    // The recorded master is new itself, and a cluster without an older node may never have worked.
    s.addNode();
    const age = s.between(30, 170);
    s.addPod(
      `${system}/nvidia-device-plugin`,
      s.addNode({ age: age + 5 }),
      waiting(s, age, 'ContainerCreating'),
      'DaemonSet',
    );
  },
  'a node that is scaled down'(s) {
    const silence = s.between(55, 4 * minute);
    const key = s.random.pick(['ToBeDeletedByClusterAutoscaler', 'karpenter.sh/disrupted']);
    const spec = { unschedulable: true, taints: [{ key, effect: 'NoSchedule' }] };
    const node = s.addNode(
      { spec, status: { conditions: [s.condition('Ready', 'Unknown', silence - 50)] } },
      silence,
    );
    const status = { conditions: [s.condition('Ready', 'False', silence - 50)] };
    s.addPod(`${system}/kube-proxy`, node, { status }, 'DaemonSet');
    s.addNode();
  },
  'a node that drains'(s) {
    const deletionTimestamp = s.ago(s.between(minute, 6 * hour));
    const node = s.addNode({ metadata: { deletionTimestamp, finalizers: ['karpenter.sh/termination'] } });
    s.addPod(
      'shop/train',
      node,
      { metadata: { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } } },
      'Job',
    );
  },
  'a pod that awaits the autoscaler'(s) {
    const age = s.between(10, 4 * minute);
    s.addEvent('shop', addUnschedulable(s, age), age - 5, 'TriggeredScaleUp');
  },
  'a cordon, and a pod without the toleration of its pool'(s) {
    for (const unschedulable of [true, false]) {
      s.addNode({ spec: { unschedulable, taints: [{ key: 'pool', value: 'a', effect: 'NoSchedule' }] } });
    }
    addUnschedulable(
      s,
      s.between(minute, 90 * day),
      '1 node(s) were unschedulable',
      '1 node(s) had untolerated taint {pool: a}',
    );
  },
  'a sandbox that was retried'(s) {
    const age = s.between(20, 10 * minute);
    const pod = s.addPod('shop/model', s.addNode(), waiting(s, age, 'ContainerCreating'));
    s.addEvent('shop', pod, age - 2, 'FailedCreatePodSandBox', 'plugin type="calico" failed (add)');
    s.addEvent('shop', pod, age - 15, 'Pulling', 'Pulling image');
  },
  'a readiness probe that has just failed'(s) {
    const status = {
      conditions: [s.condition('Ready', 'False', s.between(1, 60))],
      containerStatuses: [{ name: 'main', ready: false, state: { running: { startedAt: s.ago(day) } } }],
    };
    s.addPod(`${system}/calico-node`, s.addNode(), { status }, 'DaemonSet');
  },
  'a deleted claim that is still in use'(s) {
    const deletionTimestamp = s.ago(s.between(minute, 90 * day));
    s.add('v1', 'PersistentVolumeClaim', 'shop/data', {
      metadata: { deletionTimestamp, finalizers: ['kubernetes.io/pvc-protection'] },
    });
    s.addPod('shop/db', s.addNode(), {
      spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    });
  },
  'a namespace that was just deleted'(s) {
    const metadata = { deletionTimestamp: s.ago(s.between(1, minute)) };
    s.add('v1', 'Namespace', 'preview', {
      metadata,
      spec: { finalizers: ['kubernetes'] },
      status: { phase: 'Terminating' },
    });
  },
  'the history of Helm'(s) {
    const parts = { type: 'helm.sh/release.v1', data: { release: 'AAAA'.repeat(100_000) } };
    s.repeat(45, (index) => s.add('v1', 'Secret', `shop/sh.helm.release.v1.app.v${index}`, parts));
  },
  'a large dashboard'(s) {
    s.add('v1', 'ConfigMap', 'shop/dashboards', {
      immutable: true,
      data: { all: 'x'.repeat(s.between(7e5, 1e6)) },
    });
  },
  'many custom kinds'(s) {
    s.repeat(700, (index) => {
      const names = { plural: `k${index}s`, kind: `K${index}` };
      const spec = { group: 'acme.io', names, versions: [{ name: 'v1', served: true, storage: true }] };
      s.add('apiextensions.k8s.io/v1', 'CustomResourceDefinition', `k${index}s.acme.io`, { spec });
    });
  },
  'leases whose holders were removed'(s) {
    for (const path of [
      `${system}/cloud-controller-manager`,
      `${system}/cert-manager`,
      'kube-node-lease/gone',
    ]) {
      s.addLease(path, s.between(30 * day, 300 * day));
    }
  },
  'an optional webhook whose service is gone'(s) {
    const clientConfig = { service: { namespace: 'shop', name: 'injector' } };
    const rules = [{ operations: ['CREATE'], apiGroups: [''], resources: ['pods'] }];
    const webhooks = [{ name: 'injector.acme.io', failurePolicy: 'Ignore', clientConfig, rules }];
    s.add('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration', 'injector', { webhooks });
  },
  'the events of kubeadm upgrade plan, and of pods that are gone'(s) {
    s.addEvent(system, 'upgrade-health-check-1', s.between(5, hour), 'Completed');
    const reasons = ['FailedCreatePodSandBox', 'FailedCreate', 'FailedScheduling', 'Unhealthy'];
    s.repeat(200, () => s.addEvent(system, s.name('coredns'), s.between(5, hour), s.random.pick(reasons)));
  },
};
