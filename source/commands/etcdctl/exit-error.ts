import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** The exit codes of etcdctl and etcdutl. */
export const exitCodes = {
  /** A request failed, or a command or flag is unknown. */
  error: 1,
  /** The login failed, or a request of `lease list`, `lease timetolive` or `lease keep-alive` failed. */
  badConnection: 2,
  /** For example, the input of `txn` or `watch -i` is invalid. */
  invalidInput: 3,
  /** A flag has an unsupported value, as in `get -w table`. */
  badFeature: 4,
  /** The server cancelled a watch, or `snapshot save` failed. */
  interrupted: 5,
  io: 6,
  badArguments: 128,
} as const;

/** Ends the program with `Error: MESSAGE` on stderr. Scripts match these messages, so they are etcdctl's. */
export class ExitError extends ExpectedError {
  override readonly name = 'ExitError';
  readonly exitCode: number;

  constructor(exitCode: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

export const badArguments = (message: string): ExitError => new ExitError(exitCodes.badArguments, message);
export const badFeature = (message: string): ExitError => new ExitError(exitCodes.badFeature, message);
export const generalError = (message: string): ExitError => new ExitError(exitCodes.error, message);
