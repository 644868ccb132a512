/** The only source of randomness in node-core, so that a simulation can be replayed from its seed. */
export interface Entropy {
  /** Returns a whole number in `[0, limit)`. @param limit at most 2^32 */
  drawBelow(limit: number): number;
  drawBytes(length: number): Uint8Array;
}
