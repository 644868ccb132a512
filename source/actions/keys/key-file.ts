/** The file of `export` and `import`. It is the JSON of `etcdctl get -w json`, here with one key a line. */

import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { textOfFile } from '../../../node-core/ports/text-file.js';
import { bufferOf } from '../../base/bytes/buffer-of.js';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import type { ScannedKey } from '../../keyspace/search/key-scan.js';
import type { KeyPut } from './key-change.js';
import { nameKey } from './selection.js';

/** An import holds its file in memory. */
export const keyFileBytesMax = 500_000_000;

const toBase64 = (bytes: Uint8Array): string => bufferOf(bytes).toString('base64');

export const formatFileStart = (revision: number): string => `{"header":{"revision":${revision}},"kvs":[`;

export function formatFileKey(kv: ScannedKey, index: number): string {
  const { key, createRevision = 0, modRevision, version, value = new Uint8Array(), lease } = kv;
  const revisions = `"create_revision":${createRevision},"mod_revision":${modRevision},"version":${version}`;
  const leased = lease === 0n ? '' : `,"lease":${lease}`;
  return `${index === 0 ? '' : ','}\n{"key":"${toBase64(toBytes(key))}",${revisions},"value":"${toBase64(value)}"${leased}}`;
}

export const formatFileEnd = (count: number): string => `\n],"count":${count}}\n`;

export interface KeyFile {
  readonly puts: readonly KeyPut[];
  /** True if the response had a limit, and lacks keys of its range. */
  readonly isPartial: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

const expected = 'import reads the output of etcdscope export, and of get -w json by etcdctl or etcdscope';

/**
 * Reads the JSON of etcdctl, which has a `header` and base64, or that of our `get`, which has text.
 * @throws ExpectedError with a clause about the file. It never quotes a value.
 */
export function parseKeyFile(bytes: Uint8Array, allowsEmpty = false): KeyFile {
  const root = parseJson(textOfFile(bytes));
  const { header, revision, kvs = [], count, more } = isObject(root) ? root : ({} as Fields);
  if ((!isObject(header) && typeof revision !== 'number') || !Array.isArray(kvs) || !kvs.every(isObject)) {
    throw new ExpectedError(`it is other JSON; ${expected}`);
  }
  const puts = kvs.map((kv, index) => parseEntry(kv, index, isObject(header)));
  // etcdctl leaves out empty values, so only their absence everywhere shows --keys-only.
  if (!allowsEmpty && kvs.length > 0 && !kvs.some((kv) => 'value' in kv || 'valueBase64' in kv)) {
    throw new ExpectedError(
      'it has keys without any value, as --keys-only prints them; save it again with values, or if all are empty, use etcdscope import --empty-values',
    );
  }
  const seen = new Set<ByteString>();
  const twice = puts.find(({ key }) => seen.size === seen.add(key).size);
  if (twice !== undefined) {
    throw new ExpectedError(`it has the key ${nameKey(twice.key)} twice; remove one of them`);
  }
  return { puts, isPartial: more === true || Number(count) > puts.length };
}

function parseJson(text: string): unknown {
  try {
    // A number cannot hold the 64 bits of a lease.
    return JSON.parse(text.replaceAll(/"lease"\s*:\s*(-?\d+)(?=\s*[,}])/gu, '"lease":"$1"'));
  } catch {
    throw new ExpectedError(`it is ${text.trim() === '' ? 'empty' : 'no complete JSON'}; ${expected}`);
  }
}

function parseEntry(kv: Fields, index: number, isBase64: boolean): KeyPut {
  const refuse = (problem: string): never => {
    throw new ExpectedError(`entry ${index + 1} of "kvs" ${problem}`);
  };
  const read = (name: string): Uint8Array => {
    const encoded = isBase64 ? kv[name] : kv[`${name}Base64`];
    const text = encoded ?? kv[name] ?? '';
    if (typeof text !== 'string') {
      return refuse(`has a ${name} that is no string`);
    }
    const bytes = Buffer.from(text, encoded === undefined ? 'utf8' : 'base64');
    return encoded === undefined || toBase64(bytes) === text
      ? bytes
      : refuse(`has a ${name} that is not base64`);
  };
  if (kv['masked'] === true) {
    refuse('is a masked secret; save the file again with etcdscope export');
  }
  const key = fromBytes(read('key')) || refuse('has no key');
  const lease = String(kv['lease'] ?? '0');
  if (!(isBase64 ? /^-?\d{1,19}$/u : /^[0-9a-f]{1,16}$/iu).test(lease)) {
    refuse('has a lease that is no id');
  }
  return { key, value: read('value'), lease: BigInt.asIntN(64, BigInt(isBase64 ? lease : `0x${lease}`)) };
}
