/** Finds the times of revisions in the WAL, whose entries have none. */

import type { LoggedChange, LogMark } from '../../../../node-core/offline/history/log-history.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findLeaseClock, isSameSecond, parseRenewTime, readLeaseTick } from '../moment-clocks.js';
import type { RevisionClock, RevisionSample } from '../revision-clock.js';
import type { Past } from './past.js';
import { readWriteTime } from './write-time.js';

export interface TickPorts {
  /** The client of `past`, decrypting. */
  readonly client: Pick<EtcdClient, 'kv'>;
  readonly past: Past;
  /** The prefixes under which a Kubernetes registry may be. */
  readonly roots: readonly ByteString[];
  /** The key of the Lease that shows the time, if it was found elsewhere. */
  readonly lease?: ByteString | undefined;
  /** The time that is searched for. It decides among several times of one revision. */
  readonly wantedMs?: number;
  readonly signal?: AbortSignal | undefined;
}

export interface LogTicks {
  /** Finds a recent sample at or before a revision of the WAL's reach. Undefined if there is none. */
  at(revision: number): Promise<RevisionSample | undefined>;
}

/**
 * Takes times from a Lease, else from the times in objects. Without a Lease, the ends of files and the starts of members
 * count too: they are of other clocks, which need not agree with the Lease's.
 */
export async function openLogTicks(ports: TickPorts): Promise<LogTicks> {
  const { client, past, roots, signal } = ports;
  const lease = ports.lease ?? (await findLeaseClock(client, roots, { signal }));
  if (lease === undefined) {
    const readMarks = createMarkReader(ports);
    return {
      at: async (revision) =>
        (await readObjectTick(revision, ports)) ??
        chooseMark(await readMarks(revision), revision, ports.wantedMs),
    };
  }
  const renewals = new LeaseRenewals(past, lease, signal);
  return {
    at: async (revision) =>
      (await renewals.findLast(revision)) ??
      (await readLeaseTick(client, lease, revision, { signal })) ??
      (await readObjectTick(revision, ports)),
  };
}

/** An idle cluster has many marks at one revision, which was the newest all the time between them. */
function chooseMark(
  marks: RevisionClock,
  revision: number,
  wantedMs = Number.POSITIVE_INFINITY,
): RevisionSample | undefined {
  const last = marks.findLast((mark) => mark.revision <= revision);
  const same = marks.filter((mark) => mark.revision === last?.revision);
  return same.findLast(({ atMs }) => atMs <= wantedMs) ?? same[0];
}

/** This many revisions are searched for an object that shows the time. */
const windowRevisions = 32;

/** The newest time of several objects decides, because an object that was put back from a backup has old times. */
async function readObjectTick(
  toRevision: number,
  { past, roots, wantedMs = Number.NaN, signal }: TickPorts,
): Promise<RevisionSample | undefined> {
  const { oldestRevision } = await past.reachBack(toRevision, signal);
  const fromRevision = Math.max(oldestRevision + 1, toRevision - windowRevisions);
  let newest: RevisionSample | undefined;
  for (const root of fromRevision > toRevision ? [] : roots) {
    const keys = { key: rangeStart(root), rangeEnd: rangeEnd(prefixEnd(root)) };
    const request = { ...keys, fromRevision, toRevision, values: 'both' } as const;
    const { revisions } = await past.read((history, options) => history.changes(request, options), signal);
    for (const change of revisions.flatMap(({ changes }) => changes)) {
      const atMs = readChangeTime(change);
      if (atMs !== undefined && atMs > (newest?.atMs ?? 0) && !isSameSecond({ atMs }, wantedMs)) {
        newest = { revision: change.kv.modRevision, atMs };
      }
    }
  }
  return newest;
}

/** Undefined unless this very change has set the newest time of its object. */
export function readChangeTime({ isDeletion, kv, previous }: LoggedChange): number | undefined {
  const atMs = isDeletion || previous === 'unknown' ? undefined : readWriteTime(kv.value);
  const beforeMs = typeof previous === 'object' ? readWriteTime(previous.value) : undefined;
  return atMs !== undefined && atMs > (beforeMs ?? 0) ? atMs : undefined;
}

/** The marks are read again only after older parts of the WAL have been read. */
function createMarkReader(ports: TickPorts): (revision: number) => Promise<RevisionClock> {
  const { past, signal } = ports;
  let known: { readonly from: number; readonly clock: RevisionClock } | undefined;
  return async (revision) => {
    const { oldestRevision: from } = await past.reachBack(revision, signal);
    if (known?.from !== from) {
      const marks = await past.read((history, options) => history.marks(from, options), signal);
      const placed = marks.filter(({ isUnplaced }) => isUnplaced !== true);
      known = { from, clock: sampleMarks(await dropUnprovenStarts(placed, from, ports)) };
    }
    return known.clock;
  };
}

/**
 * A member announces its start only after it has reached a leader, and other members may write meanwhile. So in a
 * cluster of several members, a start before the wanted time does not prove that its revision is before that time.
 */
async function dropUnprovenStarts<Mark extends LogMark & { readonly revision: number }>(
  marks: readonly Mark[],
  oldestRevision: number,
  { past, wantedMs = Number.NEGATIVE_INFINITY, signal }: TickPorts,
): Promise<readonly Mark[]> {
  const proven = marks.filter(
    (mark) => mark.kind !== 'start' || mark.startedMs > wantedMs || mark.revision <= oldestRevision,
  );
  if (proven.length === marks.length) {
    return marks;
  }
  // The server of a file is alone, but the WAL of the file shows the other members.
  const started = new Set(marks.flatMap((mark) => (mark.kind === 'start' ? mark.memberBits : [])));
  const list = await past.storedClient.cluster.memberList({}, { signal }).catch(() => undefined);
  return started.size === 1 && list?.members.length === 1 ? marks : proven;
}

/** No member writes a whole file of the WAL in this time, but `cp` and `scp` do. */
const copiedWithinMs = 10_000;

/**
 * A copy of a directory may have new times on its files. Such a time is next to, or after, the time of a
 * later mark.
 */
export function sampleMarks(marks: readonly (LogMark & { readonly revision: number })[]): RevisionClock {
  const samples: RevisionSample[] = [];
  let nextFileMs = Number.POSITIVE_INFINITY;
  for (const mark of marks.toReversed()) {
    const laterMs = samples.at(-1)?.atMs ?? Number.POSITIVE_INFINITY;
    if (mark.kind === 'start' && mark.startedMs < laterMs) {
      samples.push({ revision: mark.revision, atMs: mark.startedMs, isMark: true });
    } else if (mark.kind === 'file-end') {
      if (mark.modifiedMs < Math.min(laterMs, nextFileMs - copiedWithinMs)) {
        samples.push({ revision: mark.revision, atMs: mark.modifiedMs, isMark: true });
      }
      nextFileMs = mark.modifiedMs;
    }
  }
  return samples.reverse();
}

const blockRevisions = 2_048;
const blocksKept = 32;

/**
 * Reads the renewals of a Lease from the WAL, a block of revisions at a time. Dating ten minutes of changes
 * takes hundreds of samples, and a read of the key costs each a refusal from etcd and a call of the WAL
 * reader's thread.
 */
export class LeaseRenewals {
  readonly #past: Past;
  readonly #key: Uint8Array;
  readonly #signal: AbortSignal | undefined;
  readonly #blocks = new Map<string, Promise<readonly KeyValue[]>>();

  /** @param key of a Lease that etcd has let this user read */
  constructor(past: Past, key: ByteString, signal: AbortSignal | undefined) {
    this.#past = past;
    this.#key = toBytes(key);
    this.#signal = signal;
  }

  /**
   * Finds the last renewal as of a revision. Undefined if its block does not prove a renewal, or if the
   * renewal is encrypted.
   */
  async findLast(revision: number): Promise<RevisionSample | undefined> {
    const { oldestRevision, newestRevision } = await this.#past.reachBack(revision, this.#signal);
    if (revision <= oldestRevision || revision > newestRevision) {
      return undefined;
    }
    const start = revision - (revision % blockRevisions);
    const versions = await this.#getBlock(
      Math.max(start, oldestRevision + 1),
      Math.min(start + blockRevisions - 1, newestRevision),
    );
    const last = versions.findLast(({ modRevision }) => modRevision <= revision);
    const atMs = last && parseRenewTime(last);
    return last === undefined || atMs === undefined ? undefined : { revision: last.modRevision, atMs };
  }

  #getBlock(fromRevision: number, toRevision: number): Promise<readonly KeyValue[]> {
    const name = `${fromRevision} ${toRevision}`;
    const block = this.#blocks.get(name) ?? this.#readBlock(fromRevision, toRevision);
    if (this.#blocks.size === blocksKept) {
      this.#blocks.clear();
    }
    this.#blocks.set(name, block);
    return block;
  }

  /** A deletion has no value, and so no time. The list is empty unless the WAL proves all changes. */
  async #readBlock(fromRevision: number, toRevision: number): Promise<readonly KeyValue[]> {
    const keys = { key: this.#key, rangeEnd: new Uint8Array() };
    const request = { ...keys, fromRevision, toRevision, values: 'new', isPreview: true } as const;
    const { revisions, holes, nextRevision } = await this.#past.read(
      (history, options) => history.changes(request, options),
      this.#signal,
    );
    const isProven =
      holes.length === 0 && nextRevision === undefined && revisions.every(({ isComplete }) => isComplete);
    return isProven ? revisions.flatMap(({ changes }) => changes.map(({ kv }) => kv)) : [];
  }
}
