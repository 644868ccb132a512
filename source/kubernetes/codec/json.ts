/** A JSON parser that keeps large integers exact. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { stringEnd } from '../../base/text/json-text.js';
import type { KubeTree } from './tree.js';

/** The text is not JSON, or exceeds a limit. `message` says why. */
export class JsonError extends ExpectedError {
  override readonly name = 'JsonError';
}

/** Bounds the recursion. No real object is nested this deep. */
const depthMax = 500;
/** The largest number of digits of an integer that fits a double. Go accepts no longer ones either. */
const digitsMax = 309;
/** A tree takes many times the memory of its text, and the callers of the verbatim parser can do without it. */
const verbatimValuesMax = 100_000;

const numberPattern = /-?(?:0|[1-9]\d*)(?<fraction>\.\d+)?(?<exponent>[eE][+-]?\d+)?/y;
const blankPattern = /[ \n\r\t]*/y;
const controlPattern = /[\x00-\x1f]/;
const words: readonly (readonly [word: string, value: boolean | null])[] = [
  ['true', true],
  ['false', false],
  ['null', null],
];

function parseInteger(text: string): number | bigint {
  const number = Number(text);
  if (Number.isSafeInteger(number)) {
    return number === 0 ? 0 : number;
  }
  if (text.length > digitsMax) {
    throw new JsonError(`an integer of ${text.length} digits is too long`);
  }
  return BigInt(text);
}

/** A lone half of a surrogate pair, which Go replaces. */
const loneSurrogate = /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

class Parser {
  readonly #text: string;
  readonly #isVerbatim: boolean;
  readonly #valuesMax: number;
  #at = 0;
  #values = 0;

  constructor(text: string, isVerbatim: boolean, valuesMax = isVerbatim ? verbatimValuesMax : Infinity) {
    this.#valuesMax = valuesMax;
    this.#text = text;
    this.#isVerbatim = isVerbatim;
  }

  parseDocument(): KubeTree {
    const value = this.#value(0);
    this.#blanks();
    if (this.#at < this.#text.length) {
      throw this.#unexpected();
    }
    return value;
  }

  #unexpected(): JsonError {
    return this.#at >= this.#text.length
      ? new JsonError('the JSON ends too early')
      : new JsonError(`invalid JSON at character ${this.#at}`);
  }

  #blanks(): void {
    // Stored JSON has no blanks, and the pattern takes a third of the time.
    if (this.#text.charCodeAt(this.#at) > 0x20) {
      return;
    }
    blankPattern.lastIndex = this.#at;
    blankPattern.test(this.#text);
    this.#at = blankPattern.lastIndex;
  }

  /** Skips `character` if it comes next, and returns whether it did. */
  #takes(character: string): boolean {
    this.#blanks();
    if (this.#text.charAt(this.#at) !== character) {
      return false;
    }
    this.#at += 1;
    return true;
  }

  #needs(character: string): void {
    if (!this.#takes(character)) {
      throw this.#unexpected();
    }
  }

  #value(depth: number): KubeTree {
    if (depth > depthMax) {
      throw new JsonError(`the JSON is nested deeper than ${depthMax} levels`);
    }
    this.#values += 1;
    if (this.#values > this.#valuesMax) {
      throw new JsonError(`the JSON has more than ${this.#valuesMax} values`);
    }
    this.#blanks();
    const start = this.#at;
    const first = this.#text.charAt(start);
    if (first === '{') {
      return this.#object(depth);
    }
    if (first === '[') {
      return this.#array(depth);
    }
    const scalar = first === '"' ? this.#string() : this.#scalar();
    return this.#isVerbatim ? this.#text.slice(start, this.#at) : scalar;
  }

  #object(depth: number): KubeTree {
    const members = new Map<string, KubeTree>();
    this.#needs('{');
    if (this.#takes('}')) {
      return members;
    }
    do {
      this.#blanks();
      const name = this.#string();
      if (this.#isVerbatim && members.has(name)) {
        throw new JsonError(`a duplicate name before character ${this.#at}`);
      }
      this.#needs(':');
      members.set(name, this.#value(depth + 1));
    } while (this.#takes(','));
    this.#needs('}');
    return members;
  }

  #array(depth: number): KubeTree {
    const items: KubeTree[] = [];
    this.#needs('[');
    if (this.#takes(']')) {
      return items;
    }
    do {
      items.push(this.#value(depth + 1));
    } while (this.#takes(','));
    this.#needs(']');
    return items;
  }

  #string(): string {
    const start = this.#at;
    if (this.#text.charAt(start) !== '"') {
      throw this.#unexpected();
    }
    const end = stringEnd(this.#text, start) - 1;
    if (end === start || this.#text.charAt(end) !== '"') {
      throw new JsonError(`the string at character ${start} has no end`);
    }
    const inside = this.#text.slice(start + 1, end);
    if (controlPattern.test(inside)) {
      throw new JsonError(`a control character in the string at character ${start}`);
    }
    this.#at = end + 1;
    return inside.includes('\\') ? this.#unescaped(start, end) : inside;
  }

  #unescaped(start: number, end: number): string {
    try {
      const text: unknown = JSON.parse(this.#text.slice(start, end + 1));
      return String(text).replace(loneSurrogate, '\ufffd');
    } catch {
      throw new JsonError(`an invalid escape in the string at character ${start}`);
    }
  }

  #scalar(): KubeTree {
    for (const [word, value] of words) {
      if (this.#text.startsWith(word, this.#at)) {
        this.#at += word.length;
        return value;
      }
    }
    return this.#number();
  }

  #number(): number | bigint {
    numberPattern.lastIndex = this.#at;
    const match = numberPattern.exec(this.#text);
    if (match === null) {
      throw this.#unexpected();
    }
    this.#at = numberPattern.lastIndex;
    const { fraction, exponent } = match.groups ?? {};
    if (fraction === undefined && exponent === undefined) {
      return parseInteger(match[0]);
    }
    const number = Number(match[0]);
    if (!Number.isFinite(number)) {
      throw new JsonError(`${match[0].slice(0, 40)} is too large for a number`);
    }
    return number;
  }
}

/**
 * Parses JSON and keeps every integer exact, which JSON.parse would round. If a name occurs twice, the last
 * value counts.
 * @throws JsonError when the text is not JSON, is nested too deep, or has more than `valuesMax` values.
 */
export function parseJson(text: string, valuesMax?: number): KubeTree {
  return new Parser(text, false, valuesMax).parseDocument();
}

/**
 * Parses JSON into a tree whose scalars are all strings: their source text, such as `1.0` or `"\u0061"`.
 * Undefined when `parseJson` would throw, when a duplicate name would hide a value, and for huge trees.
 */
export function parseVerbatimJson(text: string): KubeTree | undefined {
  return tryParse(text, true);
}

/** Like `parseJson`, but returns undefined where that throws. */
export function tryParseJson(text: string): KubeTree | undefined {
  return tryParse(text, false);
}

function tryParse(text: string, isVerbatim: boolean): KubeTree | undefined {
  try {
    return new Parser(text, isVerbatim).parseDocument();
  } catch (error) {
    if (error instanceof JsonError) {
      return undefined;
    }
    throw error;
  }
}
