import { join } from 'node:path';
import { readFromFile } from '../../formats/bbolt/read-at.js';
import { type Database, openDatabase } from '../../formats/bbolt/reader.js';
import { decodeCounter, metaKeys } from '../../formats/schema/meta.js';
import { type EtcdPlaces, withEtcdDatabase } from '../../storage/import/import-database.js';
import { findReceived } from '../open/data-files.js';
import { type EtcdLog, readEtcdLog } from '../open/etcd-log.js';

/** The data of an etcd that does not run. */
export interface StoppedEtcd {
  readonly database: Database;
  /** Index of the last log entry that the database has. */
  readonly stored: number;
  readonly log: EtcdLog;
}

/**
 * Opens the data with which etcd would start: its database and its WAL. Nothing is changed.
 * @throws ImportError, TakeOverError, and the errors of `readWal`
 */
export function withStoppedEtcd<T>(places: EtcdPlaces, use: (etcd: StoppedEtcd) => Promise<T>): Promise<T> {
  return withEtcdDatabase(places, async (own) => {
    const { disk, member } = places;
    const openLog = async (database: Database) => {
      const stored = await readStoredIndex(database);
      return use({ database, stored, log: await readEtcdLog(disk, places, stored) });
    };
    const snapshots = join(member, 'snap');
    const received = findReceived(snapshots, await disk.list(snapshots));
    if (received === undefined || (await readStoredIndex(own)) >= received.index) {
      return openLog(own);
    }
    // The member has got this database from its leader, and has not started to use it.
    const file = await disk.open(received.path, 'read');
    try {
      return await openLog(await openDatabase(await readFromFile(file)));
    } finally {
      await file.close();
    }
  });
}

async function readStoredIndex(database: Database): Promise<number> {
  const meta = await database.findBucket('meta');
  return decodeCounter(await meta?.get(metaKeys.consistentIndex));
}
