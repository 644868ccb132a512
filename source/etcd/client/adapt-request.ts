/** Adapts reads to servers that would refuse them, or silently read other keys than etcd does. */

import type { RangeRequest } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import type { Endpoint } from './api.js';
import type { Capabilities } from './capabilities.js';
import { EtcdError } from './errors.js';

interface Bounds {
  readonly key?: Uint8Array;
  readonly rangeEnd?: Uint8Array;
}

/** The last character of Unicode, as UTF-8. PostgreSQL accepts no other bytes in a bound. */
const lastCharacter = '\xf4\x8f\xbf\xbf';

/** @throws EtcdError `unimplemented` */
export function adaptRange(
  request: Partial<RangeRequest>,
  capabilities: Capabilities,
  endpoint: Endpoint,
): Partial<RangeRequest> {
  if (capabilities.ranges === 'bytes') {
    return capabilities.servesLocalReads ? request : { ...request, serializable: false };
  }
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision, sortTarget } = request;
  const isAscending = !sortTarget && (request.sortOrder ?? 0) <= 1;
  if (!isAscending || minModRevision || maxModRevision || minCreateRevision || maxCreateRevision) {
    const message = `get at ${endpoint} was refused: ${capabilities.name} neither sorts nor filters by revision, so leave out those flags.`;
    throw new EtcdError('unimplemented', message, 'sort or filter', endpoint);
  }
  // kine refuses a limit above 1 for a single key.
  const limit = request.rangeEnd?.length ? (request.limit ?? 0) : 0;
  const bounds = adaptBounds(request, capabilities, endpoint);
  return { ...request, ...bounds, limit, sortOrder: 0, serializable: false };
}

/** @throws EtcdError `unimplemented` */
export function adaptBounds(
  { key = new Uint8Array(), rangeEnd = new Uint8Array() }: Bounds,
  { name, ranges }: Capabilities,
  endpoint: Endpoint,
): Bounds {
  if (ranges === 'bytes' || rangeEnd.length === 0) {
    return {};
  }
  const [from, to] = [fromBytes(key), fromBytes(rangeEnd)];
  if (ranges === 'sql') {
    // SQL has no "to the end of the keys".
    return { key: toBytes(asText(from)), rangeEnd: toBytes(to === '\0' ? lastCharacter : asText(to)) };
  }
  if (ranges === 'none') {
    const message = `this release of ${name} at ${endpoint} cannot list keys reliably: upgrade k3s or k0s to one with kine 0.14 or newer.`;
    throw new EtcdError('unimplemented', message, 'no ranges', endpoint);
  }
  return {};
}

/** A store whose compaction is stuck has millions of revisions, and would run out of memory. @throws EtcdError */
export function checkReplay(
  startRevision: number,
  newestRevision: number,
  { name, replayRevisionsMax = Number.POSITIVE_INFINITY }: Capabilities,
  endpoint: Endpoint,
): void {
  const first = newestRevision - replayRevisionsMax;
  if (startRevision > 0 && startRevision < first) {
    const message = `watch at ${endpoint} was not sent, because ${name} would load over ${formatNumber(replayRevisionsMax)} revisions into memory at once: start well after revision ${formatNumber(first)}.`;
    throw new EtcdError('too-large', message, 'long replay', endpoint);
  }
}

/**
 * In a state.db that an older kine has created, the key's column is an INTEGER. SQLite then converts a bound such as `0`,
 * the end of `/`, to a number, which is less than any text. The text right before it selects the same keys.
 */
function asText(bound: ByteString): ByteString {
  const isNumber = /^\s*[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?\s*$/iu.test(bound);
  return isNumber
    ? bound.slice(0, -1) + String.fromCharCode(bound.charCodeAt(bound.length - 1) - 1) + lastCharacter
    : bound;
}

const compactionKey = 'compact_rev_key';

/**
 * kine stores the API server's `compact_rev_key` under a longer name, next to its own, and sends both under
 * the short name. A range then has that key twice, and the page after it has it again.
 * @param from the start of the range, or undefined if kine's own key is not among the keys
 * @returns a function that restores the long name. It must get the keys of one range in order
 */
export function createKeyRenamer(
  { ranges }: Capabilities,
  from?: Uint8Array,
): (kvs: readonly KeyValue[]) => void {
  let isOwnNext = from !== undefined && fromBytes(from) <= compactionKey;
  return (kvs) => {
    for (const kv of ranges === 'bytes' ? [] : kvs) {
      if (kv.key.length === compactionKey.length && fromBytes(kv.key) === compactionKey) {
        kv.key = isOwnNext ? kv.key : toBytes(`${compactionKey}_apiserver`);
        isOwnNext = false;
      }
    }
  };
}
