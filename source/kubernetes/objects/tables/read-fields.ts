import { formatAge, secondMs } from '../../../base/text/quantities.js';
import { findValue, type KubeMap, type KubeTree, listAt, textAt } from '../../codec/tree.js';

/** The number at the end of a path; 0 when there is none, as Kubernetes leaves out zeros. */
export function numberAt(tree: KubeTree | undefined, ...path: readonly string[]): number {
  const found = findValue(tree, path);
  return typeof found === 'number' || typeof found === 'bigint' ? Number(found) : 0;
}

/** The condition of a type, such as `Ready`. */
export function findCondition(object: KubeMap, type: string): KubeTree | undefined {
  return listAt(object, 'status', 'conditions').find((condition) => textAt(condition, 'type') === type);
}

export const isConditionTrue = (object: KubeMap, type: string): boolean =>
  textAt(findCondition(object, type), 'status') === 'True';

/** True if a pointer of the Go type is set. Kubernetes prints null for an unset pointer, or leaves it out. */
export function isSet(value: KubeTree | undefined): value is KubeTree {
  return value !== undefined && value !== null;
}

/** The time after which an object is stuck terminating, or NaN. The time of the deletion already includes the grace period. */
export const findLateDeletionMs = (object: KubeMap): number =>
  Date.parse(textAt(object, 'metadata', 'deletionTimestamp')) + deletionGraceMs;

export const isDeletionLate = (object: KubeMap, nowMs: number): boolean => nowMs > findLateDeletionMs(object);

const deletionGraceMs = 60_000;

/** Milliseconds since an object was created. */
export const ageMsOf = (object: KubeMap, nowMs: number): number =>
  nowMs - Date.parse(textAt(object, 'metadata', 'creationTimestamp'));

/** Texts joined by commas; beyond `max` their number, as `a,b,c + 2 more...`. */
export function joinSome(texts: readonly string[], max: number, separator = ','): string {
  const more = texts.length - max;
  return texts.slice(0, max).join(separator) + (more > 0 ? ` + ${more} more...` : '');
}

/** As in an API server's tables, a time that is unreadable, or 2 s or more in the future, is `<invalid>`. */
export const formatTableAge = (ms: number): string => (ms > -2 * secondMs ? formatAge(ms) : '<invalid>');

/** The age of something that happened at `time`, which is RFC 3339. */
export function ageSince(time: string, nowMs: number): string {
  return time === '' ? '<unknown>' : formatTableAge(nowMs - Date.parse(time));
}

export const ageOf = (object: KubeMap, nowMs: number): string =>
  ageSince(textAt(object, 'metadata', 'creationTimestamp'), nowMs);
