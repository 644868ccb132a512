/** Parses an id as etcd prints it: hexadecimal, without leading zeros. Undefined for any other value. */
export function parseHexId(value: unknown): bigint | undefined {
  return typeof value === 'string' && /^[0-9a-f]{1,16}$/iu.test(value) ? BigInt(`0x${value}`) : undefined;
}
