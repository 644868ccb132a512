import type { Invocation } from './command.js';

/** Returns the number of operands before `--`; undefined without `--`. */
export const findDashes = ({ rest, operands }: Invocation): number | undefined =>
  rest.includes('--') ? operands.length - (rest.length - rest.indexOf('--') - 1) : undefined;
