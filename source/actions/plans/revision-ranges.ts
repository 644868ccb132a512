/** The field `revisions` of the audit log, such as `12-14,17`. */

export type RevisionRange = readonly [first: number, last: number];

/** Only the end of the audit log is read, so no line may be long. */
export const rangesMax = 1_000;

export const joinRevisions = (revisions: readonly number[]): readonly RevisionRange[] =>
  uniteRanges(revisions.map((each) => [each, each]));

/** Returns ascending ranges that neither overlap nor touch. */
export function uniteRanges(ranges: readonly RevisionRange[]): readonly RevisionRange[] {
  const united: [number, number][] = [];
  for (const [first, last] of ranges.toSorted(([one], [other]) => one - other)) {
    const previous = united.at(-1);
    if (previous !== undefined && first <= previous[1] + 1) {
      previous[1] = Math.max(previous[1], last);
    } else {
      united.push([first, last]);
    }
  }
  return united;
}

export const hasRevision = (ranges: readonly RevisionRange[], revision: number): boolean =>
  ranges.some(([first, last]) => revision >= first && revision <= last);

/** Returns undefined if there are no revisions, or too many ranges. */
export function formatRevisions(revisions: readonly number[]): string | undefined {
  const ranges = joinRevisions(revisions);
  return ranges.length === 0 || ranges.length > rangesMax
    ? undefined
    : ranges.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join();
}

export function parseRevisions(field: unknown): readonly RevisionRange[] | undefined {
  return typeof field === 'string'
    ? Array.from(field.matchAll(/(\d+)(?:-(\d+))?/gu), ([, first, last = first]) => [
        Number(first),
        Number(last),
      ])
    : undefined;
}
