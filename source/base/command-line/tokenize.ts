/** Splits a command line by the rules of Go's pflag, which etcdctl and kubectl use. Callers word the errors. */

export interface Syntax<Flag> {
  readonly findLong: (name: string) => Flag | undefined;
  readonly findShort: (letter: string) => Flag | undefined;
  readonly isSwitch: (flag: Flag) => boolean;
  /** Decides whether the argument after a flag is its value. In pflag it is, unless the flag is a switch. */
  readonly takesNext: (flag: Flag | undefined, next: string) => boolean;
  /** Matches arguments that are operands although they begin with a dash. */
  readonly dashedOperand?: Pick<RegExp, 'test'>;
}

export interface FlagToken<Flag> {
  readonly kind: 'flag';
  /** Undefined for an unknown flag. */
  readonly flag: Flag | undefined;
  /** As it was typed, without dashes. */
  readonly name: string;
  /** The argument. For a short flag in a group, the letters before it are left out: `-wjson` of `-iwjson`. */
  readonly text: string;
  readonly value: string | undefined;
  /** Set if the value is an argument of its own: its index. */
  readonly valueAt?: number;
}

export type Token<Flag> =
  | FlagToken<Flag>
  | { readonly kind: 'operand'; readonly value: string; readonly at: number }
  | { readonly kind: 'dashes' };

export function* tokenize<Flag>(argv: readonly string[], syntax: Syntax<Flag>): Generator<Token<Flag>> {
  let isAfterDashes = false;
  for (let at = 0; at < argv.length; at += 1) {
    const [argument = '', next] = [argv[at], argv[at + 1]];
    if (isAfterDashes || !/^-./su.test(argument) || syntax.dashedOperand?.test(argument)) {
      yield { kind: 'operand', value: argument, at };
    } else if (argument === '--') {
      isAfterDashes = true;
      yield { kind: 'dashes' };
    } else {
      const last = argument.startsWith('--')
        ? readLong(argument, syntax)
        : yield* readShort(argument, syntax);
      if (last.value === undefined && next !== undefined && syntax.takesNext(last.flag, next)) {
        at += 1;
        yield { ...last, value: next, valueAt: at };
      } else {
        yield last;
      }
    }
  }
}

function readLong<Flag>(text: string, syntax: Syntax<Flag>): FlagToken<Flag> {
  const [, name = '', value] = /^--([^=]*)(?:=(.*))?$/su.exec(text) ?? [];
  return { kind: 'flag', flag: syntax.findLong(name), name, text, value };
}

/** Reads `-i`, `-wjson`, `-w=json` and `-iw`. Yields the leading switches of a group, and returns its last flag. */
function* readShort<Flag>(
  argument: string,
  syntax: Syntax<Flag>,
): Generator<FlagToken<Flag>, FlagToken<Flag>> {
  for (let at = 1; ; at += 1) {
    const [name, rest] = [argument.charAt(at), argument.slice(at + 1)];
    const flag = syntax.findShort(name);
    const token = { kind: 'flag', flag, name, text: `-${name}${rest}` } as const;
    if (rest.length > 1 && rest.startsWith('=')) {
      return { ...token, value: rest.slice(1) };
    }
    if (rest === '' || flag === undefined || !syntax.isSwitch(flag)) {
      return { ...token, value: rest || undefined };
    }
    yield { ...token, value: undefined };
  }
}
