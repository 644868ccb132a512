// Effects of time travel: finds the revision of a time, and the oldest revision that can still be read.

import { explainError } from '../../../base/errors/explain-error.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { findMoment, readNewestRevision } from '../../../keyspace/history/find-moment.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import { getListingPorts } from '../../keys/effects/run.js';
import type { EffectSlots, RunEffect } from '../../state/step.js';
import type { TimeEffect, TimeEvent } from '../reduce.js';

export const timeSlots: EffectSlots<TimeEffect> = { 'find-moment': 'moment' };

export const runTimeEffect: RunEffect<TimeEffect, TimeEvent, Services> = (effect, services, dispatch) => {
  const sendEvent = (event: TimeEvent): void => {
    if (!services.signal.aborted) {
      dispatch(event);
    }
  };
  switch (effect.type) {
    case 'find-moment':
      void runFindMoment(effect, services).then(sendEvent);
      return;
    case 'find-oldest':
      void findOldest(effect.known, services).then((oldest) => sendEvent({ type: 'oldest-found', oldest }));
  }
};

async function runFindMoment(
  { wanted, clock }: Extract<TimeEffect, { type: 'find-moment' }>,
  services: Services,
): Promise<TimeEvent> {
  const { signal } = services;
  try {
    const found = await findMoment(wanted, {
      client: getDecryptingClient(services),
      clock,
      nowMs: services.nowMs(),
      signal,
      registryRoots: likelyRoots(services.registryRoot),
      reads: getListingPorts(services),
    });
    return found.kind === 'moment'
      ? { type: 'moment-found', moment: found.moment, newest: found.newest }
      : { type: 'moment-refused', reason: found.reason };
  } catch (error) {
    return { type: 'moment-refused', reason: explainError(error) };
  }
}

/** Undefined if the user lacks permission, or no member responds. */
async function findOldest(
  known: number | undefined,
  { client, signal }: Services,
): Promise<number | undefined> {
  try {
    const newest = await readNewestRevision({ client, signal });
    return await findOldestReadableRevision(client, newest, signal, known);
  } catch {
    return undefined;
  }
}
