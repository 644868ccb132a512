import type { Json } from '../../base/text/json-output.js';
import { hexId } from '../../base/text/quantities.js';
import type { RecentPast } from '../../triage/result/recent/recent-past.js';

const formatTime = (atMs: number | undefined): string | undefined =>
  atMs === undefined ? undefined : new Date(atMs).toISOString();

export const recentJson = ({ sources, events }: RecentPast): Json => ({
  sources: sources.flatMap(({ kind, fromMs }) =>
    kind === 'session' ? [] : { kind, from: formatTime(fromMs) },
  ),
  events: events.map(({ kind, text, cause, time, memberId, term, mark }) => ({
    kind,
    text,
    cause,
    earliest: formatTime(time.earliestMs),
    latest: formatTime(time.latestMs),
    memberId: memberId === undefined ? undefined : hexId(memberId),
    term,
    revision: mark?.incident?.fromRevision,
  })),
});
