/** Lists the known clusters, and switches to another cluster. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { isUnauthenticated } from '../../../etcd/client/read-failure.js';
import type { Services } from '../../effects/services.js';
import type { EffectSlots, RunEffect } from '../../state/step.js';
import type { ClusterChoices, ContextsEffect, ContextsEvent } from '../state.js';

/** A connection attempt, which can be stopped and may wait for a password. */
interface Attempt {
  readonly stop: AbortController;
  givePassword: (password: string) => void;
}

type Dispatch = (event: ContextsEvent) => void;

/** The latest attempt of each session. */
const attempts = new WeakMap<Services, Attempt>();

const noneKnown: ClusterChoices = {
  choices: [],
  problems: ['This session knows no other cluster.'],
};

/** Listing the clusters, connecting to a cluster, and cancelling the connection replace each other. */
export const contextsSlots: EffectSlots<ContextsEffect> = {
  'list-clusters': 'switch',
  connect: 'switch',
  'stop-connecting': 'switch',
};

export const runContextsEffect: RunEffect<ContextsEffect, ContextsEvent, Services> = (
  effect,
  services,
  dispatch,
) => {
  switch (effect.type) {
    case 'list-names':
      void listClusters(services).then(({ choices }) =>
        dispatch({ type: 'names-listed', names: choices.map(({ name }) => name) }),
      );
      return;
    case 'list-clusters':
      void listClusters(services).then((listed) => dispatch({ type: 'clusters-listed', listed }));
      return;
    case 'connect':
      void connectToCluster(effect, services, dispatch);
      return;
    case 'allow-changes':
      services.allowChanges?.();
      return;
    case 'revoke-changes':
      services.revokeChanges?.();
      return;
    case 'give-password':
      attempts.get(services)?.givePassword(effect.password);
      return;
    case 'stop-connecting':
      attempts.get(services)?.stop.abort();
  }
};

async function listClusters({ switching }: Services): Promise<ClusterChoices> {
  try {
    return (await switching?.clusters.list()) ?? noneKnown;
  } catch (error) {
    return { choices: [], problems: [explainError(error)] };
  }
}

async function connectToCluster(
  { choice, login }: Extract<ContextsEffect, { type: 'connect' }>,
  services: Services,
  dispatch: Dispatch,
): Promise<void> {
  const { switching } = services;
  if (switching === undefined) {
    return;
  }
  const attempt: Attempt = { stop: new AbortController(), givePassword: () => {} };
  attempts.set(services, attempt);
  const signal = AbortSignal.any([attempt.stop.signal, services.signal]);
  const askPassword = (user: string): Promise<string> =>
    new Promise((resolve, reject) => {
      attempt.givePassword = resolve;
      signal.addEventListener('abort', () => reject(new ExpectedError('No password was given.')), {
        once: true,
      });
      dispatch({ type: 'password-wanted', user });
    });
  try {
    const user = login === 'current' ? services.user : login;
    const opened = await switching.clusters.open(choice.id, askPassword, signal, user, choice.appearedAt);
    if (signal.aborted) {
      opened.client.close();
    } else {
      switching.switchTo({ ...opened, appearedAt: choice.appearedAt });
    }
  } catch (error) {
    dispatch(
      isUnauthenticated(error)
        ? { type: 'login-refused' }
        : { type: 'connecting-failed', reason: explainError(error) },
    );
  }
}
