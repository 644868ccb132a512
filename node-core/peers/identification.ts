import type { IncomingHttpHeaders } from 'node:http';
import { compareVersions } from '../shared/etcd-version.js';

/** How a member introduces itself to the others. */
export interface PeerIdentity {
  readonly memberId: bigint;
  readonly clusterId: bigint;
  /** The version of etcd that this member is compatible with, such as `3.6.0`. */
  readonly version: string;
  /** The peer URLs that this member advertises. */
  readonly peerUrls: readonly string[];
  /** Names the data with which the cluster began. Members that name different data do not talk. */
  readonly origin?: string | undefined;
}

/**
 * The oldest version whose members can talk to this one. etcd 3.4 panics when another member publishes its
 * name as later versions do.
 */
export const oldestVersion = '3.5.0';
/** etcd's assumption about a member that does not name its version. */
const versionWithoutHeader = '2.0.0';

export const clusterIdHeader = 'X-Etcd-Cluster-ID';
const serverVersionHeader = 'X-Server-Version';
/** Only this server sends it. */
export const originHeader = 'X-Etcdscope-Origin';

/** The headers of each request between members. */
export function requestHeaders({ memberId, clusterId, version, peerUrls, origin }: PeerIdentity) {
  return {
    'X-Server-From': memberId.toString(16),
    [serverVersionHeader]: version,
    'X-Min-Cluster-Version': oldestVersion,
    [clusterIdHeader]: clusterId.toString(16),
    'X-PeerURLs': peerUrls.join(','),
    ...nameOrigin(origin),
  };
}

/** The headers of each response between members. A real etcd takes no stream without the version. */
export function replyHeaders({ clusterId, version, origin }: PeerIdentity) {
  return {
    [clusterIdHeader]: clusterId.toString(16),
    [serverVersionHeader]: version,
    ...nameOrigin(origin),
  };
}

const nameOrigin = (origin: string | undefined): Record<string, string> =>
  origin === undefined ? {} : { [originHeader]: origin };

/** Returns etcd's reason to refuse a request by its headers, or undefined if it may pass. */
export function findMismatch(identity: PeerIdentity, headers: IncomingHttpHeaders): string | undefined {
  const version = textHeader(headers, serverVersionHeader) ?? versionWithoutHeader;
  const least = textHeader(headers, 'X-Min-Cluster-Version') ?? versionWithoutHeader;
  const isCompatible =
    compareVersions(version, oldestVersion) >= 0 && compareVersions(least, identity.version) <= 0;
  if (!isCompatible) {
    return 'incompatible version';
  }
  if (textHeader(headers, clusterIdHeader) !== identity.clusterId.toString(16)) {
    return 'cluster ID mismatch';
  }
  return hasOtherData(identity, headers) ? 'data origin mismatch' : undefined;
}

/** Returns whether the headers come from a member of another cluster, or of a cluster that began with other data. */
export function hasOtherData({ clusterId, origin }: PeerIdentity, headers: IncomingHttpHeaders): boolean {
  const theirCluster = textHeader(headers, clusterIdHeader);
  const theirOrigin = textHeader(headers, originHeader);
  return (
    (theirCluster !== undefined && theirCluster !== clusterId.toString(16)) ||
    (theirOrigin !== undefined && origin !== undefined && theirOrigin !== origin)
  );
}

export function textHeader(headers: IncomingHttpHeaders, name: string): string | undefined {
  const value = headers[name.toLowerCase()];
  return typeof value === 'string' ? value : undefined;
}
