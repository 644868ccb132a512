import { type BackupSurvey, isCovered, type KeyUse } from '../../../keyspace/storage/key-use.js';
import {
  isPlain,
  type KindStorage,
  type StorageSurvey,
  sumCounts,
} from '../../../keyspace/storage/kind-storage.js';
import type { OldVersion } from '../../../keyspace/storage/old-versions.js';
import type { CommandFlags } from '../../../messages/command-flags.js';

export interface StorageReport {
  readonly survey: StorageSurvey;
  readonly keys: readonly KeyUse[];
  readonly oldVersions: readonly OldVersion[];
  /** Undefined when none is known, or no key depends on them. */
  readonly backups: readonly BackupSurvey[] | undefined;
  readonly commandFlags: CommandFlags;
}

export const countPlain = ({ protections }: KindStorage): number => sumCounts(protections.filter(isPlain));

/** Secrets, the kinds that the configuration names, and the kinds that have encrypted values. */
export const isMeantEncrypted = (kind: KindStorage): boolean =>
  kind.resource === 'secrets' || isCovered(kind) || !kind.protections.every(isPlain);
