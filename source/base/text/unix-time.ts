const secondsRange = { from: 1_000_000_000, to: 4_000_000_000 };

/**
 * Converts seconds, milli-, micro- or nanoseconds since 1970 into milliseconds. undefined when it can be none
 * of them.
 */
export function unixTimeMs(count: number): number | undefined {
  for (const perSecond of [1, 1_000, 1_000_000, 1_000_000_000]) {
    const seconds = count / perSecond;
    if (seconds >= secondsRange.from && seconds < secondsRange.to) {
      return seconds * 1_000;
    }
  }
  return undefined;
}
