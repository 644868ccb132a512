/** The marks about the cluster itself: its leaders, members and alarms, and what its history or clock lacks. */

import { formatAge, formatCount, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { PlacedLogMark } from './build-clock.js';
import { toMemberBits } from './narrow-by-starts.js';
import { splitRuns } from './runs.js';
import { boundRevisions } from './time-bounds.js';
import type { RevisionRange, TimeBounds, TimelineClock, TimelineMark, UntimedMark } from './timeline.js';

export type MemberNames = ReadonlyMap<bigint, string>;

const membershipTexts = {
  added: 'added',
  'learner-added': 'added as a learner',
  promoted: 'promoted to a voter',
  removed: 'removed',
  updated: 'given other peer URLs',
} as const;

const after = (revision: number): RevisionRange => ({ fromRevision: revision + 1, toRevision: revision + 1 });

/** Request ids hold 16 bits of a member's id, and its start names it. So a removed member still has a name. */
function createNamer(marks: readonly PlacedLogMark[], names: MemberNames) {
  const byBits = new Map([
    ...marks.flatMap((mark) =>
      mark.kind === 'start' && mark.name ? [[mark.memberBits, mark.name] as const] : [],
    ),
    ...[...names].flatMap(([id, name]) => (name === '' ? [] : [[toMemberBits(id), name] as const])),
  ]);
  return (id: bigint | number): string => {
    const bits = toMemberBits(id);
    const unnamed = typeof id === 'bigint' ? hexId(id) : `…${bits.toString(16).padStart(4, '0')}`;
    return safeText(byBits.get(bits) ?? unnamed);
  };
}

type TimedLogMark = PlacedLogMark & { readonly time: TimeBounds };

/** No Lease is renewed while a cluster is down, but the start of a member dates what follows it. */
function addTimes(marks: readonly PlacedLogMark[], clock: TimelineClock): readonly TimedLogMark[] {
  let startedMs = 0;
  return marks.map((mark) => {
    if (mark.kind === 'start') {
      ({ startedMs } = mark);
      return { ...mark, time: { earliestMs: startedMs, latestMs: startedMs } };
    }
    const { earliestMs, latestMs } = boundRevisions(clock, mark.revision, mark.revision + 1);
    const isCloser = startedMs > (earliestMs ?? 0) && startedMs <= (latestMs ?? startedMs);
    return { ...mark, time: { earliestMs: isCloser ? startedMs : earliestMs, latestMs } };
  });
}

type Description = Pick<TimelineMark, 'kind' | 'text' | 'hasDetails' | 'facts' | 'memberBits' | 'isCleared'>;

function describeMark(mark: PlacedLogMark, nameOf: (id: bigint | number) => string): Description | undefined {
  switch (mark.kind) {
    case 'start': {
      const member = nameOf(mark.memberBits);
      return {
        kind: 'start',
        text: `member ${member} started`,
        facts: { member },
        memberBits: mark.memberBits,
      };
    }
    case 'alarm': {
      const [member, alarm] = [nameOf(mark.memberId), safeText(mark.alarm)];
      const text = `alarm ${alarm} ${mark.isRaised ? 'raised by' : 'cleared for'} member ${member}`;
      return { kind: 'alarm', text, facts: { member, alarm }, isCleared: !mark.isRaised };
    }
    case 'membership': {
      const member = nameOf(mark.memberId);
      const doubt = mark.isRequestOnly ? ', unless etcd refused that' : '';
      return {
        kind: 'membership',
        text: `member ${member} ${membershipTexts[mark.change]}${doubt}`,
        hasDetails: mark.isRequestOnly,
        facts: { member },
        memberBits: ['added', 'learner-added'].includes(mark.change)
          ? toMemberBits(mark.memberId)
          : undefined,
      };
    }
    case 'election':
      return {
        kind: 'election',
        text: `leader elected, term ${mark.term}`,
        facts: { count: 1, term: mark.term },
      };
    case 'file-end':
      return undefined;
  }
}

/** Returns the marks in the order of the WAL. */
export function findRaftMarks(
  marks: readonly PlacedLogMark[],
  names: MemberNames,
  clock: TimelineClock,
): readonly TimelineMark[] {
  const nameOf = createNamer(marks, names);
  const all = addTimes(marks, clock).flatMap((mark) => {
    const description = describeMark(mark, nameOf);
    return description === undefined
      ? []
      : [{ ...after(mark.revision), time: mark.time, isUnplaced: mark.isUnplaced, ...description }];
  });
  return joinElections(all, clock);
}

/** More elections in a row are reported as one mark. */
const singleElectionsMax = 8;

function joinElections(marks: readonly TimelineMark[], clock: TimelineClock): readonly TimelineMark[] {
  const runs = splitRuns(
    marks.filter(({ kind }) => kind === 'election'),
    clock,
  ).filter(({ items }) => items.length > singleElectionsMax);
  const runOf = new Map(runs.flatMap((run) => run.items.map((mark) => [mark, run] as const)));
  return marks.flatMap((mark) => {
    const run = runOf.get(mark);
    if (run === undefined || run.items[0] !== mark) {
      return run === undefined ? [mark] : [];
    }
    const facts = { ...run.items.at(-1)?.facts, count: run.items.length };
    const text = `${facts.count} elections in a row, terms ${mark.facts.term} to ${facts.term}`;
    return [{ ...mark, toRevision: run.toRevision, text, hasDetails: true, facts }];
  });
}

export const countRevisions = (ranges: readonly RevisionRange[]): number =>
  ranges.reduce((sum, { fromRevision, toRevision }) => sum + toRevision - fromRevision + 1, 0);

export function findHoleMarks(holes: readonly RevisionRange[], clock: TimelineClock): readonly UntimedMark[] {
  return splitRuns(holes, clock).map(({ items, ...range }) => {
    const count = countRevisions(items);
    const text = `unknown: the history does not show what ${formatCount(count, 'revision')} changed`;
    return { ...range, kind: 'hole', text, facts: { count } };
  });
}

/** Kubernetes gives up on a node whose Lease is this old. */
const silenceMs = 40_000;
export const silentRevisionsMax = 20;

/** A working Kubernetes renews its Leases every few seconds. */
export function findClockMarks(
  clock: TimelineClock,
  end: { readonly revision: number; readonly atMs: number } | undefined,
): readonly TimelineMark[] {
  const samples = clock.source === 'leases' ? [...clock.samples, ...(end ? [end] : [])] : [];
  const silences = samples.flatMap((sample, index): readonly TimelineMark[] => {
    const { revision, atMs } = samples[index - 1] ?? sample;
    const spanMs = sample.atMs - atMs;
    if (
      spanMs < Math.max(silenceMs, 4 * clock.intervalMs) ||
      sample.revision - revision > silentRevisionsMax
    ) {
      return [];
    }
    const text =
      sample === end
        ? `almost no writes since then, for ${formatAge(spanMs)}, unless the clocks differ by that much`
        : `almost no writes for ${formatAge(spanMs)}, unless the clock jumped`;
    const range = { fromRevision: revision + 1, toRevision: Math.max(revision + 1, sample.revision) };
    return [{ ...range, kind: 'silence', time: { earliestMs: atMs, latestMs: atMs }, text, facts: {} }];
  });
  const jumps = clock.jumps.map(
    ({ backMs, ...range }): TimelineMark => ({
      ...range,
      kind: 'clock',
      time: boundRevisions(clock, range.fromRevision),
      text: `the Leases’ clock went back by ${formatAge(backMs)}: earlier or later times are off by that much`,
      facts: {},
    }),
  );
  return [...silences, ...jumps];
}
