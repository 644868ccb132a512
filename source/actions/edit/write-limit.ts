import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { covers } from '../../etcd/client/grants.js';

/** A change also needs the permission to read, because it first checks that the key has not changed. */
const needs = { read: true, write: true } as const;

/**
 * Returns the reason why this user may not change the key, as a safe sentence. Undefined when they may. It is
 * checked before the operator begins to edit.
 */
export async function findWriteLimit(client: EtcdClient, key: Uint8Array): Promise<string | undefined> {
  const limits = await client.auth.limits();
  if (limits === undefined || limits.grants.some((grant) => covers(grant, key, needs))) {
    return undefined;
  }
  return `${keyText(key)} may not be changed by this user: ${limits.inWords}`;
}
