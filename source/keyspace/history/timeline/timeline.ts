/** A timeline has the changes of a cluster's history with their times, and without their values. */

import type { ByteString } from '../../../base/bytes/byte-string.js';
import type { RevisionClock } from '../revision-clock.js';
import type { Incident } from './incidents/incident.js';

/** Wall times between which something happened. A side is undefined if nothing bounds it. */
export interface TimeBounds {
  readonly earliestMs: number | undefined;
  readonly latestMs: number | undefined;
}

/** Both ends are included. */
export interface RevisionRange {
  readonly fromRevision: number;
  readonly toRevision: number;
}

export interface TimelineClock {
  /** Revisions with the time that their value names. Sorted by both revision and time. */
  readonly samples: RevisionClock;
  /** All later revisions were written after such a time. */
  readonly floors: RevisionClock;
  /** The revision and all before it were written by such a time. */
  readonly ceilings: RevisionClock;
  /** Revisions among which the clock went back. Their times may be off by that much. */
  readonly jumps: readonly (RevisionRange & { readonly backMs: number })[];
  readonly source: 'leases' | 'objects' | 'files';
  /** The median time between two samples. */
  readonly intervalMs: number;
  /** The largest difference to another Lease's clock, if it matters. */
  readonly skew: { readonly ms: number; readonly key: string } | undefined;
}

export type MarkKind =
  | 'bypass'
  | 'deletion'
  | 'alarm'
  | 'hole'
  | 'rescue'
  | 'membership'
  | 'silence'
  | 'clock'
  | 'start'
  | 'election'
  | 'rollout';

/** The parts of a mark's text, for programs. */
export interface MarkFacts {
  readonly count?: number;
  readonly isAtLeast?: boolean;
  readonly namespace?: string;
  readonly prefix?: string;
  readonly kinds?: readonly { readonly kind: string; readonly count: number }[];
  readonly workload?: string;
  readonly images?: readonly string[];
  readonly previousImages?: readonly string[];
  readonly writer?: string;
  readonly user?: string;
  readonly member?: string;
  readonly term?: number;
  readonly alarm?: string;
}

/** `fromRevision` is the first revision of the event, or the first after an event that changed no key. */
export interface UntimedMark extends RevisionRange {
  readonly kind: MarkKind;
  readonly text: string;
  /** True if the text has a list or details, so that a comma must set off what follows it. */
  readonly hasDetails?: boolean | undefined;
  readonly facts: MarkFacts;
  /** The workload of a rollout. */
  readonly key?: ByteString;
  /** The arguments of an etcdscope command that shows more. */
  readonly command?: readonly string[] | undefined;
}

export interface TimelineMark extends UntimedMark {
  /** The time of its beginning. */
  readonly time: TimeBounds;
  /** True if it happened at an unknown revision before `fromRevision`. */
  readonly isUnplaced?: boolean | undefined;
  /** The low 16 bits of the id of a member that started or was added. A new member can have an old name. */
  readonly memberBits?: number | undefined;
  /** True if an alarm was cleared, and not raised. */
  readonly isCleared?: boolean;
  /** True for an incident that a short list leaves out. */
  readonly isMinor?: boolean;
  /** True for the deletion of one key that provably existed for only a few minutes, such as a job of a queue. */
  readonly isBrief?: boolean;
  readonly incident?: Incident;
}

export interface IncidentMark extends TimelineMark {
  readonly incident: Incident;
}

/** Everything that one client wrote to the registry, bypassing the API server. */
export interface Bypass extends RevisionRange {
  readonly user: string;
  readonly puts: number;
  readonly deletions: number;
  /** The first few keys. */
  readonly keys: readonly string[];
  readonly time: TimeBounds;
  readonly command: readonly string[];
}

export type WritersCheck =
  /** `reason` is a clause. */
  | { readonly kind: 'unknown'; readonly reason: string }
  | {
      readonly kind: 'checked';
      /** An empty name stands for an API server whose requests have no client name. */
      readonly apiServers: readonly string[];
      readonly bypasses: readonly Bypass[];
      /** Revisions that the WAL does not prove, and whose writer is therefore not known. */
      readonly unknownRevisions: number;
    };

export interface Timeline extends RevisionRange {
  /** `reason` is a sentence that says why there is no WAL. `isCut` is true if the cluster has older revisions. */
  readonly origin:
    | { readonly kind: 'log' }
    | { readonly kind: 'cluster'; readonly reason: string; readonly isCut: boolean };
  /** The root of Kubernetes' registry, if there is one. */
  readonly root?: ByteString | undefined;
  /** True if the history that can be read begins at `fromRevision`. */
  readonly isAtBeginning: boolean;
  /** True if a read that nobody has asked for ended at its limit, before the start of its period. */
  readonly isAtLimit?: boolean;
  /** At the beginning of a WAL: the number of earlier writes, whose revisions it does not prove. */
  readonly unplacedWrites?: number | undefined;
  /** At `index`, the number of changed keys of the revisions from `fromRevision` to before `fromRevision + index`. */
  readonly totals: Float64Array;
  /** Ascending. Each of their revisions counts as one change, which is the least that it made. */
  readonly holes: readonly RevisionRange[];
  readonly clock: TimelineClock;
  /** The time up to which there is no later change. Undefined for a file. */
  readonly endMs: number | undefined;
  /** Ascending. */
  readonly marks: readonly TimelineMark[];
  /** Undefined without Kubernetes, and while the history is being read. */
  readonly writers: WritersCheck | undefined;
}
