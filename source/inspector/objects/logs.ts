/** The state of the page with container logs. */

export interface ShownLogLine {
  /** The pod and the container, as far as the page has several. */
  readonly source: string;
  readonly text: string;
  /** The parts of a line of JSON. */
  readonly entry?: { readonly level: string; readonly message: string; readonly fields: string };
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
  /** The end of the run before the newest. Empty if this host has no log of it. */
  readonly previous: readonly ShownLogLine[];
  readonly showsPrevious: boolean;
  /** True if JSON is shown as it was written. */
  readonly isRaw: boolean;
}

export type LogsEvent =
  | {
      readonly type: 'logs-read';
      readonly title: string;
      readonly lines: readonly ShownLogLine[];
      /** Undefined if the previous run is still the same. */
      readonly previous?: readonly ShownLogLine[] | undefined;
      readonly isFirst: boolean;
      /** True if the lines replace the earlier lines. */
      readonly isWhole?: boolean;
    }
  | { readonly type: 'logs-held'; readonly isHeld: boolean }
  | { readonly type: 'logs-toggled'; readonly option: 'showsPrevious' | 'isRaw' };

export const logLinesMax = 1_000;

export const listShownLines = ({ held, showsPrevious, previous, lines }: LogsPage): readonly ShownLogLine[] =>
  held ?? (showsPrevious ? previous : lines);

export function reduceLogs(page: LogsPage | undefined, event: LogsEvent): LogsPage | undefined {
  if (event.type === 'logs-held') {
    return page && { ...page, held: event.isHeld ? listShownLines(page) : undefined };
  }
  if (event.type === 'logs-toggled') {
    const { option } = event;
    return page && { ...page, [option]: !page[option], held: option === 'isRaw' ? page.held : undefined };
  }
  const { title, lines, previous, isFirst, isWhole } = event;
  return isFirst
    ? { title, lines, held: undefined, previous: previous ?? [], showsPrevious: false, isRaw: false }
    : page && {
        ...page,
        title,
        lines: isWhole ? lines : [...page.lines, ...lines].slice(-logLinesMax),
        previous: previous ?? page.previous,
      };
}
