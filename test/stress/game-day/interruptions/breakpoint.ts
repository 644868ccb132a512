/** Holds a running `repair` at one of its steps, so that a signal hits that step however loaded the machine is. */

import { existsSync, rmSync } from 'node:fs';
import type { Host } from '../hosts/host.js';
import type { StepInterruption } from './choices.js';

const scriptPath = '/opt/breakpoint.cjs';
/** Exists while the program is held, and lists the steps that have begun. */
const heldPath = '/tmp/breakpoint.json';

/** Node loads this script before the program. It only waits: after the line that begins a step, or at a write of the journal. */
const formatScript = ({ moment, stepTurn }: StepInterruption): string => String.raw`
const fs = require('node:fs');
delete process.env.NODE_OPTIONS;
const begun = [];
let isDue = ${moment === 'before the first step'};
function reach(moment) {
  if (!isDue || moment !== '${moment}') return;
  isDue = false;
  fs.writeFileSync('${heldPath}.part', JSON.stringify(begun));
  fs.renameSync('${heldPath}.part', '${heldPath}');
  while (fs.existsSync('${heldPath}')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
}
const { write } = process.stderr;
process.stderr.write = function (chunk, ...rest) {
  const result = write.call(this, chunk, ...rest);
  const [, step, count, text] = /^step (\d+) of (\d+): (.*) …\n$/u.exec(chunk) ?? [];
  if (text !== undefined) {
    begun.push(text);
    isDue = step - 1 === ${stepTurn} % count;
    reach('start');
  }
  return result;
};
const { rename } = fs.promises;
fs.promises.rename = async (from, to) => {
  const isJournal = String(to).endsWith('/journal.json');
  if (isJournal) reach('end');
  await rename(from, to);
  if (isJournal) reach('before the first step');
};
`;

export class Breakpoint {
  /** The variable that `repair` needs. */
  readonly assignment = `NODE_OPTIONS=--require=${scriptPath}`;
  /** The texts of the steps that had begun. Undefined until the program is released. */
  begunSteps: readonly string[] | undefined;
  readonly #host: Host;

  constructor(host: Host, interruption: StepInterruption) {
    this.#host = host;
    host.write(scriptPath, formatScript(interruption));
  }

  get isReached(): boolean {
    return existsSync(this.#host.locate(heldPath));
  }

  release(): void {
    this.begunSteps = JSON.parse(this.#host.read(heldPath)) as string[];
    rmSync(this.#host.locate(heldPath));
  }
}
