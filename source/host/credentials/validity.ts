import { dayMs } from '../../base/text/quantities.js';

/** The period in which a certificate is valid, as wall time in milliseconds. */
export interface Validity {
  readonly validFromMs: number;
  readonly validToMs: number;
}

export type ValidityState = 'valid' | 'expired' | 'not-yet-valid';

export function findValidityState({ validFromMs, validToMs }: Validity, nowMs: number): ValidityState {
  if (validToMs <= nowMs) {
    return 'expired';
  }
  return validFromMs > nowMs ? 'not-yet-valid' : 'valid';
}

const noticeMaxMs = 30 * dayMs;
/** The programs that issue short-lived certificates renew them earlier. The kubelet is the latest, at 90 %. */
const noticeShare = 0.1;

/** True if the certificate has expired, or expires so soon that somebody must renew it. */
export function isRenewalDue({ validFromMs, validToMs }: Validity, nowMs: number): boolean {
  const lifetimeMs = Math.max(0, validToMs - validFromMs);
  return validToMs - nowMs <= Math.min(noticeMaxMs, noticeShare * lifetimeMs);
}
