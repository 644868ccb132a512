import { toBytes } from '../../base/bytes/byte-string.js';
import type { RateDimension, RateRow } from '../../keyspace/watch/rates.js';

export interface TopOptions {
  readonly by: RateDimension;
  readonly seconds: number;
  readonly isOnce: boolean;
  readonly sortBy: 'events' | 'bytes';
  readonly limit: number;
}

/** The bytes of a name. Kinds and prefixes are parts of keys (`ByteString`), writers are text. */
export function nameBytes({ name }: RateRow, by: RateDimension): Uint8Array {
  return by === 'writer' || name.startsWith('(') ? Buffer.from(name) : toBytes(name);
}

export const roundRate = (rate: number): number => Math.round(rate * 100) / 100;
