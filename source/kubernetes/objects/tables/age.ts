import { formatAge, secondMs } from '../../../base/text/quantities.js';
import { type KubeMap, textAt } from '../../codec/tree.js';

/** As in an API server's tables, a time that is unreadable, or 2 s or more in the future, is `<invalid>`. */
export const formatTableAge = (ms: number): string => (ms > -2 * secondMs ? formatAge(ms) : '<invalid>');

/** The age of something that happened at `time`, which is RFC 3339. */
export function ageSince(time: string, nowMs: number): string {
  return time === '' ? '<unknown>' : formatTableAge(nowMs - Date.parse(time));
}

export const ageOf = (object: KubeMap, nowMs: number): string =>
  ageSince(textAt(object, 'metadata', 'creationTimestamp'), nowMs);
