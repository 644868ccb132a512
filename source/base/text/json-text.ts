/**
 * Splits JSON text into tokens without parsing it, so that large numbers, order and repeated names stay as
 * they are.
 */

/** The index after the end of the string that begins at `start`. */
export function stringEnd(text: string, start: number): number {
  for (let at = start + 1; ;) {
    const quote = text.indexOf('"', at);
    if (quote < 0) {
      return text.length;
    }
    let escapes = 0;
    while (text[quote - 1 - escapes] === '\\') {
      escapes += 1;
    }
    if (escapes % 2 === 0) {
      return quote + 1;
    }
    at = quote + 1;
  }
}

export type JsonTokenKind = 'name' | 'string' | 'number' | 'word' | 'punctuation' | 'space';

export interface JsonToken {
  readonly kind: JsonTokenKind;
  readonly text: string;
}

const linePattern =
  /(?<name>"(?:[^"\\]|\\.)*"(?=\s*:))|(?<string>"(?:[^"\\]|\\.)*"?)|(?<number>-?\d[\d.eE+-]*)|(?<word>\w+)|(?<punctuation>[{}[\],:]+)|(?<space>\s+)|(?<other>.)/gu;

const kinds = ['name', 'string', 'number', 'word', 'punctuation', 'space'] as const;

/** Splits a line of formatted JSON into tokens. Joined, they are the line again. */
export function jsonTokens(line: string): readonly JsonToken[] {
  return Array.from(line.matchAll(linePattern), (match) => ({
    kind: kinds.find((kind) => match.groups?.[kind] !== undefined) ?? 'word',
    text: match[0],
  }));
}
