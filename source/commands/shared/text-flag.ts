import type { FlagValues } from './command.js';
import type { FlagName } from './flag-name.js';

/** Returns undefined for a flag that is missing or empty. */
export function parseTextFlag(flags: FlagValues, name: FlagName): string | undefined {
  const value = flags.get(name);
  return typeof value === 'string' && value !== '' ? value : undefined;
}
