/** Changes the world while a prompt is open. Checks `still-serves` and `one-confirmation`. */

import { setTimeout as pause } from 'node:timers/promises';
import { type Referee, settleMs } from '../checks/referee.js';
import type { Writer } from '../checks/writer.js';
import type { Machine } from '../cluster.js';
import { stretch } from '../limits.js';
import { hasBegun } from '../operator/printout.js';
import type { Visit } from '../operator/typist.js';
import type { Transcript } from '../transcript.js';

/** Longer than the 10 s after which release 0.4.0 took a plan for old. */
const thinkingMs = 12_000;

/** A member that has just been started may be silent for a plan, and respond at its confirmation. */
const startMs = 5_000;

export interface Prompt {
  readonly machine: Machine;
  /** The command with its choice, such as `repair --from`. */
  readonly command: string;
}

interface Answered extends Prompt {
  readonly openedMs: number;
  /** True if the game has changed the world at this prompt. */
  readonly isChanged: boolean;
  /** True if a write was acknowledged at this prompt. */
  readonly hasServed: boolean;
}

export interface Change {
  readonly name: 'a member returns' | 'the leader moves' | 'a key is written' | 'a lease ends';
  /** Returns false if the change does not fit this prompt. */
  make(prompt: Prompt): Promise<boolean>;
}

interface Game {
  /** Those that exist now. */
  readonly machines: readonly Machine[];
  readonly writer: Writer;
  readonly referee: Referee;
  readonly transcript: Transcript;
}

export const hasHostSteps = ({ command }: Prompt): boolean => /^(?:repair|rescue|rejoin)\b/u.test(command);

/** Returns the commands of a line that may ask for a confirmation, in their order. */
const listCommands = (line: string): readonly string[] =>
  line
    .split('&&')
    .filter((part) => !part.includes('--dry-run'))
    .flatMap((part) => {
      const name = /etcdscope (\w+)/u.exec(part)?.[1];
      return name === undefined ? [] : `${name}${/ --(?:new-cluster|from|join)\b/u.exec(part)?.[0] ?? ''}`;
    });

export class Prompts {
  /** True once the world has changed at a prompt. */
  hasChanged = false;
  readonly #game: Game;
  #changes: readonly Change[] = [];
  #promptsUntilSlow: number | undefined;

  constructor(game: Game) {
    this.#game = game;
  }

  /**
   * Each change is made once, at the first prompt that it fits.
   * @param slowPrompt the index of the prompt, from now on, at which the operator thinks for a while
   */
  schedule(changes: readonly Change[], slowPrompt: number | undefined): void {
    this.#changes = changes;
    this.#promptsUntilSlow = slowPrompt;
  }

  visit(machine: Machine, line: string): Visit {
    const { machines, writer, referee, transcript } = this.#game;
    const typedMs = performance.now();
    const commands = listCommands(line);
    const answered: Answered[] = [];
    // A start that the game makes fail is one more fault.
    const hasFaultAhead = machine.supervisor.willFailOnce;
    return {
      beforeConfirmation: async (plan) => {
        const prompt = { machine, command: commands[answered.length] ?? commands.at(-1) ?? line };
        const openedMs = performance.now();
        const isChanged = await this.#keepOpen(prompt);
        const hasServed = writer.ledger.writes.some((write) => write.startMs > openedMs);
        answered.push({ ...prompt, openedMs, isChanged, hasServed });
        referee.noteConfirmation(machine, plan);
      },
      afterEnd: async (outcome) => {
        const [first] = answered;
        const failure =
          answered.length > commands.length ? 'has asked again' : !hasBegun(outcome) && 'has not run';
        if (
          failure &&
          first &&
          hasHostSteps(first) &&
          !first.isChanged &&
          this.#isWorldSame(first, typedMs)
        ) {
          transcript.violate('one-confirmation', `nothing has changed, but this ${failure}: ${line}`);
        }
        const isDue = answered.some(({ hasServed }) => hasServed) && !hasFaultAhead;
        if (isDue && !(await writer.canWrite(machines, settleMs))) {
          transcript.violate('still-serves', `the cluster served at the prompt, but not after: ${line}`);
        }
      },
    };
  }

  /** Returns true if the world has changed. */
  async #keepOpen(prompt: Prompt): Promise<boolean> {
    const { transcript } = this.#game;
    const isSlow = this.#promptsUntilSlow !== undefined && this.#promptsUntilSlow-- === 0;
    const [change] = await Promise.all([this.#makeChange(prompt), pause(isSlow ? thinkingMs : 0)]);
    const name = change?.name ?? 'nothing changes';
    transcript.note(`at the prompt, ${name}${isSlow ? ', and the operator thinks for a while' : ''}`);
    transcript.count(`at a prompt, ${name}`, `${prompt.command}${isSlow ? ', slow' : ''}`);
    return change !== undefined;
  }

  async #makeChange(prompt: Prompt): Promise<Change | undefined> {
    for (const change of this.#changes) {
      if (await change.make(prompt)) {
        this.#changes = this.#changes.filter((each) => each !== change);
        this.hasChanged = true;
        return change;
      }
    }
    return undefined;
  }

  /**
   * The world also changes by itself, as when a member that an earlier command has started finds its quorum. For
   * `repair`, which stops etcd itself, a crash loop on its own host is no change.
   */
  #isWorldSame({ machine, command, openedMs }: Answered, typedMs: number): boolean {
    const { machines, writer } = this.#game;
    const recentMs = typedMs - stretch(startMs);
    const isUntouched = ({ supervisor }: Machine, sinceMs: number): boolean =>
      (supervisor.process?.changedMs ?? 0) < sinceMs;
    const nameServing = (fromMs: number, toMs: number): string => {
      const writes = writer.ledger.writes.filter(({ endMs }) => endMs > fromMs && endMs <= toMs);
      return [...new Set(writes.map(({ host }) => host))].toSorted().join();
    };
    return (
      machines.every((each) => each === machine || isUntouched(each, recentMs)) &&
      (command.startsWith('repair') || isUntouched(machine, openedMs)) &&
      nameServing(recentMs, typedMs) === nameServing(typedMs, performance.now())
    );
  }
}
