const cacheLineBytes = 64;
/** A reader of few fields skips most of a longer value. */
const bytesMax = 4_096;
/** V8 drops reads whose result is not kept. */
const sink = new Uint8Array(1);

/**
 * Prefetches the beginning of a value into the CPU cache. A decoder that skips from field to field waits for
 * memory at each of them, and this loop waits for all at once.
 */
export function preload(bytes: Uint8Array): void {
  const end = Math.min(bytes.length, bytesMax);
  let bits = 0;
  for (let at = 0; at < end; at += cacheLineBytes) {
    bits |= bytes[at] ?? 0;
  }
  sink[0] = bits;
}
