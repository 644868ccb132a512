/** Says on stderr why a command finds no keys, so that a wrong guess does not look like an empty cluster. */

import { formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import { findObjectsRoot } from '../../kubernetes/objects/find-root.js';
import { readCatalog } from '../../kubernetes/objects/read-catalog.js';
import { commandText, etcdscopeCommand } from '../../triage/typed-command.js';
import type { Invocation } from './command.js';
import type { ConnectionTarget } from './connection.js';
import { prefixRange } from './key-range.js';
import { createPrinter } from './output/printer.js';
import { write } from './output/write.js';

export interface KeyQuery {
  readonly key: Uint8Array;
  readonly revision?: number | undefined;
  /** True if the command reads `key` alone, and not as a prefix. */
  readonly isSingle?: boolean;
  /** The arguments to suggest if `key` names a Kubernetes kind, such as `pods` or `deploy/web`. */
  readonly forKind: readonly string[];
}

/** Prints nothing for a prefix that has keys. Failed requests are ignored, because the command reports its own. */
export async function explainNoKeys(
  client: EtcdClient,
  target: ConnectionTarget,
  { key, revision = 0, isSingle = false, forKind }: KeyQuery,
  invocation: Invocation,
  signal = invocation.io.signal,
): Promise<void> {
  const { io } = invocation;
  await ignoreFailure(signal, async () => {
    const range = { ...prefixRange(key), revision, countOnly: true, serializable: true };
    const { count } = key.length === 0 ? { count: 1 } : await client.kv.range(range, { signal });
    if (count > 0) {
      const keys = `${formatNumber(count)} ${count === 1 ? 'key begins' : 'keys begin'}`;
      return isSingle ? write(io.stderr, `${keys} with ${keyText(key)}: add --prefix\n`) : undefined;
    }
    const word = /^([a-z][a-z\d.]*)(?:\/[a-z\d.-]+)?$/iu.exec(Buffer.from(key).toString())?.[1];
    if (word !== undefined && (await findUnknownKinds(client, target, [word], signal)).length === 0) {
      const command = commandText(etcdscopeCommand(...forKind), target.commandFlags);
      return write(
        io.stderr,
        `no key begins with "${keyText(key)}"; for Kubernetes objects, use: ${command}\n`,
      );
    }
    return isSingle
      ? undefined
      : createPrinter(invocation).hint(
          `no key begins with "${keyText(key)}"${revision > 0 ? ` at rev ${formatNumber(revision)}` : ''}; etcdscope tree lists the keys\n`,
        );
  });
}

export function warnOfUnknownKinds(
  client: EtcdClient,
  target: ConnectionTarget,
  { flags, io }: Invocation,
  signal: AbortSignal,
): Promise<void> {
  return ignoreFailure(signal, async () => {
    const kinds = flags.get('kind');
    for (const kind of typeof kinds === 'string'
      ? await findUnknownKinds(client, target, kinds.split(','), signal)
      : []) {
      await write(
        io.stderr,
        `warning: the kind "${safeText(kind)}" was not found in this cluster; etcdscope du --by kind lists the kinds\n`,
      );
    }
  });
}

async function findUnknownKinds(
  client: EtcdClient,
  { registryRoot, openKeyring }: ConnectionTarget,
  words: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const root = await findObjectsRoot(client, likelyRoots(registryRoot), signal);
  const builtIn = new KindCatalog();
  const others = words.filter((word) => root === undefined || builtIn.find(word) === undefined);
  if (root === undefined || others.length === 0) {
    return others;
  }
  const catalog = await readCatalog(
    new EtcdObjects(createDecryptingClient(client, openKeyring), root),
    signal,
  );
  return others.filter((word) => catalog.find(word) === undefined);
}

const ignoreFailure = (signal: AbortSignal, work: () => Promise<void>): Promise<void> =>
  work().catch((error: unknown) =>
    error instanceof EtcdError || signal.aborted ? undefined : Promise.reject(error),
  );
