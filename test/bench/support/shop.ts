import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import { deployment, replicaSet, writtenBy } from '../../support/kubernetes/workloads.js';
import { createNodes, createPods, put } from '../kube-get.js';

/** Stores a small Kubernetes with some failing pods, and the Deployment `shop/api`, whose pods are named `api-a1-…`. */
export async function storeShop(client: EtcdClient, replicas: number): Promise<void> {
  const values = [
    ...['default', 'kube-system', 'shop'].map((name) => ({
      key: `/registry/namespaces/${name}`,
      value: encodeObject('v1', 'Namespace', { metadata: { name } }),
    })),
    deployment('api', 'api:1', replicas, writtenBy('helm', 0)),
    replicaSet('api', 'a1', 'api:1', 1, 0),
  ];
  await put(client, [
    ...values.map(({ key, value }) => [key, value] as const),
    ...createNodes(8),
    ...createPods(0, 200),
  ]);
}
