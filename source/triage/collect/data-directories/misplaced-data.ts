/** Finds the data of a member that has begun empty, because its data lies below or above its data directory. */

import type { EtcdClient } from '../../../etcd/client/api.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import { plainUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { isFarBelow } from '../../../etcd/identity/choose-side.js';
import { listNestedPlaces } from '../../../etcd/snapshots/nested-places.js';
import { findOlderData, type OlderClusterData } from '../../../etcd/snapshots/older-data.js';
import { type HostFiles, listNames, statFile } from '../../../host/host-files.js';
import { ageOfDataMaxMs } from '../../evidence/data-directories/earlier-data.js';
import { findRestoredData, readSample } from './restored-copies.js';

interface MisplacedSearch {
  readonly etcd: HostEtcd;
  readonly client: Pick<EtcdClient, 'kv'> | undefined;
  /** The revision and the peer URLs of the cluster that serves. */
  readonly revision: number;
  readonly peers: readonly string[];
  /** The time at which this cluster was last seen or accepted. */
  readonly knownAtMs: number | undefined;
  readonly nowMs: number;
}

/**
 * A directory counts if it has the same members, was written in the last week and not since the member began, and has a
 * history that the cluster does not continue. It is a leftover once the cluster is far ahead of it.
 */
export async function findMisplacedData(
  host: HostFiles,
  search: MisplacedSearch,
): Promise<OlderClusterData | undefined> {
  const { etcd, revision, peers, knownAtMs = 0, nowMs } = search;
  const begunAtMs = await findEmptyStart(host, etcd);
  if (
    etcd.dataDirectory === undefined ||
    begunAtMs === undefined ||
    begunAtMs < Math.max(knownAtMs, nowMs - ageOfDataMaxMs)
  ) {
    return undefined;
  }
  const places = await listNestedPlaces(host, etcd.dataDirectory);
  const isOfCluster = (urls: readonly string[]): boolean => urls.some((url) => peers.includes(plainUrl(url)));
  for (const data of await findOlderData(host, 1, { places, isOfCluster })) {
    const isRecent = data.writtenAtMs <= begunAtMs && nowMs - data.writtenAtMs < ageOfDataMaxMs;
    if (isRecent && !isFarBelow(data.revision, revision) && (await isLeftOut(host, data, search))) {
      return data;
    }
  }
  return undefined;
}

/** etcd keeps this many Raft snapshots, and then deletes the snapshot that a restore has written. */
const keptSnapshots = 5;

/** Returns the creation time of the member's data, unless it began with a restore, which writes a snapshot in term 1. */
async function findEmptyStart(host: HostFiles, { dataDirectory }: HostEtcd): Promise<number | undefined> {
  const snap = `${dataDirectory}/member/snap`;
  const snapshots = await listNames(host, snap, /\.snap$/u);
  if (snapshots.length >= keptSnapshots || snapshots.some((name) => name.startsWith('0000000000000001-'))) {
    return undefined;
  }
  // Not every file system has creation times. The directory `member` gets its last entry at the first start.
  const member = await statFile(host, `${dataDirectory}/member`).catch(() => undefined);
  return member && (member.birthtimeMs || member.mtimeMs);
}

/** A cluster that continues the data had its keys at its revision. A failed read proves nothing. */
async function isLeftOut(
  host: HostFiles,
  data: OlderClusterData,
  { client, revision }: MisplacedSearch,
): Promise<boolean> {
  if (data.revision > revision) {
    return true;
  }
  const sampled = await readSample(host, data);
  if (client === undefined || sampled.sample.size === 0) {
    return false;
  }
  const found = await captureResult(findRestoredData(client, [sampled], data.revision));
  return found.known && found.value === undefined;
}
