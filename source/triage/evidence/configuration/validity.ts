import { formatDay } from '../../../base/text/quantities.js';
import type { Validity } from '../../../host/credentials/validity.js';

export const formatValidity = ({ validFromMs, validToMs }: Validity, nowMs: number): string =>
  `${formatDay(validFromMs, nowMs)} to ${formatDay(validToMs, nowMs)}`;

/** The traits of a finding about a certificate's validity period. `early` means not yet valid. */
export const validityTraits = {
  expiring: ['about-certificate', 'about-dates', 'about-credentials', 'follows-clock'],
  expired: ['about-certificate', 'about-dates', 'about-credentials', 'about-expiry', 'blames-no-file'],
  early: ['about-certificate', 'about-dates'],
} as const;
