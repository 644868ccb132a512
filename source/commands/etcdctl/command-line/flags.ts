import { parseGoDuration } from '../../../../node-core/shared/duration.js';
import { parseGoBoolean } from '../../../../node-core/shared/go-boolean.js';
import { InvariantError } from '../../../base/errors/invariant-error.js';
import { generalError } from '../exit-error.js';
import { quote } from '../go/format.js';
import { parseInteger } from '../go/parse-integer.js';

export interface Flag {
  readonly name: string;
  readonly short?: string;
  /** A `list` takes values with commas between them, and may be repeated. */
  readonly type: 'bool' | 'string' | 'list' | 'int' | 'uint' | 'duration';
  /** As it would be typed. Without it: false, empty or 0. */
  readonly default?: string;
  readonly description: string;
}

const flagOf =
  (type: Flag['type']) =>
  (name: string, description: string, more: Pick<Flag, 'short' | 'default'> = {}): Flag => ({
    name,
    type,
    description,
    ...more,
  });
export const bool = flagOf('bool');
export const string = flagOf('string');
export const list = flagOf('list');
export const int = flagOf('int');
export const uint = flagOf('uint');
export const duration = flagOf('duration');

/** The values of a command's flags. A flag that was not given has its default. */
export class Flags {
  readonly specs: readonly Flag[];
  readonly #given = new Map<string, string>();

  constructor(specs: readonly Flag[]) {
    this.specs = specs;
  }

  /** @throws ExitError if the value does not fit the flag's type */
  set(flag: Flag, value: string): void {
    const names = `${flag.short === undefined ? '' : `-${flag.short}, `}--${flag.name}`;
    checkValue(flag, value, (reason) =>
      generalError(
        flag.name === 'no-password'
          ? `${names} takes no password`
          : `invalid argument ${quote(value)} for "${names}" flag: ${reason}`,
      ),
    );
    const before = flag.type === 'list' ? this.#given.get(flag.name) : undefined;
    this.#given.set(flag.name, before ? `${before},${value}` : value);
  }

  isGiven(name: string): boolean {
    return this.#given.has(name);
  }

  string(name: string): string {
    const flag = this.specs.find((each) => each.name === name);
    if (flag === undefined) {
      throw new InvariantError(`the command has no flag --${name}`);
    }
    return this.#given.get(name) ?? flag.default ?? '';
  }

  bool(name: string): boolean {
    return parseGoBoolean(this.string(name)) === true;
  }

  int(name: string): number {
    const text = this.string(name) || '0';
    const value = Number(
      parseInteger(text, text.startsWith('-') || text.startsWith('+') ? 'Int' : 'Uint', 0, generalError),
    );
    return Math.max(Number.MIN_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER));
  }

  /** Milliseconds. */
  duration(name: string): number {
    return parseGoDuration(this.string(name)) ?? 0;
  }

  list(name: string): readonly string[] {
    const text = this.string(name);
    return text === '' ? [] : text.split(',');
  }
}

function checkValue({ type }: Flag, value: string, refuse: (reason: string) => Error): void {
  if (type === 'int' || type === 'uint') {
    parseInteger(value, type === 'int' ? 'Int' : 'Uint', 0, refuse);
  } else if (type === 'bool' && parseGoBoolean(value) === undefined) {
    throw refuse(`strconv.ParseBool: parsing ${quote(value)}: invalid syntax`);
  } else if (type === 'duration' && parseGoDuration(value) === undefined) {
    const problem = /^[\d.]+$/u.test(value) ? 'missing unit in' : 'invalid';
    throw refuse(`time: ${problem} duration ${quote(value)}`);
  }
}
