/**
 * A program is a list of steps as plain JSON, so that it can be generated, shortened, printed and repeated.
 * Bytes are text with one character for each byte, or a text to repeat. Ids are numbers. A revision is a
 * number, or a text such as `+3`, which is relative to the revision at the start of the program.
 */
export type Value = string | number | boolean | readonly Value[] | Fields;
export interface Fields {
  readonly [name: string]: Value;
}

export interface CallStep {
  /** A name in `methods`. */
  readonly call: string;
  readonly request: Fields;
  /** The user whose last login is used for the call. */
  readonly as?: string;
}

/** A request on a watch stream. The stream is opened when its name is first used. */
export type WatchStep =
  | { readonly watch: string; readonly create: Fields }
  | { readonly watch: string; readonly cancel: number }
  | { readonly watch: string; readonly progress: true };

export interface KeepAliveStep {
  /** The id of a lease. */
  readonly keepAlive: number;
}

export interface LoginStep {
  readonly login: string;
  readonly password: string;
}

export type Step = CallStep | WatchStep | KeepAliveStep | LoginStep;

export type Program = readonly Step[];

/** Prints one step a line, in the format that `--replay` reads. */
export function printProgram(program: Program): string {
  return `[\n${program.map((step) => `  ${JSON.stringify(step)}`).join(',\n')}\n]\n`;
}
