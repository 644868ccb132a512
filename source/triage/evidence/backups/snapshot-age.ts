import { formatAge } from '../../../base/text/quantities.js';

export const describeSnapshotAge = ({ savedAtMs }: { readonly savedAtMs: number }, nowMs: number): string =>
  `the last backup is ${formatAge(nowMs - savedAtMs)} old (manual)`;
