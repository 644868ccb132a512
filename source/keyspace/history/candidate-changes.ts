import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { type Event, Event_EventType } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { isDenied } from '../../etcd/client/read-failure.js';
import type { Candidates } from './moment.js';
import { planReplay } from './replay/plan-replay.js';
import { type KeyRanges, type ReplayCollector, replayRevisions, toPrefixRanges } from './replay-revisions.js';

/** The keys on which an answer depends. By default, these are all keys. */
export interface KeyScope {
  readonly ranges?: KeyRanges;
  /** Narrows the ranges to some of their keys. */
  readonly includes?: (key: ByteString) => boolean;
}

/** The candidates of a time give different answers. The message has a command on some of its lines. */
export class CandidatesError extends ExpectedError {
  override readonly name = 'CandidatesError';
}

/** A revision that has changed some of the keys in question. */
export interface CandidateChange {
  readonly revision: number;
  readonly firstKey: ByteString;
  readonly isDeletion: boolean;
  keyCount: number;
}

export interface CandidateChanges {
  /** The first few and the last few, ascending. */
  readonly listed: readonly CandidateChange[];
  readonly count: number;
  /** False if there may be further changes. */
  readonly isComplete: boolean;
}

const listedAtEachEnd = 4;
const unread: CandidateChanges = { listed: [], count: 0, isComplete: false };

/**
 * Replays the changes between the candidates. A comparison of the first with the last would miss a key that was
 * changed back, or created and deleted.
 * @throws EtcdError
 */
export async function readCandidateChanges(
  { earliest, latestRevision }: Candidates,
  { ranges = toPrefixRanges(''), includes = () => true }: KeyScope,
  ports: { readonly client: EtcdClient; readonly signal: AbortSignal },
): Promise<CandidateChanges> {
  const plan = await planReplay('candidates', { after: earliest.revision, newest: latestRevision }, ports);
  if (plan.after > earliest.revision) {
    return unread;
  }
  return replayRevisions(plan, { ranges }, ports, () => new ChangeList(includes)).then(
    ({ collector: { listed, count, hasHole }, isComplete }) => ({
      listed,
      count,
      isComplete: isComplete && !hasHole,
    }),
    (error: unknown) => (isDenied(error) ? unread : Promise.reject(error)),
  );
}

class ChangeList implements ReplayCollector {
  readonly listed: CandidateChange[] = [];
  count = 0;
  hasHole = false;
  readonly #includes: (key: ByteString) => boolean;

  constructor(includes: (key: ByteString) => boolean) {
    this.#includes = includes;
  }

  addEvents(events: readonly Event[]): void {
    for (const { type, kv } of events) {
      if (kv === undefined || !this.#includes(fromBytes(kv.key))) {
        continue;
      }
      const revision = kv.modRevision;
      const known = this.listed.find((change) => change.revision === revision);
      if (known !== undefined) {
        known.keyCount += 1;
      } else {
        const isDeletion = type === Event_EventType.DELETE;
        this.count += 1;
        this.listed.push({ revision, firstKey: fromBytes(kv.key), isDeletion, keyCount: 1 });
        // The watches of several ranges do not take turns by revision.
        this.listed.sort((one, other) => one.revision - other.revision);
        this.listed.splice(listedAtEachEnd, this.listed.length - 2 * listedAtEachEnd);
      }
    }
  }

  addHole(): void {
    this.hasHole = true;
  }
}
