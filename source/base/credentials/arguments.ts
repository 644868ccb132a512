import { maskText } from './mask-text.js';

/** Hides the password of an argument that may be `NAME:PASSWORD`. The colons of a URL or a port do not count. */
export const maskPassword = (argument: string): string =>
  /^\w+:\/\/[^@]*$|^[\d.]+:\d+$/u.test(argument) ? argument : argument.replace(/:.+/su, ':***');

/** Masks an argument that a usage error names. After `--user NAME` or `--password TEXT`, all of it may be a password. */
export function maskArgument(argument: string, argv: readonly string[]): string {
  const at = argv.lastIndexOf(argument);
  const isAfterLogin =
    /^--[\w-]*(?:user=[^:]*$|password=)/u.test(argv[at - 1] ?? '') ||
    /^--[\w-]*(?:user [^:]*$|password )/u.test(`${argv[at - 2]} ${argv[at - 1]}`);
  // A shell makes operands of `$(cat key.txt)`.
  return isAfterLogin ? '***' : maskText(maskPassword(argument));
}
