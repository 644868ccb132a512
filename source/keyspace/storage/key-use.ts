import type { ConfiguredKey } from '../../kubernetes/encryption/keyring.js';
import {
  isPlain,
  isReadWhole,
  isSameKey,
  type KindStorage,
  type StorageSurvey,
  sumCounts,
} from './kind-storage.js';

/** A backup, or a directory of them that could not be listed. */
export interface BackupSurvey {
  readonly path: string;
  readonly kinds: readonly KindStorage[];
  /** The reason why not all of it was read. */
  readonly problem: string | undefined;
}

export interface KeyUse extends ConfiguredKey {
  readonly isConfigured: boolean;
  /** True if the configuration writes some resource with it. */
  readonly isWriting: boolean;
  readonly objects: number;
  readonly resources: readonly string[];
  /** The paths of the backups that need it. */
  readonly backups: readonly string[];
  /** `keep-copy`: only backups need it. */
  readonly removable: 'yes' | 'no' | 'keep-copy' | 'unknown';
}

/** Without the configuration, the end of a name with colons is a guess. A key that may be meant counts as used. */
const mayBeSameKey = (one: ConfiguredKey, other: ConfiguredKey): boolean =>
  one.provider === other.provider &&
  (`${one.name}:`.startsWith(`${other.name}:`) || `${other.name}:`.startsWith(`${one.name}:`));

/** True if the configuration has more than `identity` for the kind. */
export const isCovered = ({ keys = [] }: KindStorage): boolean => !keys.every(isPlain);

/** A kind that the configuration does not name needs no `identity`. */
function countUses(kind: KindStorage, key: ConfiguredKey): number {
  const uses = kind.protections.filter((each) =>
    each.obstacle === undefined || each.position !== undefined
      ? isSameKey(each, key)
      : mayBeSameKey(each, key),
  );
  return isPlain(key) && !isCovered(kind) ? 0 : sumCounts(uses);
}

/**
 * Lists the configured keys and the keys that values name, with everything that needs them.
 * @param backups undefined when no place of backups is known
 */
export function listKeyUses(
  { kinds, keyring }: StorageSurvey,
  backups: readonly BackupSurvey[] | undefined,
): readonly KeyUse[] {
  const configured = keyring.entries.flatMap(({ keys }) => keys);
  const named = kinds.flatMap(({ protections }) => protections).filter((each) => !isPlain(each));
  const keys = [...configured, ...named].filter(
    (key, index, all) => all.findIndex((each) => isSameKey(each, key)) === index,
  );
  return keys.map(({ provider, name, position }) => {
    const key = { provider, name, position };
    const users = kinds.filter((kind) => countUses(kind, key) > 0);
    const needing = (backups ?? []).filter((backup) => backup.kinds.some((kind) => countUses(kind, key) > 0));
    const use = {
      ...key,
      isConfigured: configured.some((each) => isSameKey(each, key)),
      isWriting: keyring.entries.some(({ keys: [first] }) => first !== undefined && isSameKey(first, key)),
      objects: users.reduce((sum, kind) => sum + countUses(kind, key), 0),
      resources: users.map(({ resource }) => resource),
      backups: needing.map(({ path }) => path),
    };
    return { ...use, removable: judgeRemoval(use, kinds, backups) };
  });
}

function judgeRemoval(
  use: Omit<KeyUse, 'removable'>,
  kinds: readonly KindStorage[],
  backups: readonly BackupSurvey[] | undefined,
): KeyUse['removable'] {
  if (use.isWriting || use.objects > 0) {
    return 'no';
  }
  if (!kinds.every(isReadWhole)) {
    return 'unknown';
  }
  if (use.backups.length > 0) {
    return 'keep-copy';
  }
  return backups?.every(({ problem }) => problem === undefined) === true ? 'yes' : 'unknown';
}
