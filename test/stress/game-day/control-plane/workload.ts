/** The objects of the cluster: a custom kind, and some objects of the encrypted resource in several namespaces. */

import { encode } from '../checks/gateway.js';
import { insist } from '../cluster.js';
import { isSuccess } from './api-client.js';
import type { Master } from './master.js';
import type { Plan } from './plan.js';

/** Each object of the encrypted resource holds it. */
export const plaintext = 'correct-horse-battery';

export const definitionsPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

/** More than a sample would read. */
const objectsPerNamespace = 25;

const encryptedKinds = {
  secrets: { apiVersion: 'v1', kind: 'Secret', data: { password: encode(plaintext) } },
  configmaps: { apiVersion: 'v1', kind: 'ConfigMap', data: { password: plaintext } },
  'widgets.acme.io': { apiVersion: 'acme.io/v1', kind: 'Widget', spec: { password: plaintext } },
};

/** The prefix of the encrypted resource in one namespace. */
export function locateEncrypted({ encrypted, namespace }: Pick<Plan, 'encrypted' | 'namespace'>): {
  path: string;
  prefix: string;
} {
  return encrypted === 'widgets.acme.io'
    ? {
        path: `/apis/acme.io/v1/namespaces/${namespace}/widgets`,
        prefix: `/registry/acme.io/widgets/${namespace}/`,
      }
    : {
        path: `/api/v1/namespaces/${namespace}/${encrypted}`,
        prefix: `/registry/${encrypted}/${namespace}/`,
      };
}

export const buildEncrypted = (
  { encrypted, namespace }: Pick<Plan, 'encrypted' | 'namespace'>,
  name: string,
): object => ({
  ...encryptedKinds[encrypted],
  metadata: { name, namespace },
});

/** The first version is the one for storage. */
export const buildVersions = (names: readonly string[]): readonly object[] =>
  names.map((name, index) => ({
    name,
    served: true,
    storage: index === 0,
    schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
  }));

/** Defines a kind of the group acme.io, and waits until it is served. */
export async function defineKind(master: Master, kind: string, versions = ['v1']): Promise<void> {
  const plural = `${kind.toLowerCase()}s`;
  await master.api.call('POST', definitionsPath, {
    metadata: { name: `${plural}.acme.io` },
    spec: {
      group: 'acme.io',
      scope: 'Namespaced',
      names: { kind, plural },
      versions: buildVersions(versions),
    },
  });
  await master.waitFor(plural, async () =>
    isSuccess(await master.api.send('GET', `/apis/acme.io/${versions[0]}/${plural}`)),
  );
}

export async function createWorkload(master: Master, plan: Plan): Promise<void> {
  await defineKind(master, 'Widget');
  for (const namespace of new Set(['kube-system', 'default', plan.namespace])) {
    // The API server creates some namespaces by itself.
    await master.api.send('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
    const place = { ...plan, namespace };
    const names = Array.from({ length: objectsPerNamespace }, (_, index) => `app-${index}`);
    await Promise.all(
      names.map((name) => master.api.call('POST', locateEncrypted(place).path, buildEncrypted(place, name))),
    );
  }
  await master.api.call('POST', '/api/v1/namespaces/default/serviceaccounts', {
    metadata: { name: 'probe' },
  });
}

export async function readStored({ gateway }: Master, key: string): Promise<Buffer> {
  const read = async () => (await gateway.call('kv/range', { key: encode(key) }))?.kvs?.[0]?.value;
  return Buffer.from(await insist(`reading ${key}`, read), 'base64');
}

/** Writes past the API server, as an earlier one would have. */
export async function writeStored({ gateway }: Master, key: string, value: Buffer | string): Promise<void> {
  await insist(`writing ${key}`, () => gateway.call('kv/put', { key: encode(key), value: encode(value) }));
}

/** The range of all keys that begin with `prefix`. */
export const selectPrefix = (prefix: string): object => ({
  key: encode(prefix),
  range_end: encode(`${prefix}\x7f`),
});

export async function deleteStored({ gateway }: Master, prefix: string): Promise<void> {
  await insist(`deleting ${prefix}`, () => gateway.call('kv/deleterange', selectPrefix(prefix)));
}
