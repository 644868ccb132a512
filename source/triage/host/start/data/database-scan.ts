import { CorruptDatabaseError } from '../../../../../node-core/formats/bbolt/errors.js';
import { pageFlag, pageHeaderBytes, readPageHeader } from '../../../../../node-core/formats/bbolt/format.js';
import type { ReadAt } from '../../../../../node-core/formats/bbolt/read-at.js';
import { type Database, openDatabase } from '../../../../../node-core/formats/bbolt/reader.js';
import { findNested } from '../../../../../node-core/formats/bbolt/tree.js';
import { decodeMemberJson } from '../../../../../node-core/formats/membership/member-json.js';
import { decodeLease } from '../../../../../node-core/formats/schema/lease-record.js';
import { decodeCounter, metaKeys } from '../../../../../node-core/formats/schema/meta.js';
import { decodeRevisionKey } from '../../../../../node-core/formats/schema/revision-key.js';
import { unlessMalformed } from '../../../../../node-core/formats/unless-malformed.js';
import { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { errorCode } from '../../../../base/files/error-code.js';
import { quickBytesMax, type ReadOptions, readMemberFile } from './file-access.js';
import type { MemberFile } from './member-files.js';
import { PageWalk, type WalkedBucket } from './page-walk.js';

export interface DatabaseState {
  /** The index of the last log entry that it has: `consistent_index`. */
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
      await requireFreelist(source, database);
      isComplete = options.isThorough || database.sizeBytes <= quickBytesMax;
      if (isComplete) {
        await new PageWalk(source, database.pages.meta).check(await listBuckets(database));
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
  const minor = /^3\.(\d+)\./u.exec(version)?.[1];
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
    minorVersion: minor === undefined ? undefined : Number(minor),
    removedIds,
  };
}

async function requireFreelist(source: ReadAt, { pages: { meta } }: Database): Promise<void> {
  if (meta.freelistPage === undefined) {
    return;
  }
  const header = readPageHeader(await source.read(meta.freelistPage * meta.pageBytes, pageHeaderBytes));
  if (header.flags !== pageFlag.freelist) {
    throw new CorruptDatabaseError(meta.freelistPage, 'it should be the list of free pages');
  }
}

/** Decoders of the records that etcd reads at its start. Each returns false or throws for a damaged one. */
const recordChecks = new Map<string, (key: Uint8Array, value: Uint8Array) => boolean>([
  [
    'key',
    (key, value) => {
      const { main, tombstone } = decodeRevisionKey(key);
      // A restore with --bump-revision writes a record without bytes.
      return KeyValue.decode(value).modRevision === main || tombstone || value.length === 0;
    },
  ],
  ['lease', (_, value) => decodeLease(value).id !== 0n],
  ['members', (_, value) => decodeMemberJson(Buffer.from(value).toString()).id !== 0n],
]);

async function listBuckets(database: Database): Promise<readonly WalkedBucket[]> {
  const { pages } = database;
  const buckets: WalkedBucket[] = [];
  for (const name of await database.bucketNames()) {
    const root = await pages.run(findNested(pages.meta, pages.meta.rootPage, name));
    if (root === undefined) {
      throw new CorruptDatabaseError(pages.meta.rootPage, 'its buckets are out of order');
    }
    buckets.push({ root, checkEntries: checkRecordsOf(Buffer.from(name).toString()) });
  }
  return buckets;
}

function checkRecordsOf(bucket: string): WalkedBucket['checkEntries'] {
  const check = recordChecks.get(bucket) ?? (() => true);
  return (id) => (bytes, start, valueStart, end) => {
    const [key, value] = [bytes.subarray(start, valueStart), bytes.subarray(valueStart, end)];
    if (unlessMalformed(() => check(key, value)) !== true) {
      throw new CorruptDatabaseError(id, `a record of the bucket "${bucket}" is damaged`);
    }
  };
}
