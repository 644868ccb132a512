/** The operator who knows `etcdscope repair`, and makes its choices with sense. The README lists them. */

import type { Referee } from '../checks/referee.js';
import type { Machine } from '../cluster.js';
import { backupPath } from '../faults/sabotage.js';
import type { Transcript } from '../transcript.js';
import { hasBegun } from './printout.js';
import type { Shell } from './shell.js';
import type { Interruption, Outcome } from './typist.js';

interface Game {
  /** The machines that still exist. */
  readonly machines: readonly Machine[];
  readonly shell: Shell;
  readonly referee: Referee;
  readonly transcript: Transcript;
  readonly usesYes: boolean;
  prefersBackup(): boolean;
}

const isRefused = (outcome: Outcome): boolean =>
  !hasBegun(outcome) && !outcome.isConfirmed && outcome.code !== 0;
const findJoin = ({ output }: Outcome): string | undefined =>
  /etcdscope repair (--join \S+)/u.exec(output)?.[1];
const offers = (outcome: Outcome, flag: string): boolean =>
  isRefused(outcome) && outcome.output.includes(`etcdscope repair ${flag}`);

/** The repairs of one round. */
export class RepairRound {
  /** The runs that have changed nothing. Their output says what to do instead. */
  readonly refusals: { readonly machine: Machine; readonly output: string }[] = [];
  readonly #game: Game;
  readonly #drawMishap: () => Interruption | undefined;
  #isChanged = false;

  constructor(game: Game, drawMishap: () => Interruption | undefined) {
    this.#game = game;
    this.#drawMishap = drawMishap;
  }

  /**
   * Returns false if nothing has changed, so that the printed steps of triage are still current.
   * @param printed the command to begin with, in place of a plain `repair`
   */
  async play(here: Machine, printed: string | undefined): Promise<boolean> {
    const first = await this.#type(here, printed ?? this.#compose(here, ''), this.#drawMishap());
    if (offers(first, '--join')) {
      await this.#run(here, findJoin(first), this.#drawMishap());
    } else if (offers(first, '--from')) {
      await this.#regainQuorum(here, first);
    }
    return this.#isChanged;
  }

  async #regainQuorum(here: Machine, first: Outcome): Promise<void> {
    const outcomes = new Map([[here, first]]);
    for (const other of this.#listOthers(here)) {
      outcomes.set(other, await this.#run(other));
    }
    if ((await this.#game.referee.findWorking()).length > 0) {
      this.#game.transcript.note('a quorum works, so the operator makes no new cluster');
      this.#isChanged = true;
      return;
    }
    if (this.#game.prefersBackup() && (await this.#makeCluster(here, `--from ${backupPath}`))) {
      return;
    }
    // A learner may be far behind.
    const survivors = [...outcomes]
      .filter(
        ([{ isLearner }, outcome]) => !isLearner && (offers(outcome, '--new-cluster') || hasBegun(outcome)),
      )
      .map(([machine]) => machine);
    for (const machine of survivors) {
      if (await this.#makeCluster(machine, '--new-cluster')) {
        return;
      }
    }
    if ([...outcomes.values()].every((each) => offers(each, '--from') && !offers(each, '--new-cluster'))) {
      await this.#makeCluster(here, `--from ${backupPath}`);
    }
  }

  /** Returns false if the choice was refused before its prompt. */
  async #makeCluster(machine: Machine, choice: string): Promise<boolean> {
    const first = await this.#run(machine, choice, this.#drawMishap());
    // A salvage may have lost the user root.
    const isAccepted = isRefused(first) && /etcdscope repair .*--drop-auth/u.test(first.output);
    const outcome = isAccepted ? await this.#run(machine, `${choice} --drop-auth`) : first;
    const join = outcome.code === 0 ? findJoin(outcome) : undefined;
    for (const other of join === undefined ? [] : this.#listOthers(machine)) {
      await this.#run(other, join, this.#drawMishap());
    }
    return !isRefused(outcome);
  }

  #listOthers(here: Machine): readonly Machine[] {
    return this.#game.machines.filter((each) => each !== here);
  }

  #compose(machine: Machine, choice: string): string {
    const { shell, usesYes } = this.#game;
    return shell.composeAsRoot(machine, `repair${usesYes ? ' --yes' : ''} ${choice}`.trim());
  }

  #run(machine: Machine, choice = '', interruption?: Interruption): Promise<Outcome> {
    return this.#type(machine, this.#compose(machine, choice), interruption);
  }

  async #type(machine: Machine, line: string, interruption: Interruption | undefined): Promise<Outcome> {
    const { shell, referee } = this.#game;
    const outcome = await shell.type(machine, line, { interruption });
    if (!outcome.isConfirmed && hasBegun(outcome)) {
      referee.noteConfirmation(machine, outcome.output);
    }
    // A confirmed plan that does not run says that the world has changed.
    if (hasBegun(outcome) || outcome.isConfirmed) {
      this.#isChanged = true;
    } else {
      this.refusals.push({ machine, output: outcome.output });
    }
    return outcome;
  }
}
