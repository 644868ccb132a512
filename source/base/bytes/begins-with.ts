/** For short prefixes a loop is faster than a call into Node. */
export function beginsWith(value: Uint8Array, prefix: Uint8Array): boolean {
  let at = prefix.length - 1;
  while (at >= 0 && value[at] === prefix[at]) {
    at -= 1;
  }
  return at < 0;
}
