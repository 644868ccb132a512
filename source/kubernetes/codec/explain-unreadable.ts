import { formatNumber } from '../../base/text/quantities.js';
import type { KubeObject, KubeValue } from './describe.js';
import type { EncryptedValue } from './envelope.js';

/** Says why a value cannot be shown as an object, as a clause about `it`. It may contain text from the cluster. */
export function explainUnreadable(value: Exclude<KubeValue, KubeObject>): string {
  switch (value.kind) {
    case 'encrypted':
      return `it is ${explainEncryption(value)}`;
    case 'malformed':
      return `it begins as a Kubernetes object, but ${value.reason}`;
    case 'binary':
      return `its ${formatNumber(value.bytes)} bytes are neither a Kubernetes object nor text`;
    case 'json':
      return 'it is JSON without apiVersion and kind';
    case 'text':
      return 'it is text and not a Kubernetes object';
  }
}

/** The same for an encrypted value, without the beginning `it is`. */
export function explainEncryption({ provider, keyName, keyId, failure }: EncryptedValue): string {
  const key = keyId === undefined ? keyName : `${keyName} (${keyId})`;
  return `encrypted at rest with ${provider}, key ${key}; ${failure ?? 'only an API server that has the key can read it'}`;
}
