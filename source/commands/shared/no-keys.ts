/** Says on stderr why a command finds no keys, so that a wrong guess does not look like an empty cluster. */

import { fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError, isTransient } from '../../etcd/client/errors.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import { findObjectsRoot } from '../../kubernetes/objects/find-root.js';
import { guessKeys } from '../../kubernetes/objects/guess-keys.js';
import { readCatalog } from '../../kubernetes/objects/read-catalog.js';
import { commandText } from '../../messages/command-text.js';
import { message } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { onExamined } from '../../messages/typed-command.js';
import type { Invocation } from './command.js';
import type { ConnectionTarget } from './connection.js';
import { type KeyRange, prefixRange } from './key-range.js';
import { writeHint } from './output/hint.js';
import { createPrinter } from './output/printer.js';

export interface KeyQuery {
  readonly key: Uint8Array;
  readonly revision?: number | undefined;
  /** True if the command reads `key` alone, and not as a prefix. */
  readonly isSingle?: boolean;
  /** The arguments to suggest if `key` names a Kubernetes kind, such as `pods` or `deploy/web`. */
  readonly forKind?: readonly string[] | undefined;
}

/** Prints nothing for a prefix that has keys. Failed requests are ignored, because the command reports its own. */
export async function explainNoKeys(
  client: EtcdClient,
  target: ConnectionTarget,
  query: KeyQuery,
  invocation: Invocation,
  signal = invocation.io.signal,
): Promise<void> {
  const { key, revision = 0, isSingle = false } = query;
  const { io } = invocation;
  await ignoreFailure(signal, async () => {
    const range = { ...prefixRange(key), revision, countOnly: true, serializable: true };
    const { count } = key.length === 0 ? { count: 1 } : await client.kv.range(range, { signal });
    if (count > 0) {
      const keys = `${formatNumber(count)} ${count === 1 ? 'key begins' : 'keys begin'}`;
      return isSingle ? writeHint(io, `${keys} with ${keyText(key)}: add --prefix\n`) : undefined;
    }
    return (await suggestPath(client, target, query, invocation, signal)) || isSingle
      ? undefined
      : createPrinter(invocation).hint(
          `no key begins with "${keyText(key)}"${revision > 0 ? ` at rev ${formatNumber(revision)}` : ''}; ${renderText(onExamined('tree'), target.commandFlags)} lists the keys\n`,
        );
  });
}

/**
 * Suggests the right key for a wrong path to a Kubernetes object, such as `/registry/nodes/cp1` or `deploy/web`.
 * A key that cannot be such a path costs no request.
 * @returns true if it has printed a suggestion
 */
export async function explainWrongPath(
  client: EtcdClient,
  target: ConnectionTarget,
  query: KeyQuery,
  invocation: Invocation,
): Promise<boolean> {
  const { key, isSingle } = query;
  const { signal } = invocation.io;
  const text = fromBytes(key);
  if (!(likelyRoots(target.registryRoot).some((root) => text.startsWith(root)) || /^[a-z]/iu.test(text))) {
    return false;
  }
  const range = { ...(isSingle ? { key } : prefixRange(key)), countOnly: true, serializable: true };
  const explain = async () =>
    (await client.kv.range(range, { signal })).count === 0 &&
    suggestPath(client, target, query, invocation, signal);
  return (await ignoreFailure(signal, explain)) === true;
}

/**
 * True if `word` is a built-in kind such as `pods` or `deploy/web`, unless etcd has keys that begin with it or lie in
 * `otherRanges`, or holds no Kubernetes. Undefined if etcd did not respond.
 */
export async function namesKubernetesKind(
  client: EtcdClient,
  target: ConnectionTarget,
  word: string,
  otherRanges: readonly KeyRange[],
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const isEmpty = async (range: KeyRange) =>
    (await client.kv.range({ ...range, countOnly: true, serializable: true }, { signal })).count === 0;
  const check = async () =>
    new KindCatalog().find(/^([a-z.]+)(?:\/[^/]+)?$/u.exec(word)?.[1] ?? '') !== undefined &&
    (await Promise.all([prefixRange(Buffer.from(word)), ...otherRanges].map(isEmpty))).every(Boolean) &&
    (await openRegistry(client, target, signal)) !== undefined;
  return check().catch((error: unknown) => {
    if (!(error instanceof EtcdError)) {
      throw error;
    }
    return isTransient(error) ? undefined : false;
  });
}

async function suggestPath(
  client: EtcdClient,
  target: ConnectionTarget,
  { key, isSingle = false, forKind }: KeyQuery,
  { io }: Invocation,
  signal: AbortSignal,
): Promise<boolean> {
  const source = await openRegistry(client, target, signal);
  if (source === undefined) {
    return false;
  }
  const keys = await guessKeys(client, source, fromBytes(key), isSingle, signal);
  const isName = keys.length > 0 && /^[a-z][a-z\d.]*(?:\/[a-z\d.-]+)?$/iu.test(fromBytes(key));
  const advice =
    isName && forKind !== undefined
      ? `for Kubernetes objects, use: ${commandText(onExamined(...forKind), target.commandFlags)}`
      : `did you mean ${keys.map((each) => keyText(toBytes(each))).join(' or ')}?`;
  const problem = isSingle && !isName ? 'there is no key' : 'no key begins with';
  await writeHint(io, keys.length === 0 ? '' : `${problem} "${keyText(key)}"; ${advice}\n`);
  return keys.length > 0;
}

async function openRegistry(
  client: EtcdClient,
  { registryRoot, openKeyring }: ConnectionTarget,
  signal: AbortSignal,
): Promise<EtcdObjects | undefined> {
  const root = await findObjectsRoot(client, likelyRoots(registryRoot), signal);
  return root === undefined ? undefined : new EtcdObjects(createDecryptingClient(client, openKeyring), root);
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
      await writeHint(
        io,
        message`warning: the kind "${safeText(kind)}" was not found in this cluster; ${onExamined('du', '--by', 'kind')} lists the kinds\n`,
      );
    }
  });
}

async function findUnknownKinds(
  client: EtcdClient,
  target: ConnectionTarget,
  words: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const source = await openRegistry(client, target, signal);
  const builtIn = new KindCatalog();
  const others = words.filter((word) => source === undefined || builtIn.find(word) === undefined);
  if (source === undefined || others.length === 0) {
    return others;
  }
  const catalog = await readCatalog(source, signal);
  return others.filter((word) => catalog.find(word) === undefined);
}

const ignoreFailure = <T>(signal: AbortSignal, work: () => Promise<T>): Promise<T | undefined> =>
  work().catch((error: unknown) =>
    error instanceof EtcdError || signal.aborted ? undefined : Promise.reject(error),
  );
