import { type ByteString, prefixEnd } from '../../base/bytes/byte-string.js';
import { childOf } from './child.js';
import type { Stretch } from './partition.js';

/** The probable children of a directory, known before it is read. */
export interface Layout {
  /** Names of directories that may exist, with the separator at their end. */
  readonly children: readonly ByteString[];
  /** The child whose existence shows that the layout is right. undefined when that is certain. */
  readonly sign: ByteString | undefined;
}

/** Returns true when the layout's names are directories with this separator. */
export function hasDirectories({ children }: Layout, separator: ByteString): boolean {
  return children.every((name) => {
    const child = childOf('', name, separator);
    return child.directory && child.path === name;
  });
}

/**
 * Divides a directory into stretches: one for each directory of the layout, and one for the keys before it.
 */
export function layoutSpans(prefix: ByteString, { children }: Layout): readonly Stretch[] {
  const spans: Stretch[] = [];
  let from = prefix;
  for (const known of children.map((name) => prefix + name).sort()) {
    const to = prefixEnd(known);
    spans.push({ from, to: known }, { from: known, to, known });
    from = to;
  }
  return [...spans, { from, to: prefixEnd(prefix) }].filter((span) => span.from < span.to);
}
