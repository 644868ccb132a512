/** Configuration inside the registry, and outside of it, as other users of etcd store it. */

import { buildEntry, buildMetadata, type DemoEntry } from './entry.js';

/** A key that only the demo has, and the beginning of its value. */
export const demoMark = { key: '/config/motd', text: 'This is the demo cluster of etcdscope.' } as const;

/** The rate limit cycles through this many values. */
export const rateLimitCount = 7;

export const buildRateLimit = (round: number): DemoEntry => ({
  key: '/config/gateway/rate-limit',
  value: String(250 + (round % rateLimitCount) * 10),
});

export function buildConfiguration(createdMs: number): DemoEntry[] {
  return [
    buildEntry('configmaps/kube-system/coredns', {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: buildMetadata('coredns', createdMs, 'kube-system'),
      data: {
        Corefile:
          '.:53 {\n    errors\n    health\n    kubernetes cluster.local\n    forward . /etc/resolv.conf\n}\n',
      },
    }),
    buildEntry('secrets/shop/payment-api', {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: buildMetadata('payment-api', createdMs, 'shop'),
      type: 'Opaque',
      data: { token: Buffer.from('not-a-real-token').toString('base64') },
    }),
    buildRateLimit(0),
    {
      key: '/config/gateway/upstreams.json',
      value: '{"cart":["10.1.0.11:8080","10.1.0.12:8080"],"checkout":["10.1.0.21:8080"]}',
    },
    { key: '/config/features/new-checkout', value: 'true' },
    { key: demoMark.key, value: `${demoMark.text}\nIt lives on loopback and ends with the inspector.\n` },
    { key: '/locks/backup/holder', value: 'node-2' },
  ];
}
