import type { ExitCode } from './command.js';

/** A monitoring check must not take a failed check for a finding. */
export const uncheckedExitCode = 3;

export const triageExitCodes: readonly ExitCode[] = [
  { code: 0, meaning: 'healthy' },
  { code: 1, meaning: 'warnings' },
  { code: 2, meaning: 'critical findings' },
  { code: uncheckedExitCode, meaning: 'could not check' },
];
