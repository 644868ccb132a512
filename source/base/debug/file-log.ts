/** Writes the debug log: one event a line, as `TIME etcdscope[PID] EVENT name=value …`. */

import { maskQuote } from '../credentials/mask-text.js';
import { InvariantError } from '../errors/invariant-error.js';
import { escapeRow, safeText } from '../text/safe-text.js';
import { programVersion } from '../version.js';
import { BoundedFile, type BoundedFileOptions } from './bounded-file.js';
import type { DebugFields, DebugLog } from './debug-log.js';

const defaultBytesMax = 16 * 1024 * 1024;
const fieldCharactersMax = 500;
const signature = /^\d{4}-\d\d-\d\dT[\d:.]+Z etcdscope\[\d+\] /u;

export class FileLog implements DebugLog {
  readonly path: string;
  readonly #file: BoundedFile;
  /** The number of events that could not be written since the last successful write. */
  #lostCount = 0;

  /** Opens the file and writes the first line. @throws if either fails */
  constructor(path: string, { bytesMax = defaultBytesMax, requireGrowth }: Partial<BoundedFileOptions> = {}) {
    this.path = path;
    this.#file = new BoundedFile(path, { bytesMax, signature, requireGrowth });
    this.#file.append(formatLine('start', describeProgram()));
  }

  get isRegularFile(): boolean {
    return this.#file.isRegular;
  }

  event(name: string, fields: DebugFields = {}): void {
    this.#write(() => formatLine(name, fields));
  }

  error(name: 'error' | 'defect', error: unknown): void {
    this.#write(() =>
      traceError(error)
        .flatMap(({ fields, frames }, index) => [
          formatLine(index === 0 ? name : 'caused-by', fields),
          ...frames.map((frame) => `    ${clean(frame)}\n`),
        ])
        .join(''),
    );
  }

  #write(format: () => string): void {
    try {
      this.#file.trim(() => formatLine('trimmed', describeProgram()));
      this.#file.append(
        (this.#lostCount === 0 ? '' : formatLine('lost', { events: this.#lostCount })) + format(),
      );
      this.#lostCount = 0;
    } catch {
      // A full disk must not end a repair. The log says how much is missing once it can.
      this.#lostCount += 1;
    }
  }
}

const describeProgram = (): DebugFields => ({
  version: programVersion,
  node: process.versions.node,
  platform: `${process.platform}-${process.arch}`,
  parent: process.ppid,
});

function formatLine(name: string, fields: DebugFields): string {
  const pairs = Object.entries(fields).flatMap(([field, value]) =>
    value === undefined ? [] : ` ${field}=${formatValue(String(value))}`,
  );
  return `${new Date().toISOString()} etcdscope[${process.pid}] ${escapeRow(name + pairs.join(''))}\n`;
}

function formatValue(value: string): string {
  const text = clean(value);
  return /^[^ "=]+$/u.test(text) ? text : JSON.stringify(text);
}

const clean = (text: string): string => safeText(maskQuote(text).slice(0, fieldCharactersMax));

interface ErrorTrace {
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

/**
 * Describes an error for the debug log. A message may quote anything: `JSON.parse` quotes its input, and a
 * usage error the command line. So a message is recorded only if it is known to quote no data.
 * Returns the trace of the error, then the traces of its causes.
 */
function traceError(error: unknown): readonly ErrorTrace[] {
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
