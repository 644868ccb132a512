/** Tells the values of an earlier demo from the values that a user has written into its kept data. */

import { posix } from 'node:path';
import { allKeys } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { buildRateLimit, rateLimitCount } from './objects/configuration.js';
import { type DemoEntry, deriveUid } from './objects/entry.js';
import type { DemoWrite, Script } from './script.js';

const pageKeys = 200;

/** An object of the demo has the uid that follows from its name. */
export const hasDemoUid = (key: Uint8Array, value: Uint8Array): boolean =>
  Buffer.from(value).includes(deriveUid(posix.basename(Buffer.from(key).toString())));

/** A value without a uid is the demo's if the demo writes the same value, or if both expire, as a heartbeat does. */
export async function readUserKeys(
  client: EtcdClient,
  entries: readonly DemoEntry[],
): Promise<ReadonlySet<string>> {
  const rateLimits = Array.from({ length: rateLimitCount }, (_, round) => buildRateLimit(round));
  const own = Map.groupBy([...entries, ...rateLimits], ({ key }) => key);
  const userKeys = new Set<string>();
  let from: Uint8Array = allKeys.key;
  for (let hasMore = true; hasMore;) {
    const { kvs, more } = await client.kv.range({ ...allKeys, key: from, limit: pageKeys });
    for (const { key, value, lease } of kvs) {
      const name = Buffer.from(key).toString();
      const isSame = (entry: DemoEntry): boolean =>
        entry.ttlSeconds === undefined ? Buffer.from(entry.value).equals(value) : lease !== 0n;
      if (!hasDemoUid(key, value) && !own.get(name)?.some(isSame)) {
        userKeys.add(name);
      }
      from = Buffer.concat([key, Buffer.of(0)]);
    }
    hasMore = more;
  }
  return userKeys;
}

export const keyOf = (step: DemoWrite): string => ('put' in step ? step.put.key : step.remove);

export function* skipKeys(script: Script, keys: ReadonlySet<string>): Script {
  for (const step of script) {
    if ('waitMs' in step || !keys.has(keyOf(step))) {
      yield step;
    }
  }
}
