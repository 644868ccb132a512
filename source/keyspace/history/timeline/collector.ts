/** Collects the facts of a history block by block, from the newest to the oldest, and makes timelines of them. */

import type { LoggedRevision } from '../../../../node-core/offline/history/log-history.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { ApiServerNames } from './api-server-names.js';
import { buildClock, type ClockReadings, type PlacedLogMark } from './build-clock.js';
import { RegistryWrites } from './bypasses.js';
import {
  countRevisions,
  findClockMarks,
  findHoleMarks,
  findRaftMarks,
  type MemberNames,
} from './cluster-marks.js';
import { markIncidents } from './incidents/describe.js';
import { groupIncidents } from './incidents/group.js';
import type { DeletionHistory } from './incidents/incident.js';
import { type DeletionPorts, DeletionReader } from './incidents/read-deletions.js';
import { narrowByStarts } from './narrow-by-starts.js';
import { type Put, readTimes } from './read-times.js';
import { findRegistryPlace, isSystemLease, type RegistryPlace } from './registry-places.js';
import { type RolloutPorts, readRollouts, workloadResources } from './rollouts.js';
import { boundRevisions } from './time-bounds.js';
import type { RevisionRange, Timeline, TimelineClock, UntimedMark, WritersCheck } from './timeline.js';

export interface CollectorPorts
  extends RolloutPorts,
    DeletionPorts,
    Pick<Timeline, 'origin' | 'endMs' | 'root'> {
  readonly apiServerName: string | undefined;
  readonly memberNames: MemberNames;
}

interface Block extends RevisionRange, DeletionHistory {
  /** The number of changed keys for each revision. */
  readonly counts: Uint32Array;
  readonly holes: readonly RevisionRange[];
  readonly times: ClockReadings;
  readonly rollouts: readonly UntimedMark[];
}

/** The values of a block that are worth reading, judged by their keys. */
interface Leads {
  readonly leases: Put[];
  readonly objects: Put[];
  readonly workloadDirectories: Set<ByteString>;
  readonly deletions: DeletionReader;
}

function notePut(put: Put, place: RegistryPlace, { changes }: LoggedRevision, leads: Leads): void {
  if (isSystemLease(place)) {
    leads.leases.push(put);
  } else if (changes.length === 1) {
    // An API server writes one key in a revision. The objects of a restore or an import have older times.
    leads.objects.push(put);
  }
}

export class TimelineCollector {
  readonly #ports: CollectorPorts;
  /** Oldest first. */
  readonly #blocks: Block[] = [];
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
      deletions: new DeletionReader(this.#ports),
    };
    for await (const page of reader.readPages({ prefix: '' }, range, 'none')) {
      holes.push(...page.holes);
      for (const logged of page.revisions) {
        const { revision, changes, isLeaseEnd, blindRange, omittedChanges = 0 } = logged;
        counts[revision - fromRevision] = Math.max(1, changes.length + omittedChanges);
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
    const deletions = await leads.deletions.finish();
    const times = await readTimes(reader, leads.leases, leads.objects);
    holes.sort((one, other) => one.fromRevision - other.fromRevision);
    this.#blocks.unshift({ ...range, ...deletions, counts, holes, times, rollouts });
    return times;
  }

  #note(logged: LoggedRevision, leads: Leads): void {
    // In Kubernetes, Events end with their leases all the time.
    const isDeletion = logged.blindRange !== undefined || logged.changes.some((change) => change.isDeletion);
    if (logged.isLeaseEnd ? this.#ports.root === undefined : isDeletion) {
      leads.deletions.noteUnnamed(logged);
    }
    for (const change of logged.changes) {
      const key = fromBytes(change.kv.key);
      const place = findRegistryPlace(this.#ports.roots, key);
      this.#servers.note(logged, change, key, place);
      if (place !== undefined) {
        this.#writes.note(logged, key, place.resource, change.isDeletion);
      }
      leads.deletions.note(logged, change, key, place);
      if (place !== undefined && !change.isDeletion) {
        notePut({ revision: logged.revision, key }, place, logged, leads);
        if (workloadResources.includes(place.resource)) {
          leads.workloadDirectories.add(`${place.root}${place.resource}/`);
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
    const { origin, root, endMs, newestRevision, memberNames } = this.#ports;
    const { fromRevision, isAtBeginning, isFinal } = view;
    const holes = this.#blocks
      .flatMap((block) => block.holes)
      .filter((hole) => hole.toRevision >= fromRevision)
      .map((hole) => ({ ...hole, fromRevision: Math.max(fromRevision, hole.fromRevision) }));
    const history = {
      deletions: this.#blocks.flatMap(({ deletions }) => deletions),
      writes: this.#blocks.flatMap(({ writes }) => writes),
      unnamed: this.#blocks.flatMap(({ unnamed }) => unnamed),
    };
    const incidents = groupIncidents(history, clock).filter(({ toRevision }) => toRevision >= fromRevision);
    const ofKeys = [
      ...(isFinal ? this.#writes.findMarks(clock, fromRevision) : []),
      ...this.#blocks.flatMap(({ rollouts }) => rollouts),
      ...findHoleMarks(holes, clock),
    ].map((mark) => ({ ...mark, time: boundRevisions(clock, mark.fromRevision) }));
    const ordered = [
      ...findClockMarks(clock, this.#getEnd()),
      ...findRaftMarks(logMarks, memberNames, clock),
      ...ofKeys,
      ...markIncidents(incidents, { clock, holes, endMs }),
    ]
      .filter(({ toRevision }) => toRevision >= fromRevision)
      .sort((one, other) => one.fromRevision - other.fromRevision);
    const marks = narrowByStarts(ordered, [...memberNames.keys()]);
    const totals = this.#sumCounts(fromRevision);
    const writers = isFinal ? this.#checkWriters(clock, fromRevision, holes) : undefined;
    const range = { fromRevision, toRevision: newestRevision };
    return { ...range, origin, root, isAtBeginning, totals, holes, clock, endMs, marks, writers };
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
    const { origin, root } = this.#ports;
    if (root === undefined && !this.#servers.isProven) {
      return undefined;
    }
    return origin.kind === 'log'
      ? this.#writes.check(clock, from, countRevisions(holes))
      : { kind: 'unknown', reason: 'only a member’s WAL has the client names' };
  }
}
