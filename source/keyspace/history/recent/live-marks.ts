/** Continues a timeline with the rollouts, incidents and activity of a live watch. */

import type { LoggedChange } from '../../../../node-core/offline/history/log-history.js';
import { type Event, Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, isInRange, toBytes } from '../../../base/bytes/byte-string.js';
import { hourMs, secondMs } from '../../../base/text/quantities.js';
import { isCreation } from '../is-creation.js';
import type { RevisionSample } from '../revision-clock.js';
import { ChangeReader } from '../timeline/change-reader.js';
import { findContainer } from '../timeline/incidents/containers.js';
import { markIncidents } from '../timeline/incidents/describe.js';
import { groupIncidents } from '../timeline/incidents/group.js';
import type { DeletionHistory } from '../timeline/incidents/incident.js';
import {
  type DeletionPorts,
  DeletionReader,
  expiringResources,
} from '../timeline/incidents/read-deletions.js';
import { findRegistryPlace, type RegistryPlace } from '../timeline/registry-places.js';
import { type RolloutPorts, readRollouts, workloadResources } from '../timeline/rollouts.js';
import { boundRevisions } from '../timeline/time-bounds.js';
import type { TimelineClock, TimelineMark } from '../timeline/timeline.js';
import { LiveActivity } from './activity/live-activity.js';
import type { RecentTimeline } from './recent-timeline.js';

type LivePorts = Pick<RolloutPorts, 'roots' | 'readLive'> & Pick<DeletionPorts, 'readStored'>;

/** The changes of a revision that can make a mark. */
interface NotedRevision extends RevisionSample {
  readonly changes: LoggedChange[];
  omittedChanges: number;
}

/** A flood takes no more than this between two updates, and in the whole hour. */
const changesMax = 5_000;
const valueBytesMax = 4_000_000;
const revisionLimit = 1_000;
/** The revisions without a mark are dated to this precision, which gives the age of a deleted key. */
const floorPeriodMs = 10 * secondMs;

/** Only the keys of these resources are parsed for each put, because parsing is slow in a flood. */
const markedPuts =
  /\/(?:deployments|statefulsets|daemonsets|namespaces|customresourcedefinitions)\/|\.v\d+$/u;

export class LiveMarks {
  readonly #ports: LivePorts;
  readonly #activity: LiveActivity;
  #noted: NotedRevision[] = [];
  #size = { changes: 0, bytes: 0 };
  #history: DeletionHistory = { deletions: [], writes: [], unnamed: [] };
  #rollouts: readonly TimelineMark[] = [];
  #samples: readonly RevisionSample[] = [];
  #floors: readonly RevisionSample[] = [];
  #lastTexts = '';

  constructor(ports: LivePorts) {
    this.#ports = ports;
    this.#activity = new LiveActivity(ports.roots);
  }

  /** True if `update` may find something new. */
  get hasNews(): boolean {
    return this.#noted.length > 0 || this.#activity.hasWrites;
  }

  /** @param events with their previous values, decrypted */
  note(events: readonly Event[], atMs: number): void {
    const revision = events[0]?.kv?.modRevision;
    if (revision !== undefined && atMs - (this.#floors.at(-1)?.atMs ?? 0) >= floorPeriodMs) {
      this.#floors = [...this.#floors.slice(-hourMs / floorPeriodMs), { revision: revision - 1, atMs }];
    }
    for (const event of events) {
      const { type, kv, prevKv } = event;
      if (kv === undefined) {
        continue;
      }
      const [key, isDeletion] = [fromBytes(kv.key), type === Event_EventType.DELETE];
      this.#activity.note(event, key, atMs);
      if (this.#canMark(key, isDeletion)) {
        this.#add(isDeletion, kv, prevKv, atMs);
      }
    }
  }

  #canMark(key: ByteString, isDeletion: boolean): boolean {
    if (!isDeletion && !markedPuts.test(key)) {
      return false;
    }
    const place = findRegistryPlace(this.#ports.roots, key);
    return isDeletion
      ? !expiringResources.includes(place?.resource ?? '')
      : place !== undefined && (isWorkload(place) || findContainer(place) !== undefined);
  }

  #add(isDeletion: boolean, kv: KeyValue, prevKv: KeyValue | undefined, atMs: number): void {
    let noted = this.#noted.at(-1);
    if (noted?.revision !== kv.modRevision) {
      if (this.#size.changes >= changesMax) {
        this.#omit(isDeletion);
        return;
      }
      noted = { revision: kv.modRevision, atMs, changes: [], omittedChanges: 0 };
      this.#noted.push(noted);
    }
    const change = {
      isDeletion,
      kv: this.#copy(kv),
      previous: isCreation(kv) ? 'absent' : 'unknown',
    } as const;
    if (noted.changes.length < revisionLimit) {
      this.#size.changes += 1;
      noted.changes.push(prevKv === undefined ? change : { ...change, previous: this.#copy(prevKv) });
    } else {
      // The first and the last key show the prefix of all.
      noted.omittedChanges += 1;
      noted.changes[revisionLimit - 1] = change;
    }
  }

  /** Counts a deletion of a flood with the last deletion that was kept. */
  #omit(isDeletion: boolean): void {
    const last = isDeletion ? this.#noted.findLast(({ changes }) => changes.at(-1)?.isDeletion) : undefined;
    if (last !== undefined) {
      last.omittedChanges += 1;
    }
  }

  /** A view would keep its whole message in memory. */
  #copy(kv: KeyValue): KeyValue {
    const value = new Uint8Array(this.#size.bytes < valueBytesMax ? kv.value : []);
    this.#size.bytes += value.length;
    return { ...kv, key: toBytes(fromBytes(kv.key)), value };
  }

  /**
   * Returns the timeline with all that was noted after its end, or undefined if its marks stay the same. Calls must not
   * overlap.
   * @throws EtcdError
   */
  async update(past: RecentTimeline, nowMs: number): Promise<RecentTimeline | undefined> {
    const { activity, isChanged } = this.#activity.update(past, nowMs);
    if (this.#noted.length === 0 && !isChanged) {
      return undefined;
    }
    const noted = this.#noted.filter(({ revision }) => revision > past.toRevision);
    this.#noted = [];
    this.#size = { changes: 0, bytes: 0 };
    const samples = [...this.#samples, ...noted.map(({ revision, atMs }) => ({ revision, atMs }))]
      .filter(({ atMs }) => atMs >= nowMs - hourMs)
      .sort((one, other) => one.revision - other.revision)
      .slice(-changesMax);
    this.#samples = samples;
    const clock: TimelineClock = {
      ...past.clock,
      samples,
      floors: this.#floors,
      ceilings: [],
      jumps: [],
      source: 'objects',
    };
    await this.#read(noted, clock);
    const incidents = markIncidents(groupIncidents(this.#history, clock), { clock, holes: [], endMs: nowMs });
    const added = [...this.#rollouts, ...incidents].sort(
      (one, other) => one.fromRevision - other.fromRevision,
    );
    const texts = added
      .map(({ fromRevision, toRevision, text }) => `${fromRevision} ${toRevision} ${text}`)
      .join();
    const isSame = texts === this.#lastTexts && !isChanged;
    this.#lastTexts = texts;
    return isSame ? undefined : { ...past, activity, marks: [...past.marks, ...added] };
  }

  async #read(noted: readonly NotedRevision[], clock: TimelineClock): Promise<void> {
    const revisions = noted.map(({ revision, changes, omittedChanges }) => {
      const facts = { revision, index: 0, user: '', isLeaseEnd: false, isComplete: true };
      return { ...facts, changes, ...(omittedChanges > 0 && { omittedChanges }) };
    });
    const reader = new ChangeReader(
      {
        changes: async (request) => ({
          revisions: revisions
            .filter(({ revision }) => revision >= request.fromRevision && revision <= request.toRevision)
            .map((logged) => ({
              ...logged,
              changes: logged.changes.filter(({ kv }) => isInRange(kv.key, request)),
            })),
          holes: [],
          nextRevision: undefined,
        }),
      },
      {},
    );
    const range = {
      fromRevision: clock.samples[0]?.revision ?? Infinity,
      toRevision: clock.samples.at(-1)?.revision ?? 0,
    };
    const ports = { ...this.#ports, reader, newestRevision: range.toRevision };
    const deletions = new DeletionReader(ports);
    const directories = new Set<ByteString>();
    for (const logged of revisions) {
      for (const change of logged.changes) {
        const key = fromBytes(change.kv.key);
        const place = findRegistryPlace(ports.roots, key);
        deletions.note(logged, change, key, place);
        if (place !== undefined && isWorkload(place)) {
          directories.add(`${place.root}${place.resource}/`);
        }
      }
    }
    const rollouts = [...this.#rollouts];
    for (const directory of directories) {
      for (const mark of await readRollouts(directory, range, ports)) {
        rollouts.push({ ...mark, time: boundRevisions(clock, mark.fromRevision) });
      }
    }
    const added = await deletions.finish();
    const isRecent = ({ revision }: { readonly revision: number }): boolean => revision >= range.fromRevision;
    this.#rollouts = rollouts.filter(({ toRevision }) => toRevision >= range.fromRevision);
    this.#history = {
      deletions: [...this.#history.deletions, ...added.deletions].filter(isRecent).slice(-2 * changesMax),
      writes: [...this.#history.writes, ...added.writes].filter(isRecent),
      unnamed: [],
    };
  }
}

const isWorkload = ({ resource }: RegistryPlace): boolean => workloadResources.includes(resource);
