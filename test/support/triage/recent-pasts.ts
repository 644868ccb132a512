/** Recent pasts for the panes that draw them. Times are given as ages. */

import { hourMs } from '../../../source/base/text/quantities.js';
import type {
  MemberPast,
  MemberPeriod,
  RecentEvent,
  RecentPast,
} from '../../../source/triage/result/recent/recent-past.js';
import { memberId } from './cluster-evidence.js';

export const pastEndMs = Date.UTC(2026, 10, 21, 12);

export const eventAgo = (
  kind: RecentEvent['kind'],
  text: string,
  ageMs: number,
  member?: number,
): RecentEvent => ({
  kind,
  text,
  time: { earliestMs: pastEndMs - ageMs, latestMs: pastEndMs - ageMs },
  memberId: member === undefined ? undefined : memberId(member),
});

export function memberPast(
  member: number,
  periods: readonly (readonly [state: MemberPeriod['state'], fromAgeMs: number, toAgeMs: number])[],
  starts: readonly RecentEvent[] = [],
): MemberPast {
  const atMs = starts.at(-1)?.time.latestMs ?? pastEndMs - 2 * hourMs;
  return {
    id: memberId(member),
    name: `m${member}`,
    periods: periods.map(([state, from, to]) => ({ state, fromMs: pastEndMs - from, toMs: pastEndMs - to })),
    starts,
    upSince: periods.at(-1)?.[0] === 'down' ? undefined : { atMs, precision: 'exact' },
  };
}

export const pastOf = (parts: Partial<RecentPast>): RecentPast => ({
  fromMs: pastEndMs - hourMs,
  toMs: pastEndMs,
  sources: [{ kind: 'wal', fromMs: pastEndMs - hourMs }],
  events: [],
  members: [],
  leader: undefined,
  ...parts,
});

const restart = eventAgo('restart', 'm1 restarted', 30_000, 1);

/** m1 was the leader until it was killed 60 s ago. It has run again for 30 s. */
export const killedLeader = pastOf({
  events: [eventAgo('election', 'm2 became the leader', 58_000, 2), restart],
  members: [
    memberPast(
      1,
      [
        ['leader', hourMs, 60_000],
        ['down', 60_000, 30_000],
        ['follower', 30_000, 0],
      ],
      [restart],
    ),
    memberPast(2, [
      ['follower', hourMs, 58_000],
      ['leader', 58_000, 0],
    ]),
    memberPast(3, [['follower', hourMs, 0]]),
  ],
  leader: { id: memberId(2), since: { atMs: pastEndMs - 58_000, precision: 'exact' } },
});
