import { type ByteString, toBytes } from '../../../../base/bytes/byte-string.js';
import { formatList } from '../../../../base/text/format-list.js';
import { formatNumber } from '../../../../base/text/quantities.js';
import { keyText } from '../../../../base/text/safe-text.js';
import { isReadWhole, type KindStorage } from '../../../../keyspace/storage/kind-storage.js';
import { isInternalDirectory } from '../../../../kubernetes/codec/registry-children.js';
import type { StorageEvidence } from '../../../evidence/kubernetes/evidence.js';

/** Lists the kinds that an API server reads. Leftovers and the keys of other programs break nothing. */
export const listLiveKinds = ({ survey }: Pick<StorageEvidence, 'survey'>): readonly KindStorage[] =>
  survey?.kinds.filter(
    ({ directory, resource }) => survey.types.isListed(directory) || isInternalDirectory(resource),
  ) ?? [];

const keysShown = 3;

/** Names the first keys of `count` values: `a, b, c and 9 more`. */
export function formatKeys(keys: readonly ByteString[], count: number): string {
  const names = keys.slice(0, keysShown).map((key) => keyText(toBytes(key)));
  return formatList(count > names.length ? [...names, `${formatNumber(count - names.length)} more`] : names);
}

export const formatResource = ({ resource }: KindStorage): string => keyText(toBytes(resource));

/** Goes before a number of objects that were found in these kinds. */
export const formatAtLeast = (kinds: readonly KindStorage[]): string =>
  kinds.every(isReadWhole) ? '' : 'at least ';

export const wholeListFails =
  'a single such value makes every list of its kind fail in the API server, so kubectl fails for that kind, and so do the controllers that need it';
