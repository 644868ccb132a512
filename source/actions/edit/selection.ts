import {
  type ByteString,
  endOfKeys,
  keyAfter,
  prefixEnd,
  sharedLength,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { suggestHex } from '../../base/text/escape-hint.js';
import { keyText } from '../../base/text/safe-text.js';

/** The keys in [from, to), and how the operator has named them. */
export interface KeySelection {
  readonly kind: 'key' | 'prefix' | 'range';
  readonly from: ByteString;
  readonly to: ByteString;
}

export const selectKey = (key: ByteString): KeySelection => ({ kind: 'key', from: key, to: keyAfter(key) });

export const selectPrefix = (prefix: ByteString): KeySelection => ({
  kind: 'prefix',
  from: prefix,
  to: prefixEnd(prefix),
});

export const isSelected = ({ from, to }: KeySelection, key: ByteString): boolean => key >= from && key < to;

/** The longest prefix that all keys of the selection have. */
export const findSharedPrefix = ({ kind, from, to }: KeySelection): ByteString =>
  kind === 'range' ? from.slice(0, sharedLength(from, to)) : from;

export const nameKey = (key: ByteString): string => keyText(toBytes(key));

/** Returns safe text that follows a count of keys, such as `with the prefix /app/`. */
export function describeSelection({ kind, from, to }: KeySelection): string {
  if (from === '' && to === endOfKeys) {
    return 'in the whole cluster';
  }
  if (kind === 'range') {
    return `from ${nameKey(from)} ${to === endOfKeys ? 'to the last key' : `to before ${nameKey(to)}`}`;
  }
  return `${kind === 'key' ? 'named' : 'with the prefix'} ${nameKey(from)}`;
}

export const describeMissing = (selection: KeySelection): string =>
  `there is no key ${describeSelection(selection)}${selection.kind === 'range' ? '' : suggestHex(toBytes(selection.from))}`;

export const listPrefixFlag = ({ kind }: KeySelection): readonly string[] =>
  kind === 'key' ? [] : ['--prefix'];

export const listBypassFlag = (isKubernetes: boolean): readonly string[] =>
  isKubernetes ? ['--bypass-kubernetes'] : [];
