/**
 * The run of a command line. It is normally the whole process, but tests run many command lines in one process. Code
 * that lies many calls below a command has no `CommandIo`, so the run travels with the asynchronous context.
 */

import { AsyncLocalStorage } from 'node:async_hooks';

interface Run {
  /** The same object as the `env` of the command's `CommandIo`. */
  readonly environment: Record<string, string | undefined>;
  /** The path of the built program, if the process was started with another file. */
  readonly program?: string;
  /** On the clock of `performance.now`. */
  readonly startMs: number;
}

const wholeProcess: Run = { environment: process.env, startMs: 0 };

const runs = new AsyncLocalStorage<Run>();

export const currentRun = (): Run => runs.getStore() ?? wholeProcess;

/** Returns `io.env`, for code that has no `CommandIo`. */
export const readEnvironment = (): Readonly<Record<string, string | undefined>> => currentRun().environment;

/** False if the process does other work too, so that its settings must stay as they are. */
export const isWholeProcess = (): boolean => currentRun() === wholeProcess;

/** Does the work as a run of its own, in a process that does other work too. */
export const startRun = <T>(given: Omit<Run, 'startMs'>, work: () => T): T =>
  runs.run({ ...given, startMs: performance.now() }, work);

/** Replaces a module's variable whose value must not reach the next run. */
export function oncePerRun<T>(create: () => T): () => T {
  const values = new WeakMap<Run, T>();
  return () => {
    const value = values.get(currentRun()) ?? create();
    values.set(currentRun(), value);
    return value;
  };
}
