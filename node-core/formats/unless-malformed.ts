import { MalformedMessageError } from '../../proto/wire.js';
import { ExpectedError } from '../shared/expected-error.js';

/** Decodes bytes that may be damaged. Returns undefined if they are; a defect of the program is still thrown. */
export function unlessMalformed<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof MalformedMessageError || error instanceof ExpectedError) {
      return undefined;
    }
    throw error;
  }
}
