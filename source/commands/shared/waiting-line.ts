/** The progress line that every command has: it appears whenever the terminal has been silent for a moment. */

import { fstatSync } from 'node:fs';
import { secondMs } from '../../base/text/quantities.js';
import type { CommandIo } from './command.js';
import { observeWrites, restartLine, writeWithoutWaiting } from './output/write.js';

const silenceMs = 1_200;

let end: (() => void) | undefined;

/** Erases the line, and keeps it from appearing again. */
export const endWaitingLine = (): void => end?.();

/** @param io the streams of the process */
export function startWaitingLine(io: CommandIo): void {
  const { stdout, stderr } = io;
  if (stderr.isTTY !== true || io.env['TERM'] === 'dumb') {
    return;
  }
  /** The command's own progress in the cursor's row. Undefined if that row has text that must stay. */
  let progress: string | undefined = '';
  let state: 'hidden' | 'drawing' | 'shown' = 'hidden';
  const draw = (text: string): void => {
    state = 'drawing';
    writeWithoutWaiting(stderr, [restartLine, text]);
    state = text === '' ? 'hidden' : 'shown';
  };
  const erase = (): void => (state === 'shown' ? draw('') : undefined);
  const timer = setInterval(() => {
    if (progress !== undefined && !isReadingTerminal(io)) {
      const elapsed = ` (${Math.floor(performance.now() / secondMs)} s)`;
      draw((progress || 'working').slice(0, (stderr.columns ?? 80) - elapsed.length - 1) + elapsed);
    }
  }, silenceMs).unref();
  const noteOutput = (chunk: string | Uint8Array): void => {
    if (state !== 'drawing') {
      erase();
      progress = findProgress(String(chunk));
      timer.refresh();
    }
  };
  end = () => {
    end = undefined;
    clearInterval(timer);
    erase();
  };
  observeWrites(stderr, noteOutput);
  if (stdout.isTTY === true) {
    observeWrites(stdout, noteOutput);
  } else if (fstatSync(1).isFIFO() || fstatSync(1).isSocket()) {
    // The reader of a pipe, such as a pager, may now write to the terminal.
    observeWrites(stdout, endWaitingLine);
  }
}

function findProgress(output: string): string | undefined {
  if (output.endsWith('\n')) {
    return '';
  }
  return output.startsWith(restartLine.control) ? output.slice(restartLine.control.length) : undefined;
}

const isReadingTerminal = (io: CommandIo): boolean =>
  io.stdin.isTTY === true && (io.stdin.readableFlowing === true || io.stdin.listenerCount('readable') > 0);
