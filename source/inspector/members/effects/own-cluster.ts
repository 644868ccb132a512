import { explainError } from '../../../base/errors/explain-error.js';
import type { Order, OwnMembers } from '../../../local/cluster/own-members.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { prepareStep } from '../drill-steps.js';
import type { OwnEffect, OwnEvent } from '../own-cluster.js';

/** Follows the processes of members that this program has started, and does what the operator does to them. */

export function runOwnEffect(
  effect: OwnEffect,
  services: Services,
  dispatch: (event: OwnEvent) => void,
): void {
  const { ownMembers, signal } = services;
  if (ownMembers === undefined) {
    return;
  }
  switch (effect.type) {
    case 'follow-processes':
      ownMembers.follow(
        () => dispatch({ type: 'processes-changed', members: ownMembers.list(), nowMs: services.nowMs() }),
        signal,
      );
      return;
    case 'prepare-drill': {
      bringBackAtEnd(services);
      const { position, evidence, members } = effect;
      dispatch({ type: 'drill-prepared', step: prepareStep(position, evidence, members) });
      return;
    }
    case 'carry-out':
      void carryOut(ownMembers, effect.orders).then((problem) =>
        dispatch({ type: 'orders-ended', orders: effect.orders, problem }),
      );
  }
}

/** @returns a sentence about what failed */
async function carryOut(ownMembers: OwnMembers, orders: readonly Order[]): Promise<string | undefined> {
  try {
    for (const order of orders) {
      await ownMembers.carryOut(order);
    }
    return undefined;
  } catch (error) {
    return explainError(error);
  }
}

/** A drill does not outlive its session: the operator may have switched to another cluster, and come back later. */
const bringBackAtEnd = perSession(({ ownMembers, signal }) => {
  signal.addEventListener(
    'abort',
    () => {
      if (ownMembers !== undefined) {
        void carryOut(ownMembers, [{ type: 'bring-back' }]);
      }
    },
    { once: true },
  );
  return {};
});
