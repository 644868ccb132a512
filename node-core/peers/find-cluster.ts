/** Finds the cluster that already runs at the peer URLs, and this member's id in it. */

import { type ClusterMember, decodeMemberJson } from '../formats/membership/member-json.js';
import { errorMessage } from '../shared/error-message.js';
import { compareVersions } from '../shared/etcd-version.js';
import { ExpectedError } from '../shared/expected-error.js';
import { parseHexId } from '../shared/hex-id.js';
import { clusterIdHeader, oldestVersion, originHeader, textHeader } from './identification.js';
import { parseMemberVersions } from './member-versions.js';
import { exchange, type PeerClient } from './peer-client.js';

/** A running cluster, as one of its members describes it. */
export interface FoundCluster {
  readonly id: bigint;
  readonly members: readonly ClusterMember[];
  /** The cluster's version, such as `3.6.0`. Undefined while it has none. */
  readonly version: string | undefined;
  /** Names the data with which the cluster began. A real etcd does not know it. */
  readonly origin: string | undefined;
}

/** This member cannot found or join the cluster that its settings name. The message is for the operator. */
export class JoinError extends ExpectedError {
  override readonly name = 'JoinError';
}

const responseTimeoutMs = 2_000;

/** Asks the URLs for a running cluster, one after the other. @returns undefined when none responds */
export async function findCluster(
  client: PeerClient,
  urls: readonly string[],
): Promise<FoundCluster | undefined> {
  for (const url of urls) {
    try {
      const { status, headers, body } = await get(client, url, '/members');
      const id = parseHexId(textHeader(headers, clusterIdHeader) ?? '');
      if (status === 200 && id !== undefined) {
        const versions = parseMemberVersions((await get(client, url, '/version')).body);
        const members = parseMembers(body.toString());
        return { id, members, version: versions.cluster, origin: textHeader(headers, originHeader) };
      }
    } catch {
      // The next URL may respond.
    }
  }
  return undefined;
}

/**
 * Finds this member in the cluster that it joins.
 * @param source the flag that the settings come from
 * @throws JoinError when the settings do not fit the cluster
 */
export function findOwnId(
  cluster: FoundCluster,
  settings: ReadonlyMap<string, readonly string[]>,
  name: string,
  ownVersion: string,
  source: string,
): bigint {
  const { members, version } = cluster;
  if (version === undefined) {
    throw new JoinError('the running cluster has not decided its version yet: retry in a few seconds');
  }
  if (compareVersions(version, oldestVersion) < 0 || compareVersions(version, ownVersion) > 0) {
    throw new JoinError(
      `the running cluster has version ${version}, and this member can join ${oldestVersion} to ${ownVersion}`,
    );
  }
  if (members.length !== settings.size) {
    throw new JoinError(
      `${source} names ${settings.size} members, and the running cluster has ${members.length}: first run \`etcdctl member add\` with the --endpoints of a running member, and copy its output`,
    );
  }
  const idOf = (urls: readonly string[]) =>
    members.find(({ peerUrls }) => [...peerUrls].sort().join() === [...urls].sort().join())?.id;
  for (const [other, urls] of settings) {
    if (idOf(urls) === undefined) {
      throw new JoinError(
        `${source} gives ${other} the URL ${urls.join()}, which no member of the running cluster has`,
      );
    }
  }
  const id = idOf(settings.get(name) ?? []);
  if (id === undefined) {
    throw new JoinError(`${source} does not name ${name}`);
  }
  return id;
}

function get(client: PeerClient, url: string, path: string) {
  return exchange(client.request(url, path, { idleMs: responseTimeoutMs }));
}

/** The array's members are objects without nested ones, and ids are 64-bit numbers. */
function parseMembers(text: string): ClusterMember[] {
  try {
    return (text.match(/\{[^{}]*\}/g) ?? []).map(decodeMemberJson);
  } catch (error) {
    throw new JoinError(`a member list cannot be read: ${errorMessage(error)}`);
  }
}
