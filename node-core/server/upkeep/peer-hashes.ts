import type { ClusterMember } from '../../formats/membership/member-json.js';
import type { PeerTransport } from '../../peers/types.js';
import { errorMessage } from '../../shared/error-message.js';
import { ExpectedError } from '../../shared/expected-error.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import type { Logger } from '../logger.js';

/** The hash of a member's keys at a revision, as HashKV computes it. */
export interface KeyHash {
  readonly hash: number;
  /** The revision up to which this member had compacted. Members with different ones cannot be compared. */
  readonly compactRevision: number;
}

export interface PeerHash {
  readonly id: bigint;
  /** Undefined when the member did not respond, or does not have that revision. */
  readonly found: (KeyHash & { readonly currentRevision: number }) | undefined;
}

export interface PeerHashesParts {
  readonly cluster: Cluster;
  readonly transport: Pick<PeerTransport, 'sendRequest' | 'identity'>;
  readonly timeoutMs: number;
  readonly logger: Logger;
}

/** Asks all other members for the hash of their keys at a revision. */
export function fetchPeerHashes(parts: PeerHashesParts, revision: number): Promise<PeerHash[]> {
  const others = parts.cluster.members().filter(({ id }) => id !== parts.transport.identity.memberId);
  return Promise.all(others.map((member) => fetchHash(parts, member, revision)));
}

async function fetchHash(
  { transport, timeoutMs, logger }: PeerHashesParts,
  { id, peerUrls }: ClusterMember,
  revision: number,
): Promise<PeerHash> {
  const body = Buffer.from(JSON.stringify({ revision }));
  for (const url of peerUrls) {
    try {
      const options = { method: 'GET', body, url, idleMs: timeoutMs } as const;
      const response = await transport.sendRequest(id, '/members/hashkv', options);
      if (response.status !== 200) {
        throw new ExpectedError(response.body.toString().trim());
      }
      return { id, found: parseHash(response.body.toString()) };
    } catch (error) {
      logger('warn', 'failed hash kv request', {
        'remote-peer-id': id.toString(16),
        'remote-peer-endpoint': url,
        'requested-revision': revision,
        error: errorMessage(error),
      });
    }
  }
  return { id, found: undefined };
}

/** etcd leaves out fields that are 0. The ids in the header are inexact, and not needed. */
function parseHash(text: string): NonNullable<PeerHash['found']> {
  const { header, hash, compact_revision: compactRevision } = JSON.parse(text);
  return {
    hash: Number(hash ?? 0),
    compactRevision: Number(compactRevision ?? 0),
    currentRevision: Number(header?.revision ?? 0),
  };
}
