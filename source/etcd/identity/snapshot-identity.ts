import type { DatabaseEntry } from '../../../node-core/formats/bbolt/entry.js';
import type { ReadAt } from '../../../node-core/formats/bbolt/read-at.js';
import { type Bucket, type Database, openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { decodeMemberJson } from '../../../node-core/formats/membership/member-json.js';
import { decodeCompactRevision, metaKeys } from '../../../node-core/formats/schema/meta.js';
import { decodeRevisionKey, encodeRevisionKey } from '../../../node-core/formats/schema/revision-key.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import type { ClusterIdentity } from './compare-clusters.js';
import type { Membership } from './compare-members.js';
import { type HistorySample, type KeyListing, type SampledPut, samplePut } from './history-sample.js';

/** The limits of one run of consecutive entries. */
const runMax = { entries: 256, bytes: 512 << 10 };
/** The number of revisions up to the other side's revision that are sampled. */
const overlapRevisions = 16;
/** The revision of a cluster without writes. A database that was never compacted is complete from there. */
const initialRevision = 1;

/**
 * Reads the members and the oldest and newest changes of a snapshot or of a member's `snap/db`: a megabyte or
 * two. A database has no cluster id, so add an id that is known from the file's name or the WAL.
 * @param against an identity with a lower revision that this identity will be compared with. It makes the
 * samples overlap
 * @throws CorruptDatabaseError, and other errors for records that are not etcd's
 */
export async function readSnapshotIdentity(
  file: { readonly database: ReadAt },
  against?: ClusterIdentity,
): Promise<ClusterIdentity> {
  const database = await openDatabase(file.database);
  const [changes, meta] = [await database.findBucket('key'), await database.findBucket('meta')];
  const finished = decodeCompactRevision(await meta?.get(metaKeys.finishedCompaction)) ?? initialRevision;
  const compacted = Math.max(
    finished,
    decodeCompactRevision(await meta?.get(metaKeys.scheduledCompaction)) ?? initialRevision,
  );
  const newest = ((await changes?.lastEntries(runMax.bytes)) ?? []).slice(0, runMax.entries).toReversed();
  const revision = Math.max(compacted, revisionOf(newest.at(-1)));
  const readFrom = async (first: number): Promise<Run> => {
    const { entries, isComplete } = await readEntries(changes, encodeRevisionKey(first, 0, false));
    return { entries, first, last: isComplete ? revision : revisionOf(entries.at(-1)) - 1 };
  };
  const oldest = await readFrom(initialRevision);
  const isWhole = oldest.last === revision;
  const runs = isWhole
    ? [oldest]
    : [oldest, { entries: newest, first: revisionOf(newest[0]) + 1, last: revision }];
  if (!isWhole && against?.revision !== undefined && against.revision < revision) {
    runs.push(await readFrom(Math.max(initialRevision, against.revision - overlapRevisions)));
  }
  const samples = runs.map((run) => sampleRun(run, finished));
  const wholeListings = isWhole
    ? [compacted, revision].map((at) => ({ revision: at, first: '', last: undefined }))
    : [];
  return {
    ...(await readMembership(database)),
    revision,
    history: {
      puts: samples.flatMap(({ puts }) => puts),
      listings: [...samples.flatMap(({ listings }) => listings), ...wholeListings],
      spans: runs.map(({ first, last }) => ({ first, last, compacted })),
    },
  };
}

/**
 * Returns the revision to which a restore has bumped the snapshot's cluster, if the snapshot has no change from
 * `revision` up to that bump. The restore may then have gone back to before `revision`. The bump writes a change without
 * a key, which outlives compactions.
 */
export async function findBumpAfter(
  file: { readonly database: ReadAt },
  revision: number,
): Promise<number | undefined> {
  const changes = await (await openDatabase(file.database)).findBucket('key');
  const [first] = (await readEntries(changes, encodeRevisionKey(revision, 0, false))).entries;
  const isBump = first?.value.length === 0;
  return isBump && revisionOf(first) > revision ? revisionOf(first) : undefined;
}

/** Consecutive changes, which include all that are stored of the revisions `first` to `last`. */
interface Run {
  readonly entries: readonly DatabaseEntry[];
  readonly first: number;
  readonly last: number;
}

const revisionOf = (entry: DatabaseEntry | undefined): number =>
  entry === undefined ? initialRevision : decodeRevisionKey(entry.key).main;

async function readEntries(bucket: Bucket | undefined, start?: Uint8Array) {
  const entries: DatabaseEntry[] = [];
  let bytes = 0;
  for await (const batch of bucket?.entries(start) ?? []) {
    if (entries.length >= runMax.entries || bytes >= runMax.bytes) {
      return { entries, isComplete: false };
    }
    entries.push(...batch);
    bytes += batch.reduce((sum, { value }) => sum + value.length, 0);
  }
  return { entries, isComplete: true };
}

/** @param compacted the revision of a finished compaction. A put that has survived it was still current then */
function sampleRun({ entries, last }: Run, compacted: number): Omit<HistorySample, 'spans'> {
  const puts: SampledPut[] = [];
  const listings: KeyListing[] = [];
  const nextChanges = new Map<ByteString, number>();
  // A restore with `--bump-revision` writes a change without a key.
  for (const entry of entries.filter(({ value }) => value.length > 0).toReversed()) {
    const { main, tombstone } = decodeRevisionKey(entry.key);
    const stored = KeyValue.decode(entry.value);
    const key = fromBytes(stored.key);
    const next = nextChanges.get(key);
    nextChanges.set(key, main);
    if (tombstone) {
      listings.push({ revision: main, first: key, last: key });
    } else if (next !== main) {
      // A put is current until the next change of its key, or else as far as the run or the compaction shows.
      const validUntil = next === undefined ? Math.max(main, last, compacted) : next - 1;
      puts.push(samplePut(stored, validUntil));
    }
  }
  return { puts, listings };
}

export async function readMembership(database: Database): Promise<Membership> {
  const read = async (bucket: string) => (await readEntries(await database.findBucket(bucket))).entries;
  return {
    members: (await read('members')).map(({ value }) => decodeMemberJson(Buffer.from(value).toString())),
    removedMemberIds: (await read('members_removed'))
      .map(({ key }) => fromBytes(key))
      .filter((id) => /^[0-9a-f]{1,16}$/u.test(id))
      .map((id) => BigInt(`0x${id}`)),
  };
}
