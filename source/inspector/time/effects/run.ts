// Effects of time travel: finds the revision of a time, and the oldest revision that can still be read.

import { explainError } from '../../../base/errors/explain-error.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { findMoment, readNewestRevision } from '../../../keyspace/history/find-moment.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../../kubernetes/encryption/decrypting-client.js';
import { getBackgroundReads } from '../../effects/background-reads.js';
import { getSessionPast } from '../../effects/past.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { getListingPorts } from '../../keys/effects/run.js';
import type { EffectSlots, RunEffect } from '../../state/step.js';
import type { TimeEffect, TimeEvent } from '../reduce.js';

export const timeSlots: EffectSlots<TimeEffect> = {
  'find-moment': 'moment',
  'show-revision': 'moment',
  'read-timeline': 'timeline',
  'stop-timeline': 'timeline',
};

const getEndings = perSession(() => new Map<'search' | 'timeline', AbortController>());

/** Ends the search for a moment, or the reading of the timeline, and returns the signal for the next. */
function restart(work: 'search' | 'timeline', services: Services): AbortSignal {
  const [endings, ending] = [getEndings(services), new AbortController()];
  endings.get(work)?.abort();
  endings.set(work, ending);
  return AbortSignal.any([services.signal, ending.signal]);
}

export const runTimeEffect: RunEffect<TimeEffect, TimeEvent, Services> = (effect, services, dispatch) => {
  const sendEvent = (event: TimeEvent): void => {
    if (!services.signal.aborted) {
      dispatch(event);
    }
  };
  switch (effect.type) {
    case 'read-timeline': {
      getBackgroundReads(services).yieldOnce();
      const signal = restart('timeline', services);
      void import('./read-bar.js').then(({ readBar }) => readBar(services, signal, sendEvent));
      return;
    }
    case 'stop-timeline':
      restart('timeline', services);
      return;
    case 'find-moment':
      getBackgroundReads(services).yieldOnce();
      void runFindMoment(effect, services).then(sendEvent);
      return;
    case 'show-revision':
      restart('search', services);
      getSessionPast(services).showRevision(effect.revision);
      return;
    case 'find-oldest':
      // This is the first effect of a connection, and has no slot that would drop its events.
      getSessionPast(services).listener ??= {
        onProgress: (progress) => sendEvent({ type: 'log-progressed', progress }),
        onMoment: (logged) => sendEvent({ type: 'moment-logged', logged }),
        onPreview: (isPreview) => sendEvent({ type: 'moment-previewed', isPreview }),
      };
      services.openHistory?.onWarning?.((text) => sendEvent({ type: 'log-warned', text }));
      void findOldest(effect.known, services).then((oldest) => sendEvent({ type: 'oldest-found', oldest }));
  }
};

async function runFindMoment(
  { wanted, clock, knownOldest }: Extract<TimeEffect, { type: 'find-moment' }>,
  services: Services,
): Promise<TimeEvent> {
  const signal = restart('search', services);
  const client = getSessionPast(services).createClient();
  try {
    const found = await findMoment(wanted, {
      client: createDecryptingClient(client, services.openKeyring),
      past: client.past,
      clock,
      knownOldest,
      nowMs: services.nowMs(),
      signal,
      registryRoots: likelyRoots(services.registryRoot),
      reads: getListingPorts(services),
    });
    if (found.kind === 'moment') {
      return { type: 'moment-found', moment: found.moment, newest: found.newest };
    }
    if (found.kind === 'candidates') {
      return { type: 'candidates-found', candidates: found.candidates, newest: found.newest };
    }
    const { oldestLogged: oldest, oldestUndated, newest } = found;
    const advice = ' Type a revision instead: H lists the revisions of a key.';
    const reason = oldestUndated === undefined ? found.reason : found.reason + advice;
    return { type: 'moment-refused', reason, ...(oldest !== undefined && { reach: { oldest, newest } }) };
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
