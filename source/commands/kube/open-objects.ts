import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { searchRegistry } from '../../keyspace/search/find-registry.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import type { FlagSpec, Invocation } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { findRevision, parseMomentFlags } from '../shared/moment-flags.js';
import { createPacedReads } from '../shared/paced-reads.js';

export const registryFlag: FlagSpec = {
  name: 'etcd-prefix',
  type: 'string',
  placeholder: 'PREFIX',
  description: 'the --etcd-prefix of the API server, under which it keeps its objects; detected by default',
};

export interface OpenObjects {
  /** The registry of a live cluster, or of the past that `--at` or `--rev` names. */
  readonly source: EtcdObjects;
  readonly client: EtcdClient;
  readonly target: ConnectionTarget;
}

/**
 * Connects, finds the registry of Kubernetes in etcd, and runs `use`.
 * @param knownRoot where the objects are, for those that are not in the registry
 */
export function withObjects<T>(
  invocation: Invocation,
  use: (objects: OpenObjects) => Promise<T>,
  knownRoot?: ByteString,
): Promise<T> {
  // A wrong moment is reported before a connection is made.
  parseMomentFlags(invocation.flags, invocation.io.now());
  return withClient(invocation, async (client, target) =>
    use(await openObjects(client, target, invocation, knownRoot)),
  );
}

/** Finds the registry on a connection that is open. */
export async function openObjects(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
  knownRoot?: ByteString,
): Promise<OpenObjects> {
  const { flags, io } = invocation;
  const revision = (await findRevision(parseMomentFlags(flags, io.now()), client, io, target)) || undefined;
  const known = flags.has('etcd-prefix') ? undefined : knownRoot;
  const root = known ?? (await findRoot(client, target, revision, invocation));
  return { source: new EtcdObjects(client, root, revision), client, target };
}

/** The same for a command that shows objects: its `source` decrypts them. */
export function withDecryptedObjects<T>(
  invocation: Invocation,
  use: (objects: OpenObjects) => Promise<T>,
  knownRoot?: ByteString,
): Promise<T> {
  const decrypt = ({ source: { root, revision }, client, target }: OpenObjects): Promise<T> => {
    const source = new EtcdObjects(createDecryptingClient(client, target.openKeyring), root, revision);
    return use({ source, client, target });
  };
  return withObjects(invocation, decrypt, knownRoot);
}

async function findRoot(
  client: EtcdClient,
  target: ConnectionTarget,
  revision: number | undefined,
  invocation: Invocation,
): Promise<ByteString> {
  const root = await searchRoot(client, target, revision, invocation);
  if (root === undefined) {
    throw new ExpectedError(
      'no Kubernetes objects were found in this etcd; if it has some, give their prefix with --etcd-prefix',
    );
  }
  return root;
}

/** Returns the prefix that `--etcd-prefix` names, or looks for the registry. Undefined when there is none. */
export async function searchRoot(
  client: EtcdClient,
  { registryRoot }: ConnectionTarget,
  revision: number | undefined,
  { flags, io }: Invocation,
): Promise<ByteString | undefined> {
  const typed = flags.get('etcd-prefix');
  return typeof typed === 'string'
    ? fromBytes(Buffer.from(typed.replace(/\/*$/u, '/')))
    : searchRegistry(client, createPacedReads(client, io), {
        likelyRoot: registryRoot,
        revision,
        signal: io.signal,
      });
}
