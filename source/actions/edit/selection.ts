import {
  type ByteString,
  endOfKeys,
  keyAfter,
  prefixEnd,
  sharedLength,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { suggestHex } from '../../base/text/escape-hint.js';
import { formatCount } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { KeySelection } from '../plans/undoable.js';

/** Several keys and prefixes. It has no `from` and `to`, so that no caller can reach the keys between its parts. */
export interface MarkedKeys {
  readonly kind: 'marked';
  /** In byte order. They do not overlap. */
  readonly parts: readonly KeySelection[];
}

export type KeySet = KeySelection | MarkedKeys;

export const listParts = (keys: KeySet): readonly KeySelection[] =>
  keys.kind === 'marked' ? keys.parts : [keys];

/** @param marks keys and prefixes. A mark inside another mark is dropped */
export function selectMarked(marks: readonly KeySelection[]): MarkedKeys {
  const compare = (one: ByteString, other: ByteString): number => Number(one > other) - Number(one < other);
  const parts: KeySelection[] = [];
  for (const mark of marks.toSorted(
    (one, other) => compare(one.from, other.from) || compare(other.to, one.to),
  )) {
    if (mark.to > (parts.at(-1)?.to ?? '')) {
      parts.push(mark);
    }
  }
  return { kind: 'marked', parts };
}

export const selectKey = (key: ByteString): KeySelection => ({ kind: 'key', from: key, to: keyAfter(key) });

export const selectPrefix = (prefix: ByteString): KeySelection => ({
  kind: 'prefix',
  from: prefix,
  to: prefixEnd(prefix),
});

/** True for the start of a prefix or a range as an unset variable leaves it, such as `$DIR`, `/$DIR/` or etcd's `\0`. */
export const namesNothing = (start: ByteString): boolean => /^[/\0 \t\r\n]*$/u.test(start);

export const isSelected = ({ from, to }: KeySelection, key: ByteString): boolean => key >= from && key < to;

/** The longest prefix that all keys of the selection have. */
export const findSharedPrefix = ({ kind, from, to }: KeySelection): ByteString =>
  kind === 'range' ? from.slice(0, sharedLength(from, to)) : from;

export const nameKey = (key: ByteString): string => keyText(toBytes(key));

/** Returns the words that follow a count of keys, such as `with the prefix /app/`. */
export function describeSelection(keys: KeySet): string {
  if (keys.kind === 'marked') {
    return `in ${formatCount(keys.parts.length, 'marked row')}`;
  }
  const { kind, from, to } = keys;
  if (from === '' && to === endOfKeys) {
    return 'in the whole cluster';
  }
  if (kind === 'range') {
    return `from ${nameKey(from)} ${to === endOfKeys ? 'to the last key' : `to before ${nameKey(to)}`}`;
  }
  return `${kind === 'key' ? 'named' : 'with the prefix'} ${nameKey(from)}`;
}

export const describeMissing = (selection: KeySet): string =>
  `there is no key ${describeSelection(selection)}${selection.kind === 'range' || selection.kind === 'marked' ? '' : suggestHex(toBytes(selection.from))}`;

export const listPrefixFlag = ({ kind }: KeySelection): readonly string[] =>
  kind === 'key' ? [] : ['--prefix'];

export const listBypassFlag = (isKubernetes: boolean): readonly string[] =>
  isKubernetes ? ['--bypass-kubernetes'] : [];
