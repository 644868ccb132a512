import type { Durations } from '../../etcd/example-page.js';
import type { FakeObject } from '../../kubernetes/fake-kubernetes.js';
import type { SeededRandom } from '../../seeded-random.js';

export const [minute, hour, day] = [60, 3_600, 86_400];
export const system = 'kube-system';

/** Adds something harmless to a cluster. */
export type Noise = (scene: Scene) => void;

interface Parts {
  readonly age?: number;
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object;
  readonly [field: string]: unknown;
}

export interface Lifetime {
  readonly age: number;
  readonly left: number;
}

/** The raw state that noise writes: objects, certificates, logs and metrics. All ages are in seconds. */
export class Scene {
  readonly objects: FakeObject[] = [];
  /** By their names below `pki/`. */
  readonly certificates = new Map<string, Lifetime>();
  /** The expired CAs in the bundles below `pki/`. */
  readonly retiredAuthorities = new Map<string, Lifetime & { readonly isFirst: boolean }>();
  /** The restart count of etcd's container, and its previous run. */
  restarts: { readonly count: number; readonly ranFor: number; readonly end: object } | undefined;
  uptime: number;
  readonly logLines: (readonly [age: number, line: object])[] = [];
  /** The shares of slow operations that ended long ago. */
  readonly slowShares: { walFsync?: Durations; backendCommit?: Durations; roundTrips?: Durations } = {};
  /** By series: its value at the first reading, and its growth in a second. */
  readonly series = new Map<string, readonly [value: number, rate: number]>();
  sizes = { dbSize: 6e7, dbSizeInUse: 5e7 };
  readonly random: SeededRandom;
  readonly #writtenAtMs: number;
  #names = 0;

  /** @param writtenAtMs the last time at which an API server could write an object */
  constructor(random: SeededRandom, writtenAtMs: number) {
    this.random = random;
    this.#writtenAtMs = writtenAtMs;
    this.uptime = this.between(10 * day, 400 * day);
  }

  /** Each order of magnitude is equally likely, and the two limits are frequent. */
  between = (min: number, max: number): number =>
    Math.round(min * (max / min) ** Math.min(1, Math.max(0, this.random.below(140) / 100 - 0.2)));

  repeat(max: number, add: (index: number) => void): number {
    return Array.from({ length: this.between(1, max) }, (_, index) => add(index)).length;
  }

  name = (prefix: string): string => `${prefix}-${String(this.#names++).padStart(5, 'x')}`;

  ago = (age: number): string =>
    new Date(this.#writtenAtMs - age * 1_000).toISOString().replace(/\.\d+/u, '');

  condition = (type: string, status: string, age: number, reason = '', message = '') => ({
    type,
    status,
    reason,
    message,
    lastTransitionTime: this.ago(age),
  });

  /** @param path `NAME` or `NAMESPACE/NAME` */
  add(
    apiVersion: string,
    kind: string,
    path: string,
    { age = 400 * day, metadata, ...rest }: Parts = {},
  ): string {
    const [name = '', namespace] = path.split('/').toReversed();
    const own = { name, ...(namespace && { namespace }), uid: name, creationTimestamp: this.ago(age) };
    this.objects.push({ apiVersion, kind, metadata: { ...own, ...metadata }, ...rest });
    return name;
  }

  addLease(path: string, silence = this.between(1, 9)): void {
    const spec = {
      holderIdentity: this.name('holder'),
      leaseDurationSeconds: 40,
      renewTime: this.ago(silence),
    };
    this.add('coordination.k8s.io/v1', 'Lease', path, { spec });
  }

  addNode({ status, ...parts }: Parts = {}, silence?: number): string {
    const conditions = [this.condition('Ready', 'True', (parts.age ?? day) - 5)];
    const name = this.add('v1', 'Node', this.name('node'), { ...parts, status: { conditions, ...status } });
    this.addLease(`kube-node-lease/${name}`, silence);
    return name;
  }

  /** @param path the namespace and the name of its workload */
  addPod(
    path: string,
    nodeName: string,
    { age = 20 * day, metadata, spec, status }: Parts = {},
    kind = 'ReplicaSet',
  ): string {
    const hash = '7d4b9c8f5b';
    const owner = kind === 'ReplicaSet' ? `${path}-${hash}` : path;
    const ownerReferences = [{ kind, name: owner.split('/')[1], controller: true }];
    const running = {
      phase: 'Running',
      conditions: ['PodScheduled', 'Ready'].map((type) => this.condition(type, 'True', age)),
      containerStatuses: [{ name: 'main', ready: true, state: { running: { startedAt: this.ago(age) } } }],
    };
    return this.add('v1', 'Pod', this.name(owner), {
      age,
      metadata: { ownerReferences, labels: { 'pod-template-hash': hash }, ...metadata },
      spec: { schedulerName: 'default-scheduler', containers: [{ name: 'main' }], nodeName, ...spec },
      status: { ...(nodeName === '' ? { phase: 'Pending' } : running), ...status },
    });
  }

  addDeployment(path: string, replicas: number, { age = day, spec, status }: Parts = {}): void {
    const counts = {
      replicas,
      updatedReplicas: replicas,
      readyReplicas: replicas,
      availableReplicas: replicas,
    };
    this.add('apps/v1', 'Deployment', path, {
      metadata: { generation: 7, managedFields: [{ manager: 'helm', time: this.ago(age) }] },
      spec: { replicas, ...spec },
      status: { observedGeneration: 7, ...counts, ...status },
    });
  }

  addEvent(namespace: string, name: string, age: number, reason: string, message = ''): void {
    const involvedObject = { kind: 'Pod', namespace, name, uid: name };
    const path = `${namespace}/${name}.${(this.#writtenAtMs - age * 1_000).toString(16)}`;
    this.add('v1', 'Event', path, { age, involvedObject, reason, message, lastTimestamp: this.ago(age) });
  }

  /** Adds calls that end with this gRPC code: `past` calls long ago, and `rate` calls in each second now. */
  addCalls(call: string, code: string, past: number, rate: number): void {
    const [service, method] = call.split('/');
    const type = method === 'Watch' || method === 'LeaseKeepAlive' ? 'bidi_stream' : 'unary';
    const labels = `grpc_method="${method}",grpc_service="etcdserverpb.${service}",grpc_type="${type}"`;
    for (const name of [`handled_total{grpc_code="${code}",`, 'msg_received_total{', 'started_total{']) {
      const series = `grpc_server_${name}${labels}}`;
      const [value, growth] = this.series.get(series) ?? [0, 0];
      this.series.set(series, [value + past, growth + rate]);
    }
  }
}
