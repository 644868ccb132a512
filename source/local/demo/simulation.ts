/**
 * Invents a Kubernetes cluster: shop/web rolls out, and metrics-server crashes, which is the one finding of triage.
 * Before that, shop/cart was rolled out and shop/coupons was deleted.
 */

import { dayMs } from '../../base/text/quantities.js';
import { beginCrashLoop, crashFirst, crashForever } from './crash-loop.js';
import { buildConfiguration, buildRateLimit } from './objects/configuration.js';
import { buildHeartbeats, buildNamespaces, buildNodes } from './objects/control-plane.js';
import { type DemoEntry, formatTime } from './objects/entry.js';
import { buildPod, type DemoPod } from './objects/pods.js';
import { buildDeployment, buildReplicaSet, buildService, type Workload } from './objects/workloads.js';
import { rollOut, rollOutForever, stopPods } from './rollout.js';
import type { Clock, Script } from './script.js';

export interface Simulation {
  /** The keys at the start. */
  readonly entries: readonly DemoEntry[];
  /** The changes before the inspector opens. Its waits are skipped, so its times are the real times of its writes. */
  readonly past: Script;
  /** They run side by side, and never end. */
  readonly scripts: readonly Script[];
}

/** The keys that rollouts create under changing names. */
export const rolloutPrefixes = ['/registry/pods/shop/web-', '/registry/replicasets/shop/web-'] as const;

const heartbeatMs = 10_000;
const rateLimitMs = 15_000;

function listPods(workload: Workload): DemoPod[] {
  return Array.from({ length: workload.replicas }, (_, index) => {
    const atMs = workload.revisedMs + 3_000;
    const state = { running: { startedAt: formatTime(atMs) } };
    const report = { atMs, phase: 'Running', state, isReady: true, sinceMs: atMs } as const;
    return { workload, index, createdMs: workload.revisedMs, isScheduled: true, report };
  });
}

function buildWorkload(workload: Workload, pods: readonly DemoPod[]): DemoEntry[] {
  const { replicas, revision, revisedMs } = workload;
  const counts = { all: pods.length, ready: pods.filter(({ report }) => report?.isReady).length };
  return [
    buildDeployment(workload, { ...counts, revision, updated: replicas, atMs: revisedMs }),
    buildReplicaSet(workload, replicas, counts, revisedMs),
    ...pods.map(buildPod),
  ];
}

/** The garbage collector deletes the ReplicaSet of a deleted Deployment, and then its pods. */
function* deleteWorkload(workload: Workload, now: Clock): Script {
  yield* buildWorkload(workload, []).map(({ key }) => ({ remove: key }));
  yield* stopPods(listPods(workload), now);
}

function* repeat(periodMs: number, build: (round: number) => readonly DemoEntry[]): Script {
  for (let round = 1; ; round += 1) {
    yield { waitMs: periodMs };
    yield* build(round).map((put) => ({ put }));
  }
}

export function simulateCluster(now: Clock): Simulation {
  const startedMs = now();
  const createdMs = startedMs - 41 * dayMs;
  const define = (namespace: string, name: string, image: string, replicas: number, ageMs: number) => {
    return { namespace, name, image, replicas, revision: 2, createdMs, revisedMs: startedMs - ageMs };
  };
  const web = define('shop', 'web', 'registry.example/shop/web:1.4.2', 6, dayMs);
  const metrics = define(
    'kube-system',
    'metrics-server',
    'registry.example/metrics-server:v0.8.0',
    1,
    600_000,
  );
  const cart = define('shop', 'cart', 'registry.example/shop/cart:4.1.3', 2, 3 * dayMs);
  const coupons = define('shop', 'coupons', 'registry.example/shop/coupons:0.9.1', 2, 8 * dayMs);
  const healthy = [
    web,
    cart,
    define('shop', 'checkout', 'registry.example/shop/checkout:1.9.3', 2, 5 * dayMs),
    define('kube-system', 'coredns', 'registry.k8s.io/coredns/coredns:v1.13.1', 2, 30 * dayMs),
    define('monitoring', 'prometheus', 'quay.io/prometheus/prometheus:v3.7.0', 1, 12 * dayMs),
  ];
  const crashing = listPods(metrics).map((pod) => beginCrashLoop(pod, startedMs));
  function* livePast(): Script {
    const release = { workload: cart, pods: listPods(cart), countedMs: cart.revisedMs };
    const acts = [
      rollOut(release, 'registry.example/shop/cart:4.2.0', now),
      ...crashing.map((pod) => crashFirst(pod, startedMs, now)),
      deleteWorkload(coupons, now),
    ];
    for (const act of acts) {
      yield* act;
      // The renewals of Leases date the changes between them.
      yield* buildHeartbeats(createdMs, now()).map((put) => ({ put }));
    }
  }
  return {
    entries: [
      ...buildNamespaces(createdMs),
      ...buildNodes(createdMs),
      ...buildConfiguration(createdMs),
      ...healthy.map(buildService),
      ...[...healthy, coupons].flatMap((workload) => buildWorkload(workload, listPods(workload))),
      ...buildWorkload(metrics, crashing),
      ...buildHeartbeats(createdMs, startedMs),
    ],
    past: livePast(),
    scripts: [
      rollOutForever(web, listPods(web), now),
      ...crashing.map((pod) => crashForever(pod, startedMs, now)),
      repeat(heartbeatMs, () => buildHeartbeats(createdMs, now())),
      repeat(rateLimitMs, (round) => [buildRateLimit(round)]),
    ],
  };
}
