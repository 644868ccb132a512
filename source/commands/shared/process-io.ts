import { writeSync } from 'node:fs';
import { constants } from 'node:os';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { explainDefect } from '../../base/errors/explain-error.js';
import type { CommandIo } from './command.js';
import { rejectStalledWrites } from './output/write.js';

/** EX_IOERR of sysexits. It differs from the verdicts of `triage` and `diff`. */
const writeErrorExitCode = 74;
/** The time that a reader of the output gets after SIGTERM or SIGHUP. Control-C may be meant for a pager, so it waits. */
const stalledMs = 2_000;

/** The `reason` of `CommandIo.signal` when a command is stopped from outside. */
export class Stopped extends ExpectedError {
  override readonly name = 'Stopped';
  /** The exit code of a command that could not finish: 128 plus the signal's number, as in shells. */
  readonly exitCode: number;
  /** Set when the output is lost. `closed`: the reader of stdout has had enough, as `| head` does. */
  readonly output: 'closed' | 'failed' | undefined;

  private constructor(message: string, exitCode: number, output?: Stopped['output']) {
    super(message);
    this.exitCode = exitCode;
    this.output = output;
  }

  get isHangup(): boolean {
    return this.exitCode === 128 + constants.signals.SIGHUP;
  }

  static bySignal(signal: 'SIGINT' | 'SIGTERM' | 'SIGHUP'): Stopped {
    return new Stopped(`stopped by ${signal}`, 128 + constants.signals[signal]);
  }

  /** A write to stdout or stderr has failed. A closed pipe gives the exit code of SIGPIPE. */
  static byOutput(name: 'stdout' | 'stderr', error: NodeJS.ErrnoException): Stopped {
    if (error.code === 'EPIPE' || error.code === 'ECONNRESET') {
      const message = `stopped, because the reader of ${name} has closed the pipe: let it read to the end, or redirect to a file`;
      return new Stopped(message, 128 + constants.signals.SIGPIPE, name === 'stdout' ? 'closed' : 'failed');
    }
    const message = `cannot write to ${name} (${error.message}): the output is incomplete; redirect it elsewhere`;
    return new Stopped(message, writeErrorExitCode, 'failed');
  }
}

/** Returns the stop that lost output has caused, if there is one. */
export function findLostOutput({ signal: { reason } }: CommandIo): Stopped | undefined {
  return reason instanceof Stopped && reason.output !== undefined ? reason : undefined;
}

/** True if a signal has only cancelled the work, and no output is lost. A stalled write rejects with a stop of its own. */
export const isCancelled = (error: unknown, io: CommandIo): boolean =>
  io.signal.aborted &&
  findLostOutput(io) === undefined &&
  (error === io.signal.reason || !(error instanceof Stopped));

export const isHungUp = ({ signal: { reason } }: CommandIo): boolean =>
  reason instanceof Stopped && reason.isHangup;

/** The process's own streams, environment, clock and signals. */
export function processIo(): CommandIo {
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    // A second signal ends the process at once, in case a command hangs while it stops.
    process.once(signal, () => stop.abort(Stopped.bySignal(signal)));
  }
  // A dropped connection sends several: from the kernel, the shell and sudo. None of them may kill a step.
  const hangUp = (): void => stop.abort(Stopped.bySignal('SIGHUP'));
  process.on('SIGHUP', hangUp);
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, () => rejectStalledWrites(stalledMs, Stopped.bySignal(signal)));
  }
  // A container's terminal gets its size when a client attaches, which `kubectl debug -it` does after the
  // start. Node emits no `resize` if that size is the size assumed below.
  if (process.stdout.isTTY && process.stdout.columns === 0) {
    process.once('SIGWINCH', () => process.stdout.emit('attach'));
  }
  // Without a listener, a closed pipe would end the process with a stack trace. Only the next write notices that
  // the pipe is closed, so a command that follows a quiet source keeps running until then.
  for (const name of ['stdout', 'stderr'] as const) {
    process[name].on('error', (error: NodeJS.ErrnoException) => {
      stop.abort(process[name].isTTY ? Stopped.bySignal('SIGHUP') : Stopped.byOutput(name, error));
    });
    // A pseudo-terminal that nobody has given a size, as below script or ssh -tt in a job, reports 0 by 0.
    if (process[name].isTTY) {
      process[name].columns ||= 80;
      process[name].rows ||= 24;
    }
  }
  let stdin: CommandIo['stdin'] | undefined;
  return {
    // Node opens it at the first use, which most commands never make.
    get stdin() {
      stdin ??= process.stdin.isTTY ? process.stdin.on('error', hangUp) : process.stdin;
      return stdin;
    },
    stdout: process.stdout,
    stderr: process.stderr,
    env: process.env,
    signal: stop.signal,
    now: () => Date.now(),
  };
}

/** Replaces Node's stack trace by one sentence. The process ends at once, because its state is unknown. */
export function exitOnUnhandledErrors(): void {
  for (const event of ['uncaughtException', 'unhandledRejection'] as const) {
    process.on(event, (error: unknown) => {
      // The inspector listens, too, while it has the terminal. It reports the error after restoring that.
      if (process.listenerCount(event) > 1) {
        return;
      }
      try {
        writeSync(process.stderr.fd, `etcdscope: ${explainDefect(error)}\n`);
      } finally {
        process.exit(1);
      }
    });
  }
}
