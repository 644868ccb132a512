import { diffFrames } from './frame-diff.js';
import type { TerminalOutput } from './terminal.js';

const csi = '\x1b[';
/** Without incremental rendering, Ink writes this before a frame that replaces another, and ends it with `erasedSequence`. */
const eraseLineSequence = `${csi}2K`;
const erasedSequence = `${csi}G`;
/** Ink writes this before a frame if it does not know what the screen shows. */
const eraseScreenSequence = `${csi}1;1H${csi}J`;
/** A flush, the marks of a synchronized update, the hidden cursor and bracketed paste. */
const invisibleWrites = new Set(['', `${csi}?2026h`, `${csi}?2026l`, `${csi}?25l`, `${csi}?2004h`]);

/**
 * Returns an output for Ink that replaces each whole frame with its difference from the previous frame. Ink's own
 * incremental rendering sends every row of a scrolling list again, which is too much for a slow ssh link.
 */
export function sendChangesOnly(stdout: TerminalOutput): TerminalOutput {
  let shown: readonly string[] | undefined;
  const shorten = (text: string): string => {
    if (!text.includes('\n')) {
      shown = invisibleWrites.has(text) ? shown : undefined;
      return text;
    }
    const isReplacement = text.startsWith(eraseLineSequence);
    const frame = isReplacement
      ? text.slice(text.indexOf(erasedSequence) + erasedSequence.length)
      : text.replace(eraseScreenSequence, '');
    const before = isReplacement ? shown : undefined;
    shown = frame.split('\n');
    return before?.length === shown.length ? diffFrames(before, shown) : eraseScreenSequence + frame;
  };
  const write = (text: string, done?: () => void): boolean => stdout.write(shorten(text), done);
  return new Proxy(stdout, {
    get(target, name) {
      const value: unknown = name === 'write' ? write : Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}
