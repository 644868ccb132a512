import { ConnectionError } from '../connection-error.js';

/** Returns undefined when the file does not exist. Every other error is still thrown. */
export async function ignoreMissing<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof ConnectionError && error.fault === 'missing') {
      return undefined;
    }
    throw error;
  }
}

/**
 * Returns undefined when a file cannot be read or parsed. Use this for files that a connection does not
 * need.
 */
export async function ignoreUnreadable<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof ConnectionError) {
      return undefined;
    }
    throw error;
  }
}
