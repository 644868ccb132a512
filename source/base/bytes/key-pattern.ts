import { isUtf8 } from 'node:buffer';
import { RE2JS, RE2JSSyntaxException } from 're2js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { type ByteString, fromBytes, toBytes } from './byte-string.js';

/** The text is not a valid pattern, or is too large. `message` is a clause that says why. */
export class PatternError extends ExpectedError {
  override readonly name = 'PatternError';
}

/** Longer keys are matched only up to this length. Keys are rarely longer than a few hundred bytes. */
const bytesMax = 8_192;

/**
 * The maximum number of instructions of a compiled pattern. In the worst case the time for a character grows
 * with them. A typed pattern has fewer than a hundred.
 */
const sizeMax = 500;

/** The work of a test is the length of its key, or its time when it takes longer than this. */
const slowTestMs = 0.2;
/** Bytes that are matched in a millisecond, approximately. */
const bytesPerMs = 100_000;

/**
 * An escape for a byte from 0x80 on. A pattern with one is matched against the bytes of a key, not its text.
 */
const highByteEscape = /\\x[89a-fA-F]/;
const unicodeInClass = /\[[^\]]*[^\0-\x7f]/;
const ascii = /^[\0-\x7f]*$/;

/**
 * A regular expression for keys, in the syntax of Go and RE2. It takes time in proportion to the key, whatever the
 * pattern. It matches anywhere in the key unless it is anchored. A key that is UTF-8 is matched as text. A pattern
 * that names bytes, such as `\xff`, is matched byte by byte.
 */
export class KeyPattern {
  readonly #expression: RE2JS;
  readonly #isOfBytes: boolean;
  readonly #nowMs: () => number;
  /** Work so far, in bytes of simple matching. */
  work = 0;

  /** @throws PatternError */
  constructor(pattern: string, ignoresCase = false, nowMs = () => performance.now()) {
    this.#isOfBytes = highByteEscape.test(pattern);
    this.#nowMs = nowMs;
    if (this.#isOfBytes && unicodeInClass.test(pattern)) {
      throw new PatternError('next to a byte such as \\xff, only ASCII characters can stand in [ ]');
    }
    const text = this.#isOfBytes ? fromBytes(Buffer.from(pattern)) : pattern;
    // A pattern on bytes cannot ignore case.
    const flags = RE2JS.DOTALL | (ignoresCase && !this.#isOfBytes ? RE2JS.CASE_INSENSITIVE : 0);
    this.#expression = compile(text, flags);
  }

  test(key: ByteString): boolean {
    const startMs = this.#nowMs();
    const isMatch = this.#expression.test(this.#textOf(key.slice(0, bytesMax)));
    const tookMs = this.#nowMs() - startMs;
    this.work += tookMs > slowTestMs ? tookMs * bytesPerMs : key.length;
    return isMatch;
  }

  #textOf(key: ByteString): string {
    if (this.#isOfBytes || ascii.test(key)) {
      return key;
    }
    const bytes = toBytes(key);
    return isUtf8(bytes) ? Buffer.from(bytes).toString() : key;
  }
}

function compile(pattern: string, flags: number): RE2JS {
  let expression: RE2JS;
  try {
    expression = RE2JS.compile(pattern, flags);
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) {
      throw error;
    }
    const part = error.input === null || error.input.endsWith(pattern) ? '' : `: ${error.input}`;
    throw new PatternError(`${error.error}${part}`);
  }
  if (expression.programSize() > sizeMax) {
    throw new PatternError('the pattern is too large: shorten it, or use a smaller number in { }');
  }
  return expression;
}
