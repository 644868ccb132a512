/** Compares names by their UTF-8 bytes, as Go does. JavaScript orders characters above U+FFFF differently. */
export function compareNames(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
