import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { KeyScope } from '../../keyspace/history/candidate-changes.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { searchRegistry } from '../../keyspace/search/find-registry.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import type { FlagSpec, Invocation } from '../shared/command.js';
import { type ConnectionRequest, type ConnectionTarget, withClient } from '../shared/connection.js';
import type { MomentReader } from '../shared/history/candidates.js';
import { findRevision, parseMomentFlags } from '../shared/moment-flags.js';
import { CommandPast } from '../shared/past.js';

export const registryFlag: FlagSpec = {
  name: 'etcd-prefix',
  type: 'string',
  placeholder: 'PREFIX',
  description: "the API server's --etcd-prefix, below which it stores its objects; detected by default",
};

export interface OpenObjects {
  /** The registry of a live cluster, or of the past that `--at` or `--rev` names. */
  readonly source: EtcdObjects;
  /** Continues past the compaction if a moment was named. */
  readonly client: EtcdClient;
  readonly target: ConnectionTarget;
  readonly past: CommandPast;
}

/**
 * Connects, finds the registry of Kubernetes in etcd, and runs `use`.
 * @param knownRoot where the objects are, for objects that are not in the registry
 */
export function withObjects(
  invocation: ConnectionRequest,
  use: (objects: OpenObjects) => Promise<number>,
  knownRoot?: ByteString,
  scope: KeyScope = {},
): Promise<number> {
  // A wrong moment is reported before a connection is made.
  parseMomentFlags(invocation.flags, invocation.io.now());
  return withClient({ canReadFile: true, ...invocation }, async (client, target) => {
    const objects = await openObjects(client, target, invocation, scope, knownRoot);
    return objects.past.run(() => use(objects));
  });
}

/** Finds the registry on a connection that is open. */
export async function openObjects(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
  scope: MomentReader,
  knownRoot?: ByteString,
): Promise<OpenObjects> {
  const { flags, io } = invocation;
  const revision =
    (await findRevision(parseMomentFlags(flags, io.now()), client, io, target, scope)) || undefined;
  const known = flags.has('etcd-prefix') ? undefined : knownRoot;
  const past = new CommandPast(client, target, io, revision !== undefined);
  const reader = revision === undefined ? client : past.client;
  const root = known ?? (await searchRoot(past.probes, target, revision, invocation));
  if (root === undefined) {
    throw new ExpectedError(noObjectsMessage);
  }
  return { source: new EtcdObjects(reader, root, revision), client: reader, target, past };
}

/** Like `withObjects`, for a command that shows objects: its `source` decrypts them. */
export function withDecryptedObjects(
  invocation: ConnectionRequest,
  use: (objects: OpenObjects) => Promise<number>,
  knownRoot?: ByteString,
  scope?: KeyScope,
): Promise<number> {
  const decrypt = (objects: OpenObjects): Promise<number> => {
    const { source, client, past } = objects;
    return use({ ...objects, source: new EtcdObjects(past.decrypt(client), source.root, source.revision) });
  };
  return withObjects(invocation, decrypt, knownRoot, scope);
}

export const noObjectsMessage =
  'no Kubernetes objects were found in this etcd; if it has some, give their prefix with --etcd-prefix';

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
