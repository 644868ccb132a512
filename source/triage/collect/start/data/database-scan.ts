import { checkFreelist, checkPages } from '../../../../../node-core/formats/bbolt/check.js';
import { CorruptDatabaseError } from '../../../../../node-core/formats/bbolt/errors.js';
import { type Database, openDatabase } from '../../../../../node-core/formats/bbolt/reader.js';
import { decodeCounter, metaKeys } from '../../../../../node-core/formats/schema/meta.js';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { parseVersion } from '../../../../../node-core/shared/etcd-version.js';
import type { MemberFile } from '../../../../host/member-data/member-files.js';
import { quickBytesMax, type ReadOptions, readMemberFile } from './file-access.js';

export interface DatabaseState {
  /** The index of the last WAL entry that it has: `consistent_index`. */
  readonly index: number;
  /** The cluster's version, such as 6 for 3.6. Undefined before the first election. */
  readonly minorVersion: number | undefined;
  /** The ids of removed members, in hexadecimal. */
  readonly removedIds: readonly string[];
}

export interface DatabaseScan {
  /** Undefined if damage hides it. */
  readonly state: DatabaseState | undefined;
  /** The first damage, such as "page 7: it is used twice". */
  readonly damage: string | undefined;
  /** False if pages were left out to save time. */
  readonly isComplete: boolean;
}

/** @throws the errors of the file system that say nothing about the data */
export async function scanDatabase(file: MemberFile, options: ReadOptions): Promise<DatabaseScan> {
  let isComplete = true;
  let state: DatabaseState | undefined;
  try {
    await readMemberFile(file, options, async (source) => {
      const database = await openDatabase(source);
      state = await readState(database);
      await checkFreelist(source, database);
      isComplete = options.isThorough || database.sizeBytes <= quickBytesMax;
      if (isComplete) {
        await checkPages(source, database);
      }
    });
    return { state, damage: undefined, isComplete };
  } catch (error) {
    if (error instanceof CorruptDatabaseError) {
      return { state, damage: `page ${error.page}: ${error.damage}`, isComplete: true };
    }
    if (errorCode(error) === 'EIO') {
      return { state, damage: 'the disk reports an I/O error', isComplete: true };
    }
    throw error;
  }
}

async function readState(database: Database): Promise<DatabaseState> {
  const read = async (bucket: string, key: Uint8Array) => (await database.findBucket(bucket))?.get(key);
  const version = Buffer.from((await read('cluster', Buffer.from('clusterVersion'))) ?? []).toString();
  const removedIds: string[] = [];
  for await (const batch of (await database.findBucket('members_removed'))?.entries() ?? []) {
    for (const { key } of batch) {
      // A restore by etcd 3.4 keeps this bucket, and can give a member the id that it had before its removal.
      if ((await read('members', key)) === undefined) {
        removedIds.push(Buffer.from(key).toString());
      }
    }
  }
  return {
    index: decodeCounter(await read('meta', metaKeys.consistentIndex)),
    minorVersion: parseVersion(version)?.minor,
    removedIds,
  };
}
