/** All causes of a failed start, by their ids. An id is also the code of the finding. */

import { fatalMessages, waitingMessages } from './etcd.js';
import { kernelMessages, kubeletMessages, podMessages, systemdMessages } from './host.js';
import type { KnownCause } from './known-cause.js';
import { unloggedCauses } from './unlogged.js';

export const knownCauses = {
  ...fatalMessages,
  ...waitingMessages,
  ...kubeletMessages,
  ...podMessages,
  ...systemdMessages,
  ...kernelMessages,
  ...unloggedCauses,
};

export type CauseId = keyof typeof knownCauses;

export const lookUpCause = (id: CauseId): KnownCause => knownCauses[id];

type TraitOf<Cause> = Cause extends { readonly traits: readonly (infer Trait)[] } ? Trait : never;

export type CauseTrait = TraitOf<(typeof knownCauses)[CauseId]>;
