import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type CertificateDates,
  type ClockEvidence,
  describeClock,
  judgeClock,
} from '../../../source/host/clock/judge-clock.js';

const dayMs = 86_400_000;
const startMs = Date.UTC(2026, 0, 1);
const at = (day: number): number => startMs + day * dayMs;
const leaf = (from: number, to: number): CertificateDates => ({ validFromMs: at(from), validToMs: at(to) });
/** The cluster was installed on day 0. */
const installed = [{ ...leaf(0, 3_650), isAuthority: true }, leaf(0, 365)];

/** All numbers are days. `boot` is what the clock said at the boot. */
const clockOf = (now: number, boot: number, uptime: number, writes: readonly number[]): ClockEvidence => ({
  nowMs: at(now),
  uptimeMs: uptime * dayMs,
  bootStamp: { path: '/run/systemd/system', atMs: at(boot) },
  writes: writes.map((day) => ({ path: '/var/lib/etcd/member/snap/db', atMs: at(day) })),
});

const stories: readonly (readonly [
  string,
  ClockEvidence,
  string | undefined,
  (readonly CertificateDates[])?,
])[] = [
  ['a running master whose certificates expire', clockOf(366, 100, 266, [3, 366]), undefined],
  ['the same master after a reboot', clockOf(366, 365.9, 0.1, [3, 365.8, 366]), undefined],
  ['a master that was switched off after the expiry', clockOf(700, 699.9, 0.1, [370]), undefined],
  ['a host without an RTC, whose clock was corrected', clockOf(366, -9_000, 1, [364.9, 366]), undefined],
  ['an RTC in local time', clockOf(100, 100.4, 0.1, [100]), undefined],
  ['switched off for a year, or a wrong RTC', clockOf(500, 499.9, 0.1, [100, 500]), 'doubtful'],
  ['the same with a time server', { ...clockOf(500, 499.9, 0.1, [100]), isSynchronized: true }, undefined],
  ['a VM that was paused for a week', clockOf(366, 300, 59, [366]), 'doubtful'],
  ['a clock that was set three years ahead', clockOf(1_200, 90, 10, [1_200]), 'ahead'],
  ['a jump that expires no certificate', clockOf(200, 90, 10, [200]), 'doubtful'],
  ['a boot three years back', clockOf(-1_000, -1_000.1, 0.1, []), 'behind'],
  [
    'a clock that was set back before the last renewal',
    clockOf(200, 390, 10, [200]),
    'behind',
    [leaf(360, 725)],
  ],
  ['a certificate from a host with a fast clock', clockOf(200, 190, 10, [200]), 'doubtful', [leaf(360, 725)]],
];

for (const [story, clock, state, certificates = installed] of stories) {
  test(`the clock: ${story}`, () => assert.equal(judgeClock(clock, certificates)?.state, state));
}

test('a running API server shows a wrong clock', () => {
  const judge = (now: number, cluster: number) =>
    judgeClock({ nowMs: at(now), writes: [] }, [leaf(0, 365)], at(cluster))?.state;
  assert.deepEqual([judge(400, 100), judge(-5, 100), judge(100, 100.01)], ['ahead', 'behind', undefined]);
});

test('two times on the same day are shown as times', () => {
  const nowMs = new Date(2026, 0, 1, 9).getTime();
  const describe = (start: Date) => {
    const problem = judgeClock({ nowMs, writes: [] }, [{ validFromMs: start.getTime(), validToMs: at(365) }]);
    return describeClock(problem ?? assert.fail(), nowMs);
  };
  assert.match(describe(new Date(2026, 0, 1, 17)), /2026-01-01 09:00:00, .* 2026-01-01 17:00:00$/u);
  assert.match(describe(new Date(2026, 0, 2, 17)), /2026-01-01, .* 2026-01-02$/u);
});
