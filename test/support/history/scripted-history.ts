import type {
  ChangesRequest,
  LoggedChange,
  LoggedRevision,
  LogHistory,
  LogMark,
} from '../../../node-core/offline/history/log-history.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';

export const apiServer = 'kube-apiserver-etcd-client';

type Write = readonly [key: string, value: object | string | undefined];
type Mark<Each = LogMark> = Each extends LogMark ? Omit<Each, 'index'> : never;

interface WriteOptions {
  readonly user?: string;
  readonly lease?: bigint;
  readonly isLeaseEnd?: boolean;
  readonly isComplete?: boolean;
  readonly blindRange?: NonNullable<LoggedRevision['blindRange']>;
}

const pageRevisions = 700;

/** A history that a test writes revision by revision, and that knows the true time of each. */
export class ScriptedHistory implements LogHistory {
  nowMs: number;
  /** The name of requests that give none. */
  user = apiServer;
  revision = 1;
  /** The lowest revision that a reader has asked for. */
  lowestRead = Number.POSITIVE_INFINITY;
  readonly times = new Map<number, number>();
  readonly keys = new Map<string, KeyValue>();
  #oldestRevision = 1;
  readonly #revisions = new Map<number, LoggedRevision>();
  readonly #marks: (LogMark & { readonly revision: number })[] = [];

  constructor(startMs: number) {
    this.nowMs = startMs;
  }

  /** Makes one revision. A write without a value deletes its key. */
  write(writes: readonly Write[], { user = this.user, lease = 0n, ...options }: WriteOptions = {}): number {
    this.revision += 1;
    const { revision } = this;
    const changes = writes.map(([key, content]): LoggedChange => {
      const previous = this.keys.get(key);
      const value = Buffer.from(typeof content === 'object' ? JSON.stringify(content) : (content ?? ''));
      const life = {
        createRevision: previous?.createRevision ?? revision,
        version: (previous?.version ?? 0) + 1,
      };
      const kv = { key: Buffer.from(key), value, modRevision: revision, lease, ...life };
      if (content === undefined) {
        this.keys.delete(key);
      } else {
        this.keys.set(key, kv);
      }
      const isLost = previous !== undefined && previous.modRevision <= this.#oldestRevision;
      return { isDeletion: content === undefined, kv, previous: isLost ? 'unknown' : (previous ?? 'absent') };
    });
    const logged = {
      revision,
      index: revision,
      user,
      isLeaseEnd: false,
      isComplete: true,
      ...options,
      changes,
    };
    this.#revisions.set(revision, logged);
    this.times.set(revision, this.nowMs);
    return revision;
  }

  put(key: string, value: object | string, options?: WriteOptions): number {
    return this.write([[key, value]], options);
  }

  delete(key: string, options?: WriteOptions): number {
    return this.write([[key, undefined]], options);
  }

  renew(name: string, skewMs = 0, options?: WriteOptions): void {
    const spec = { renewTime: new Date(this.nowMs + skewMs).toISOString() };
    this.put(
      `/registry/leases/${name}`,
      { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', spec },
      options,
    );
  }

  /** Lets time pass, in which the scheduler renews its Lease every two seconds. */
  run(seconds: number, skewMs = 0): void {
    for (let second = 0; second < seconds; second += 2) {
      this.nowMs += 2_000;
      this.renew('kube-system/kube-scheduler', skewMs);
    }
  }

  mark(mark: Mark): void {
    this.#marks.push({ ...mark, index: this.revision, revision: this.revision });
  }

  /** Adds revisions that the log does not prove. */
  skip(count: number): void {
    this.revision += count;
  }

  /** Lets the log begin here. */
  purge(): void {
    this.#oldestRevision = this.revision;
  }

  async reach(revision: number) {
    const oldestRevision = Math.max(this.#oldestRevision, Math.min(revision, this.revision));
    const isWhole = oldestRevision === this.#oldestRevision;
    return { oldestRevision, newestRevision: this.revision, isWhole, base: undefined };
  }

  async changes({ key, rangeEnd, fromRevision, toRevision, values }: ChangesRequest) {
    this.lowestRead = Math.min(this.lowestRead, fromRevision);
    const last = Math.min(toRevision, fromRevision + pageRevisions);
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    const isWanted = ({ kv }: LoggedChange): boolean =>
      rangeEnd.length === 0
        ? Buffer.compare(kv.key, key) === 0
        : Buffer.compare(kv.key, key) >= 0 && (isOpen || Buffer.compare(kv.key, rangeEnd) < 0);
    const strip = (kv: KeyValue, keeps: boolean): KeyValue =>
      keeps ? kv : { ...kv, value: new Uint8Array() };
    const describe = (previous: LoggedChange['previous']) =>
      typeof previous === 'string' ? previous : strip(previous, values === 'both');
    const [revisions, holes]: [LoggedRevision[], { fromRevision: number; toRevision: number }[]] = [[], []];
    for (let revision = fromRevision; revision <= last; revision += 1) {
      const logged = revision > this.#oldestRevision ? this.#revisions.get(revision) : undefined;
      const changes = (logged?.changes ?? []).filter(isWanted).map(({ isDeletion, kv, previous }) => ({
        isDeletion,
        kv: strip(kv, values === 'new' || values === 'both'),
        previous: describe(values === 'keys' ? 'unknown' : previous),
      }));
      const hole = holes.at(-1);
      if (logged === undefined && hole?.toRevision === revision - 1) {
        hole.toRevision = revision;
      } else if (logged === undefined) {
        holes.push({ fromRevision: revision, toRevision: revision });
      } else if (changes.length > 0 || !logged.isComplete) {
        revisions.push({ ...logged, changes });
      }
    }
    return { revisions, holes, nextRevision: last < toRevision ? last + 1 : undefined };
  }

  async marks(fromRevision: number) {
    return this.#marks.filter(({ revision }) => revision >= fromRevision);
  }

  async range() {
    return undefined;
  }

  async close(): Promise<void> {}
}

/** A Deployment as an API server stores it after `kubectl set image`, until its controller has seen that. */
export function deploymentWith(
  image: string,
  generation: number,
  atMs: number,
  changes: object = {},
): object {
  const time = `${new Date(atMs).toISOString().slice(0, 19)}Z`;
  const fieldsV1 = { 'f:spec': { 'f:template': {} } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: {
      name: 'web',
      namespace: 'shop',
      generation,
      annotations: { 'deployment.kubernetes.io/revision': '1' },
      managedFields: [{ manager: 'kubectl-set', operation: 'Update', time, fieldsV1 }],
    },
    spec: { template: { spec: { containers: [{ name: 'web', image }] } }, ...changes },
    status: { observedGeneration: generation - 1 },
  };
}

/** Forty minutes of a cluster in which everything goes wrong once. They end at `endMs`. */
export function scriptIncident(endMs: number): ScriptedHistory {
  const history = new ScriptedHistory(endMs - 40 * 60_000);
  history.put('/registry/deployments/shop/web', deploymentWith('acme/web:1.4.2', 1, history.nowMs));
  history.run(480);
  history.put('/registry/deployments/shop/web', deploymentWith('acme/web:1.5.0', 2, history.nowMs));
  for (let pod = 0; pod < 60; pod += 1) {
    history.put(`/registry/pods/shop/web-${pod}`, '{}');
  }
  history.run(420);
  history.nowMs += 120_000;
  history.mark({ kind: 'start', memberBits: 2, name: 'm2', startedMs: history.nowMs - 3_000 });
  history.mark({ kind: 'election', term: 8 });
  history.run(300);
  history.skip(40);
  history.run(300);
  history.put('/registry/configmaps/billing/rates', '{}', { user: 'ann' });
  history.run(300);
  const metadata = { name: 'shop', deletionTimestamp: new Date(history.nowMs).toISOString() };
  history.put('/registry/namespaces/shop', { apiVersion: 'v1', kind: 'Namespace', metadata });
  for (let pod = 0; pod < 60; pod += 1) {
    history.delete(`/registry/pods/shop/web-${pod}`);
  }
  history.delete('/registry/deployments/shop/web');
  history.run(6);
  history.delete('/registry/namespaces/shop');
  history.run(474);
  return history;
}
