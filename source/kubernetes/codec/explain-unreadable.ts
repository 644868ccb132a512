import { bufferOf } from '../../base/bytes/buffer-of.js';
import { formatNumber } from '../../base/text/quantities.js';
import { describeValue, type KubeObject, type KubeValue } from './describe.js';
import { type EncryptedValue, isKubernetesProtobuf, readEncryption, readEnvelope } from './envelope.js';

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

/** Explains why an encrypted value cannot be read, as a phrase that can follow `it is`. */
export function explainEncryption({ provider, keyName, keyId, failure }: EncryptedValue): string {
  const key = keyId === undefined ? keyName : `${keyName} (${keyId})`;
  return `encrypted at rest with ${provider}, key ${key}; ${failure ?? 'only an API server that has the key can read it'}`;
}

/** Says why stored bytes prove nothing about the content of their object. It decodes no field. */
export function explainOpaqueValue(value: Uint8Array): string | undefined {
  if (isKubernetesProtobuf(value)) {
    return typeof readEnvelope(bufferOf(value)) === 'string' ? 'damaged protobuf' : undefined;
  }
  const described =
    value[0] === 0x6b && readEncryption(value) !== undefined ? describeValue(value) : undefined;
  return described?.kind === 'encrypted' ? explainEncryption(described) : undefined;
}
