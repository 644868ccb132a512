import { oncePerRun } from '../../../base/current-run.js';

const findRun = oncePerRun(() => ({ listener: (_: string): void => undefined, last: '' }));

/** The command line and the inspector show the cost of every large replay, so that no caller can forget to. */
export function setReplayCostListener(listener: (sentence: string) => void): void {
  findRun().listener = listener;
}

export function announceCost(sentence: string): void {
  const run = findRun();
  if (sentence !== run.last) {
    run.last = sentence;
    run.listener(sentence);
  }
}
