import type { JudgedLoad } from './measure-load.js';

/** Returns the result in a few words, such as `fast enough for load m`. */
export function describeVerdict({ step, figures, isPassed }: JudgedLoad): string {
  if (figures.failure !== undefined) {
    return `writes fail under load ${step.load}`;
  }
  return isPassed ? `fast enough for load ${step.load}` : `too slow for load ${step.load}`;
}
