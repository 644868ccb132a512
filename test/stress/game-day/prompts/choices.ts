/** Turns a seed into what happens at its prompts. */

import { Dice, pickInTurn } from '../dice.js';

const errandCommands = ['put', 'del', 'del --prefix', 'mv', 'cp'] as const;

/** The action of another client on a key. A finished job is a key that it writes and deletes. */
export type KeyChange = 'new value' | 'same value' | 'finished job' | 'lease';

/** A change to keys and its undo, after the cluster is repaired. */
export interface Errand {
  readonly command: (typeof errandCommands)[number];
  /** The prompt at which the world changes. */
  readonly prompt: 'change' | 'undo';
  readonly change: KeyChange | 'leader' | undefined;
  /** True if the other client writes the key that `mv` or `cp` creates. */
  readonly isAtTarget: boolean;
  readonly isSlow: boolean;
}

export interface PromptChoices {
  /** The absent voters that return at the first prompt. Enough of them are a quorum with the operator's host. */
  readonly returning: 'none' | 'enough' | 'all';
  /** True if the leader moves at the first prompt at which it can. */
  readonly movesLeader: boolean;
  /** The index of the prompt at which the operator thinks for a while. */
  readonly slowPrompt: number | undefined;
  /** True if the operator types `repair --yes`, which has no prompt. */
  readonly usesYes: boolean;
  /** True if the operator takes `--from` in place of `--new-cluster` while all absent voters are about to return. */
  readonly prefersBackup: boolean;
  readonly errand: Errand;
}

/** The length has no common divisor with the number of commands, so seeds in a row play each pair. */
const errandTurns: readonly Pick<Errand, 'prompt' | 'change'>[] = [
  { prompt: 'change', change: 'new value' },
  { prompt: 'undo', change: 'same value' },
  { prompt: 'change', change: 'lease' },
  { prompt: 'undo', change: 'leader' },
  { prompt: 'undo', change: 'finished job' },
  { prompt: 'change', change: undefined },
  { prompt: 'undo', change: 'lease' },
  { prompt: 'change', change: 'same value' },
  { prompt: 'undo', change: 'new value' },
  { prompt: 'change', change: 'leader' },
  { prompt: 'undo', change: undefined },
];

/** With this offset, the first 100 seeds meet each kind of prompt. `scenario.test.ts` checks that. */
const diceOffset = 2 ** 29 + 2_665_700;

/** These choices have their own dice, so that they change no other choice of a seed. */
export function choosePrompts(seed: number): PromptChoices {
  const dice = new Dice(seed + diceOffset);
  const returning = dice.pick(['none', 'none', 'enough', 'all'] as const);
  return {
    returning,
    movesLeader: !dice.isOneIn(3),
    slowPrompt: dice.isOneIn(2) ? dice.pick([0, 0, 1]) : undefined,
    usesYes: dice.isOneIn(3) && returning === 'none',
    prefersBackup: dice.isOneIn(2) && returning === 'all',
    errand: {
      command: pickInTurn(errandCommands, seed),
      ...pickInTurn(errandTurns, seed),
      isAtTarget: dice.isOneIn(2),
      isSlow: dice.isOneIn(6),
    },
  };
}

export function describePrompts({ returning, movesLeader, slowPrompt, errand }: PromptChoices): string[] {
  return [
    ...(returning === 'none' ? [] : [`${returning} absent voters return`]),
    ...(movesLeader ? ['the leader moves'] : []),
    ...(slowPrompt === undefined ? [] : ['a slow confirmation']),
    `errand: ${errand.command}${errand.change === undefined ? '' : ` (${errand.change} at the ${errand.prompt})`}`,
  ];
}
