import type xterm from '@xterm/headless';

/** Terminals show a frame that never ends after a moment, for example when its program was killed. */
const unendedFrameMs = 1000;

/** The text of a terminal's screen, as a terminal shows it: a frame that is half written is not seen. */
export interface WholeFrames {
  text(): string;
  /** Reads the screen again. Call it when the terminal has taken more output, or has another size. */
  update(): void;
}

/** @param changed is called when there is another screen to look at */
export function followWholeFrames(screen: xterm.Terminal, changed: () => void): WholeFrames {
  let shown = screenText(screen);
  let unended: NodeJS.Timeout | undefined;
  const show = (): void => {
    clearTimeout(unended);
    unended = undefined;
    shown = screenText(screen);
    changed();
  };
  return {
    text: () => shown,
    update() {
      if (screen.modes.synchronizedOutputMode) {
        unended ??= setTimeout(show, unendedFrameMs).unref();
      } else {
        show();
      }
    },
  };
}

function screenText(screen: xterm.Terminal): string {
  const buffer = screen.buffer.active;
  return Array.from(
    { length: screen.rows },
    (_, row) => buffer.getLine(row)?.translateToString(true) ?? '',
  ).join('\n');
}
