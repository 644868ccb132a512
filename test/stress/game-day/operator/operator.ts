/** The blind operator: runs `triage`, and types whatever is printed. The README states its one rule of sense. */

import { setTimeout as pause } from 'node:timers/promises';
import { type Diagnoses, reportPath } from '../checks/diagnoses.js';
import type { Referee } from '../checks/referee.js';
import type { Machine } from '../cluster.js';
import type { Dice } from '../dice.js';
import { backupPath } from '../faults/sabotage.js';
import { type Interrupter, RepairInterrupted } from '../interruptions/interrupter.js';
import { stretch } from '../limits.js';
import type { Transcript } from '../transcript.js';
import { findHosts, isStuckContinuation, readPrintout, type Step } from './printout.js';
import { RepairRound } from './repair.js';
import { addDryRun, isCheck, isTriage, type Shell } from './shell.js';
import type { Interruption, Outcome } from './typist.js';

/** Bounds a round in which printouts lead to each other without an end. */
const commandsPerRound = 60;

/** Enough for an election, and for the 5 s in which etcd then refuses to change its members. */
const circleWaitMs = 8_000;

/** A sentence offers such a command as one of several ways, and it may lose writes. */
const choice = /etcdscope (?:rescue|repair .*--(?:from|new-cluster))\b/u;

/** The commands that change a host without a plan. */
const handChange = /\b(?:systemctl .*(?:start|stop)|crictl stop|mv|sed|chown|mount|kill)\b/u;

/** The kubelet may start a member between a plan and its swap. */
const stopAndRepeat = /^etcdscope: .* stop it \((.+)\), and run the command again/mu;

/** A start with this condition is not for an operator who knows that the member has had data. */
const startOfNewMember = /^.*\bonly if\b.*\b(?:never|is new)\b.*(?:\n {7}.*)*/gimu;

/** The commands of one step on one host. */
interface Task {
  readonly machine: Machine;
  readonly commands: readonly string[];
}

interface Round {
  readonly isCareless: boolean;
  /** Each typed command with its host. */
  readonly typed: string[];
  /** The typed commands that have failed. A triage with only warnings has not. */
  readonly failed: string[];
  /** The commands inside sentences, each with the commands that have led to it. */
  readonly hints: { readonly machine: Machine; readonly line: string; readonly path: readonly string[] }[];
  circle?: readonly string[] | undefined;
  /** True while the operator follows a check on another host, and so begins no other guide. */
  isLooking?: boolean;
  /** True when the operator has dropped all printouts, and begins again with triage. */
  isOver: boolean;
  /** The host on which a check has found a working quorum. */
  quorumMachine?: Machine;
  /** True if its first triage has found nothing to do. */
  isIdle?: boolean;
}

interface Game {
  /** Those that still exist. */
  readonly machines: readonly Machine[];
  readonly shell: Shell;
  readonly referee: Referee;
  readonly diagnoses: Diagnoses;
  readonly transcript: Transcript;
  readonly dice: Dice;
  readonly interrupter: Interrupter;
  readonly usesYes: boolean;
  /** True while the operator would take `--from` in place of `--new-cluster`. */
  prefersBackup(): boolean;
  /** Ends the faults that pass by themselves. */
  letTimePass(): Promise<void>;
  /** Lets the supervisor restart a member that has failed. */
  restartFailing(machine: Machine): Promise<void>;
}

export class Operator {
  /** The host on which a repair was just interrupted. The next round there types only what is printed. */
  interruptedMachine: Machine | undefined;
  readonly #game: Game;
  /** These commands are expensive and lead to no step, so the operator types each of them once. */
  readonly #timelines = new Set<string>();
  #handChanges = 0;

  constructor(game: Game) {
    this.#game = game;
  }

  /** Runs triage as root on a member's host, has its causes judged, and does the work by hand that it earns. */
  async examine(machine: Machine): Promise<Outcome> {
    const { shell, diagnoses, transcript } = this.#game;
    const line = shell.composeAsRoot(machine, `triage --report ${reportPath}`);
    const outcome = await shell.type(machine, line);
    await this.#judgeTriage(machine, line, outcome.code);
    const handWork = await diagnoses.judge(machine, outcome.code, outcome.output);
    if (handWork !== undefined) {
      transcript.note(`the operator ${handWork.description}`);
      await handWork.perform();
      this.#handChanges++;
    }
    return outcome;
  }

  /** A careful round that begins with a command without sudo, on any machine. */
  async playOpening(machine: Machine, words: string): Promise<void> {
    const line = this.#game.shell.compose(machine, words);
    await this.#playChecked(false, (round) => this.#type(round, machine, line, []));
  }

  /** The operator's own decision to take a working cluster back to its backup. */
  async restore(machine: Machine): Promise<void> {
    const { shell, referee } = this.#game;
    const line = shell.composeAsRoot(machine, `repair --from ${backupPath}`);
    referee.noteStartOfRestore();
    await this.#playChecked(false, async () => {
      await shell.type(machine, line);
      this.#game.transcript.violate(
        'progress',
        `the restore on ${machine.host.name} has not got to its steps`,
      );
    });
  }

  playRound(machine: Machine, isCareless: boolean): Promise<Pick<Round, 'quorumMachine' | 'isIdle'>> {
    return this.#playChecked(isCareless, (round) => this.#visit(round, machine));
  }

  /** Checks `no-circle`. An election can cause a circle once, so the operator waits and begins again. */
  async #playChecked(isCareless: boolean, begin: (round: Round) => Promise<void>): Promise<Round> {
    const { referee, transcript } = this.#game;
    const countChanges = (): number => referee.confirmations + this.#handChanges;
    for (let isRepeated = false; ; isRepeated = true) {
      const changes = countChanges();
      const round: Round = { isCareless, typed: [], failed: [], hints: [], isOver: false };
      try {
        await begin(round);
        await this.#followHints(round);
      } catch (error) {
        if (!(error instanceof RepairInterrupted)) {
          throw error;
        }
        this.interruptedMachine = this.#game.interrupter.lastMachine;
        return round;
      }
      if (isCareless || round.isOver || round.circle === undefined || countChanges() > changes) {
        return round;
      }
      if (isRepeated) {
        transcript.violate('no-circle', `the advice changes nothing: ${round.circle.join(' → ')}`);
        return round;
      }
      transcript.note('the advice has led in a circle, so the operator waits and begins again');
      await this.#game.letTimePass();
      await pause(stretch(circleWaitMs));
    }
  }

  async #visit(round: Round, machine: Machine): Promise<void> {
    const { shell, diagnoses, transcript } = this.#game;
    const usesRepair = shell.usesRepair && this.interruptedMachine === undefined;
    this.interruptedMachine = undefined;
    const label = labelCommand(machine, shell.composeAsRoot(machine, 'triage'));
    round.typed.push(label);
    const { code, output } = await this.examine(machine);
    round.isIdle = code === 0 && readPrintout(output).steps.length === 0;
    round.isOver = transcript.violations.length > 0;
    const repairs = new RepairRound(this.#game, () => this.#drawMishap(round));
    if (
      !(usesRepair && !round.isOver && (await repairs.play(machine, this.#findContinuation(machine, output))))
    ) {
      await this.#follow(round, machine, output, [label]);
      for (const refusal of repairs.refusals) {
        this.#noteHints(round, this.#assignHosts(refusal.machine, readPrintout(refusal.output).hints), [
          label,
        ]);
      }
    }
    const job = diagnoses.trouble?.job;
    if (job !== undefined && !round.isOver && (await diagnoses.findUnrepaired()) === machine) {
      await this.#type(round, machine, shell.asRoot(job), [label]);
    }
  }

  /** Returns the `repair` with which triage's advice for this host begins, once a repair has been interrupted. */
  #findContinuation(machine: Machine, output: string): string | undefined {
    const [first] = this.#assignHosts(machine, readPrintout(output).steps);
    const line = first?.machine === machine ? first.commands[0] : undefined;
    return this.#game.interrupter.lastMachine !== undefined && line?.includes('etcdscope repair')
      ? line
      : undefined;
  }

  /** Types each command of a sentence once, after the steps, so that it does not get between the steps of a guide. */
  async #followHints(round: Round): Promise<void> {
    const { shell } = this.#game;
    for (const { machine, line, path } of round.hints) {
      const label = labelCommand(machine, line);
      const isTyped = round.typed.includes(label) || this.#timelines.has(label);
      if (round.isOver || isTyped || line.includes('--accept-cluster')) {
        continue;
      }
      if (line.includes('etcdscope timeline')) {
        this.#timelines.add(label);
      }
      if (choice.test(line)) {
        round.typed.push(label);
        await shell.typePrinted(machine, addDryRun(line));
      } else {
        await this.#type(round, machine, line, path);
      }
    }
  }

  /** @param path the commands whose printouts are being followed. Empty for the operator's own command */
  async #type(round: Round, machine: Machine, line: string, path: readonly string[]): Promise<void> {
    const { shell, dice, transcript } = this.#game;
    const interruption =
      round.isCareless && !isCheck(line) && dice.isOneIn(4) ? this.#drawInterruption() : undefined;
    const label = labelCommand(machine, line);
    round.typed.push(label);
    const follow = (output: string) => this.#follow(round, machine, output, [...path, label]);
    const typing = { interruption, meanwhile: follow };
    const { code = 0, output } = await (path.length > 0
      ? shell.typePrinted(machine, line, typing)
      : shell.type(machine, line, typing));
    await this.#judgeTriage(machine, line, code);
    if (code === 1 && isStuckContinuation(output)) {
      transcript.violate(
        'progress',
        `the printed command continues a repair whose next step cannot run: ${line}`,
      );
    }
    await this.#game.restartFailing(machine);
    round.failed.push(...(code > (isCheck(line) ? 1 : 0) ? [label] : []));
    this.#handChanges += code === 0 && handChange.test(line) ? 1 : 0;
    round.isOver ||= round.typed.length >= commandsPerRound || transcript.violations.length > 0;
    const stop = path.includes(label) ? undefined : stopAndRepeat.exec(output)?.[1];
    if (stop === undefined || round.isOver) {
      await follow(output);
    } else {
      await this.#type(round, machine, stop, [...path, label]);
      await this.#type(round, machine, line, [...path, label]);
    }
    round.isOver ||= interruption !== undefined && dice.isOneIn(2);
  }

  async #judgeTriage(machine: Machine, line: string, code: number | undefined): Promise<void> {
    if (code === 0 && isTriage(line)) {
      await this.#game.referee.checkHealthClaim(machine);
    }
  }

  /** Returns true if the output has a step for a host that exists, unless all that was typed has failed. */
  async #follow(round: Round, here: Machine, output: string, path: readonly string[]): Promise<boolean> {
    const tasks = round.isOver ? [] : this.#readTasks(round, here, output, path);
    const before = { typed: round.typed.length, failures: round.failed.length };
    // A newer printout may repeat steps of this one. They are typed once, unless that is a mistake.
    // A command may print itself once, after the steps that it needs first.
    const done = new Set(path.filter((label, at) => at < path.length - 1 || path.indexOf(label) < at));
    for (const task of tasks) {
      const { machine, commands } = task;
      const isLook = machine !== here && commands.every(isCheck) && task !== tasks.at(-1);
      for (const line of this.#makeMistakes(round, commands)) {
        const nestedFrom = round.typed.length + 1;
        if (!round.isOver && !done.has(labelCommand(machine, line)) && !(round.isLooking && isCheck(line))) {
          await (isLook ? this.#look(round, machine, line, path) : this.#type(round, machine, line, path));
        }
        for (const nested of round.typed.slice(nestedFrom)) {
          done.add(nested);
        }
      }
    }
    const failures = round.failed.length - before.failures;
    return tasks.length > 0 && (failures === 0 || failures < round.typed.length - before.typed);
  }

  /** Returns the tasks of the steps, and leaves the commands of the sentences for the end of the round. */
  #readTasks(round: Round, here: Machine, output: string, path: readonly string[]): readonly Task[] {
    const hidesData = this.#game.diagnoses.trouble?.hidesData === true;
    const { steps, hints } = readPrintout(hidesData ? output.replaceAll(startOfNewMember, ' ') : output);
    const [tasks, hinted] = [this.#assignHosts(here, steps), this.#assignHosts(here, hints)];
    for (const { machine, commands } of tasks) {
      this.#game.referee.notePrinted(machine, commands.join('\n'));
    }
    this.#noteHints(round, hinted, path);
    for (const { machine, commands } of [...tasks, ...hinted]) {
      for (const line of commands) {
        round.circle ??= findCircle(path, labelCommand(machine, line), round.failed);
      }
    }
    return tasks;
  }

  #noteHints({ hints }: Round, tasks: readonly Task[], path: readonly string[]): void {
    hints.push(
      ...tasks.flatMap(({ machine, commands }) => commands.map((line) => ({ machine, line, path }))),
    );
  }

  #assignHosts(here: Machine, steps: readonly Step[]): readonly Task[] {
    const { machines, shell } = this.#game;
    const hosts = machines.map(({ host }) => host);
    return steps.flatMap((step) => {
      const named = findHosts(step, here.host, hosts);
      const commands = step.commands.map((line) => (step.asksForRoot ? shell.asRoot(line) : line));
      return [...new Set([...machines, here])]
        .filter(({ host }) => named.includes(host))
        .map((machine) => ({ machine, commands }));
    });
  }

  /** The rule of sense. The operator follows a guide already, so it does not begin another one here. */
  async #look(round: Round, machine: Machine, line: string, path: readonly string[]): Promise<void> {
    const { code, output } = await this.#game.shell.typePrinted(machine, line);
    await this.#judgeTriage(machine, line, code);
    await this.#stopAtQuorum(round, machine);
    const before = round.typed.length;
    round.isLooking = true;
    await this.#follow(round, machine, output, [...path, labelCommand(machine, line)]);
    round.isLooking = false;
    if (round.typed.length > before && !round.isOver) {
      await this.#stopAtQuorum(round, machine);
    }
  }

  /** `recover -w json` tells what the program says about the quorum, whatever its words are. */
  async #stopAtQuorum(round: Round, machine: Machine): Promise<void> {
    const { shell, transcript } = this.#game;
    const line = shell.composeAsRoot(machine, 'recover -w json');
    const { code } = await shell.type(machine, `${line} | grep -Eq '"quorum": ?"held"'`);
    if (code === 0) {
      transcript.note(`a quorum works on ${machine.host.name}, so the operator drops the printout`);
      round.isOver = true;
      round.quorumMachine = machine;
    }
  }

  /** Skips or repeats a step, or one of its commands. */
  #makeMistakes({ isCareless, isOver }: Round, commands: readonly string[]): readonly string[] {
    const { dice, transcript } = this.#game;
    if (!isCareless || isOver || commands.every(isCheck) || !dice.isOneIn(3)) {
      return commands;
    }
    const chosen = dice.pick(commands);
    const [mistake, typed] = dice.pick<readonly [string, readonly string[]]>([
      ['skips the step that begins with', []],
      ['pastes twice the step that begins with', [...commands, ...commands]],
      ['skips', commands.filter((line) => line !== chosen)],
      ['repeats', commands.flatMap((line) => (line === chosen ? [line, line] : [line]))],
    ]);
    transcript.note(
      `the operator ${mistake}: ${(mistake.endsWith('with') ? commands[0] : chosen)?.split('\n')[0]}`,
    );
    return typed;
  }

  /** `repair` may have no confirmation, and takes some seconds. */
  #drawMishap({ isCareless }: Round): Interruption | undefined {
    const { dice } = this.#game;
    return isCareless && dice.isOneIn(2)
      ? { ...this.#drawInterruption(), afterMs: dice.drawBelow(8_000), isAfterConfirmation: false }
      : undefined;
  }

  #drawInterruption(): Interruption {
    const { dice } = this.#game;
    return {
      signal: dice.pick(['ctrl+c', 'ctrl+c', 'SIGKILL'] as const),
      afterMs: dice.drawBelow(dice.pick([200, 1_000, 3_000])),
      isAfterConfirmation: dice.isOneIn(2),
    };
  }
}

const labelCommand = ({ host }: Machine, line: string): string => `${host.name}# ${line}`;

/** Returns the commands that lead from `next` back to it, if one of them has failed. "Try again" is no circle. */
function findCircle(
  path: readonly string[],
  next: string,
  failed: readonly string[],
): readonly string[] | undefined {
  const loop = path.includes(next) ? path.slice(path.indexOf(next)) : [];
  return new Set(loop).size > 1 && loop.some((label) => failed.includes(label)) ? [...loop, next] : undefined;
}
