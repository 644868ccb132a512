/** The revisions after `after`, up to `newest`. */
export interface RevisionSpan {
  readonly after: number;
  readonly newest: number;
}
