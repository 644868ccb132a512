import type { ByteString } from '../../../base/bytes/byte-string.js';
import { secondMs } from '../../../base/text/quantities.js';
import type { FlippedField } from '../../../keyspace/history/flipped-field.js';

/** A summary of the writes in the newest revisions. */
export interface RecentWrites {
  /** Says why no revision was replayed. */
  readonly whySkipped?: string | undefined;
  readonly revisions: number;
  /** The changes in these revisions, and the size of their keys and values. */
  readonly writes: number;
  readonly bytes: number;
  /** The few keys that were written most, except for the Leases of Kubernetes. */
  readonly busyKeys: readonly BusyKey[];
  /** The key, or else the longest directory, that got more than half of the bytes. */
  readonly heaviest: { readonly name: string; readonly bytes: number } | undefined;
  /** Wall time of the newest revision's status, in milliseconds. */
  readonly readAtMs: number;
}

export interface DatabaseSize {
  readonly memberId: bigint;
  readonly atMs: number;
  readonly fileBytes: number;
  readonly usedBytes: number;
}

export interface BusyKey {
  /** Undefined in a support report, which must not name keys. */
  readonly key: ByteString | undefined;
  /** The key, or its object as kubectl names it. */
  readonly name: string;
  readonly isObject: boolean;
  readonly hasLease: boolean;
  readonly version: number;
  readonly createRevision: number;
  /** The number of the recent writes that went to this key. */
  readonly writes: number;
  readonly bytes: number;
  /** An estimate of its revisions that are not compacted. Undefined if they cannot be large. */
  readonly historyBytes: number | undefined;
  readonly writer: string | undefined;
  /** A field that alternates between two values, which suggests that two writers undo each other's changes. */
  readonly flip: FlippedField | undefined;
  /** Its recent writes, timed by the timestamps in managedFields. These are whole seconds of the API server's clock. */
  readonly stamped: (WriteCount & { readonly lastAtMs: number }) | undefined;
  /** Its writes since `readAtMs`, measured by reading its version again. */
  readonly watched?: WriteCount | undefined;
}

interface WriteCount {
  readonly writes: number;
  readonly ms: number;
}

/** One or two writes in a short time can be a slow heartbeat. */
const watchedWritesMin = 3;
const preciseMs = 10 * secondMs;

export const isWrittenNow = ({ watched }: BusyKey): boolean => (watched?.writes ?? 0) >= watchedWritesMin;

/** A fight has a write every two seconds. The rest is for the clock of an API server on another host. */
const pauseMaxMs = 15 * secondMs;

/** True if the key was written shortly before the replay, or after it. */
export const isStillWritten = ({ stamped, watched }: BusyKey, { readAtMs }: RecentWrites): boolean =>
  (watched?.writes ?? 0) > 0 || (stamped !== undefined && readAtMs - stamped.lastAtMs < pauseMaxMs);

/**
 * Returns the count that gives the more precise rate. Undefined if the key has no timestamps and was not written during
 * the measurement.
 */
export function findWriteCount(busy: BusyKey): WriteCount | undefined {
  const { stamped, watched } = busy;
  const isStampedBetter = (stamped?.ms ?? 0) >= preciseMs && (watched?.ms ?? 0) < 2 * secondMs;
  return isWrittenNow(busy) && !isStampedBetter ? watched : stamped;
}

/** A counter or a timestamp is smaller. Rewriting it costs no more than any other write. */
const largeValueBytes = 1_000;

export const hasLargeValues = ({ bytes, writes }: BusyKey): boolean => bytes / writes >= largeValueBytes;

/** A smaller history harms no database. */
export const notableHistoryBytes = 10_000_000;

/** Removes the names of keys and fields, and the values. */
export const omitWrittenKeys = (recent: RecentWrites): RecentWrites => ({
  ...recent,
  heaviest: undefined,
  busyKeys: recent.busyKeys.map(({ flip, ...busy }) => ({
    ...busy,
    key: undefined,
    name: busy.isObject ? 'an object' : 'a key',
    flip: flip && {
      path: '',
      sides: [
        { ...flip.sides[0], value: undefined },
        { ...flip.sides[1], value: undefined },
      ],
    },
  })),
});

/** Triage counts the keys from this unusual key onwards, so that it recognizes its own requests in etcd's log. */
export const ownCountKey = '\0\0';
