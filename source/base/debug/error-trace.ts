/**
 * Describes an error for the debug log. A message may quote anything: `JSON.parse` quotes its input, and a
 * usage error the command line. So a message is recorded only if it is known to quote no data.
 */

import { InvariantError } from '../errors/invariant-error.js';
import type { DebugFields } from './debug-log.js';

export interface ErrorTrace {
  readonly fields: DebugFields;
  /** The lines of the stack trace, each beginning with `at`. */
  readonly frames: readonly string[];
}

/** V8's messages that hold no text of the run. */
const fixedMessages =
  /^(?:Maximum call stack size exceeded|Invalid (?:array length|string length|time value)|[\w$]+ is not defined|Cannot access '[\w$]+' before initialization)$/u;
/** V8's messages whose beginning is fixed. The property's name may come from data. */
const fixedBeginnings = /^Cannot (?:read|set) properties of (?:undefined|null)/u;
const frame = /^ {4}(at .*(?::\d+:\d+\)?|\((?:<anonymous>|native|index \d+)\)))$/u;
const identifier = /^[\w-]{1,64}$/u;
const causesMax = 8;

/** Returns the trace of the error, then the traces of its causes. */
export function traceError(error: unknown): readonly ErrorTrace[] {
  const chain = [error];
  for (const each of chain) {
    const causes = each instanceof AggregateError ? each.errors : each instanceof Error ? [each.cause] : [];
    chain.push(...causes.filter((cause) => cause !== undefined).slice(0, 1 + causesMax - chain.length));
  }
  return chain.map((each) =>
    each instanceof Error ? traceOne(each) : { fields: { thrown: typeof each }, frames: [] },
  );
}

function traceOne(error: Error): ErrorTrace {
  const fields = Object.fromEntries(
    ['name', 'kind', 'code', 'syscall'].map((name) => [name, readIdentifier(error, name)]),
  );
  return { fields: { ...fields, message: findHarmlessMessage(error) }, frames: readFrames(error) };
}

function readIdentifier(error: Error, property: string): string | number | undefined {
  const value: unknown = Reflect.get(error, property);
  return typeof value === 'number' || (typeof value === 'string' && identifier.test(value))
    ? value
    : undefined;
}

function findHarmlessMessage(error: Error): string | undefined {
  const isHarmless = error instanceof InvariantError || fixedMessages.test(error.message);
  return isHarmless ? error.message : fixedBeginnings.exec(error.message)?.[0];
}

/** `stack` begins with the message, which may have lines that look like frames, as a quoted trace has. */
function readFrames({ stack = '', message }: Error): readonly string[] {
  const lines = stack.split('\n').slice(message.split('\n').length);
  return lines.flatMap((line) => frame.exec(line)?.[1] ?? []);
}
