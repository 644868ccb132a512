/** The last hour of a cluster, as far as a source proves it. All times are on this host's wall clock. */

import type { ByteString } from '../../../base/bytes/byte-string.js';
import { hourMs } from '../../../base/text/quantities.js';
import type { TimeBounds, TimelineMark } from '../../../keyspace/history/timeline/timeline.js';

export const recentMs = hourMs;

/** The beginning of a state that lasts. With `at-least`, the state may have begun at any earlier time. */
export interface Since {
  readonly atMs: number;
  readonly precision: 'exact' | 'estimate' | 'at-least';
}

export interface RecentEvent {
  /**
   * `outage` is a time during which something was down. `restart` is a start with proof of an earlier run. `stop` is an
   * end or a silence that no start explains. `change` is a person's change, and `routine` is all that merely repeats.
   */
  readonly kind:
    | 'outage'
    | 'change'
    | 'routine'
    | 'start'
    | 'restart'
    | 'stop'
    | 'election'
    | 'alarm'
    | 'membership'
    | 'restore'
    | 'rollout'
    | 'incident';
  /** A text without a time, which can follow it: `m1 restarted`, `deployment shop/web deleted`. */
  readonly text: string;
  /** True if the text has a list or details, such as its writer, so that a comma must set off the time. */
  readonly hasDetails?: boolean | undefined;
  /** A clause that says why it happened, if a witness says so. */
  readonly cause?: string | undefined;
  /** The part that matters most, such as `m2 became the leader`. */
  readonly result?: string | undefined;
  readonly time: TimeBounds;
  /** Set if the text ends with a duration. `time` is then its beginning. */
  readonly endMs?: number | undefined;
  /** True if it stands for repeated events, and `time` is the time of the last. */
  readonly isRepeated?: boolean;
  /** The events that belong to it, oldest first. */
  readonly parts?: readonly RecentEvent[];
  /** True if it only stands for its parts, and is no event of its own. */
  readonly isSummary?: boolean;
  /** True for the beginning of a new cluster and the election of a lone member, which are no news. */
  readonly isMinor?: boolean;
  /** The object that was changed, and the revision of the change. */
  readonly key?: ByteString | undefined;
  readonly revision?: number | undefined;
  /** The process that has ended. */
  readonly run?: { readonly program: string; readonly host: string; readonly endMs: number } | undefined;
  /** The member that started or stopped, or the winner of an election if it is known. */
  readonly memberId?: bigint | undefined;
  /** The term that an election began. */
  readonly term?: number | undefined;
  /** The event in the timeline, with its revisions and its incident. */
  readonly mark?: TimelineMark | undefined;
}

export const isStart = ({ kind }: RecentEvent): boolean => kind === 'start' || kind === 'restart';

/** Lists each event with its parts, and the parts in place of a summary. */
export const listAllEvents = (events: readonly RecentEvent[]): readonly RecentEvent[] =>
  events.flatMap((event) => [...(event.isSummary ? [] : [event]), ...listAllEvents(event.parts ?? [])]);

/** `up` is a member that runs in an unknown role. */
export interface MemberPeriod {
  readonly state: 'leader' | 'follower' | 'up' | 'down';
  readonly fromMs: number;
  readonly toMs: number;
}

export interface MemberPast {
  /** Undefined for an endpoint whose member is not known. */
  readonly id: bigint | undefined;
  readonly name: string;
  /** Oldest first, without overlaps. The state between two periods is unknown. */
  readonly periods: readonly MemberPeriod[];
  /** Its events of the kinds `start` and `restart`, oldest first. */
  readonly starts: readonly RecentEvent[];
  /** Undefined unless the member runs. */
  readonly upSince: Since | undefined;
}

export interface PastSource {
  /** `history` is etcd's history since its last compaction, and `session` is what the inspector has seen itself. */
  readonly kind: 'wal' | 'history' | 'supervisor' | 'metrics' | 'session';
  /** The time back to which it sees, within the hour. Undefined if it has no clock. */
  readonly fromMs: number | undefined;
}

export interface RecentPast {
  /** The hour. It ends when the evidence was collected. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly sources: readonly PastSource[];
  /** The rows, oldest first. */
  readonly events: readonly RecentEvent[];
  /** In the order of the evidence's members. Empty for a file, kine and a proxy. */
  readonly members: readonly MemberPast[];
  readonly leader: { readonly id: bigint; readonly since: Since } | undefined;
}

/** The first election of a new or restored cluster. */
export const firstTerm = 2;
