/** Turns a seed into the plan for one control plane. Faults, ciphers and versions go in turn, so that a few seeds cover them all. */

import type { EtcdVersion } from '../../../support/etcd/etcd-binaries.js';
import { Dice, pickInTurn } from '../dice.js';
import { versions } from '../scenario.js';
import type { ControlPlaneFault } from './faults/fault.js';
import { hands } from './faults/fault-list.js';

const ciphers = ['aescbc', 'aesgcm', 'secretbox'] as const;

export type Cipher = (typeof ciphers)[number];

export interface Plan {
  readonly version: EtcdVersion;
  readonly cipher: Cipher;
  /** The resource that is encrypted, with its group. */
  readonly encrypted: 'secrets' | 'configmaps' | 'widgets.acme.io';
  /** The namespace of the objects that the faults concern. */
  readonly namespace: string;
  /** True if keys are named as after a rotation on k3s and RKE2. */
  readonly hasColons: boolean;
  /** They are played in this order, and each is undone before the next. */
  readonly faults: readonly ControlPlaneFault[];
  /** For the choices that follow. */
  readonly dice: Dice;
}

export function choosePlan(seed: number, faultName?: string): Plan {
  const dice = new Dice(seed);
  const lap = Math.floor(seed / hands.length);
  return {
    version: pickInTurn(versions, seed + 1),
    // With `lap`, each hand meets each cipher.
    cipher: pickInTurn(ciphers, seed + lap),
    encrypted: dice.pick(['secrets', 'secrets', 'configmaps', 'widgets.acme.io']),
    namespace: dice.pick(['shop', 'zoo-2', 'default', 'kube-system']),
    hasColons: dice.isOneIn(2),
    faults:
      faultName === undefined
        ? dice.shuffle(pickInTurn(hands, seed))
        : hands.flat().filter(({ name }) => name === faultName),
    dice,
  };
}

export function describePlan({ version, cipher, encrypted, namespace, hasColons, faults }: Plan): string {
  return [
    faults.map(({ name }) => name).join(' + '),
    `etcd ${version}`,
    `${cipher} for ${encrypted}`,
    `namespace ${namespace}`,
    ...(hasColons ? ['key names with colons'] : []),
  ].join(', ');
}
