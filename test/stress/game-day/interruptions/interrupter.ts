/** Interrupts a `repair` at the seed's step, and then changes the world. */

import { settleMs } from '../checks/referee.js';
import type { Machine } from '../cluster.js';
import { insist } from '../faults/sabotage.js';
import { waitUntil } from '../limits.js';
import { hasBegun } from '../operator/printout.js';
import type { Terminal } from '../operator/terminal.js';
import type { Outcome, Strike } from '../operator/typist.js';
import { Breakpoint } from './breakpoint.js';
import { type Aftermath, changes, type World } from './changes.js';
import type { StepInterruption } from './choices.js';

/** Ends the operator's round, wherever the interrupted command was typed. */
export class RepairInterrupted extends Error {}

const planTitle = /^(?:Continue the repair: )?(\S.*) \(.*\)\n {2}(?:Undo|Now|What happens)$/mu;
const dataStep = /old data aside/u;
const startStep = /^(?:Start etcd|Put the manifest of etcd back)/u;

/** Removes what differs between two repairs or steps of one kind. */
const generalize = (text: string): string =>
  text
    .replace(/,.*/u, '')
    .replaceAll(/\S*\/\S*/gu, '…')
    .replaceAll(/\bm\d\b(?: \(\w+\))?/gu, 'a member');

async function send(way: StepInterruption['way'], terminal: Terminal): Promise<void> {
  switch (way) {
    case 'SIGKILL':
      return terminal.kill();
    case 'a dropped connection':
      return terminal.hangUp();
    case 'ctrl+c':
      terminal.pressCtrlC();
      // The kernel echoes the key after it has sent the signal.
      return insist('ctrl+c has no echo', () => terminal.output.includes('^C'));
  }
}

export class Interrupter {
  /** The host of the last interrupted repair. */
  lastMachine: Machine | undefined;
  readonly #world: World;
  readonly #pending: StepInterruption[];

  constructor(world: World, interruptions: readonly StepInterruption[]) {
    this.#world = world;
    this.#pending = [...interruptions];
  }

  /** True if the line is a repair that will be interrupted, if it gets to the step. */
  isAimedAt(line: string): boolean {
    return this.#pending.length > 0 && /etcdscope repair\b/u.test(line) && !line.includes('--dry-run');
  }

  /** @throws RepairInterrupted if the repair has got to the step */
  async type(
    machine: Machine,
    line: string,
    type: (line: string, strike: Strike) => Promise<Outcome>,
  ): Promise<Outcome> {
    const [interruption] = this.#pending;
    if (interruption === undefined) {
      throw new Error('no interruption is left');
    }
    const breakpoint = new Breakpoint(machine.host, interruption);
    const outcome = await type(line.replace('etcdscope repair', `${breakpoint.assignment} $&`), {
      isDue: () => breakpoint.isReached,
      async hit(terminal) {
        await send(interruption.way, terminal);
        breakpoint.release();
      },
    });
    const { begunSteps } = breakpoint;
    if (begunSteps === undefined) {
      if (outcome.code === 0 && hasBegun(outcome)) {
        throw new Error('the repair has run past its breakpoint');
      }
      return outcome;
    }
    this.#pending.shift();
    this.lastMachine = machine;
    if (!outcome.isConfirmed) {
      this.#world.referee.noteConfirmation(machine, outcome.output);
    }
    this.#record(interruption, begunSteps, outcome);
    await this.#changeWorld(interruption, await this.#examine(machine, interruption, begunSteps));
    throw new RepairInterrupted();
  }

  #record({ moment, way }: StepInterruption, begunSteps: readonly string[], { output }: Outcome): void {
    const { transcript } = this.#world;
    const step = begunSteps.at(-1);
    const place = step === undefined ? moment : `${moment} of “${generalize(step)}”`;
    transcript.note(`the repair was interrupted by ${way}: ${place}`);
    transcript.count(`an interruption of “${generalize(planTitle.exec(output)?.[1] ?? 'a repair')}”`, place);
    transcript.count('an interruption', way);
  }

  async #examine(
    machine: Machine,
    { moment }: StepInterruption,
    begunSteps: readonly string[],
  ): Promise<Aftermath> {
    const { machines, referee } = this.#world;
    // The kubelet stops a pod some time after its manifest has gone.
    await waitUntil(settleMs, () => machines.every(({ supervisor }) => !supervisor.isRestarting));
    const doneSteps = moment === 'end' ? begunSteps : begunSteps.slice(0, -1);
    return {
      machine,
      working: await referee.findWorking(),
      hasReplacedData: doneSteps.some((text) => dataStep.test(text)),
      mayHaveNewCluster: begunSteps.some((text) => startStep.test(text)),
    };
  }

  async #changeWorld({ changes: names }: StepInterruption, aftermath: Aftermath): Promise<void> {
    const world = this.#world;
    const name = names.find((each) => changes[each].fits(world, aftermath)) ?? 'nothing changes';
    world.transcript.note(`after the interruption, ${name}`);
    world.transcript.count('after an interruption', name);
    // Another member fails at once, so the writes until then do not mean that a restore was abandoned.
    if (changes[name].isFailure !== true) {
      world.referee.noteEndOfRestore();
    }
    await changes[name].make(world, aftermath);
    world.referee.noteEndOfRestore();
  }
}
