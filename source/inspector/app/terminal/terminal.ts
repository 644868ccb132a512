import { writeSync } from 'node:fs';
import { explainDefect } from '../../../base/errors/explain-error.js';
import { mouseOffSequence } from '../input/mouse/reports.js';
import { restoreTitleSequence } from './sequences.js';

/** Takes the terminal and gives it back, however the inspector ends. */

/** The output of a terminal, as far as the inspector needs it. It emits `resize`, and the `attach` of `processIo`. */
export interface TerminalOutput extends NodeJS.WritableStream {
  readonly columns?: number;
  readonly rows?: number;
  readonly isTTY?: boolean;
  readonly fd?: number;
}

export interface TerminalInput extends NodeJS.ReadableStream {
  readonly isTTY?: boolean;
  setRawMode?(isRaw: boolean): unknown;
}

/**
 * Turns mouse reports and bracketed paste off, and restores the window's title, the main screen, the cursor
 * and plain text. It does no harm where nothing was changed.
 */
export const restoreSequence = `${mouseOffSequence}${restoreTitleSequence}\x1b[?2004l\x1b[?1049l\x1b[?25h\x1b[0m`;

/** Clears the screen and moves the cursor to its upper left corner. */
export const clearSequence = '\x1b[H\x1b[2J';

/** Turns on the alternate screen and bracketed paste, and hides the cursor, as Ink does at its start. */
const claimSequence = '\x1b[?1049h\x1b[?25l\x1b[?2004h';

/**
 * Takes the terminal back after another program had it. Raw mode is turned off and on, because Node skips a
 * mode that it believes to be set, and the shell may have changed it.
 */
export function claimTerminal(stdin: TerminalInput, stdout: TerminalOutput): void {
  stdin.setRawMode?.(false);
  stdin.setRawMode?.(true);
  stdout.write(claimSequence);
}

/**
 * Stops this process and the others of its job until the shell continues them. It returns at once if there is
 * no shell to do so, and on Windows, which has no jobs.
 */
export function stopJob(): void {
  if (process.platform !== 'win32') {
    process.kill(0, 'SIGTSTP');
  }
}

/** Restores the terminal synchronously, because nothing asynchronous runs any more when a process exits. */
export function restoreTerminal(stdin: TerminalInput, stdout: TerminalOutput): void {
  try {
    stdin.setRawMode?.(false);
  } catch {
    // The terminal is gone: there is nothing left to restore.
  }
  try {
    if (stdout.fd === undefined) {
      stdout.write(restoreSequence);
    } else {
      writeSync(stdout.fd, restoreSequence);
    }
  } catch {
    // The terminal is gone.
  }
}

/** The reason why the inspector ends, if the operator did not quit. */
export type Interruption =
  | { readonly kind: 'signal'; readonly signal: NodeJS.Signals }
  | { readonly kind: 'terminal-gone' }
  | { readonly kind: 'file-unreadable'; readonly reason: string }
  | { readonly kind: 'fault'; readonly error: unknown };

/** In POSIX a process that a signal ended has the exit code 128 plus the signal's number. */
const signalNumbers = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 } as const;
const endingSignals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;

/** Returns the exit code for the shell. 70 is an internal error in sysexits(3). */
export function exitCodeOf(interruption: Interruption): number {
  switch (interruption.kind) {
    case 'fault':
      return 70;
    case 'file-unreadable':
      return 1;
    case 'terminal-gone':
      return 128 + signalNumbers.SIGHUP;
    case 'signal': {
      const signal = endingSignals.find((name) => name === interruption.signal);
      return 128 + (signal === undefined ? signalNumbers.SIGTERM : signalNumbers[signal]);
    }
  }
}

/** Returns a sentence for the operator. Print it after the terminal was restored. */
export function describeInterruption(interruption: Interruption): string {
  switch (interruption.kind) {
    case 'signal':
      return `etcdscope ended because of ${interruption.signal}.`;
    case 'terminal-gone':
      return 'etcdscope ended because its terminal was closed.';
    case 'file-unreadable':
      return `etcdscope: ${interruption.reason}`;
    case 'fault':
      return `etcdscope: ${explainDefect(interruption.error)}.`;
  }
}

/** The source of signals and uncaught errors: a process. */
export type Host = Pick<NodeJS.EventEmitter, 'on' | 'off'>;

/**
 * Reports everything that ends the process, and restores the terminal even if `process.exit` is called
 * elsewhere.
 * @returns a function that stops this
 */
export function guardTerminal(
  host: Host,
  stdin: TerminalInput,
  stdout: TerminalOutput,
  onInterruption: (interruption: Interruption) => void,
): () => void {
  const onSignal = (signal: NodeJS.Signals): void => onInterruption({ kind: 'signal', signal });
  const onFault = (error: unknown): void => onInterruption({ kind: 'fault', error });
  const onGone = (): void => onInterruption({ kind: 'terminal-gone' });
  const onExit = (): void => restoreTerminal(stdin, stdout);
  for (const signal of endingSignals) {
    host.on(signal, onSignal);
  }
  host.on('uncaughtException', onFault);
  host.on('unhandledRejection', onFault);
  host.on('exit', onExit);
  stdout.on('error', onGone);
  stdin.on('error', onGone);
  stdin.on('end', onGone);
  return () => {
    for (const signal of endingSignals) {
      host.off(signal, onSignal);
    }
    host.off('uncaughtException', onFault);
    host.off('unhandledRejection', onFault);
    host.off('exit', onExit);
    stdout.off('error', onGone);
    stdin.off('error', onGone);
    stdin.off('end', onGone);
  };
}
