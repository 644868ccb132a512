/** Continues the activity of a history with a live watch. */

import { type Event, Event_EventType, type KeyValue } from '../../../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../../../base/bytes/byte-string.js';
import { isCreation } from '../../is-creation.js';
import { countRevisions } from '../../timeline/cluster-marks.js';
import { findRegistryPlace } from '../../timeline/registry-places.js';
import type { Timeline } from '../../timeline/timeline.js';
import { type Activity, type NotedWrite, noActivity } from './activity.js';
import { ActivityReader, mayShowActivity } from './activity-reader.js';

/** Of a flood, only this many events are examined between two updates. Their messages stay in memory until then. */
const eventsMax = 500;
/** A renewal that is missed would look like an outage, so the Leases of the control plane have a limit of their own. */
const renewalsMax = 5_000;

export class LiveActivity {
  readonly #roots: readonly ByteString[];
  #writes: { readonly write: NotedWrite; readonly kv: KeyValue; readonly prevKv: KeyValue | undefined }[] =
    [];
  #examined = 0;
  #firstRevision: number | undefined;
  #lastRevision = Infinity;
  /** The revisions that the watch has skipped, and the renewals beyond the limit. */
  #unknownRevisions = 0;
  #reader: ActivityReader | undefined;
  #activity = noActivity;

  constructor(roots: readonly ByteString[]) {
    this.#roots = roots;
  }

  get hasWrites(): boolean {
    return this.#writes.length > 0 || this.#examined >= eventsMax;
  }

  /** @param event with its previous value, decrypted */
  note({ type, kv, prevKv }: Event, key: ByteString, atMs: number): void {
    const revision = kv?.modRevision ?? 0;
    this.#firstRevision ??= revision;
    this.#unknownRevisions += Math.max(0, revision - this.#lastRevision - 1);
    this.#lastRevision = revision;
    if (this.#examined >= eventsMax && !key.includes('/leases/kube-system/')) {
      return;
    }
    this.#examined += 1;
    const place = type === Event_EventType.DELETE ? undefined : findRegistryPlace(this.#roots, key);
    if (this.#examined > renewalsMax) {
      this.#unknownRevisions += 1;
    } else if (kv !== undefined && place !== undefined && mayShowActivity(place, kv.value)) {
      const time = { earliestMs: atMs, latestMs: atMs };
      this.#writes.push({
        write: { key, place, revision, time, unknownRevisions: this.#unknownRevisions },
        kv,
        prevKv,
      });
    }
  }

  /** @param past the same in each call */
  update(past: Pick<Timeline, 'holes' | 'toRevision'> & { readonly activity?: Activity }, nowMs: number) {
    if (this.#reader === undefined) {
      this.#activity = past.activity ?? noActivity;
      this.#reader = new ActivityReader(this.#activity);
    }
    const earlier =
      countRevisions(past.holes) + Math.max(0, (this.#firstRevision ?? 0) - past.toRevision - 1);
    for (const { write, kv, prevKv } of this.#writes.filter(
      (each) => each.write.revision > past.toRevision,
    )) {
      this.#reader.note(
        { ...write, unknownRevisions: earlier + write.unknownRevisions },
        { kv, previous: prevKv ?? (isCreation(kv) ? 'absent' : 'unknown') },
      );
    }
    [this.#writes, this.#examined] = [[], 0];
    const isChanged = this.#reader.hasNews;
    this.#activity = isChanged ? this.#reader.take(nowMs) : this.#activity;
    return { activity: this.#activity, isChanged };
  }
}
