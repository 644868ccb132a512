/** Turns a seed into a scenario. Layouts, versions and faults go in turn, so that a few seeds cover them all. */

import type { EtcdVersion } from '../../support/etcd/etcd-binaries.js';
import { Dice, pickInTurn } from './dice.js';
import { type Fault, faults } from './faults.js';
import { configFileLayout, unitLayout, walDirLayout } from './layouts/debian.js';
import { externalLayout, stackedLayout } from './layouts/kubeadm.js';
import type { Layout } from './layouts/layout.js';

export const layouts: readonly Layout[] = [
  stackedLayout,
  unitLayout,
  externalLayout,
  configFileLayout,
  walDirLayout,
];
export const versions: readonly EtcdVersion[] = ['3.4', '3.5', '3.6', '3.7'];

export interface Scenario {
  readonly layout: Layout;
  readonly version: EtcdVersion;
  readonly fault: Fault;
  readonly voters: number;
  /** True if one more host has a learner. */
  readonly hasLearner: boolean;
  readonly isDataMounted: boolean;
  /** True if the first start of etcd after the faults fails, on each host. */
  readonly hasFailingStart: boolean;
  /** The number of rounds in which the operator makes mistakes. */
  readonly carelessRounds: number;
  /** For the choices that follow. */
  readonly dice: Dice;
}

export function chooseScenario(seed: number): Scenario {
  const dice = new Dice(seed);
  // The shift lets each fault meet each layout and version, whatever the number of faults is.
  const pairs = layouts.length * versions.length;
  const fault = pickInTurn(faults, (seed % pairs) + Math.floor(seed / pairs));
  const voters = dice.pick(fault.shapes);
  return {
    layout: pickInTurn(layouts, seed),
    version: pickInTurn(versions, seed),
    fault,
    voters,
    hasLearner: dice.isOneIn(4) && voters < 5,
    isDataMounted: dice.isOneIn(3),
    hasFailingStart: dice.isOneIn(5),
    carelessRounds: dice.drawBelow(3),
    dice,
  };
}

export function describeScenario(scenario: Scenario): string {
  return [
    scenario.fault.name,
    scenario.layout.name,
    `etcd ${scenario.version}`,
    `voters: ${scenario.voters}`,
    ...(scenario.hasLearner ? ['a learner'] : []),
    ...(scenario.isDataMounted ? ['data on a mount point'] : []),
    ...(scenario.hasFailingStart ? ['a failing start'] : []),
    `careless rounds: ${scenario.carelessRounds}`,
  ].join(', ');
}
