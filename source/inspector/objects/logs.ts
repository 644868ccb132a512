/** The state of the page with container logs. */

/** All texts are safe. */
export interface ShownLogLine {
  /** The pod and the container, as far as the page has several. */
  readonly source: string;
  readonly text: string;
  readonly atMs: number | undefined;
  /** The time of the line, or of its neighbour if it has none. */
  readonly sortMs: number;
  /** True for a remark of the reader, such as a restart. */
  readonly isRemark: boolean;
}

export interface LogsPage {
  readonly title: string;
  readonly lines: readonly ShownLogLine[];
  /** The lines that stay on the page while the user has scrolled up. */
  readonly held: readonly ShownLogLine[] | undefined;
}

export type LogsEvent =
  | {
      readonly type: 'logs-read';
      readonly title: string;
      readonly lines: readonly ShownLogLine[];
      readonly isFirst: boolean;
      /** True if the lines replace the earlier lines. */
      readonly isWhole?: boolean;
    }
  | { readonly type: 'logs-held'; readonly isHeld: boolean };

export const logLinesMax = 1_000;

export function reduceLogs(page: LogsPage | undefined, event: LogsEvent): LogsPage | undefined {
  if (event.type === 'logs-held') {
    return page && { ...page, held: event.isHeld ? (page.held ?? page.lines) : undefined };
  }
  const { title, lines, isFirst, isWhole } = event;
  return isFirst
    ? { title, lines, held: undefined }
    : page && { ...page, title, lines: isWhole ? lines : [...page.lines, ...lines].slice(-logLinesMax) };
}
