import { toBytes } from '../../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../../base/text/json-output.js';
import { type BackupSurvey, isCovered, type KeyUse } from '../../../keyspace/storage/key-use.js';
import {
  isPlain,
  isReadWhole,
  type KindStorage,
  type StorageSurvey,
  sumCounts,
} from '../../../keyspace/storage/kind-storage.js';
import type { OldVersion } from '../../../keyspace/storage/old-versions.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import type { JsonFields } from '../../shared/output/printer.js';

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

export function storageJson({ survey, keys, oldVersions, backups = [] }: StorageReport): JsonFields {
  const { minor, isExact } = survey.types.release;
  return {
    revision: survey.revision,
    complete: survey.kinds.every(isReadWhole),
    kubernetes: `1.${minor}`,
    kubernetesExact: isExact,
    kinds: survey.kinds.map(kindJson),
    keys: keys.map(
      ({ provider, name, position, isConfigured, isWriting, objects, backups: needing, removable }) => ({
        provider,
        name,
        position: position ?? null,
        configured: isConfigured,
        writing: isWriting,
        objects,
        backups: needing,
        removable,
      }),
    ),
    backups: backups.map(({ path, problem }) => ({ path, problem: problem ?? null })),
    oldVersions: oldVersions.map(({ resource, apiVersion, count, isUnreadable, problem }) => ({
      resource,
      apiVersion,
      count,
      unreadable: isUnreadable,
      problem,
    })),
  };
}

function kindJson(kind: KindStorage): Json {
  const { resource, count, read, bytes, problem } = kind;
  return {
    resource,
    count,
    read,
    bytes,
    damaged: sumCounts(kind.damage),
    problem: problem ?? null,
    largest: kind.largest.map(({ key, bytes, writer }) => ({
      ...bytesField('key', toBytes(key)),
      bytes,
      writer,
    })),
    versions: kind.types.map(({ apiVersion, count: objects }) => ({ apiVersion, count: objects })),
    keys: kind.protections.map(({ provider, name, position, keyId, count: objects, obstacle }) => ({
      provider,
      name,
      position: position ?? null,
      keyId: keyId ?? null,
      count: objects,
      obstacle: obstacle ?? null,
    })),
  };
}
