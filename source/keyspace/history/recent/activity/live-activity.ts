/** Continues the activity of a history with a live watch. */

import { type Event, Event_EventType, type KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../../../base/bytes/byte-string.js';
import { isCreation } from '../../is-creation.js';
import { findRegistryPlace } from '../../timeline/registry-places.js';
import { type Activity, noActivity, type ObjectWrite } from './activity.js';
import { ActivityReader, mayShowActivity } from './activity-reader.js';

/** Of a flood, only this many events are examined between two updates. Their messages stay in memory until then. */
const eventsMax = 500;

export class LiveActivity {
  readonly #roots: readonly ByteString[];
  #writes: { readonly write: ObjectWrite; readonly kv: KeyValue; readonly prevKv: KeyValue | undefined }[] =
    [];
  #examined = 0;
  #reader: ActivityReader | undefined;
  #activity = noActivity;

  constructor(roots: readonly ByteString[]) {
    this.#roots = roots;
  }

  get hasWrites(): boolean {
    return this.#writes.length > 0 || this.#examined >= eventsMax;
  }

  /** @param events with their previous values, decrypted */
  note(events: readonly Event[], atMs: number): void {
    for (const { type, kv, prevKv } of events.slice(0, eventsMax - this.#examined)) {
      this.#examined += 1;
      const key = kv === undefined || type === Event_EventType.DELETE ? '' : fromBytes(kv.key);
      const place = findRegistryPlace(this.#roots, key);
      if (kv !== undefined && place !== undefined && mayShowActivity(place, kv.value)) {
        const write = { key, place, revision: kv.modRevision, time: { earliestMs: atMs, latestMs: atMs } };
        this.#writes.push({ write, kv, prevKv });
      }
    }
  }

  /** @param past the same in each call */
  update(past: { readonly activity?: Activity; readonly toRevision: number }, nowMs: number) {
    if (this.#reader === undefined) {
      this.#activity = past.activity ?? noActivity;
      this.#reader = new ActivityReader(this.#activity);
    }
    for (const { write, kv, prevKv } of this.#writes.filter(
      (each) => each.write.revision > past.toRevision,
    )) {
      this.#reader.note(write, { kv, previous: prevKv ?? (isCreation(kv) ? 'absent' : 'unknown') });
    }
    [this.#writes, this.#examined] = [[], 0];
    const isChanged = this.#reader.hasNews;
    this.#activity = isChanged ? this.#reader.take(nowMs) : this.#activity;
    return { activity: this.#activity, isChanged };
  }
}
