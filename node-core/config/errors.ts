import { ExpectedError } from '../shared/expected-error.js';

/** A wrong flag, variable or file that prevents the start. The message tells the operator what to change. */
export class ConfigError extends ExpectedError {
  override readonly name = 'ConfigError';
}
