import { calendarDay, clockTime } from '../../../base/text/quantities.js';
import { findValidityState } from '../../../host/credentials/validity.js';
import type { CaBundle } from '../../evidence/kubernetes/evidence.js';

export interface BundleFault {
  /** The end of a title: `its caBundle has expired`. */
  readonly title: string;
  readonly evidence: string;
}

/** Says why no server can be verified with the bundle. Undefined if any of its certificates is valid. */
export function findBundleFault(bundle: CaBundle | undefined, nowMs: number): BundleFault | undefined {
  if (bundle === undefined || bundle.some((each) => findValidityState(each, nowMs) === 'valid')) {
    return undefined;
  }
  if (bundle.length === 0) {
    return { title: 'its caBundle cannot be parsed', evidence: 'caBundle holds no PEM certificate' };
  }
  const endMs = Math.max(...bundle.map(({ validToMs }) => validToMs));
  const which = bundle.length === 1 ? 'the certificate' : `the last of ${bundle.length} certificates`;
  return bundle.every((each) => findValidityState(each, nowMs) === 'expired')
    ? {
        title: 'its caBundle has expired',
        evidence: `${which} in caBundle expired on ${calendarDay(endMs)} ${clockTime(endMs)}`,
      }
    : {
        title: 'its caBundle is not valid yet',
        evidence: 'no certificate in caBundle is valid by this machine’s clock',
      };
}

export const renewBundle =
  'issue a new serving certificate, and put its CA into caBundle; many operators do both when their pods restart';
