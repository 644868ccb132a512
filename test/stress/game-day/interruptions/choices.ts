/** Turns a seed into the interruptions of its repairs. */

import { Dice } from '../dice.js';

const ways = ['ctrl+c', 'a dropped connection', 'SIGKILL'] as const;

const changesHere = [
  'nothing changes',
  'the member is started by hand',
  'the host reboots',
  'the member serves and fails again',
] as const;
/** These changes fit only a few states, so they come first. */
const changesElsewhere = [
  'another member is killed',
  'another host is lost',
  'absent members return',
] as const;

export type ChangeName = (typeof changesHere | typeof changesElsewhere)[number];

/** At its `end`, a step is done, but the journal does not say so yet. */
export type Moment = 'before the first step' | 'start' | 'end';

export interface StepInterruption {
  readonly moment: Moment;
  /** Chooses the step, modulo the number of steps. */
  readonly stepTurn: number;
  readonly way: (typeof ways)[number];
  /** The first change that fits is made afterwards. If none fits, nothing changes. */
  readonly changes: readonly ChangeName[];
}

/** A multiple of each likely number of steps, so that all steps are equally likely. */
const stepTurns = 840;

/** Returns one interruption for each of the first repairs that run. Their dice change no other choice of a seed. */
export function chooseInterruptions(diceSeed: number): readonly StepInterruption[] {
  const dice = new Dice(diceSeed);
  return Array.from({ length: dice.isOneIn(4) ? 2 : 1 }, () => ({
    moment: dice.isOneIn(8) ? 'before the first step' : dice.pick<Moment>(['start', 'end']),
    stepTurn: dice.drawBelow(stepTurns),
    way: dice.pick(ways),
    changes: [...(dice.isOneIn(3) ? [] : dice.shuffle(changesElsewhere)), dice.pick(changesHere)],
  }));
}
