/** Writes the debug log: one event a line, as `TIME etcdscope[PID] EVENT name=value …`. */

import { maskQuote } from '../credentials/mask-text.js';
import { escapeRow, safeText } from '../text/safe-text.js';
import { programVersion } from '../version.js';
import { BoundedFile, type BoundedFileOptions } from './bounded-file.js';
import type { DebugFields, DebugLog } from './debug-log.js';
import { traceError } from './error-trace.js';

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
