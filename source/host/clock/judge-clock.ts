/** Decides whether this host's clock is plausible. Certificates that are issued under a wrong clock are useless. */

import { calendarDay, dayMs, formatAge, formatDay } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Validity } from '../credentials/validity.js';

/** The last write to a file, by the clock of that moment. */
export interface Write {
  readonly path: string;
  readonly atMs: number;
}

export interface ClockEvidence {
  readonly nowMs: number;
  /** Setting the clock does not change the uptime. */
  readonly uptimeMs?: number | undefined;
  /** A file that was created at the boot. */
  readonly bootStamp?: Write | undefined;
  /** Files of etcd, and logs. */
  readonly writes: readonly Write[];
  /** True if a time server confirms the clock. Only checked if `isDiscontinuous`. */
  readonly isSynchronized?: boolean;
}

export interface CertificateDates extends Validity {
  readonly isAuthority?: boolean | undefined;
}

type Certificates = readonly CertificateDates[];

export interface ClockProblem {
  /** `doubtful` if a right clock can leave the same traces, or if the error affects no certificate. */
  readonly state: 'behind' | 'ahead' | 'doubtful';
  readonly evidence: string;
  /** The earliest time in `evidence`, if it can be on the same day as the clock. */
  readonly comparedMs?: number;
}

/** An RTC in local time is wrong by hours at each boot. */
const errorMinMs = dayMs;
const skewMaxMs = 60_000;
/** A control plane writes every few seconds. */
const pauseMinMs = 30 * dayMs;
/** After a longer uptime, the files from right before the boot may have been rotated away. */
const recentBootMs = 7 * dayMs;

const findLast = (writes: readonly Write[]): Write | undefined =>
  writes.toSorted((a, b) => b.atMs - a.atMs)[0];

function findFutureWrite({ writes, bootStamp, nowMs }: ClockEvidence): Write | undefined {
  return findLast(
    [...writes, ...(bootStamp ? [bootStamp] : [])].filter(({ atMs }) => atMs > nowMs + skewMaxMs),
  );
}

/** Returns what the clock would say if it had not jumped forward since the boot. */
function findTimeWithoutJump({ bootStamp, uptimeMs, nowMs }: ClockEvidence): number | undefined {
  const steadyMs = bootStamp && uptimeMs !== undefined ? bootStamp.atMs + uptimeMs : nowMs;
  return nowMs - steadyMs > errorMinMs ? steadyMs : undefined;
}

/** Returns the last write before a long pause that ended with the boot, or has not ended. */
function findWriteBeforePause({ writes, bootStamp, uptimeMs = 0, nowMs }: ClockEvidence): Write | undefined {
  const bootMs = Math.max(bootStamp?.atMs ?? 0, nowMs - uptimeMs) - skewMaxMs;
  const endMs = nowMs - bootMs < recentBootMs ? bootMs : nowMs + skewMaxMs;
  const last = findLast(writes.filter(({ atMs }) => atMs < endMs));
  return last !== undefined && endMs - last.atMs > pauseMinMs ? last : undefined;
}

export const isDiscontinuous = (clock: ClockEvidence): boolean =>
  (findFutureWrite(clock) ?? findTimeWithoutJump(clock) ?? findWriteBeforePause(clock)) !== undefined;

const describeWrite = ({ path, atMs }: Write, nowMs: number): string =>
  `${safeText(path)} was written on ${formatDay(atMs, nowMs)}`;

/**
 * Returns undefined for a plausible clock.
 * @param clusterMs the time of an API server that is alive
 */
export function judgeClock(
  clock: ClockEvidence,
  certificates: Certificates,
  clusterMs?: number,
): ClockProblem | undefined {
  if (clock.isSynchronized === true) {
    return undefined;
  }
  const problems = [
    judgeByCluster(clock, certificates, clusterMs),
    judgeBehind(clock, certificates),
    judgeAhead(clock, certificates),
  ].filter((each) => each !== undefined);
  return problems.find(({ state }) => state !== 'doubtful') ?? problems[0];
}

/** True if a certificate expires between the two times. */
const hasExpiryBetween = (certificates: Certificates, fromMs: number, toMs: number): boolean =>
  certificates.some(({ validToMs }) => fromMs < validToMs && validToMs <= toMs);

function judgeByCluster(
  { nowMs }: ClockEvidence,
  certificates: Certificates,
  clusterMs = nowMs,
): ClockProblem | undefined {
  if (Math.abs(nowMs - clusterMs) <= errorMinMs) {
    return undefined;
  }
  const evidence = `the clock of a running API server says ${calendarDay(clusterMs)}`;
  if (certificates.some(({ validFromMs }) => nowMs < validFromMs && validFromMs <= clusterMs)) {
    return { state: 'behind', evidence };
  }
  return { state: hasExpiryBetween(certificates, clusterMs, nowMs) ? 'ahead' : 'doubtful', evidence };
}

function judgeBehind(clock: ClockEvidence, certificates: Certificates): ClockProblem | undefined {
  const future = findFutureWrite(clock);
  const early = certificates.filter(({ validFromMs }) => validFromMs > clock.nowMs);
  const authority = early.find(({ isAuthority }) => isAuthority);
  const first = authority ?? early[0];
  if (first === undefined) {
    const isFar = future !== undefined && future.atMs - clock.nowMs > errorMinMs;
    return isFar ? { state: 'doubtful', evidence: describeWrite(future, clock.nowMs) } : undefined;
  }
  const issued = `a ${authority ? 'CA' : 'certificate'} is not valid before ${formatDay(first.validFromMs, clock.nowMs)}`;
  const comparedMs = Math.min(first.validFromMs, future?.atMs ?? Infinity);
  // Without a second sign, the clock of the issuer may have been the wrong clock.
  return future === undefined
    ? { state: authority ? 'behind' : 'doubtful', evidence: issued, comparedMs }
    : { state: 'behind', evidence: `${issued}, and ${describeWrite(future, clock.nowMs)}`, comparedMs };
}

function judgeAhead(clock: ClockEvidence, certificates: Certificates): ClockProblem | undefined {
  const { nowMs, uptimeMs = 0 } = clock;
  const steadyMs = findTimeWithoutJump(clock);
  // A host without an RTC boots in the past, and the jump is the correction.
  const wasPlausible = (atMs: number): boolean =>
    certificates.every(({ validFromMs }) => validFromMs <= atMs + errorMinMs);
  if (steadyMs !== undefined && wasPlausible(steadyMs)) {
    // The uptime of a VM stands still while it is paused, so a short jump is usual.
    const isHarmful = nowMs - steadyMs > pauseMinMs && hasExpiryBetween(certificates, steadyMs, nowMs);
    return {
      state: isHarmful ? 'ahead' : 'doubtful',
      evidence: `the host booted on ${calendarDay(steadyMs - uptimeMs)} and has been up for only ${formatAge(uptimeMs)}, and no time server confirms the jump`,
    };
  }
  // A host that was switched off for a year looks like a host that booted with a wrong RTC.
  const last = findWriteBeforePause(clock);
  return last !== undefined && hasExpiryBetween(certificates, last.atMs, nowMs)
    ? {
        state: 'doubtful',
        evidence: `etcd and the logs show no activity for a long time after ${calendarDay(last.atMs)}, and no time server confirms the clock`,
      }
    : undefined;
}

export const formatClock = ({ comparedMs }: ClockProblem, nowMs: number): string =>
  comparedMs === undefined ? calendarDay(nowMs) : formatDay(nowMs, comparedMs);

/** Such as `this host's clock says 2029-12-30, but …`. */
export const describeClock = (problem: ClockProblem, nowMs: number): string =>
  `this host's clock says ${formatClock(problem, nowMs)}, but ${problem.evidence}`;
