import { formatDay } from '../../../base/text/quantities.js';
import type { Validity } from '../../../host/credentials/validity.js';

export const formatValidity = ({ validFromMs, validToMs }: Validity, nowMs: number): string =>
  `${formatDay(validFromMs, nowMs)} to ${formatDay(validToMs, nowMs)}`;
