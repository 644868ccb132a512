import type { FlagValues } from './command.js';

/** Returns undefined for a flag that is missing or empty. */
export function parseTextFlag(flags: FlagValues, name: string): string | undefined {
  const value = flags.get(name);
  return typeof value === 'string' && value !== '' ? value : undefined;
}
