/** Number of leases that etcd revokes per second. */
export const revokesPerSecond = 1_000;

const windowMs = 1_000;

/**
 * Computes how much longer leases must live when a member becomes leader. Otherwise leases that expire
 * together would all have to be revoked in one second. A full window is stretched, and its later leases move
 * further. Only three quarters of the rate are planned for, which leaves room for a backlog.
 * @param remainingMs remaining time of every lease, ascending
 * @returns the delay of each lease, in milliseconds
 */
export function spreadDelays(remainingMs: readonly number[], perSecond = revokesPerSecond): number[] {
  const planned = Math.floor((3 * perSecond) / 4);
  let windowStart = remainingMs[0] ?? 0;
  let windowEnd = windowStart + windowMs;
  let inWindow = 0;
  return remainingMs.map((remaining) => {
    if (remaining > windowEnd) {
      windowStart = remaining;
      windowEnd = windowStart + windowMs;
      inWindow = 1;
      return 0;
    }
    inWindow += 1;
    if (inWindow <= planned) {
      return 0;
    }
    const delayMs = windowMs * (inWindow / planned) - (remaining - windowStart);
    windowEnd = windowStart + delayMs;
    return delayMs;
  });
}
