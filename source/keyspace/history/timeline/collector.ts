/** Collects the facts of a history block by block, from the newest to the oldest, and makes timelines of them. */

import type { LoggedRevision } from '../../../../node-core/offline/history/log-history.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { isBeingDeleted } from '../../../kubernetes/codec/deletion.js';
import { listAt } from '../../../kubernetes/codec/tree.js';
import { ApiServerNames } from './api-server-names.js';
import { buildClock, type ClockReadings, type PlacedLogMark } from './build-clock.js';
import { RegistryWrites } from './bypasses.js';
import type { ChangeReader } from './change-reader.js';
import {
  countRevisions,
  findClockMarks,
  findHoleMarks,
  findRaftMarks,
  type MemberNames,
} from './cluster-marks.js';
import { Deletions } from './deletions.js';
import type { Termination } from './mass-deletions.js';
import { type Put, readTimes } from './read-times.js';
import { findRegistryPlace, isSystemLease } from './registry-places.js';
import { type RolloutPorts, readRollouts, workloadResources } from './rollouts.js';
import { boundRevisions } from './time-bounds.js';
import type { RevisionRange, Timeline, TimelineClock, UntimedMark, WritersCheck } from './timeline.js';

export interface CollectorPorts extends RolloutPorts, Pick<Timeline, 'origin' | 'endMs'> {
  readonly hasRegistry: boolean;
  readonly apiServerName: string | undefined;
  readonly memberNames: MemberNames;
}

interface Block extends RevisionRange {
  /** The number of changed keys for each revision. */
  readonly counts: Uint32Array;
  readonly holes: readonly RevisionRange[];
  readonly times: ClockReadings;
  readonly rollouts: readonly UntimedMark[];
}

/** What the keys of a block say about the values that are worth reading. */
interface Leads {
  readonly leases: Put[];
  readonly objects: Put[];
  readonly workloadDirectories: Set<ByteString>;
  readonly namespaceDirectories: Set<ByteString>;
}

export class TimelineCollector {
  readonly #ports: CollectorPorts;
  /** Oldest first. */
  readonly #blocks: Block[] = [];
  readonly #deletions = new Deletions();
  readonly #servers: ApiServerNames;
  readonly #writes: RegistryWrites;

  constructor(ports: CollectorPorts) {
    this.#ports = ports;
    this.#servers = new ApiServerNames(ports.apiServerName);
    this.#writes = new RegistryWrites(this.#servers);
  }

  get fromRevision(): number {
    return this.#blocks[0]?.fromRevision ?? this.#ports.newestRevision + 1;
  }

  /** Reads the revisions from `fromRevision` up to the revisions that were already read. Returns their times. */
  async readBack(fromRevision: number): Promise<ClockReadings> {
    const { reader } = this.#ports;
    const range = { fromRevision, toRevision: this.fromRevision - 1 };
    const counts = new Uint32Array(countRevisions([range])).fill(1);
    const holes: RevisionRange[] = [];
    const leads: Leads = {
      leases: [],
      objects: [],
      workloadDirectories: new Set(),
      namespaceDirectories: new Set(),
    };
    for await (const page of reader.readPages({ prefix: '' }, range, 'keys')) {
      holes.push(...page.holes);
      for (const logged of page.revisions) {
        const { revision, changes, isLeaseEnd, blindRange } = logged;
        counts[revision - fromRevision] = Math.max(1, changes.length);
        if (changes.length === 0 && !isLeaseEnd && blindRange === undefined) {
          holes.push({ fromRevision: revision, toRevision: revision });
        }
        this.#note(logged, leads);
      }
    }
    const rollouts: UntimedMark[] = [];
    for (const directory of leads.workloadDirectories) {
      rollouts.push(...(await readRollouts(directory, range, this.#ports)));
    }
    for (const directory of leads.namespaceDirectories) {
      this.#deletions.noteTerminations(await readTerminations(reader, directory, range));
    }
    const times = await readTimes(reader, leads.leases, leads.objects);
    holes.sort((one, other) => one.fromRevision - other.fromRevision);
    this.#blocks.unshift({ ...range, counts, holes, times, rollouts });
    return times;
  }

  #note(logged: LoggedRevision, leads: Leads): void {
    // In Kubernetes, Events end with their leases all the time.
    if (logged.blindRange !== undefined || (logged.isLeaseEnd && !this.#ports.hasRegistry)) {
      this.#deletions.noteUnnamed(logged);
    }
    for (const change of logged.changes) {
      const key = fromBytes(change.kv.key);
      const place = findRegistryPlace(this.#ports.roots, key);
      this.#servers.note(logged, change, key, place);
      if (place !== undefined) {
        this.#writes.note(logged, key, place.resource, change.isDeletion);
      }
      if (change.isDeletion) {
        this.#deletions.note(logged, key, place);
      } else if (place !== undefined && isSystemLease(place)) {
        leads.leases.push({ revision: logged.revision, key });
      } else if (place !== undefined) {
        leads.objects.push({ revision: logged.revision, key });
        if (workloadResources.includes(place.resource)) {
          leads.workloadDirectories.add(`${place.root}${place.resource}/`);
        } else if (place.resource === 'namespaces') {
          leads.namespaceDirectories.add(`${place.root}namespaces/`);
        }
      }
    }
  }

  #getEnd() {
    const { endMs, newestRevision } = this.#ports;
    return endMs === undefined ? undefined : { revision: newestRevision, atMs: endMs };
  }

  buildClock(logMarks: readonly PlacedLogMark[]): TimelineClock {
    const readings = {
      renewals: this.#blocks.flatMap(({ times }) => times.renewals),
      stamps: this.#blocks.flatMap(({ times }) => times.stamps),
      checks: this.#blocks.flatMap(({ times }) => times.checks),
    };
    return buildClock(readings, logMarks, this.#getEnd());
  }

  /** An API server may show its name only in an older block, so no bypass is reported before `isFinal`. */
  buildTimeline(
    clock: TimelineClock,
    logMarks: readonly PlacedLogMark[],
    view: Pick<Timeline, 'fromRevision' | 'isAtBeginning'> & { readonly isFinal: boolean },
  ): Timeline {
    const { origin, endMs, newestRevision, memberNames } = this.#ports;
    const { fromRevision, isAtBeginning, isFinal } = view;
    const holes = this.#blocks
      .flatMap((block) => block.holes)
      .filter((hole) => hole.toRevision >= fromRevision)
      .map((hole) => ({ ...hole, fromRevision: Math.max(fromRevision, hole.fromRevision) }));
    const read = { fromRevision: this.fromRevision, toRevision: newestRevision };
    const ofKeys = [
      ...(isFinal ? this.#writes.findMarks(clock, fromRevision) : []),
      ...this.#deletions.findMarks({ clock, range: read, holes, canUndelete: endMs !== undefined }),
      ...this.#blocks.flatMap(({ rollouts }) => rollouts),
      ...findHoleMarks(holes, clock),
    ].map((mark) => ({ ...mark, time: boundRevisions(clock, mark.fromRevision) }));
    const marks = [
      ...findClockMarks(clock, this.#getEnd()),
      ...findRaftMarks(logMarks, memberNames, clock),
      ...ofKeys,
    ]
      .filter(({ toRevision }) => toRevision >= fromRevision)
      .sort((one, other) => one.fromRevision - other.fromRevision);
    const totals = this.#sumCounts(fromRevision);
    const writers = isFinal ? this.#checkWriters(clock, fromRevision, holes) : undefined;
    const range = { fromRevision, toRevision: newestRevision };
    return { ...range, origin, isAtBeginning, totals, holes, clock, endMs, marks, writers };
  }

  #sumCounts(fromRevision: number): Float64Array {
    const totals = new Float64Array(this.#ports.newestRevision - fromRevision + 2);
    let [index, sum] = [1, 0];
    for (const block of this.#blocks) {
      for (const count of block.counts.subarray(Math.max(0, fromRevision - block.fromRevision))) {
        sum += count;
        totals[index] = sum;
        index += 1;
      }
    }
    return totals;
  }

  #checkWriters(
    clock: TimelineClock,
    from: number,
    holes: readonly RevisionRange[],
  ): WritersCheck | undefined {
    const { origin, hasRegistry } = this.#ports;
    if (!hasRegistry && !this.#servers.isProven) {
      return undefined;
    }
    return origin.kind === 'log'
      ? this.#writes.check(clock, from, countRevisions(holes))
      : { kind: 'unknown', reason: 'only a member’s WAL has the client names' };
  }
}

/** Finds the writes that made a namespace Terminating. */
async function readTerminations(
  reader: ChangeReader,
  directory: ByteString,
  range: RevisionRange,
): Promise<readonly Termination[]> {
  const found: Termination[] = [];
  for await (const { revision, changes } of reader.readRevisions({ prefix: directory }, range, 'both')) {
    for (const { kv, previous } of changes) {
      const [before, after] = [await reader.decode(previous), await reader.decode(kv)];
      // The namespace controller adds conditions with its first write.
      const isFirst = before ? !isBeingDeleted(before) : listAt(after, 'status', 'conditions').length === 0;
      if (after !== undefined && isBeingDeleted(after) && isFirst) {
        found.push({ namespace: fromBytes(kv.key).slice(directory.length), revision });
      }
    }
  }
  return found;
}
