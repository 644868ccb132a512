import { shellWord } from '../../../node-core/shared/shell-word.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import { findObjectsRoot } from '../../kubernetes/objects/find-root.js';
import { readCatalog } from '../../kubernetes/objects/read-catalog.js';
import type { Invocation } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { prefixRange } from '../shared/key-range.js';
import { write } from '../shared/output/write.js';

/**
 * Says so if the prefix of `watch` has no keys and is the name of a kind, such as `pods` or `deploy/web`. It runs
 * next to the watch, which reports the failures of the connection.
 */
export async function pointToKubeWatch(
  client: EtcdClient,
  { registryRoot }: ConnectionTarget,
  { operands: [prefix = ''], flags, io }: Invocation,
  signal: AbortSignal,
): Promise<void> {
  const word = /^([a-z][a-z\d.]*)(?:\/[a-z\d.-]+)?$/iu.exec(prefix)?.[1];
  if (word === undefined || flags.has('hex')) {
    return;
  }
  try {
    const range = { ...prefixRange(Buffer.from(prefix)), countOnly: true, serializable: true };
    const { count } = await client.kv.range(range, { signal });
    const root = count === 0 ? await findObjectsRoot(client, likelyRoots(registryRoot), signal) : undefined;
    const isKind =
      root !== undefined &&
      (new KindCatalog().find(word) ?? (await readCatalog(new EtcdObjects(client, root), signal)).find(word));
    if (isKind) {
      const command = `etcdscope kube watch ${shellWord(prefix)}`;
      await write(
        io.stderr,
        `no key begins with "${prefix}"; for the objects of Kubernetes, use: ${command}\n`,
      );
    }
  } catch (error) {
    if (!(error instanceof EtcdError) && !signal.aborted) {
      throw error;
    }
  }
}
