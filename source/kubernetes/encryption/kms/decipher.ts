/** Decrypts the values of KMS providers. Each carries its data key, wrapped by the plugin. */

import { type KeyObject, randomUUID } from 'node:crypto';
import { newWriter } from '../../../../proto/wire.js';
import { bufferOf } from '../../../base/bytes/buffer-of.js';
import { FieldScanner } from '../../codec/wire.js';
import {
  type Attempt,
  aesKeyLengths,
  createCbcDecipher,
  createSeedDecipher,
  decryptGcm,
  type KeyDecipher,
} from '../ciphers.js';
import type { KmsProvider } from '../configuration.js';
import type { PluginFailure } from '../keyring.js';
import { KmsPlugin, type PluginPorts } from './plugin.js';

/** A stored value in its parts. */
interface Sealed {
  /** Equal for values that have the same data key. */
  readonly id: string;
  createRequest(): Uint8Array;
  readonly payload: Uint8Array;
  /** The result decrypts the payloads of all values with this id. */
  createDecipher(dataKey: KeyObject): KeyDecipher;
}

/** KMS v1 has a data key for each value. With KMS v2, an API server keeps one key until it restarts or rotates it. */
const cachedKeysMax = 50_000;

export function createKmsDecipher(provider: KmsProvider, ports: PluginPorts): KeyDecipher {
  const plugin = new KmsPlugin(provider, ports);
  const parse = provider.provider === 'kms v1' ? parseV1 : parseV2;
  const dataKeys = new Map<string, KeyDecipher | Promise<KeyDecipher | PluginFailure>>();
  const unwrap = ({ id, createRequest, createDecipher }: Sealed): Promise<KeyDecipher | PluginFailure> => {
    if (dataKeys.size >= cachedKeysMax) {
      dataKeys.clear();
    }
    const pending = plugin.decrypt(createRequest()).then((result) => {
      if ('explanation' in result) {
        dataKeys.delete(id);
        return result;
      }
      const decipher = createDecipher(result);
      dataKeys.set(id, decipher);
      return decipher;
    });
    dataKeys.set(id, pending);
    return pending;
  };
  return (data, etcdKey) => {
    const sealed = parse(bufferOf(data));
    if (sealed === undefined) {
      return undefined;
    }
    const decipher = dataKeys.get(sealed.id) ?? unwrap(sealed);
    return decipher instanceof Promise
      ? decipher.then<Attempt>((late) => (typeof late === 'function' ? late(sealed.payload, etcdKey) : late))
      : decipher(sealed.payload, etcdKey);
  };
}

const isAesKey = ({ symmetricKeySize = 0 }: KeyObject): boolean => aesKeyLengths.includes(symmetricKeySize);

// The results are cached. A closure inside a parser would keep the value, and with it etcd's whole response.
const createV1Decipher =
  (key: KeyObject): KeyDecipher =>
  (payload, etcdKey) =>
    isAesKey(key)
      ? (decryptGcm(key, payload, etcdKey) ?? createCbcDecipher(key.export())(payload))
      : undefined;

const createV2Decipher =
  (key: KeyObject): KeyDecipher =>
  (payload, etcdKey) =>
    isAesKey(key) ? decryptGcm(key, payload, etcdKey) : undefined;

const tagOf = (number: number): number => (number << 3) | 2;

/** Two bytes of length, the wrapped key, and the payload: AES-GCM since Kubernetes 1.25, AES-CBC before. */
function parseV1(data: Buffer): Sealed | undefined {
  const end = data.length < 2 ? 2 : 2 + data.readUInt16BE();
  if (end === 2 || end > data.length) {
    return undefined;
  }
  const [wrapped, payload] = [data.subarray(2, end), data.subarray(end)];
  return {
    id: wrapped.toString('latin1'),
    createRequest: () =>
      newWriter().uint32(tagOf(1)).string('v1beta1').uint32(tagOf(2)).bytes(wrapped).finish(),
    payload,
    createDecipher: createV1Decipher,
  };
}

/** The fields of the message EncryptedObject. */
const v2Fields = { data: 1, keyId: 2, source: 3, annotations: 4, sourceType: 5 };
/** The numbers that its fields have in a DecryptRequest. */
const requestFields = new Map([
  [v2Fields.source, 1],
  [v2Fields.keyId, 3],
  [v2Fields.annotations, 4],
]);
/** An API server allows 1 kB each for the key's id and the wrapped key, and 32 kB for annotations. */
const v2HeadBytesMax = 40_000;

function parseV2(data: Buffer): Sealed | undefined {
  const scanner = new FieldScanner(data, 0, data.length);
  let [start, end, sourceType, hasSource] = [0, 0, 0, false];
  while (scanner.next()) {
    if (scanner.number === v2Fields.data && scanner.wireType === 2) {
      ({ start, end } = scanner);
    } else if (scanner.number === v2Fields.sourceType) {
      sourceType = data[scanner.start] ?? 0;
    }
    hasSource ||= scanner.number === v2Fields.source;
  }
  if (
    scanner.problem !== undefined ||
    !hasSource ||
    sourceType > 1 ||
    data.length - (end - start) > v2HeadBytesMax
  ) {
    return undefined;
  }
  const payload = data.subarray(start, end);
  return {
    // The payload comes first, after a tag and a length of up to four bytes.
    id: (start > 5 ? data.toString('latin1', 0, start) : '') + data.toString('latin1', end),
    createRequest: () => createV2Request(data),
    payload,
    createDecipher: sourceType === 1 ? createSeedDecipher : createV2Decipher,
  };
}

function createV2Request(data: Buffer): Uint8Array {
  const writer = newWriter().uint32(tagOf(2)).string(randomUUID());
  for (const scanner = new FieldScanner(data, 0, data.length); scanner.next();) {
    const number = requestFields.get(scanner.number);
    if (number !== undefined) {
      writer.uint32(tagOf(number)).bytes(data.subarray(scanner.start, scanner.end));
    }
  }
  return writer.finish();
}
