/** Reads the time of revisions from Kubernetes' Leases and Events, because etcd stores no times. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { secondMs } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { CallOptions, EtcdClient } from '../../etcd/client/api.js';
import { ignoreDenied } from '../../etcd/client/read-failure.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { explainEncryption } from '../../kubernetes/codec/explain-unreadable.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { textAt } from '../../kubernetes/codec/tree.js';
import { isCreation } from './is-creation.js';
import { UnknownPastError } from './log/past-errors.js';
import type { RevisionClock, RevisionSample } from './revision-clock.js';

type Reading = Pick<EtcdClient, 'kv'>;

/**
 * Directories of Kubernetes Leases. Controllers and nodes renew their Leases every few seconds, as long as
 * the cluster runs.
 */
const leaseDirectories: readonly ByteString[] = ['leases/kube-system/', 'leases/kube-node-lease/'];

/** The largest number of Leases and of Events that are read. */
const leasesMax = 16;
const eventsMax = 100;

/** Returns nothing for a directory that this user may not read. */
async function readFirstKeys(
  { kv }: Reading,
  directory: ByteString,
  limit: number,
  options: CallOptions,
): Promise<readonly KeyValue[]> {
  const request = {
    key: rangeStart(directory),
    rangeEnd: rangeEnd(prefixEnd(directory)),
    limit,
    serializable: true,
  };
  return (await kv.range(request, options).catch(ignoreDenied))?.kvs ?? [];
}

const timeFields = selectFields(['spec.renewTime', 'metadata.creationTimestamp']);

function parseTime({ value }: KeyValue, ...path: readonly string[]): number | undefined {
  const described = describeValue(value, timeFields);
  const atMs = described.kind === 'object' ? Date.parse(textAt(described.tree, ...path)) : Number.NaN;
  return Number.isNaN(atMs) ? undefined : atMs;
}

export const parseRenewTime = (kv: KeyValue): number | undefined => parseTime(kv, 'spec', 'renewTime');

/**
 * Finds the Kubernetes Lease that was renewed most often, in the first registry that has any. Its renewals
 * show the time of revisions. Returns its key, or undefined when there is none.
 */
export async function findLeaseClock(
  client: Reading,
  roots: readonly ByteString[],
  options: CallOptions,
): Promise<ByteString | undefined> {
  for (const root of roots) {
    for (const directory of leaseDirectories) {
      const leases = await readFirstKeys(client, `${root}${directory}`, leasesMax, options);
      const [best] = leases
        .filter((kv) => !isCreation(kv) && parseRenewTime(kv) !== undefined)
        .toSorted((one, other) => other.version - one.version || other.modRevision - one.modRevision);
      if (best !== undefined) {
        return fromBytes(best.key);
      }
    }
  }
  return undefined;
}

/** Says why the Leases show no time if they are encrypted, as the end of a sentence that begins with `they are`. */
export async function explainEncryptedLeases(
  client: Reading,
  roots: readonly ByteString[],
  options: CallOptions,
): Promise<string | undefined> {
  for (const directory of roots.flatMap((root) => leaseDirectories.map((each) => root + each))) {
    const [lease] = await readFirstKeys(client, directory, 1, options);
    const value = lease && describeValue(lease.value);
    if (value?.kind === 'encrypted') {
      return safeText(explainEncryption(value));
    }
  }
  return undefined;
}

/**
 * Reads the last renewal of a Lease as of a revision. Undefined when the Lease did not exist then, or its
 * value is not known. Rejects when the revision is compacted.
 */
export async function readLeaseTick(
  { kv }: Reading,
  key: ByteString,
  revision: number,
  options: CallOptions,
): Promise<RevisionSample | undefined> {
  const request = { key: toBytes(key), revision, serializable: true };
  const [lease] = (await kv.range(request, options).catch(ignoreUnknown))?.kvs ?? [];
  const atMs = lease === undefined ? undefined : parseRenewTime(lease);
  return lease === undefined || atMs === undefined ? undefined : { revision: lease.modRevision, atMs };
}

function ignoreUnknown(error: unknown): undefined {
  if (!(error instanceof UnknownPastError)) {
    throw error;
  }
}

/** Objects name their times in whole seconds, so a write in the second of the wanted time may be on either side of it. */
export const isSameSecond = ({ atMs }: Pick<RevisionSample, 'atMs'>, wantedMs: number): boolean =>
  atMs % secondMs === 0 && atMs <= wantedMs && wantedMs < atMs + secondMs;

/**
 * Reads the creation time and the revision of some Kubernetes Events. They are the clock when there is no
 * Lease.
 */
export async function readEventSamples(
  client: Reading,
  roots: readonly ByteString[],
  options: CallOptions,
): Promise<RevisionClock> {
  const samples: RevisionSample[] = [];
  for (const root of roots) {
    for (const kv of await readFirstKeys(client, `${root}events/`, eventsMax, options)) {
      const atMs = parseTime(kv, 'metadata', 'creationTimestamp');
      if (atMs !== undefined) {
        samples.push({ revision: kv.createRevision, atMs });
      }
    }
  }
  return samples.toSorted((one, other) => one.revision - other.revision);
}
