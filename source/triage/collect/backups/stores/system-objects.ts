/**
 * Reads objects of kube-system directly from etcd. k3s and RKE2 may keep their S3 settings there, and mark their
 * uploads with the uid of that namespace.
 */

import { ExpectedError } from '../../../../../node-core/shared/expected-error.js';
import { toBytes } from '../../../../base/bytes/byte-string.js';
import type { ReadSystemObject } from '../../../../etcd/backup-store/host-stores.js';
import type { EtcdClient } from '../../../../etcd/client/api.js';
import { describeValue } from '../../../../kubernetes/codec/describe.js';
import { explainUnreadable } from '../../../../kubernetes/codec/explain-unreadable.js';
import { likelyRoots } from '../../../../kubernetes/codec/resources.js';
import { type KubeMap, mapAt, textAt } from '../../../../kubernetes/codec/tree.js';
import { createDecryptingClient } from '../../../../kubernetes/encryption/decrypting-client.js';
import type { OpenKeyring } from '../../../../kubernetes/encryption/keyring.js';

export interface ObjectPorts {
  readonly client: EtcdClient;
  readonly openKeyring?: OpenKeyring | undefined;
  readonly registryRoot?: string | undefined;
  readonly signal: AbortSignal;
}

/** @param path the key below the registry's root */
async function readObject(ports: ObjectPorts, path: string): Promise<KubeMap | undefined> {
  const { kv } = createDecryptingClient(ports.client, ports.openKeyring);
  const key = toBytes(`${likelyRoots(ports.registryRoot)[0]}${path}`);
  const [stored] = (await kv.range({ key, serializable: true }, { signal: ports.signal })).kvs;
  const value = stored && describeValue(stored.value);
  if (value !== undefined && value.kind !== 'object') {
    throw new ExpectedError(`${path} cannot be read from etcd: ${explainUnreadable(value)}.`);
  }
  return value?.tree;
}

export async function readSystemData(
  ports: ObjectPorts,
  ...[resource, name]: Parameters<ReadSystemObject>
): ReturnType<ReadSystemObject> {
  const tree = await readObject(ports, `${resource}/kube-system/${name}`);
  const list = (field: string, encoding: BufferEncoding) =>
    [...mapAt(tree, field)].map(
      ([key, text]) => [key, Buffer.from(String(text), encoding).toString()] as const,
    );
  return (
    tree &&
    new Map([...list('data', resource === 'secrets' ? 'base64' : 'utf8'), ...list('binaryData', 'base64')])
  );
}

export const readClusterUid = async (ports: ObjectPorts): Promise<string | undefined> =>
  textAt(await readObject(ports, 'namespaces/kube-system'), 'metadata', 'uid') || undefined;
