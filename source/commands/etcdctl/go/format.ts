/** Formats values as Go and its libraries do. */

import { goQuote } from '../../../../node-core/formats/go-quote.js';
import { fromBytes } from '../../../base/bytes/byte-string.js';

/** `%q` */
export const quote = (value: string | Uint8Array): string =>
  goQuote(fromBytes(typeof value === 'string' ? Buffer.from(value) : value));

/** `%016x` */
export const formatLeaseId = (id: bigint): string =>
  id < 0n ? `-${(-id).toString(16).padStart(15, '0')}` : id.toString(16).padStart(16, '0');

/** `time.Duration.String`: `812.5µs`, `1.25ms`, `1m2.5s`. */
export function formatDuration(ms: number): string {
  const ns = Math.round(ms * 1e6);
  if (ns < 1e3) {
    return ns === 0 ? '0s' : `${ns}ns`;
  }
  if (ns < 1e9) {
    return ns < 1e6 ? `${ns / 1e3}µs` : `${ns / 1e6}ms`;
  }
  const [hours, minutes] = [Math.floor(ns / 3_600e9), Math.floor(ns / 60e9) % 60];
  const seconds = ((ns % 60e9) / 1e9).toFixed(9).replace(/\.?0+$/u, '');
  return `${hours > 0 ? `${hours}h` : ''}${ns >= 60e9 ? `${minutes}m` : ''}${seconds}s`;
}

/** `humanize.Bytes`: `20 kB`, `2.1 GB`. */
export function formatBytes(bytes: number): string {
  if (bytes < 10) {
    return `${bytes} B`;
  }
  const power = Math.floor(Math.log(bytes) / Math.log(1000));
  const tenths = Math.floor((bytes / 1000 ** power) * 10 + 0.5);
  // Go rounds a half to the even number.
  const whole = tenths % 20 === 5 ? Math.floor(tenths / 10) : Math.round(tenths / 10);
  return `${tenths < 100 ? (tenths / 10).toFixed(1) : whole} ${['B', 'kB', 'MB', 'GB', 'TB', 'PB', 'EB'][power]}`;
}

/** Returns the name of a protobuf enum's value, or the number if it has none. */
export const enumName = (names: Readonly<Record<string, number>>, value: number): string =>
  Object.keys(names).find((name) => names[name] === value) ?? String(value);
