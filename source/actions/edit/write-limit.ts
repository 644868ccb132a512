import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { isGranted, mayChange } from '../../etcd/client/granted-keys.js';

/**
 * Returns the reason why this user may not change the key, as a sentence. Undefined when they may. It is checked
 * before the operator begins to edit.
 */
export async function findWriteLimit(client: EtcdClient, key: Uint8Array): Promise<string | undefined> {
  const limits = await client.auth.limits();
  if (limits === undefined || mayChange(limits.grants, key)) {
    return undefined;
  }
  const why = isGranted(limits.grants, 'mayWrite', key) ? ', because the plan has to read it first' : '';
  return `${keyText(key)} may not be changed by this user${why}: ${limits.inWords}`;
}
