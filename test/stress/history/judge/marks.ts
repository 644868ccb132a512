import { readFileSync, writeFileSync } from 'node:fs';
import type { ChangesPage, LogHistory } from '../../../../node-core/offline/history/log-history.js';
import type { SeenEntry } from './entries.js';

/** Something that was done to a cluster, or seen of it, between two readings of clock and revision. */
export type Act = {
  readonly window: Readonly<Record<'fromMs' | 'toMs' | 'fromRevision' | 'toRevision', number>>;
} & (
  | { readonly kind: 'founder' | 'start'; readonly memberId: bigint }
  | { readonly kind: 'move-leader' | 'backup' }
  | { readonly kind: 'election'; readonly afterTerm: number }
  | { readonly kind: 'alarm'; readonly memberId: bigint; readonly isRaised: boolean }
  | { readonly kind: 'membership'; readonly change: 'learner-added' | 'promoted'; readonly memberId: bigint }
);

type Mark = Awaited<ReturnType<LogHistory['marks']>>[number];

/** The time in a request id gains a millisecond for each 256 ids. */
const idDriftMs = 100;

const print = (value: object) =>
  JSON.stringify(value, (_, field) => (typeof field === 'bigint' ? field.toString(16) : field));

export const saveActs = (path: string, acts: readonly Act[]): void => writeFileSync(path, print({ acts }));

export const loadActs = (path: string): readonly Act[] =>
  JSON.parse(readFileSync(path, 'utf8'), (name, field) =>
    name === 'memberId' ? BigInt(`0x${field}`) : field,
  ).acts;

/** Each act since `fromRevision` must have its mark, and each mark its act or its entry. Returns the failures. */
export function judgeMarks(
  marks: readonly Mark[],
  done: readonly Act[],
  entries: readonly SeenEntry[],
  { fromRevision, holes }: { readonly fromRevision: number } & Pick<ChangesPage, 'holes'>,
): readonly string[] {
  const acts = done.map((act) => widen(act, holes));
  const due = acts.filter(
    ({ kind, window }) =>
      window.fromRevision >= fromRevision && !['founder', 'move-leader', 'backup'].includes(kind),
  );
  // A busy machine causes elections of its own, so the entries decide about those.
  const firstOfTerms = entries.filter(({ term }, at) => term !== entries[at - 1]?.term);
  const isElection = (mark: Mark, { index, term }: SeenEntry) =>
    mark.kind === 'election' && mark.index === index && mark.term === term;
  const hasCause = (mark: Mark) =>
    mark.kind === 'election'
      ? firstOfTerms.some((entry) => isElection(mark, entry))
      : mark.kind === 'file-end' || acts.some((act) => isMarkOf(mark, act));
  return [
    ...marks.filter((mark) => !hasCause(mark)).map((mark) => `the mark ${print(mark)} is wrong`),
    ...marks
      .filter(({ index }, at) => index < (marks[at - 1]?.index ?? 0))
      .map((mark) => `the mark ${print(mark)} is out of order`),
    ...due
      .filter((act) => !marks.some((mark) => isMarkOf(mark, act)))
      .map((act) => `${print(act)} has no mark`),
  ];
}

/** A mark inside a hole has the nearest revision that is known. */
function widen(act: Act, holes: ChangesPage['holes']): Act {
  const { fromRevision, toRevision } = act.window;
  const touched = holes.filter(
    (hole) => hole.fromRevision <= toRevision + 1 && hole.toRevision >= fromRevision,
  );
  const window = {
    ...act.window,
    fromRevision: Math.min(fromRevision, ...touched.map((hole) => hole.fromRevision - 1)),
    toRevision: Math.max(toRevision, ...touched.map((hole) => hole.toRevision)),
  };
  return { ...act, window };
}

function isMarkOf(mark: Mark, act: Act): boolean {
  const { fromMs, toMs, fromRevision, toRevision } = act.window;
  if (mark.revision < fromRevision || mark.revision > toRevision) {
    return false;
  }
  switch (mark.kind) {
    case 'election':
      return act.kind === 'election' && mark.term > act.afterTerm;
    case 'start':
      return (
        (act.kind === 'start' || act.kind === 'founder') &&
        mark.memberBits === Number(act.memberId & 0xffffn) &&
        mark.startedMs >= fromMs &&
        mark.startedMs <= toMs + idDriftMs
      );
    case 'alarm':
      return (
        act.kind === 'alarm' &&
        mark.alarm === 'NOSPACE' &&
        mark.memberId === act.memberId &&
        mark.isRaised === act.isRaised
      );
    case 'membership':
      return (
        (act.kind === 'founder'
          ? mark.change === 'added'
          : act.kind === 'membership' && mark.change === act.change) &&
        'memberId' in act &&
        mark.memberId === act.memberId
      );
    default:
      return false;
  }
}
