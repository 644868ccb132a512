import { PassThrough } from 'node:stream';
import { siftBackground } from '../../terminal/background.js';
import type { TerminalInput } from '../../terminal/terminal.js';
import { type MouseReport, siftReports } from './reports.js';

/** Reads the terminal, and separates mouse reports from key presses. */

/**
 * True for input that may be a key of its own: escape, or alt with a bracket. A sequence that continues with
 * `<` is never a key, so it waits for its end.
 */
const canBeKey = (held: string): boolean => ['\x1b', '\x1b[', '\x1b]'].includes(held);

/**
 * The time to wait for the rest of a report before escape counts as a key. Terminals send a report in one
 * piece.
 */
const escapeWaitMs = 20;

/** The input that Ink reads in place of the terminal. */
export interface MouseInput {
  readonly stdin: TerminalInput;
  /** Stops reading while another program has the terminal. */
  pause(): void;
  resume(): void;
  /** Stops reading permanently. */
  close(): void;
}

interface Referable {
  ref?(): unknown;
  unref?(): unknown;
}

/** Adds the terminal's methods, such as raw mode, to the stream that Ink reads. */
function wrapTerminal(terminal: TerminalInput & Referable, text: PassThrough): TerminalInput {
  const methods = {
    isTTY: terminal.isTTY ?? false,
    setRawMode: (isRaw: boolean) => terminal.setRawMode?.(isRaw),
    ref: () => terminal.ref?.(),
    unref: () => terminal.unref?.(),
  };
  return Object.assign(text, methods);
}

/** Reports the mouse and a light background, and passes everything else on to Ink. */
export function openMouseInput(
  terminal: TerminalInput,
  onReport: (report: MouseReport) => void,
  onLight: () => void,
): MouseInput {
  const text = new PassThrough();
  let held = '';
  let waiting: NodeJS.Timeout | undefined;
  const flushHeldText = (): void => {
    text.write(held);
    held = '';
  };
  const onData = (chunk: string | Buffer): void => {
    clearTimeout(waiting);
    const background = siftBackground(held + chunk.toString());
    const sifted = siftReports(background.text);
    held = sifted.rest + background.rest;
    if (background.isLight) {
      onLight();
    }
    if (sifted.text !== '') {
      text.write(sifted.text);
    }
    for (const report of sifted.reports) {
      onReport(report);
    }
    if (canBeKey(held)) {
      waiting = setTimeout(flushHeldText, escapeWaitMs);
    }
  };
  terminal.setEncoding('utf8');
  terminal.on('data', onData);
  // An earlier prompt for a password has paused the terminal, and a listener alone does not resume it.
  terminal.resume();
  return {
    stdin: wrapTerminal(terminal, text),
    pause: () => {
      clearTimeout(waiting);
      held = '';
      terminal.off('data', onData);
      terminal.pause();
    },
    resume: () => {
      terminal.on('data', onData);
      terminal.resume();
    },
    close: () => {
      clearTimeout(waiting);
      terminal.off('data', onData);
      terminal.pause();
      text.destroy();
    },
  };
}
