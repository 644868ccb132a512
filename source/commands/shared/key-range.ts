import { endOfKeys, fromBytes, prefixEnd, toBytes } from '../../base/bytes/byte-string.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import { type FlagValues, UsageError } from './command.js';

/** A half-open range of keys as etcd takes it. */
export interface KeyRange {
  readonly key: Uint8Array;
  /** Empty for a single key. */
  readonly rangeEnd: Uint8Array;
}

const zeroByte = Uint8Array.of(0);

/** Every key that begins with `prefix`; all keys for an empty prefix. */
export function prefixRange(prefix: Uint8Array): KeyRange {
  const end = prefixEnd(fromBytes(prefix));
  return {
    key: prefix.length === 0 ? zeroByte : prefix,
    rangeEnd: end === endOfKeys ? zeroByte : toBytes(end),
  };
}

/** Every key at or after `key`. */
export function fromKeyRange(key: Uint8Array): KeyRange {
  return { key: key.length === 0 ? zeroByte : key, rangeEnd: zeroByte };
}

/**
 * Parses a key from the command line. `--hex` is for keys that cannot be typed: a command line cannot hold a
 * zero byte, and terminals garble bytes that are not UTF-8.
 */
export function parseKeyOperand(text: string, hex: boolean): Uint8Array {
  if (!hex) {
    return Buffer.from(text);
  }
  if (!/^([0-9a-f]{2})*$/iu.test(text)) {
    throw new UsageError(
      `${JSON.stringify(text)} is not hexadecimal; write two digits per byte, such as 2f00ff`,
    );
  }
  return Buffer.from(text, 'hex');
}

/** Parses `KEY [RANGE_END]` with `--prefix`, `--from-key` and `--hex`. @throws UsageError */
export function parseKeyRange(
  command: 'get' | 'del',
  operands: readonly string[],
  flags: FlagValues,
): KeyRange {
  const hex = flags.has('hex');
  const key = parseKeyOperand(operands[0] ?? '', hex);
  const end = operands[1];
  const kinds = [flags.has('prefix'), flags.has('from-key'), end !== undefined].filter(Boolean);
  if (kinds.length > 1) {
    throw new UsageError('use only one of --prefix, --from-key and RANGE_END');
  }
  if (flags.has('prefix')) {
    return prefixRange(key);
  }
  if (flags.has('from-key')) {
    return fromKeyRange(key);
  }
  if (key.length === 0) {
    throw new UsageError(
      command === 'get'
        ? `etcd has no empty key; to read all keys: ${renderForCaller(onExamined('get', '--prefix', ''))}`
        : 'KEY is empty, and etcd has no empty key; name the first key of the range',
    );
  }
  return { key, rangeEnd: end === undefined ? new Uint8Array() : parseKeyOperand(end, hex) };
}
