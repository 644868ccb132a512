/** The keys that a user's grants cover together. etcd joins the ranges of all roles, for reading and writing apart. */

import type { Permission, Permission_Type } from '../../../proto/generated/authpb.js';
import {
  type ByteString,
  endOfKeys,
  fromBytes,
  keyAfter,
  prefixEnd,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import type { Grant } from './errors.js';
import { sanitizeText } from './sanitize-text.js';

/** The keys from `from` up to, but without, `to`. */
export interface KeySpan {
  readonly from: ByteString;
  readonly to: ByteString;
}

type Right = 'mayRead' | 'mayWrite';

/** Converts a range as etcd takes it. etcd has no empty key, so a range from the zero byte begins with the first key. */
export function spanOf({ key, rangeEnd }: Pick<Grant, 'key' | 'rangeEnd'>): KeySpan {
  const [from, end] = [fromBytes(key), fromBytes(rangeEnd)];
  if (end === '') {
    return { from, to: keyAfter(from) };
  }
  return { from: from === '\0' ? '' : from, to: end === '\0' ? endOfKeys : end };
}

/** The generated constants would load protobufjs before the inspector's first frame. The type checks this copy. */
export const permissionType: typeof Permission_Type = { READ: 0, WRITE: 1, READWRITE: 2 };

export function toGrant({ permType, key, rangeEnd }: Permission): Grant {
  const { from, to } = spanOf({ key, rangeEnd });
  return {
    key,
    rangeEnd,
    prefix: to === prefixEnd(from) ? toBytes(from) : undefined,
    mayRead: permType !== permissionType.WRITE,
    mayWrite: permType !== permissionType.READ,
  };
}

/** Returns the spans with this right in key order. They neither overlap nor touch. */
export function joinGrants(grants: readonly Grant[], right: Right): readonly KeySpan[] {
  const spans = grants.filter((grant) => grant[right]).map(spanOf);
  const joined: KeySpan[] = [];
  for (const span of spans.sort((one, other) => (one.from < other.from ? -1 : 1))) {
    const last = joined.at(-1);
    if (last === undefined || last.to < span.from) {
      joined.push(span);
    } else if (last.to < span.to) {
      joined[joined.length - 1] = { from: last.from, to: span.to };
    }
  }
  return joined.filter(({ from, to }) => from < to);
}

/** Returns the parts of `spans` that are inside `wanted`. */
export function clipSpans(spans: readonly KeySpan[], wanted: KeySpan): readonly KeySpan[] {
  return spans
    .map((span) => ({
      from: (span.from > wanted.from ? span : wanted).from,
      to: (span.to < wanted.to ? span : wanted).to,
    }))
    .filter(({ from, to }) => from < to);
}

/** True when the user has the right for the key, or for all keys of the range. */
export function isGranted(
  grants: readonly Grant[],
  right: Right,
  key: Uint8Array,
  rangeEnd: Uint8Array = new Uint8Array(),
): boolean {
  const wanted = spanOf({ key, rangeEnd });
  return joinGrants(grants, right).some(({ from, to }) => from <= wanted.from && wanted.to <= to);
}

/** A change also needs the permission to read, because it first checks that the key has not changed. */
export function mayChange(grants: readonly Grant[], key: Uint8Array): boolean {
  return isGranted(grants, 'mayRead', key) && isGranted(grants, 'mayWrite', key);
}

const namedMax = 3;

/** `ann may read /app/…, and write nothing`, as one sentence. */
export function describeGrants(user: string, grants: readonly Grant[]): string {
  const read = describeSpans(joinGrants(grants, 'mayRead'));
  const written = describeSpans(joinGrants(grants, 'mayWrite'));
  const may = read === written ? `read and write ${read}` : `read ${read}, and write ${written}`;
  return `${sanitizeText(user)} may ${may}.`;
}

/** `/app/… and the key /b`. */
export function describeSpans(spans: readonly KeySpan[]): string {
  if (spans.length === 0) {
    return 'nothing';
  }
  const places = spans.slice(0, namedMax).map(describeSpan);
  const more = spans.length - places.length;
  return [...places, ...(more > 0 ? [`${more} more ${more === 1 ? 'place' : 'places'}`] : [])].join(' and ');
}

/** `/app/…`, `the key /app/a` or `everything`. */
export function describeSpan({ from, to }: KeySpan): string {
  const formatKey = (key: ByteString) => keyText(toBytes(key));
  if (to === prefixEnd(from)) {
    return from === '' ? 'everything' : `${formatKey(from)}…`;
  }
  if (to === keyAfter(from)) {
    return `the key ${formatKey(from)}`;
  }
  if (to === endOfKeys) {
    return `the keys from ${formatKey(from)} on`;
  }
  return from === ''
    ? `the keys before ${formatKey(to)}`
    : `the keys from ${formatKey(from)} to ${formatKey(to)}`;
}
