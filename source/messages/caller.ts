/**
 * The connection of the current run. An error's message is a string that other sentences quote, so its commands are
 * rendered when the error is made.
 */

import { oncePerRun } from '../base/current-run.js';
import { type CommandFlags, noCommandFlags } from './command-flags.js';
import type { Part, Text } from './message.js';
import { renderText } from './render.js';

const findCaller = oncePerRun(() => ({ flags: noCommandFlags, isResolved: false }));

/** Sets the flags of the command line, for the errors that precede a connection. */
export function setGivenFlags(flags: CommandFlags): void {
  Object.assign(findCaller(), { flags, isResolved: false });
}

/** Call it when the run turns to another cluster or login. */
export function setCallerFlags(flags: CommandFlags): void {
  Object.assign(findCaller(), { flags, isResolved: true });
}

/** Only the first connection counts. A sentence about a later connection uses `renderText`, with that connection's flags. */
export function setResolvedFlags(flags: CommandFlags): void {
  if (!findCaller().isResolved) {
    setCallerFlags(flags);
  }
}

export const readCallerFlags = (): CommandFlags => findCaller().flags;

/**
 * For example: new ExpectedError(renderForCaller(message`the quota is full: run ${onExamined('reclaim')}`)).
 * Never call it while a module loads, because no caller is known by then.
 */
export const renderForCaller = (text: Text | Part): string => renderText(text, readCallerFlags());
