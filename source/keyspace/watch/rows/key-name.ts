import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { registryKey } from '../../../kubernetes/codec/registry-key.js';

/** The name of a key on the screen. */
export interface KeyName {
  /** The resource as `kubectl` names it; undefined if the key holds no object of Kubernetes. */
  readonly resource: string | undefined;
  /** `default/web-1`, or the whole key. */
  readonly name: string;
}

/**
 * @param value the value of the key, now or earlier, or the beginning of it. It shows what a key below an
 * unusual root holds.
 */
export function keyName(key: ByteString, value?: Uint8Array): KeyName {
  const text = keyText(toBytes(key));
  const object = registryKey(text, value);
  if (object === undefined) {
    return { resource: undefined, name: text };
  }
  const { resource, namespace, name } = object;
  return { resource, name: namespace === undefined ? name : `${namespace}/${name}` };
}
