import { crc32 } from 'node:zlib';
import type { EtcdVersion } from '../../support/etcd/etcd-binaries.js';
import { Dice } from '../game-day/dice.js';
import type { Hazard } from './hazards/hazard.js';
import { hazards } from './hazards/hazard-list.js';
import type { Operation } from './operations/operation.js';
import { operations } from './operations/operation-list.js';

const versions: readonly EtcdVersion[] = ['3.4', '3.5', '3.6', '3.7'];

export interface Pair {
  readonly name: string;
  readonly operation: Operation;
  readonly hazard: Hazard;
}

export const pairs: readonly Pair[] = operations.flatMap((operation) =>
  hazards
    .filter((hazard) => hazard.fits?.(operation) ?? true)
    .map((hazard) => ({ name: `${operation.name} × ${hazard.name}`, operation, hazard })),
);

/** A cell's choices depend only on the seed and its name, so it repeats alone as it ran in a sample. */
export function drawChoices({ name, operation }: Pair, seed: number): { dice: Dice; version: EtcdVersion } {
  const dice = new Dice(crc32(`${seed} ${name}`));
  return { dice, version: operation.version ?? dice.pick(versions) };
}

/** Takes each hazard and each operation once, before it takes any other cell. */
export function drawSample(candidates: readonly Pair[], count: number, seed: number): Pair[] {
  const shuffled = new Dice(seed).shuffle(candidates);
  const chosen: Pair[] = [];
  for (const part of ['hazard', 'operation'] as const) {
    for (const pair of shuffled) {
      if (!chosen.some((each) => each[part] === pair[part])) {
        chosen.push(pair);
      }
    }
  }
  return [...new Set([...chosen, ...shuffled])].slice(0, count);
}
