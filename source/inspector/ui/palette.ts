/** The command palette while it is open. */
export interface PaletteState {
  /** The typed text, without the colon. */
  readonly text: string;
  /** The line that the user moved to; undefined until then. */
  readonly selected: number | undefined;
  /** Why the last entered line was refused. */
  readonly problem: string | undefined;
  /** The parts of the command's usage, if its arguments were refused. */
  readonly usage?: readonly string[] | undefined;
  /** The index of the earlier line that is in the field, until it is edited. */
  readonly recalled?: number;
}

export type PaletteEvent =
  | { readonly type: 'palette-opened' }
  | { readonly type: 'palette-typed'; readonly text: string }
  /** An index of -1 empties the field. */
  | { readonly type: 'palette-recalled'; readonly index: number }
  | { readonly type: 'palette-moved'; readonly selected: number }
  | {
      readonly type: 'palette-refused';
      readonly problem: string;
      readonly usage?: readonly string[] | undefined;
    }
  /** A line was run. The palette closes and remembers it. */
  | { readonly type: 'palette-ran'; readonly line: string }
  | { readonly type: 'palette-left' };

/** The palette, and the history of its commands. */
export interface CommandState {
  readonly palette: PaletteState | undefined;
  /** The lines that were run in this session, newest first, without duplicates. */
  readonly ran: readonly string[];
}

const ranMax = 50;

const opened: PaletteState = { text: '', selected: undefined, problem: undefined };

export function reducePalette({ palette, ran }: CommandState, event: PaletteEvent): CommandState {
  switch (event.type) {
    case 'palette-opened':
      return { palette: opened, ran };
    case 'palette-typed':
      return { palette: { ...opened, text: event.text }, ran };
    case 'palette-recalled': {
      const text = ran[event.index];
      return { palette: text === undefined ? opened : { ...opened, text, recalled: event.index }, ran };
    }
    case 'palette-moved':
      return {
        palette: palette && { ...palette, selected: event.selected, problem: undefined, usage: undefined },
        ran,
      };
    case 'palette-refused':
      return { palette: palette && { ...palette, problem: event.problem, usage: event.usage }, ran };
    case 'palette-ran': {
      const others = ran.filter((line) => line !== event.line);
      return { palette: undefined, ran: [event.line, ...others].slice(0, ranMax) };
    }
    case 'palette-left':
      return { palette: undefined, ran };
  }
}
