/** Serves the peer paths for members, versions, leases and hashes. */

import {
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseTimeToLiveResponse,
  ResponseHeader,
} from '../../../proto/generated/etcdserverpb.js';
import { LeaseInternalRequest, LeaseInternalResponse } from '../../../proto/generated/leasepb.js';
import { encodeMemberJson } from '../../formats/membership/member-json.js';
import { unstatedStorageVersion } from '../../formats/schema/storage-version.js';
import type { PeerRequest, PeerResponse } from '../../peers/types.js';
import { errorMessage } from '../../shared/error-message.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import { CompactedError, FutureRevisionError } from '../../storage/mvcc/errors.js';
import type { MvccStore } from '../../storage/mvcc/types.js';
import { RequestError } from '../errors.js';
import type { LeaseDetails } from '../member.js';

/** The requests that other members may send. They have checked the permissions of their clients. */
export interface RespondingMember {
  readonly version: string;
  readonly cluster: Cluster;
  readonly store: Pick<MvccStore, 'revision'>;
  isLeading(): boolean;
  /** @returns 0 when the lease does not exist */
  renewLease(id: bigint): Promise<number>;
  findLease(id: bigint, withKeys: boolean): Promise<LeaseDetails | undefined>;
  promoteMember(id: bigint): Promise<void>;
  hashKv(revision: number): Promise<{ hash: number; compactRevision: number; hashRevision: number }>;
  findDatabaseFormat(): Promise<string | undefined>;
}

/** The leader asks here for the format of a member's database, to send its own as it is. etcd has no such path. */
export const databaseFormatPath = '/etcdscope/database-format';

const notFound: PeerResponse = { status: 404, body: '404 page not found\n' };
const notPrimary = 'not a primary lessor\n';

/** Handles the requests of other members that are not Raft messages. */
export async function handlePeerRequest(
  member: RespondingMember,
  { method, path, body }: PeerRequest,
): Promise<PeerResponse> {
  const [, promoted] = /^\/members\/promote\/(\d+)$/.exec(path) ?? [];
  if (promoted !== undefined && method === 'POST') {
    return promote(member, BigInt(promoted));
  }
  switch (`${method} ${path}`) {
    case 'GET /members':
      return json(listMembers(member.cluster));
    case 'GET /version':
      return json(describeVersion(member));
    case 'GET /downgrade/enabled':
      return { status: 200, body: String(member.cluster.downgradeTarget !== undefined) };
    case 'POST /leases':
      return renewLease(member, LeaseKeepAliveRequest.decode(body).id);
    case 'POST /leases/internal':
      return findLease(member, LeaseInternalRequest.decode(body));
    case 'GET /members/hashkv':
      return hashKv(member, body);
    case `GET ${databaseFormatPath}`:
      return { status: 200, body: (await member.findDatabaseFormat()) ?? '' };
    default:
      return notFound;
  }
}

function json(text: string): PeerResponse {
  return { status: 200, type: 'application/json', body: `${text}\n` };
}

function listMembers(cluster: Cluster): string {
  return `[${cluster.members().map(encodeMemberJson).join(',')}]`;
}

function describeVersion({ version, cluster }: RespondingMember): string {
  return JSON.stringify({
    etcdserver: version,
    etcdcluster: cluster.version ?? 'not_decided',
    storage: cluster.storageVersion ?? unstatedStorageVersion,
  });
}

async function renewLease(member: RespondingMember, id: bigint): Promise<PeerResponse> {
  if (!member.isLeading()) {
    return { status: 400, body: notPrimary };
  }
  const ttl = await member.renewLease(id);
  return ttl === 0
    ? { status: 404, body: 'lease not found\n' }
    : {
        status: 200,
        type: 'application/protobuf',
        body: LeaseKeepAliveResponse.encode({ id, ttl }),
      };
}

async function findLease(
  member: RespondingMember,
  { leaseTimeToLiveRequest }: LeaseInternalRequest,
): Promise<PeerResponse> {
  if (!member.isLeading()) {
    return { status: 500, body: notPrimary };
  }
  const { id, keys } = leaseTimeToLiveRequest ?? { id: 0n, keys: false };
  const lease = await member.findLease(id, keys);
  if (lease === undefined) {
    return { status: 404, body: 'lease not found\n' };
  }
  const found = LeaseTimeToLiveResponse.create({
    // etcd panics when a response has no header.
    header: ResponseHeader.create(),
    id,
    ttl: lease.remainingTtlSeconds,
    grantedTTL: lease.grantedTtlSeconds,
    keys: [...lease.keys],
  });
  return {
    status: 200,
    type: 'application/protobuf',
    body: LeaseInternalResponse.encode({ leaseTimeToLiveResponse: found }),
  };
}

async function promote(member: RespondingMember, id: bigint): Promise<PeerResponse> {
  try {
    await member.promoteMember(id);
    return json(listMembers(member.cluster));
  } catch (error) {
    const failure = error instanceof RequestError ? error.failure : undefined;
    switch (failure) {
      case 'member-not-found':
        return { status: 404, body: 'membership: ID not found\n' };
      case 'member-not-learner':
        return { status: 412, body: 'membership: can only promote a learner member\n' };
      case 'learner-not-ready':
        return {
          status: 412,
          body: 'etcdserver: can only promote a learner member which is in sync with leader\n',
        };
      default:
        return { status: 500, body: `${errorMessage(error)}\n` };
    }
  }
}

async function hashKv(member: RespondingMember, body: Uint8Array): Promise<PeerResponse> {
  const [, digits] = /"revision":\s*(-?\d+)/.exec(Buffer.from(body).toString('latin1')) ?? [];
  const currentRevision = member.store.revision;
  try {
    const { hash, compactRevision, hashRevision } = await member.hashKv(Number(digits ?? 0));
    return json(
      JSON.stringify({
        header: { revision: currentRevision },
        hash,
        compact_revision: compactRevision,
        hash_revision: hashRevision,
      }),
    );
  } catch (error) {
    return { status: 400, body: `${describeHashFailure(error)}\n` };
  }
}

/** The texts by which etcd recognizes these failures. */
function describeHashFailure(error: unknown): string {
  if (error instanceof FutureRevisionError) {
    return 'mvcc: required revision is a future revision';
  }
  return error instanceof CompactedError ? 'mvcc: required revision has been compacted' : errorMessage(error);
}
