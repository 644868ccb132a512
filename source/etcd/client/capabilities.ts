import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** The features of the server behind a connection. Code asks for a capability, and never tests the name. */
export interface Capabilities {
  readonly name: string;
  /** False for a store that only has keys: no members, quota, alarms, WAL, snapshots, leases or users. It is only read. */
  readonly hasRaft: boolean;
  readonly listsMembers: boolean;
  /** False if a serializable read is refused, or comes from a cache. */
  readonly servesLocalReads: boolean;
  /** False if a progress request gets no response, or can harm the server. */
  readonly takesProgressRequests: boolean;
  /** The maximum number of past revisions that a watch may ask for, on a server that loads them all at once. */
  readonly replayRevisionsMax?: number;
  /** How a range is read: as bytes, by a comparison in SQL, only to the end of a directory, or not reliably. */
  readonly ranges: 'bytes' | 'sql' | 'directories' | 'none';
}

export const etcdCapabilities: Capabilities = {
  name: 'etcd',
  hasRaft: true,
  listsMembers: true,
  servesLocalReads: true,
  takesProgressRequests: true,
  ranges: 'bytes',
};

/** `etcd grpc-proxy` caches serializable reads until a write goes through the same proxy. */
export const proxyCapabilities: Capabilities = {
  ...etcdCapabilities,
  name: 'a gRPC proxy',
  listsMembers: false,
  servesLocalReads: false,
  takesProgressRequests: false,
};

/**
 * kine serves the part of etcd's API that Kubernetes uses, from a SQL database. It exits if a progress response overtakes
 * the first events of a new watch (kine: pkg/server/watch.go, "events for past revision"), and k3s with it.
 */
export const kineCapabilities: Capabilities = {
  name: 'kine',
  hasRaft: false,
  listsMembers: false,
  servesLocalReads: false,
  takesProgressRequests: false,
  replayRevisionsMax: 25_000,
  ranges: 'sql',
};

/** kine has no field for the bytes in use, and reports them as the size of the database. */
export const findBytesInUse = (
  status: { readonly dbSize: number; readonly dbSizeInUse: number | undefined },
  hasRaft: boolean,
): number | undefined => (hasRaft ? status.dbSizeInUse : status.dbSize);

/** Completes a sentence about something that needs `hasRaft`. */
export const describeLackOfRaft = ({ name }: Capabilities): string =>
  `is not available on ${name}, a SQL store that etcdscope only reads: change objects with kubectl, and back up or repair the store with the tools of its database`;

/**
 * @param what the subject of the refusal, such as `defrag`
 * @throws ExpectedError on a store without Raft. An unreachable server passes, because the caller reports that
 */
export async function requireRaft(
  client: { readCapabilities(options: { signal: AbortSignal | undefined }): Promise<Capabilities> },
  what: string,
  signal?: AbortSignal,
): Promise<void> {
  const capabilities = await client.readCapabilities({ signal }).catch(() => etcdCapabilities);
  refuseSqlStore(capabilities.hasRaft ? undefined : capabilities, what);
}

/** @param sqlStore the store that a probe or this host's files have shown, if any. @throws ExpectedError */
export function refuseSqlStore(sqlStore: object | undefined, what: string): void {
  if (sqlStore !== undefined) {
    throw new ExpectedError(`${what} ${describeLackOfRaft(kineCapabilities)}`);
  }
}
