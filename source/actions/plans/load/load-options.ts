import { parseAge } from '../../../base/text/parse-age.js';
import { type LoadName, loadNames } from './load-size.js';

/** The operator's choices for a load test. */
export interface LoadOptions {
  readonly load: LoadName;
  readonly durationMs: number;
  /** All keys are written below it. */
  readonly prefix: string;
}

/** The load of `etcdctl check perf` without flags, below a prefix of our own. */
export const defaultLoadOptions: LoadOptions = {
  load: 's',
  durationMs: 60_000,
  prefix: '/etcdscope-check-perf/',
};

const shortestMs = 1_000;
const longestMs = 300_000;

export const isTestDuration = (ms: number): boolean => ms >= shortestMs && ms <= longestMs;

/** Reads `m` or `m 30s`. Undefined when the text is no load, or the time is not from 1 s to 5 minutes. */
export function parseLoadOptions(text: string): LoadOptions | undefined {
  const [, name = '', time = ''] = /^\s*(\S+)\s*(.*?)\s*$/u.exec(text) ?? [];
  const load = loadNames.find((each) => each === name.toLowerCase());
  const durationMs = time === '' ? defaultLoadOptions.durationMs : parseAge(time);
  return load === undefined || durationMs === undefined || !isTestDuration(durationMs)
    ? undefined
    : { ...defaultLoadOptions, load, durationMs };
}
