import type { ChangesPage } from '../../../node-core/offline/history/log-history.js';
import { type Event, Event_EventType, type KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { isCompacted } from '../../etcd/client/read-failure.js';
import { NoLogError, type Past } from './log/past.js';
import { OverBudgetError, planReplay } from './replay/plan-replay.js';
import type { RevisionSpan } from './replay/span.js';
import { type KeyRanges, listWatchRanges, replayRevisions } from './replay-revisions.js';

export interface KeyEvent {
  readonly revision: number;
  /** Undefined for a deletion. */
  readonly state: KeyValue | undefined;
}

export interface ReplayedKeys {
  /** The events of each key, the oldest first. */
  readonly events: ReadonlyMap<ByteString, readonly KeyEvent[]>;
  /** The puts, and the deletions, of each revision in each range, in etcd's order. */
  readonly batches: readonly { readonly revision: number; readonly keys: readonly ByteString[] }[];
  /** Says why events may be missing. The text can follow "because". */
  readonly lack?: string;
}

interface Ports {
  /** Does not read the WAL. */
  readonly client: EtcdClient;
  readonly past?: Past;
  readonly signal?: AbortSignal | undefined;
}

/** Replays a whole span from etcd if that is cheap enough, and otherwise from the WAL. Rejects only if it is cancelled. */
export async function replayKeys(ports: Ports, ranges: KeyRanges, span: RevisionSpan): Promise<ReplayedKeys> {
  const stored = await replayStored(ports, ranges, span, () => new Tally());
  if (stored.lack === undefined || ports.past === undefined) {
    return stored;
  }
  const logged = await readLog(ports.past, ranges, span, ports.signal);
  if (logged === undefined) {
    return stored;
  }
  // The WAL may end before the span does, so etcd has to replay the rest.
  const rest = { ...span, after: logged.newest };
  const joined = await replayStored(ports, ranges, rest, () => new Tally(logged.events));
  return joined.lack === undefined ? joined : stored;
}

async function replayStored(
  { client, signal = new AbortController().signal }: Ports,
  ranges: KeyRanges,
  span: RevisionSpan,
  createTally: () => Tally,
): Promise<ReplayedKeys> {
  const history = `the history after rev ${formatNumber(span.after)}`;
  const createCollector = () => {
    const tally = createTally();
    const addEvents = (events: readonly Event[]): void => tally.add(events);
    const addHole = (): never => {
      throw new EtcdError('compacted', 'The history was compacted while it was read.', '');
    };
    return { tally, addEvents, addHole };
  };
  try {
    const ports = { client, signal };
    const plan = await planReplay('guard', span, ports, { ownKeys: ranges.prefixes });
    if (plan.after > span.after) {
      throw new OverBudgetError();
    }
    const { collector, isComplete } = await replayRevisions(plan, { ranges }, ports, createCollector);
    const { events, batches } = collector.tally;
    return {
      events,
      batches,
      ...(!isComplete && { lack: `etcd does not confirm that it has sent all of ${history}` }),
    };
  } catch (error) {
    const nothing = { events: new Map(), batches: [] };
    if (error instanceof OverBudgetError) {
      return { ...nothing, lack: `a replay of ${history} would delay other clients` };
    }
    if (!(error instanceof EtcdError) || signal.aborted) {
      throw error;
    }
    const reason = isCompacted(error)
      ? 'is compacted'
      : `cannot be read (${dropPeriod(safeText(error.message))})`;
    return { ...nothing, lack: `${history} ${reason}` };
  }
}

/**
 * Reads the span up to the end of the WAL. Undefined if there is no WAL, or it does not prove each revision. A deletion
 * that it cannot name is of a key that it has never seen written, so no creation is missed.
 */
async function readLog(past: Past, ranges: KeyRanges, span: RevisionSpan, signal: AbortSignal | undefined) {
  try {
    const newest = Math.min(span.newest, (await past.readReach(span.after, signal)).newestRevision);
    const events: (readonly Event[])[] = [];
    for await (const page of readLoggedPages(past, ranges, { ...span, newest }, signal)) {
      if (page.holes.length > 0) {
        return undefined;
      }
      for (const { changes } of page.revisions) {
        events.push(
          changes.map(({ isDeletion, kv }) => ({
            type: isDeletion ? Event_EventType.DELETE : Event_EventType.PUT,
            kv,
            prevKv: undefined,
          })),
        );
      }
    }
    return newest > span.after ? { events, newest } : undefined;
  } catch (error) {
    if (error instanceof NoLogError || (error instanceof EtcdError && signal?.aborted !== true)) {
      return undefined;
    }
    throw error;
  }
}

/** Reads the changes in the ranges from the WAL alone. Rejects as `Past.read` does. */
export async function* readLoggedPages(
  past: Past,
  ranges: KeyRanges,
  { after, newest }: RevisionSpan,
  signal: AbortSignal | undefined,
): AsyncGenerator<ChangesPage> {
  for (const { key, rangeEnd = new Uint8Array() } of listWatchRanges(ranges)) {
    for (let next: number | undefined = after + 1; next !== undefined && next <= newest;) {
      const request = { key, rangeEnd, fromRevision: next, toRevision: newest, values: 'new' } as const;
      const page: ChangesPage = await past.read((log, options) => log.changes(request, options), signal);
      yield page;
      next = page.nextRevision;
    }
  }
}

class Tally {
  readonly events = new Map<ByteString, KeyEvent[]>();
  readonly batches: { revision: number; keys: ByteString[] }[] = [];

  constructor(earlier: readonly (readonly Event[])[] = []) {
    for (const events of earlier) {
      this.add(events);
    }
  }

  /** @param events of one watch */
  add(events: readonly Event[]): void {
    const batches = new Map<string, Tally['batches'][number]>();
    for (const { kv, type } of events) {
      if (kv === undefined) {
        continue;
      }
      const [key, revision] = [fromBytes(kv.key), kv.modRevision];
      const ofKey = this.events.get(key) ?? [];
      ofKey.push({ revision, state: type === Event_EventType.DELETE ? undefined : kv });
      this.events.set(key, ofKey);
      const batch = batches.get(`${revision} ${type}`) ?? { revision, keys: [] };
      batch.keys.push(key);
      batches.set(`${revision} ${type}`, batch);
    }
    this.batches.push(...batches.values());
  }
}
