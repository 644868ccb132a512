import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { isPlain, type KindStorage, type Obstacle } from '../../../keyspace/storage/kind-storage.js';
import { isInternalDirectory } from '../../../kubernetes/codec/registry-children.js';
import type { ConfiguredKey } from '../../../kubernetes/encryption/keyring.js';
import type { StorageEvidence } from './evidence.js';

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

/** `key1 (aescbc)` */
export const formatKey = ({ provider, name, position }: ConfiguredKey): string =>
  safeText(`${name} (${provider}${position === undefined ? '' : `, no. ${position} of this name`})`);

export type Reasons = Partial<Record<Obstacle, string>>;

const refusals: Reasons = {
  'no-identity': 'the configuration has no identity provider for them',
  'other-resource': 'the configuration has this key only for other resources',
};

/**
 * Returns a clause for each group of values that the configuration does not read.
 * @param reasons replaces the keyring's explanations
 */
export function describeObstacles(kinds: readonly KindStorage[], reasons: Reasons = {}): readonly string[] {
  return kinds.flatMap((kind) =>
    kind.protections.flatMap(({ obstacle, count, explanation, ...key }) => {
      const form = isPlain(key) ? 'in plaintext' : `with ${formatKey(key)}`;
      return obstacle === undefined
        ? []
        : `${formatNumber(count)} of the ${formatResource(kind)} ${form} cannot be read: ${safeText(reasons[obstacle] ?? refusals[obstacle] ?? explanation)}`;
    }),
  );
}
