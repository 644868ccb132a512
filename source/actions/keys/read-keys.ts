import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { KeyScan, type ScannedKey, type ScanStart, toScannedKey } from '../../etcd/ranges/key-scan.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import type { ObservePorts } from '../../triage/probe.js';
import { type KeySet, listParts } from '../edit/selection.js';

/** The I/O of an action on many keys. The client delivers stored bytes. */
export interface KeysPorts extends ObservePorts {
  readonly reads: ListingPorts;
  /** The likely roots of a Kubernetes registry. */
  readonly registryRoots: readonly ByteString[];
  pause(ms: number): Promise<void>;
  /** Repeats a read through an outage. Missing before the confirmation, when a failure costs nothing. */
  readonly retry?: <T>(read: () => Promise<T>) => Promise<T>;
  /** Returns the end of this host's audit log. */
  readAuditLog(): Promise<string>;
  /** Reports the reading before a plan. */
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** Counts the selected keys with a quorum. @param revision 0 for the newest, which the result names */
export async function countSelected(
  { kv }: Pick<EtcdClient, 'kv'>,
  keys: KeySet,
  signal: AbortSignal | undefined,
  revision = 0,
): Promise<{ readonly count: number; readonly revision: number }> {
  let sum = { count: 0, revision };
  for (const { from, to } of listParts(keys)) {
    const request = {
      key: rangeStart(from),
      rangeEnd: rangeEnd(to),
      countOnly: true,
      revision: sum.revision,
    };
    const { count, header } = await kv.range(request, { signal });
    sum = { count: sum.count + count, revision: sum.revision || (header?.revision ?? 0) };
  }
  return sum;
}

type SelectedStart = Pick<ScanStart, 'revision' | 'isPast' | 'withValues'>;

/** Reads the selected keys in pages, as views into their responses. */
export async function* scanSelectedPages(
  { reads, signal }: Pick<KeysPorts, 'reads' | 'signal'>,
  keys: KeySet,
  start: SelectedStart,
): AsyncGenerator<readonly KeyValue[]> {
  for (const { from, to } of listParts(keys)) {
    const scan = new KeyScan({ ...start, prefix: '', from, to }, reads);
    while (!scan.done) {
      yield await scan.nextPage(signal);
    }
  }
}

/** Reads the selected keys for a change. No stream is used, because it would stay open while a slow caller writes. */
export async function* scanSelected(
  { reads, signal }: Pick<KeysPorts, 'reads' | 'signal'>,
  keys: KeySet,
  start: SelectedStart,
): AsyncGenerator<readonly ScannedKey[]> {
  for await (const page of scanSelectedPages(
    { reads: { ...reads, stream: undefined }, signal },
    keys,
    start,
  )) {
    yield page.map((kv) => toScannedKey(kv, start.withValues));
  }
}
