import { constants } from 'node:os';
import { ExpectedError } from '../node-core/ports/expected-error.js';
import type { CommandIo } from './commands/shared/command.js';

/** EX_IOERR of sysexits. It differs from the verdicts of `triage` and `diff`. */
export const lostOutputExitCode = 74;

/** The `reason` of `CommandIo.signal` when a command is stopped from outside. */
export class Stopped extends ExpectedError {
  override readonly name = 'Stopped';
  /** The exit code of a command that could not finish: 128 plus the signal's number, as in shells. */
  readonly exitCode: number;

  private constructor(message: string, exitCode: number) {
    super(message);
    this.exitCode = exitCode;
  }

  static bySignal(signal: 'SIGINT' | 'SIGTERM' | 'SIGHUP'): Stopped {
    return new Stopped(`stopped by ${signal}`, 128 + constants.signals[signal]);
  }

  /** The reader of the output has closed the pipe, as `| head` does. This is not an error. */
  static byReader(): Stopped {
    return new Stopped('', 0);
  }

  /** The output is lost, as on a full disk. */
  static byWriteError(name: string, error: Error): Stopped {
    const message = `cannot write to ${name} (${error.message}): the output is incomplete; redirect it elsewhere`;
    return new Stopped(message, lostOutputExitCode);
  }
}

/** The process's own streams, environment, clock and signals. */
export function processIo(): CommandIo {
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    // A second signal ends the process at once, in case a command hangs while it stops.
    process.once(signal, () => stop.abort(Stopped.bySignal(signal)));
  }
  // Without a listener, a closed pipe would end the process with a stack trace.
  for (const name of ['stdout', 'stderr'] as const) {
    process[name].on('error', (error: NodeJS.ErrnoException) => {
      const isReaderGone = process[name].isTTY || error.code === 'EPIPE' || error.code === 'ECONNRESET';
      stop.abort(isReaderGone ? Stopped.byReader() : Stopped.byWriteError(name, error));
    });
  }
  return {
    stdin: process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    env: process.env,
    signal: stop.signal,
    now: () => Date.now(),
  };
}
