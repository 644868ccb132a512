import { type ByteString, commonPrefixLength, toBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import type { RevisionRange } from './timeline.js';

export const formatKey = (key: ByteString): string => keyText(toBytes(key));

export const findCommonPrefix = (one: ByteString, other: ByteString): ByteString =>
  one.slice(0, commonPrefixLength(one, other));

export const findDirectory = (key: ByteString): ByteString => key.slice(0, key.lastIndexOf('/') + 1);

export const findTopDirectory = (key: ByteString): ByteString => key.slice(0, key.indexOf('/', 1) + 1);

/** Returns the arguments that name a key. A key that cannot be typed, or looks like a flag, is hexadecimal. */
export const spellKey = (key: ByteString): readonly string[] =>
  /^(?!-)[ -[\]-~]*$/u.test(key) ? [key] : ['--hex', Buffer.from(key, 'latin1').toString('hex')];

/** The command that shows what the revisions did to a key, or to the keys below a prefix. */
export const suggestDiff = (
  key: ByteString,
  isPrefix: boolean,
  { fromRevision, toRevision }: RevisionRange,
): readonly string[] => [
  'diff',
  ...(isPrefix ? ['--prefix'] : []),
  ...spellKey(key),
  `--from=${fromRevision - 1}`,
  `--to=${toRevision}`,
];
