/** Turns a seed into a scenario. Layouts, versions and faults go in turn, so that a few seeds cover them all. */

import type { EtcdVersion } from '../../support/etcd/etcd-binaries.js';
import { Dice, pickInTurn } from './dice.js';
import { flagAndUnmountedDisk, flagAndWrongDirectory } from './faults/crash-loops.js';
import type { Fault } from './faults/fault.js';
import { faults, namedFaults } from './faults/fault-list.js';
import { interruptedRestore } from './faults/restore.js';
import { chooseInterruptions, type StepInterruption } from './interruptions/choices.js';
import { addTls, configFileLayout, unitLayout, walDirLayout } from './layouts/debian.js';
import { externalLayout, stackedLayout } from './layouts/kubeadm.js';
import type { Layout } from './layouts/layout.js';
import type { Login } from './places/login.js';
import { choosePrompts, describePrompts, type PromptChoices } from './prompts/choices.js';

export const layouts: readonly Layout[] = [
  stackedLayout,
  unitLayout,
  externalLayout,
  configFileLayout,
  walDirLayout,
];
export const versions: readonly EtcdVersion[] = ['3.4', '3.5', '3.6', '3.7'];

export const places = {
  member: "as root on a member's host",
  user: 'as a user without root',
  laptop: 'from a laptop with a context',
  tunnel: 'through one tunnel',
  variables: 'from a laptop with inline variables',
};

export interface Scenario {
  readonly layout: Layout;
  readonly version: EtcdVersion;
  readonly fault: Fault;
  readonly voters: number;
  /** True if one more host has a learner. */
  readonly hasLearner: boolean;
  readonly isDataMounted: boolean;
  /** True if the members take a Raft snapshot every few writes. */
  readonly takesSnapshots: boolean;
  /** True if the first start of etcd after the faults fails, on each host. */
  readonly hasFailingStart: boolean;
  /** The number of rounds in which the operator makes mistakes. */
  readonly carelessRounds: number;
  /** True if the operator tries `etcdscope repair` before the printed steps. */
  readonly usesRepair: boolean;
  /** True if each host has a backup from before the faults. */
  readonly hasBackups: boolean;
  readonly login: Login;
  /** The place where the operator begins. */
  readonly place: keyof typeof places;
  readonly prompts: PromptChoices;
  readonly interruptions: readonly StepInterruption[];
  /** The fault that follows once the cluster is repaired. */
  readonly second?: Scenario;
  /** For the choices that follow. */
  readonly dice: Dice;
}

/** The numbers of layouts and versions have no common divisor, so this is each pair once. */
const pairs = Array.from({ length: layouts.length * versions.length }, (_, turn) => ({
  layout: pickInTurn(layouts, turn),
  version: pickInTurn(versions, turn),
}));

/** These choices have their own dice, so that they change no other choice of a seed. */
function chooseAccess(seed: number, layout: Layout): Pick<Scenario, 'layout' | 'login' | 'place'> {
  const dice = new Dice(seed + 2 ** 30);
  const drawn = dice.pick(['member', 'member', 'user', 'laptop', 'tunnel'] as const);
  // The rounds on the hosts follow each opening, so such a seed still plays all that it would play as root.
  const place = drawn === 'member' && new Dice(seed + 2 ** 28 + 3_000).isOneIn(3) ? 'variables' : drawn;
  // kubeadm always sets up TLS, and an API server cannot log in with a password.
  return layout.scheme === 'https'
    ? { place, layout, login: 'none' }
    : {
        place,
        layout: dice.isOneIn(3) ? addTls(layout) : layout,
        login: dice.pick(['none', 'none', 'typed password', 'password file'] as const),
      };
}

/** With these offsets, the first 100 seeds meet the cases that `scenario.test.ts` lists. */
const diceOffsets = { interruptions: 2 ** 27 + 2_049_000, second: 2 ** 26 + 262_000 };

/** Returns the second fault of a seed, if it has one. A large cluster has none, because that would take too long. */
function chooseSecond(seed: number, first: Scenario): Scenario | undefined {
  const { layout, version, voters, hasLearner, isDataMounted, place, prompts } = first;
  const dice = new Dice(seed + diceOffsets.second);
  const crashLoop = isDataMounted ? flagAndUnmountedDisk : flagAndWrongDirectory;
  const fault = voters === 1 && dice.isOneIn(2) ? crashLoop : interruptedRestore;
  const isChosen = voters === 1 ? !dice.isOneIn(3) : voters === 3 && dice.isOneIn(3);
  if (!isChosen || hasLearner || fault.fits?.(layout, version) === false) {
    return undefined;
  }
  return {
    ...first,
    fault,
    place: place === 'user' ? place : 'member',
    hasBackups: false,
    hasFailingStart: false,
    carelessRounds: 0,
    prompts: { ...prompts, returning: 'none', movesLeader: false, slowPrompt: undefined },
    interruptions: chooseInterruptions(dice.drawBelow(2 ** 30)),
    dice,
    ...fault.needs,
  };
}

export function chooseScenario(seed: number, faultName?: string): Scenario {
  const first = chooseFirst(seed, faultName);
  const second = faultName === undefined ? chooseSecond(seed, first) : undefined;
  return { ...first, ...(second && { second }) };
}

function chooseFirst(seed: number, faultName: string | undefined): Scenario {
  const dice = new Dice(seed);
  const choices = faultName === undefined ? faults : namedFaults.filter(({ name }) => name === faultName);
  // Seed 1 has the first fault. Each lap through the faults gives each one its next layout and version.
  const turn = seed + choices.length - 1;
  const fault = pickInTurn(choices, turn);
  const lap = Math.floor(turn / choices.length);
  const pair = pickInTurn(
    pairs.filter(({ layout, version }) => fault.fits?.(layout, version) ?? true),
    (turn % choices.length) + lap,
  );
  const voters = dice.pick(fault.shapes);
  return {
    ...pair,
    ...chooseAccess(seed, pair.layout),
    fault,
    voters,
    hasLearner: dice.isOneIn(4) && voters < 5,
    isDataMounted: dice.isOneIn(3),
    hasFailingStart: dice.isOneIn(5),
    carelessRounds: dice.drawBelow(3),
    takesSnapshots: dice.isOneIn(2),
    usesRepair: ((turn % choices.length) + lap) % 3 === 0 && pair.layout.hasIdleApiServer !== true,
    hasBackups: new Dice(-seed).isOneIn(2),
    prompts: choosePrompts(seed),
    interruptions: chooseInterruptions(seed + diceOffsets.interruptions),
    dice,
    ...fault.needs,
  };
}

export function describeScenario(scenario: Scenario): string {
  return [
    scenario.fault.name,
    scenario.layout.name,
    `etcd ${scenario.version}`,
    `voters: ${scenario.voters}`,
    places[scenario.place],
    ...(scenario.layout.scheme === 'https' ? ['TLS'] : []),
    ...(scenario.login === 'none' ? [] : [`a ${scenario.login}`]),
    ...(scenario.hasLearner ? ['a learner'] : []),
    ...(scenario.isDataMounted ? ['data on a mount point'] : []),
    ...(scenario.takesSnapshots ? ['Raft snapshots'] : []),
    ...(scenario.hasFailingStart ? ['a failing start'] : []),
    ...(scenario.hasBackups ? ['backups'] : []),
    ...(scenario.usesRepair ? ['with repair'] : []),
    `careless rounds: ${scenario.carelessRounds}`,
    ...describePrompts(scenario.prompts),
    ...(scenario.second === undefined ? [] : [`then ${scenario.second.fault.name}`]),
  ].join(', ');
}
