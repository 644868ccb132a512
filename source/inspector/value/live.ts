// Reducer of the live value: reads, changes, failures, and the lease.

import { chooseCountdownMs } from '../../keyspace/leases/read-lease.js';
import { isStored, prepareContent, type StoredValue } from '../../keyspace/values/content.js';
import type { Intent } from '../state/intent.js';
import { step } from '../state/step.js';
import { addUpcoming } from './large-values.js';
import type { EventOf, LeaseLife, LiveValue, ValueState, ValueStep } from './state.js';

type LiveEvent = EventOf<
  'second-passed' | 'value-read' | 'value-changed' | 'value-failed' | 'lease-read' | 'value-reload'
>;

/** The longest time between two reads of the lease's time left. */
const leaseAgeMsMax = 10_000;

const changeLive = (state: ValueState, changed: Partial<LiveValue>): ValueState => ({
  ...state,
  live: { ...state.live, ...changed },
});

function showStored(state: ValueState, stored: StoredValue): ValueStep {
  const { live, view, large } = state;
  const content = prepareContent(state.key ?? '', stored, view.format, large.natures);
  const lease = live.lease?.id === stored.lease ? live.lease : undefined;
  const isNewLease = stored.lease !== 0n && lease === undefined && state.moment === undefined;
  const isUpcoming = content.kind === 'preparing' && isStored(live.content);
  const shown = isUpcoming ? { upcoming: addUpcoming(state, stored) } : { content, upcoming: [] };
  return step(
    changeLive(state, { lease, ...shown }),
    isNewLease ? [{ type: 'read-lease', id: stored.lease }] : [],
  );
}

function applyReadValue(state: ValueState, { stored, revision }: EventOf<'value-read'>): ValueStep {
  return stored === undefined
    ? step(changeLive(state, { content: { kind: 'absent', revision } }))
    : showStored(state, stored);
}

function applyChangedValue(state: ValueState, event: EventOf<'value-changed'>): ValueStep {
  const { revision, atMs, stored } = event;
  const changed = changeLive(state, { changedMs: atMs, changes: state.live.changes + event.changes });
  return stored === undefined
    ? step(
        changeLive(changed, {
          lease: undefined,
          upcoming: [],
          content: { kind: 'deleted', revision, atMs },
        }),
      )
    : showStored(changed, stored);
}

function showFailure(state: ValueState, { reason, isGone }: EventOf<'value-failed'>): ValueStep {
  const { moment } = state;
  const lost: readonly Intent[] =
    isGone === true && moment !== undefined ? [{ type: 'moment-lost', revision: moment }] : [];
  return step(changeLive(state, { upcoming: [], content: { kind: 'failed', reason } }), [], lost);
}

function refreshLease(state: ValueState, nowMs: number): ValueStep {
  const { lease, content } = state.live;
  if (content.kind !== 'present' || lease === undefined) {
    return step(state);
  }
  const waitMs = Math.min(leaseAgeMsMax, chooseCountdownMs(lease.ttlSeconds ?? Number.POSITIVE_INFINITY));
  return step(state, nowMs - lease.atMs < waitMs ? [] : [{ type: 'read-lease', id: lease.id }]);
}

function applyLease(state: ValueState, lease: LeaseLife): ValueState {
  const { content, upcoming } = state.live;
  const newest = upcoming.at(-1) ?? (isStored(content) ? content.stored : undefined);
  return newest?.lease === lease.id ? changeLive(state, { lease }) : state;
}

/** Changes only the live value, so the history stays on the screen if it is shown. */
export function reduceLive(state: ValueState, event: LiveEvent): ValueStep {
  switch (event.type) {
    case 'second-passed':
      return refreshLease(state, event.nowMs);
    case 'value-read':
      return event.key === state.key ? applyReadValue(state, event) : step(state);
    case 'value-changed':
      return event.key === state.key ? applyChangedValue(state, event) : step(state);
    case 'value-failed':
      return event.key === state.key ? showFailure(state, event) : step(state);
    case 'lease-read':
      return step(applyLease(state, event.life));
    case 'value-reload':
      return step(changeLive(state, { upcoming: [], content: { kind: 'reading' } }), [
        { type: 'read-value', key: state.key, revision: state.moment },
      ]);
  }
}
