import { isSecretKey } from '../../kubernetes/codec/registry-key.js';
import { isSecretValue } from '../../kubernetes/codec/secret-value.js';
import type { LoggedChange } from './log-entry.js';

/**
 * True for changes whose values are masked until the operator asks for them: Secrets, anything stored
 * where Secrets are, and private keys.
 */
export function holdsSecrets({ key, head, before, after, notes }: LoggedChange): boolean {
  if (notes.isPlain) {
    return isSecretKey(key);
  }
  return isSecretValue(key, before) || isSecretValue(key, after ?? head);
}
