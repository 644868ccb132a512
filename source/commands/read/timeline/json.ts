import type { Json } from '../../../base/text/json-output.js';
import { minuteMs } from '../../../base/text/quantities.js';
import { describeTimes } from '../../../keyspace/history/timeline/describe-timeline.js';
import { countChanges, countSlices, cutSlices, findAxis } from '../../../keyspace/history/timeline/slices.js';
import { boundRevisions } from '../../../keyspace/history/timeline/time-bounds.js';
import type { TimeBounds, Timeline, TimelineMark } from '../../../keyspace/history/timeline/timeline.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { commandText } from '../../../messages/command-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import { findingJson } from '../../../triage/report/finding-json.js';
import type { Finding } from '../../../triage/result/finding.js';

/** Ten weeks. A longer span comes from a wrong clock, or from a cluster that was switched off. */
const minutesMax = 100_000;

const formatTime = (atMs: number | undefined): string | undefined =>
  atMs === undefined ? undefined : new Date(atMs).toISOString();

export const boundsJson = ({ earliestMs, latestMs }: TimeBounds) => ({
  earliest: formatTime(earliestMs),
  latest: formatTime(latestMs),
});

function markJson(
  { kind, fromRevision, toRevision, time, text, facts, command, isUnplaced }: TimelineMark,
  flags: CommandFlags,
): Json {
  const { isAtLeast, ...others } = facts;
  return {
    kind,
    fromRevision,
    toRevision,
    unplaced: isUnplaced,
    ...boundsJson(time),
    text,
    ...others,
    atLeast: isAtLeast,
    command: command && commandText(onExamined(...command), flags),
  };
}

function minutesJson(timeline: Timeline): Json | undefined {
  const axis = findAxis(timeline);
  const from = Math.max(axis.first, axis.last - (minutesMax - 1) * minuteMs);
  const count = countSlices({ ...axis, first: from }, minuteMs);
  return axis.unit === 'revision'
    ? undefined
    : cutSlices(timeline, axis, minuteMs, { from, count }).map(({ position, isTimed, ...slice }) => ({
        time: formatTime(position),
        ...(isTimed && { ...slice }),
      }));
}

export function timelineJson(timeline: Timeline, findings: readonly Finding[], flags: CommandFlags): Json {
  const { origin, fromRevision, toRevision, isAtBeginning, clock, holes, marks } = timeline;
  return {
    source: origin.kind,
    noLogReason: origin.kind === 'cluster' ? origin.reason : undefined,
    fromRevision,
    toRevision,
    atBeginning: isAtBeginning,
    unplacedWrites: timeline.unplacedWrites,
    ...boundsJson(boundRevisions(clock, fromRevision, toRevision)),
    changes: countChanges(timeline),
    times: {
      source: clock.source,
      text: describeTimes(timeline),
      intervalMs: clock.source === 'files' ? undefined : clock.intervalMs,
      skewMs: clock.skew?.ms,
    },
    marks: marks.map((mark) => markJson(mark, flags)),
    holes: holes.map((hole) => ({ ...hole })),
    minutes: minutesJson(timeline),
    findings: findings.map((finding) => findingJson(finding, flags)),
  };
}
