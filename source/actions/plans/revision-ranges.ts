/** The field `revisions` of the audit log, such as `12-14,17`. */

export type RevisionRange = readonly [first: number, last: number];

/** Only the end of the audit log is read, so no line may be long. */
const rangesMax = 1_000;

/** @param revisions in ascending order */
export function joinRevisions(revisions: readonly number[]): readonly RevisionRange[] {
  const firsts = revisions.filter((each, index) => revisions[index - 1] !== each - 1);
  const lasts = revisions.filter((each, index) => revisions[index + 1] !== each + 1);
  return firsts.map((first, index) => [first, lasts[index] ?? first]);
}

export const hasRevision = (ranges: readonly RevisionRange[], revision: number): boolean =>
  ranges.some(([first, last]) => revision >= first && revision <= last);

/** Returns undefined if there are no revisions, or too many ranges. @param revisions in ascending order */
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
