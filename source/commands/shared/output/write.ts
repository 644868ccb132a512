/** The exit for stdout and stderr. An `OutputStream` has no `write`, so all output of a command passes here. */

import { escapeLines } from '../../../base/text/safe-text.js';
import type { OutputStream } from '../command.js';
import { unwrapStream } from './unwrap-stream.js';

/** One of the program's own escape sequences. No string from outside has this type. */
export interface Control {
  readonly control: '\r\x1b[K' | '\x1b[H' | '\x1b[2K' | '\x1b[J' | `\x1b[${number}m`;
}

export type Piece = string | Control;

export const restartLine: Control = { control: '\r\x1b[K' };

type Reject = (error: Error) => void;

const pending = new Set<Reject>();

type Observer = (chunk: string | Uint8Array) => void;

const observers = new WeakMap<OutputStream, Observer>();

/** Calls the observer before each write to the stream. It replaces an earlier observer. */
export const observeWrites = (stream: OutputStream, observer: Observer): void =>
  void observers.set(stream, observer);

const renderPiece = (piece: Piece): string =>
  typeof piece === 'string' ? escapeLines(piece) : piece.control;

/**
 * Writes text with its control characters escaped, also into a pipe, which often ends on a terminal. Resolves once the
 * text is flushed, so that a slow reader applies backpressure. Rejects on a closed pipe.
 */
export const write = (stream: OutputStream, text: string | readonly Piece[]): Promise<void> =>
  flush(stream, typeof text === 'string' ? escapeLines(text) : text.map(renderPiece).join(''));

/** Like `write`, for a caller that cannot wait. A failed write stops the command through its signal. */
export function writeWithoutWaiting(stream: OutputStream, text: string | readonly Piece[]): void {
  write(stream, text).catch(() => undefined);
}

/**
 * Like `write`, but a pipe or a file gets the exact bytes. A chunk must not end inside a character. The caller may
 * overwrite it afterwards, so a stream that keeps it has to copy it.
 */
export const writeExact = (stream: OutputStream, chunk: string | Uint8Array): Promise<void> =>
  flush(stream, stream.isTTY === true ? escapeLines(chunk) : chunk);

function flush(stream: OutputStream, chunk: string | Uint8Array): Promise<void> {
  if (chunk.length === 0) {
    return Promise.resolve();
  }
  observers.get(stream)?.(chunk);
  return new Promise((resolve, reject) => {
    pending.add(reject);
    unwrapStream(stream).write(chunk, (error) => {
      pending.delete(reject);
      return error ? reject(error) : resolve();
    });
  });
}

/** From now on, a write rejects with this error if it waits for its reader throughout an interval. */
export function rejectStalledWrites(intervalMs: number, error: Error): void {
  let waiting = [...pending];
  setInterval(() => {
    for (const reject of waiting) {
      reject(error);
    }
    waiting = [...pending];
  }, intervalMs).unref();
}

export const linesText = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
