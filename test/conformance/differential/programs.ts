import { Dice } from '../../support/dice.js';
import { keysProgram } from '../../support/wire/keys-program.js';
import type { Program } from '../../support/wire/random-program.js';
import { usersProgram } from './generate-users.js';

/** Generates the program for a seed. */
export function programOf(seed: number): Program {
  const dice = new Dice(seed);
  return dice.chance(20) ? usersProgram(dice) : keysProgram(dice);
}
