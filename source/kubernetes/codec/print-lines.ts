import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { KubeMap, KubeTree } from './tree.js';

/** The tree is too large to print. `message` names the limit. */
export class TooLargeError extends ExpectedError {
  override readonly name = 'TooLargeError';
}

export function printUnlessTooLarge(print: () => string): string | undefined {
  try {
    return print();
  } catch (error) {
    if (error instanceof TooLargeError) {
      return undefined;
    }
    throw error;
  }
}

/** Far more than any object needs. A small but deep value can become huge by its indentation alone. */
const charactersMax = 64_000_000;

/** Collects lines, and refuses to grow without bound. */
export class Lines {
  readonly #lines: string[] = [];
  #characters = 0;

  /** @throws TooLargeError when there would be too much. */
  add(line: string): void {
    this.#characters += line.length + 1;
    if (this.#characters > charactersMax) {
      throw new TooLargeError(`the value takes more than ${charactersMax / 1_000_000} MB to print`);
    }
    this.#lines.push(line);
  }

  text(): string {
    return this.#lines.length === 0 ? '' : `${this.#lines.join('\n')}\n`;
  }
}

/**
 * Compares by code point, which is the order of UTF-8 bytes and of Go. In UTF-16 the surrogates, which stand
 * for the highest code points, are below U+E000.
 */
export function compareByCodePoint(one: string, other: string): number {
  const length = Math.min(one.length, other.length);
  for (let at = 0; at < length; at += 1) {
    const [left, right] = [one.charCodeAt(at), other.charCodeAt(at)];
    if (left !== right) {
      return codePointRank(left) - codePointRank(right);
    }
  }
  return one.length - other.length;
}

function codePointRank(unit: number): number {
  if (unit < 0xd800) {
    return unit;
  }
  return unit < 0xe000 ? unit + 0x2000 : unit - 0x800;
}

/** Returns the members of an object sorted by name, as kubectl prints them. */
export function sortEntries(map: KubeMap): readonly (readonly [name: string, value: KubeTree])[] {
  return [...map].sort(([one], [other]) => compareByCodePoint(one, other));
}

const spaces = Array.from({ length: 40 }, (_, count) => ' '.repeat(count));

export function indentation(count: number): string {
  return spaces[count] ?? ' '.repeat(count);
}
