/** The last hour of a cluster, as far as a source proves it. All times are on this host's wall clock. */

import { hourMs } from '../../../base/text/quantities.js';
import type { TimeBounds, TimelineMark } from '../../../keyspace/history/timeline/timeline.js';

export const recentMs = hourMs;

/** The beginning of a state that lasts. With `at-least`, the state may have begun at any earlier time. */
export interface Since {
  readonly atMs: number;
  readonly precision: 'exact' | 'estimate' | 'at-least';
}

export interface RecentEvent {
  /** `restart` is a start with proof of an earlier run. `stop` is an end or a silence that no start explains. */
  readonly kind:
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
  /** True if the text ends with a duration. `time` is its beginning. */
  readonly hasDuration?: boolean;
  /** Says why the earlier run ended, if a witness says so. */
  readonly cause?: string | undefined;
  readonly time: TimeBounds;
  /** The member that started or stopped, or the winner of an election if it is known. */
  readonly memberId?: bigint | undefined;
  /** The term that an election began. */
  readonly term?: number | undefined;
  /** The event in the timeline, with its revisions and its incident. */
  readonly mark?: TimelineMark | undefined;
}

export const isStart = ({ kind }: RecentEvent): boolean => kind === 'start' || kind === 'restart';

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
  /** Oldest first. The elections are the events of that kind. */
  readonly events: readonly RecentEvent[];
  /** In the order of the evidence's members. Empty for a file, kine and a proxy. */
  readonly members: readonly MemberPast[];
  /** True if the cluster was created within the hour, and not from a snapshot. */
  readonly isNew?: boolean;
  /** The changes of the leader that the metrics prove for the hour. The events may have more or fewer. */
  readonly leaderChanges?: number;
  readonly leader: { readonly id: bigint; readonly since: Since } | undefined;
}

/** The first election of a new or restored cluster. */
export const firstTerm = 2;
