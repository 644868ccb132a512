/** Values, Kubernetes objects and logs that each hold a marked credential next to the harmless word `db1`. */

import { manifest, manifests } from './kubernetes/example-faults.js';
import {
  condition,
  crashingStatus,
  deployment,
  podEvent,
  replica,
  replicaSet,
  type StoredValue,
  storeObject,
  waitingStatus,
} from './kubernetes/workloads.js';
import { freePorts } from './network/free-ports.js';
import { criFile } from './triage/logs/host-logs.js';

/** Matches a part of a mark, and a mark in base64 at each offset. */
export const mark = /[QZJ]{3}|UVpKUVpK|SlFaSlFa|WkpRWkpR/u;

/** `version` changes each credential. */
const createSecret = (version: number): string => `${'QZJ'.repeat(4)}${version}`;

export function listMarkedValues(nowMs: number, version: number): readonly StoredValue[] {
  const secret = createSecret(version);
  const message = `cannot reach postgres://app:${secret}@db1/app`;
  const atMs = nowMs - 600_000;
  const failure = condition('ReplicaFailure', 'True', atMs, { reason: 'FailedCreate', message });
  const unscheduled = condition('PodScheduled', 'False', atMs, { reason: 'Unschedulable', message });
  const texts = {
    '/app/config': JSON.stringify({ host: 'db1', password: secret }),
    '/app/dsn': `root:${secret}@tcp(db1:3306)/kine`,
    '/app/join': `db1 K10${'0123456789abcdef'.repeat(4)}::server:${secret}`,
    '/app/password': secret,
    '/app/tls': `-----BEGIN EC PRIVATE KEY-----\n${secret.repeat(4)}\n-----END EC PRIVATE KEY-----\n`,
  };
  const inSystem = ({ key, value }: StoredValue) => ({ key: key.replace('/shop/', '/kube-system/'), value });
  const failed = { phase: 'Failed', reason: 'Evicted', message };
  const cannotStart = waitingStatus(atMs, '', { state: { waiting: { reason: 'ErrImagePull', message } } });
  return [
    ...Object.entries(texts).map(([key, text]) => ({ key, value: Buffer.from(text) })),
    storeCore('Namespace', '/registry/namespaces/shop', {}),
    storeCore('ConfigMap', '/registry/configmaps/shop/web', { data: { host: 'db1', password: secret } }),
    storeCore('Secret', '/registry/secrets/shop/web', {
      data: { db1: Buffer.from(secret).toString('base64') },
    }),
    storeCore('Node', '/registry/minions/node-1', {
      status: { conditions: [condition('Ready', 'False', atMs, { reason: 'KubeletNotReady', message })] },
    }),
    deployment('web', 'web:1', 4, {}, { conditions: [failure] }),
    replicaSet('web', '7d9f', 'web:1', 1, atMs),
    replica('web-7d9f-crash', atMs, crashingStatus(nowMs - 20_000, 'Error', message)),
    replica('web-7d9f-evicted', atMs, failed),
    replica('web-7d9f-pending', atMs, { phase: 'Pending', conditions: [unscheduled] }),
    replica('web-7d9f-pull', atMs, cannotStart),
    inSystem(replica('coredns-7d9f-pull', atMs, cannotStart, { namespace: 'kube-system' })),
    storeObject(
      'Pod',
      'job',
      atMs,
      {},
      { spec: { containers: [{ name: 'app', args: ['--token', secret] }] } },
    ),
    podEvent(
      'web-7d9f-crash',
      'Unhealthy',
      `Liveness probe failed: Get "http://db1/?token=${secret}"`,
      nowMs,
    ),
  ];
}

function storeCore(kind: string, key: string, fields: object): StoredValue {
  const [name, namespace] = key.split('/').slice(3).reverse();
  const object = { apiVersion: 'v1', kind, metadata: { name, namespace }, ...fields };
  return { key, value: Buffer.from(JSON.stringify(object)) };
}

/** The files of a master whose API server and whose pod have crashed. */
export async function listMarkedFiles(nowMs: number): Promise<Readonly<Record<string, string>>> {
  const [port] = await freePorts(1);
  const log = criFile([`Error: db1 refused Authorization: Bearer ${createSecret(0)}`], nowMs - 10_000);
  return {
    '/var/lib/kubelet/kubeadm-flags.env': '',
    '/etc/kubernetes/pki/apiserver.crt': '',
    [`${manifests}/kube-apiserver.yaml`]: manifest(
      'kube-apiserver',
      `--secure-port=${port}, --oidc-client-secret=${createSecret(0)}`,
    ),
    '/var/log/pods/kube-system_kube-apiserver-node-1_5a1e/kube-apiserver/0.log': log,
    '/var/log/pods/shop_web-7d9f-crash_uid-web-7d9f-crash/app/3.log': log,
  };
}
