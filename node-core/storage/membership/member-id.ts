import { createHash } from 'node:crypto';

/** The first eight bytes of a SHA-1 hash, as in etcd. */
function idFromHash(data: Uint8Array | string): bigint {
  return createHash('sha1').update(data).digest().readBigUInt64BE(0);
}

/** The id that etcd gives to an initial member. It depends on the sorted peer URLs and the cluster token. */
export function bootstrapMemberId(peerUrls: readonly string[], clusterToken: string): bigint {
  return idFromHash([...peerUrls].sort().join('') + clusterToken);
}

/** The id that etcd gives to a member that is added later. It depends on the time, so that no id comes twice. */
export function addedMemberId(peerUrls: readonly string[], unixSeconds: number): bigint {
  return idFromHash([...peerUrls].sort().join('') + unixSeconds);
}

/** The id that etcd gives to a cluster. It depends on the sorted ids of the initial members. */
export function bootstrapClusterId(memberIds: readonly bigint[]): bigint {
  const sorted = [...memberIds].sort((a, b) => (a < b ? -1 : 1));
  const bytes = Buffer.alloc(8 * sorted.length);
  sorted.forEach((id, position) => {
    bytes.writeBigUInt64BE(id, 8 * position);
  });
  return idFromHash(bytes);
}

/**
 * Formats an id as etcd prints it, and as the `members` bucket uses it: hexadecimal, without leading zeros.
 */
export function formatId(id: bigint): string {
  return id.toString(16);
}
