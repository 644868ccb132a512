import { parseGoBoolean } from '../shared/go-boolean.js';
import { ConfigError } from './errors.js';

/** Reads a boolean in one of Go's spellings. @throws ConfigError */
export function parseBoolean(source: string, text: string): boolean {
  const value = parseGoBoolean(text);
  if (value === undefined) {
    throw new ConfigError(`${source} must be true or false, not "${text}"`);
  }
  return value;
}
