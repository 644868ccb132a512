import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** The exit codes of etcdctl and etcdutl. */
export const exitCodes = {
  error: 1,
  badConnection: 2,
  invalidInput: 3,
  badFeature: 4,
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
