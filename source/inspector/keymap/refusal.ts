import type { ShortcutAdvice, ShortcutRefusal } from './binding.js';
import { keyLabel } from './labels.js';

export const advise = (key: string, purpose: string): ShortcutAdvice => ({ key, purpose });

export const isRefusal = (value: ShortcutRefusal | object): value is ShortcutRefusal =>
  typeof value === 'string' || Array.isArray(value);

/** @param works false for a key whose advice is left out. The result can then be empty */
export function formatRefusal(
  refusal: ShortcutRefusal,
  works: (key: string) => boolean = () => true,
): string {
  return [refusal]
    .flat()
    .filter((part) => typeof part === 'string' || works(part.key))
    .map((part) => (typeof part === 'string' ? part : `Press ${keyLabel(part.key)} ${part.purpose}.`))
    .join(' ');
}
