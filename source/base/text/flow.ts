import { cellWidth, wrap } from './cells.js';

/**
 * Puts as many parts on each line as fit, with `gap` between them. Breaks only a part that is wider than a
 * line.
 */
export function wrapParts(parts: readonly string[], gap: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const part of parts) {
    const last = lines.at(-1);
    const longer = last === undefined ? undefined : last + gap + part;
    if (longer !== undefined && cellWidth(longer) <= width) {
      lines[lines.length - 1] = longer;
    } else {
      lines.push(...wrap(part, width));
    }
  }
  return lines;
}
