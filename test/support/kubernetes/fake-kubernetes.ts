import type { RangeRequest } from '../../../proto/generated/etcdserverpb.js';
import { EtcdError } from '../../../source/etcd/client/errors.js';
import type { HostFiles } from '../../../source/host/host-files.js';
import type { SurveyBudget } from '../../../source/keyspace/storage/survey.js';
import { parseConfiguration } from '../../../source/kubernetes/encryption/configuration.js';
import { createKeyring } from '../../../source/kubernetes/encryption/create-keyring.js';
import type { Keyring } from '../../../source/kubernetes/encryption/keyring.js';
import { KindCatalog } from '../../../source/kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../../source/kubernetes/objects/etcd-objects.js';
import { collectKubernetesEvidence } from '../../../source/triage/collect/kubernetes/collect.js';
import { createStorageProbe } from '../../../source/triage/collect/kubernetes/probe-storage.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import type {
  HostEvidence,
  KubernetesEvidence,
  Readiness,
} from '../../../source/triage/evidence/kubernetes/evidence.js';
import type { Finding } from '../../../source/triage/result/finding.js';
import { judgeKubernetes } from '../../../source/triage/rules/kubernetes/judge.js';
import { batchPortsOf } from '../etcd/fake-range.js';
import { demoCluster } from '../inspector/demo-cluster.js';
import { FakeClient } from '../inspector/fake-client.js';
import type { FakeCluster } from '../inspector/fake-cluster.js';
import { formatConfiguration, type TestConfiguration } from './encryption.js';

/** An object as `kubectl get -o json` prints it. */
export interface FakeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

export interface FakeKubernetes {
  /** In the order in which they were written. */
  readonly objects: readonly FakeObject[];
  /** Addresses of the API servers that are alive. */
  readonly apiServers?: readonly string[];
  /** Texts of this host's files, by path. */
  readonly files?: Readonly<Record<string, string>>;
  /** The evidence from files, in place of `files`. */
  readonly host?: HostEvidence;
  /** With one of these, the cluster is probed as a running one. */
  readonly etcd?: ClusterEvidence;
  readonly readiness?: Readiness;
  /** The observations of this host. The keys and kubeconfigs in `files` are not checked. */
  readonly observed?: Partial<
    Pick<
      KubernetesEvidence,
      | 'components'
      | 'hostApiServer'
      | 'kubeconfigs'
      | 'keyFaults'
      | 'endpoint'
      | 'podNetworkFault'
      | 'hostUpgrade'
      | 'kubelets'
      | 'throttling'
    >
  >;
  /** Other keys of etcd. */
  readonly keys?: FakeCluster['keys'];
  /** The configuration of this host's API server. */
  readonly encryption?: TestConfiguration | 'no-flag';
  readonly budget?: SurveyBudget;
  readonly writers?: KubernetesEvidence['writers'];
  /** Called for each value that etcd sends. */
  readonly onValue?: (key: string) => void;
}

const catalog = new KindCatalog();

export function keyOf({ apiVersion, kind, metadata }: FakeObject): string {
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  const found = catalog.kinds.find((each) => each.kind === kind && each.group === group);
  if (found === undefined) {
    throw new Error(`no kind ${apiVersion} ${kind}`);
  }
  const namespace = metadata.namespace === undefined ? '' : `${metadata.namespace}/`;
  return `/registry/${found.directory}${namespace}${metadata.name}`;
}

/** An etcd with the objects of a Kubernetes. */
export function clusterWith({ objects, apiServers = [], keys = {} }: FakeKubernetes): FakeCluster {
  const signs = apiServers.map((address) => [
    `/registry/masterleases/${address}`,
    JSON.stringify({ apiVersion: 'v1', kind: 'Endpoints', metadata: {} }),
  ]);
  const values = objects.map((object) => [keyOf(object), JSON.stringify(object)]);
  return { ...demoCluster, keys: { ...keys, ...Object.fromEntries([...values, ...signs]) } };
}

function fileError(code: string): Error {
  return Object.assign(new Error(code), { code });
}

/** A host that has only these files. */
export function hostWith(files: Readonly<Record<string, string | Buffer>>): HostFiles {
  const names = (directory: string) => [
    ...new Set(
      Object.keys(files)
        .filter((path) => path.startsWith(`${directory}/`))
        .map((path) => path.slice(directory.length + 1).split('/')[0] ?? ''),
    ),
  ];
  const read = async (path: string): Promise<Buffer> => {
    const text = files[path];
    if (text === undefined) {
      throw fileError('ENOENT');
    }
    return Buffer.from(text);
  };
  return {
    read,
    readEnd: read,
    list: async (directory) => {
      const found = names(directory);
      if (found.length === 0) {
        throw fileError('ENOENT');
      }
      return found.toSorted();
    },
    exists: async (path) => files[path] !== undefined || names(path).length > 0,
    // The files of the machine that runs the test must not count.
    actualPath: async (path) => (path === '/' ? path : `/nonexistent${path}`),
  };
}

function createFakeKeyring({ encryption }: FakeKubernetes): Keyring {
  if (encryption === 'no-flag') {
    return createKeyring({ kind: 'no-flag', evidence: '/etc/kubernetes/manifests/kube-apiserver.yaml' });
  }
  const origin = { kind: 'host', path: '/etc/kubernetes/enc/encryption.yaml' } as const;
  return encryption === undefined
    ? createKeyring({ kind: 'none' })
    : createKeyring(origin, parseConfiguration(formatConfiguration(encryption)));
}

/**
 * Looks at a Kubernetes through the same code as the program, at `nowMs`. Reads of keys that `isRefused` fail.
 */
export async function lookAtFake(
  kubernetes: FakeKubernetes,
  nowMs: number,
  isRefused: (key: string) => boolean = () => false,
): Promise<KubernetesEvidence> {
  const client = new FakeClient(clusterWith(kubernetes)).up();
  const range = async (request: Partial<RangeRequest>) => {
    const response = await (isRefused(String(request.key))
      ? Promise.reject(refusal)
      : client.kv.range(request));
    for (const { key } of request.keysOnly === true ? [] : response.kvs) {
      kubernetes.onValue?.(String(key));
    }
    return response;
  };
  const kv = new Proxy(client.kv, {
    get: (api, name) => (name === 'range' ? range : Reflect.get(api, name)),
  });
  const { etcd, readiness } = kubernetes;
  const evidence = await collectKubernetesEvidence({
    live: (etcd ?? readiness) && {
      etcd,
      probeReadiness: async () => readiness ?? { kind: 'ready' },
      connectPort: async () => 'ECONNREFUSED',
      timeoutMs: 6_000,
      environment: {},
      observeHost: async () => ({}),
    },
    source: new EtcdObjects(
      { kv, watch: client.watch, onDiscontinuity: () => () => undefined },
      '/registry/',
    ),
    probeStorage: createStorageProbe(
      { ...batchPortsOf(kv.range), root: '/registry/' },
      async () => createFakeKeyring(kubernetes),
      kubernetes.budget,
    ),
    host: hostWith(kubernetes.files ?? {}),
    podsMax: 1_000,
    isHostOfCluster: true,
    nowMs: () => nowMs,
    signal: new AbortController().signal,
  });
  return {
    ...evidence,
    ...kubernetes.observed,
    host: kubernetes.host ?? evidence.host,
    writers: kubernetes.writers,
  };
}

export const refusal = new EtcdError('permission-denied', 'User ann may not read this.', 'permission denied');

export const judgeFake = async (kubernetes: FakeKubernetes, nowMs: number): Promise<readonly Finding[]> =>
  judgeKubernetes(await lookAtFake(kubernetes, nowMs));
