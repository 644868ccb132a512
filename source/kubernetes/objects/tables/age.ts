import { type KubeMap, textAt } from '../../codec/tree.js';

const minute = 60;
const hour = 60 * minute;
const day = 24 * hour;
const year = 365 * day;

/** Below `below` seconds a duration is printed in `unit`, followed by `rest` where that is not 0. */
const steps: readonly {
  readonly below: number;
  readonly unit: readonly [seconds: number, letter: string];
  readonly rest?: readonly [seconds: number, letter: string];
}[] = [
  { below: 2 * minute, unit: [1, 's'] },
  { below: 10 * minute, unit: [minute, 'm'], rest: [1, 's'] },
  { below: 3 * hour, unit: [minute, 'm'] },
  { below: 8 * hour, unit: [hour, 'h'], rest: [minute, 'm'] },
  { below: 2 * day, unit: [hour, 'h'] },
  { below: 8 * day, unit: [day, 'd'], rest: [hour, 'h'] },
  { below: 2 * year, unit: [day, 'd'] },
  { below: 8 * year, unit: [year, 'y'], rest: [day, 'd'] },
  { below: Number.POSITIVE_INFINITY, unit: [year, 'y'] },
];

/** A duration with two or three figures, as Kubernetes prints ages: `90s`, `5m3s`, `3d4h`, `100d`. */
export function formatDuration(ms: number): string {
  const seconds = Math.trunc(ms / 1_000);
  if (seconds < 0) {
    return seconds < -1 ? '<invalid>' : '0s';
  }
  const step = steps.find(({ below }) => seconds < below);
  if (step === undefined) {
    return '<invalid>';
  }
  const { unit, rest } = step;
  const left = rest === undefined ? 0 : Math.floor((seconds % unit[0]) / rest[0]);
  return `${Math.floor(seconds / unit[0])}${unit[1]}${left === 0 ? '' : `${left}${rest?.[1]}`}`;
}

/** The age of something that happened at `time`, which is RFC 3339. */
export function formatAge(time: string, nowMs: number): string {
  return time === '' ? '<unknown>' : formatDuration(nowMs - Date.parse(time));
}

export const ageOf = (object: KubeMap, nowMs: number): string =>
  formatAge(textAt(object, 'metadata', 'creationTimestamp'), nowMs);
