import { Event_EventType, type KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { isCompacted, isDenied } from '../../etcd/client/read-failure.js';
import { findReplayLimit, unaskedChangesMax } from './replay-limit.js';
import { replayRecent } from './replay-recent.js';
import type { KeyRanges, RevisionSpan } from './replay-revisions.js';

export interface KeyEvent {
  readonly revision: number;
  /** Undefined for a deletion. */
  readonly state: KeyValue | undefined;
}

/** `lack` says why events may be missing. It is safe text that can follow "because". */
export type ReplayedKeys =
  | {
      /** The events of each key, the oldest first. */
      readonly events: ReadonlyMap<ByteString, readonly KeyEvent[]>;
      readonly lack?: string;
    }
  | { readonly events?: undefined; readonly lack: string };

interface Ports {
  readonly client: EtcdClient;
  readonly signal?: AbortSignal | undefined;
}

const bytesMax = 32_000_000;

/** Replays a whole span if that is cheap for etcd, and otherwise none of it. Rejects only if it is cancelled. */
export async function replayKeys(
  { client, signal = new AbortController().signal }: Ports,
  ranges: KeyRanges,
  span: RevisionSpan,
): Promise<ReplayedKeys> {
  const history = `the history after rev ${formatNumber(span.after)}`;
  const tooCostly = { lack: `a replay of ${history} would delay other clients` };
  try {
    if (!(await isCheap({ client, signal }, ranges, span))) {
      return tooCostly;
    }
    const request = { ...span, ranges, bytesMax, changesMax: unaskedChangesMax };
    const { tally, after, isComplete } = await replayRecent(request, { client, signal }, createTally);
    if (after > span.after) {
      return tooCostly;
    }
    const { events } = tally;
    return isComplete
      ? { events }
      : { events, lack: `etcd does not confirm that it has sent all of ${history}` };
  } catch (error) {
    if (!(error instanceof EtcdError) || signal.aborted) {
      throw error;
    }
    const reason = isCompacted(error)
      ? 'is compacted'
      : `cannot be read (${dropPeriod(safeText(error.message))})`;
    return { lack: `${history} ${reason}` };
  }
}

/** etcd loads the changes of other keys too, so they are counted if the user may read them. */
async function isCheap({ client, signal }: Ports, ranges: KeyRanges, span: RevisionSpan): Promise<boolean> {
  if (span.newest - span.after > unaskedChangesMax) {
    return false;
  }
  const findLimit = (prefixes: readonly ByteString[]) =>
    findReplayLimit(span, async (revision) => {
      let sum = 0;
      for (const prefix of prefixes) {
        const range = { key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)), revision };
        sum += (await client.kv.range({ ...range, countOnly: true }, { signal, unexplained: true })).count;
      }
      return sum;
    });
  const { after } = await findLimit(['']).catch((error: unknown) =>
    isDenied(error) ? findLimit(ranges.prefixes) : Promise.reject(error),
  );
  return after <= span.after;
}

function createTally() {
  const events = new Map<ByteString, KeyEvent[]>();
  return {
    events,
    add(key: ByteString, kv: KeyValue, type: Event_EventType): void {
      const ofKey = events.get(key) ?? [];
      ofKey.push({ revision: kv.modRevision, state: type === Event_EventType.DELETE ? undefined : kv });
      events.set(key, ofKey);
    },
  };
}
