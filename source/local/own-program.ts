import { isSea } from 'node:sea';
import { currentRun } from '../base/current-run.js';

/** Node's arguments that run this program. None when Node is inside the program. */
export function findOwnProgram(): string[] {
  const { program } = currentRun();
  if (program !== undefined) {
    return [program];
  }
  return isSea() ? [] : [...process.execArgv, process.argv[1] ?? ''];
}
