import { type Event, Event_EventType } from '../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { findNoiseRule, noiseRules } from '../../kubernetes/codec/noise-rules.js';
import { isCreation } from '../history/is-creation.js';
import { findBypassUser } from '../history/timeline/bypass-user.js';
import { headBytes, type LoggedChange } from './log-entry.js';

const keepWhole = (value: Uint8Array | undefined, wholeMax: number): Uint8Array | undefined =>
  value === undefined || value.length > wholeMax ? undefined : value;

/**
 * Turns an event into an entry of the log; undefined for an event without a key, which no server sends.
 * Values of more than `wholeMax` bytes are not kept. The others are views of the event's bytes, which keep
 * the whole message in memory: copy any value that you keep.
 */
export function toLoggedChange(event: Event, atMs: number, wholeMax: number): LoggedChange | undefined {
  const { kv, prevKv } = event;
  if (kv === undefined) {
    return undefined;
  }
  const type = changeType(event);
  const key = fromBytes(kv.key);
  const value = type === 'deleted' ? undefined : kv.value;
  const bypassUser = findBypassUser(kv);
  return {
    kind: 'change',
    type,
    atMs,
    key,
    revision: kv.modRevision,
    now: type === 'deleted' ? undefined : kv,
    was: prevKv,
    size: value && storedBytesOf(value).length,
    head: kv.value.subarray(0, headBytes),
    before: keepWhole(prevKv?.value, wholeMax),
    after: keepWhole(value, wholeMax),
    noise: findNoiseRule({ key, type, before: prevKv?.value, after: value }, noiseRules)?.id,
    notes: bypassUser === undefined ? {} : { writer: bypassUser, isBypass: true },
  };
}

export const markReplayed = (change: LoggedChange, writtenAfterMs: number | undefined): LoggedChange => ({
  ...change,
  isReplayed: true,
  ...(writtenAfterMs === undefined ? {} : { writtenAfterMs }),
});

/** Returns what an event did to its key. */
export function changeType({ type, kv }: Event): 'created' | 'updated' | 'deleted' {
  if (type === Event_EventType.DELETE) {
    return 'deleted';
  }
  return kv !== undefined && isCreation(kv) ? 'created' : 'updated';
}
