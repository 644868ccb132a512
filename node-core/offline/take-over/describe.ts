import type { Database } from '../../formats/bbolt/reader.js';
import { decodeMemberJson } from '../../formats/membership/member-json.js';
import { decodeCompactRevision, metaKeys } from '../../formats/schema/meta.js';
import { decodeRevisionKey } from '../../formats/schema/revision-key.js';
import { toMinorVersion } from '../../shared/etcd-version.js';
import { findEtcdDatabase } from '../../storage/import/import-database.js';
import { formatId } from '../../storage/membership/member-id.js';
import { findLastWrite } from '../open/data-files.js';
import type { EtcdLog } from '../open/etcd-log.js';
import { readClusterVersion } from './cluster-version.js';

export interface DescribedData {
  /** The directory `member`. */
  readonly member: string;
  readonly wal: string;
  readonly database: Database;
  readonly log: EtcdLog;
}

/**
 * Describes the origin and the size of the data in a clause such as `etcd 3.6, member m1 of a cluster of 3,
 * 12.4 MB up to revision 4711, last written 2026-12-23 01:07 UTC`. A few pages of the database are read.
 */
export async function describeData(data: DescribedData): Promise<string> {
  const { member, wal, database, log } = data;
  const minor = toMinorVersion(await readClusterVersion(database, log.entries));
  const others = log.voters.size + log.learners.size - 1;
  const cluster = others > 0 ? `of a cluster of ${others + 1}` : 'the only one of its cluster';
  const writtenMs = await findLastWrite({ database: findEtcdDatabase(member), log: wal });
  return [
    `etcd${minor === undefined ? '' : ` ${minor}`}`,
    `member ${await readName(database, log.identity.memberId)}, ${cluster}`,
    `${formatSize(database.sizeBytes)} up to revision ${await readRevision(database)}`,
    `last written ${formatMinute(writtenMs)}`,
  ].join(', ');
}

/** Returns a time such as `2026-12-23 01:07 UTC`. */
export const formatMinute = (wallMs: number): string =>
  `${new Date(wallMs).toISOString().replace('T', ' ').slice(0, 16)} UTC`;

/** Names come from the database, so a name is shown only if it is plain text. */
async function readName(database: Database, id: bigint): Promise<string> {
  const members = await database.findBucket('members');
  const stored = await members?.get(Buffer.from(formatId(id)));
  const name = stored === undefined ? '' : decodeMemberJson(Buffer.from(stored).toString()).name;
  return /^[\w.:-]{1,64}$/u.test(name) ? name : formatId(id);
}

/** The newest revision in the database. The WAL may have later revisions. */
async function readRevision(database: Database): Promise<number> {
  const last = await (await database.findBucket('key'))?.lastEntry();
  const meta = await database.findBucket('meta');
  const compacted = decodeCompactRevision(await meta?.get(metaKeys.scheduledCompaction)) ?? 1;
  return Math.max(last === undefined ? 1 : decodeRevisionKey(last.key).main, compacted);
}

function formatSize(bytes: number): string {
  const units = ['kB', 'MB', 'GB'];
  const step = Math.min(units.length, Math.max(1, Math.floor(Math.log10(bytes) / 3)));
  return `${(bytes / 1_000 ** step).toFixed(1)} ${units[step - 1]}`;
}
