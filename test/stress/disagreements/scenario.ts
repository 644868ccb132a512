/** Turns a seed into a scenario. Two laps through the disagreements play each before the first start, and later. */

import type { EtcdVersion } from '../../support/etcd/etcd-binaries.js';
import { Dice, pickInTurn } from '../game-day/dice.js';
import { addTls } from '../game-day/layouts/debian.js';
import type { Layout } from '../game-day/layouts/layout.js';
import { layouts, versions } from '../game-day/scenario.js';
import type { Disagreement, Moment } from './faults/disagreement.js';
import { identityFaults } from './faults/identity.js';
import { pathFaults } from './faults/paths.js';
import { tlsFaults } from './faults/tls.js';
import { urlFaults } from './faults/urls.js';

/** Is set if the seeds also run triage for its text. */
export const verboseVariable = 'DISAGREEMENTS_VERBOSE';

export const disagreements: readonly Disagreement[] = [
  ...tlsFaults,
  ...urlFaults,
  ...identityFaults,
  ...pathFaults,
];

export interface Scenario {
  readonly disagreement: Disagreement;
  readonly layout: Layout;
  readonly version: EtcdVersion;
  readonly moment: Moment;
  /** The indexes of the odd member, of its partner in a fault of one path, and of the third member. */
  readonly order: readonly number[];
}

export function chooseScenario(seed: number, faultName?: string): Scenario {
  const dice = new Dice(seed);
  const choices = disagreements.filter(({ name }) => name === (faultName ?? name));
  const turn = seed + choices.length - 1;
  const disagreement = pickInTurn(choices, turn);
  const lap = Math.floor(turn / choices.length);
  const isLater = ((turn % choices.length) + lap) % 2 === 0;
  const layout = dice.pick(
    layouts
      .flatMap((each) => (each.scheme === 'https' ? [each, each] : [each, addTls(each)]))
      .filter((each) => disagreement.fits?.(each) ?? true)
      .filter(({ growsFromOne }) => isLater || !(growsFromOne && disagreement.foundsOtherCluster)),
  );
  const drawn = { disagreement, layout, version: dice.pick(versions) };
  if (!isLater && layout.growsFromOne) {
    return { ...drawn, moment: 'join', order: [2, ...dice.shuffle([0, 1])] };
  }
  return { ...drawn, moment: isLater ? 'later' : 'founding', order: dice.shuffle([0, 1, 2]) };
}

const moments = { founding: 'before the first start', join: 'before it joins', later: 'later' };

export function describeScenario({ disagreement, layout, version, moment, order }: Scenario): string {
  const [odd] = order.map((index) => `m${index + 1}`);
  return `${disagreement.name} on ${odd} ${moments[moment]}, ${layout.name}, ${layout.scheme}, etcd ${version}`;
}
