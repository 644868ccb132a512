/** Replays etcd's newest history without being asked to, so it reads less rather than delay a writer. */

import { formatNumber } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import type { KeySpan } from '../../../etcd/client/granted-keys.js';
import { planReplay } from '../replay/plan-replay.js';
import type { RevisionSpan } from '../replay/span.js';
import { toPrefixRanges } from '../replay-revisions.js';
import { tallyChanges } from '../tally-changes.js';
import { ChangeCollector } from '../timeline/replayed-history.js';

export interface ReplayPorts {
  /** Delivers values as they are stored. */
  readonly client: EtcdClient;
  /** The keys that the user may read, unless that is all keys. */
  readonly spans?: readonly KeySpan[] | undefined;
  /** The current number of keys, if the metrics have it. */
  readonly knownKeys?: number | undefined;
  readonly signal: AbortSignal;
}

export interface BoundedReplay {
  /** Has the changes after the revision `after`. */
  readonly changes: ChangeCollector;
  readonly after: number;
  /** A clause that says why older revisions of the span were not replayed. */
  readonly reason?: string;
}

/**
 * @param span etcd must still have its revisions
 * @throws EtcdError
 */
export async function replayBounded(span: RevisionSpan, ports: ReplayPorts): Promise<BoundedReplay> {
  const { client, spans, knownKeys } = ports;
  const plan = await planReplay('recent-past', span, ports, { keys: knownKeys, ownKeys: spans && 'none' });
  const ranges = spans === undefined ? toPrefixRanges('') : { prefixes: [], keys: [], spans };
  const { tally, after } = await tallyChanges(plan, ranges, ports, () => new ChangeCollector(() => true));
  if (after <= span.after) {
    return { changes: tally, after };
  }
  const reason = after === plan.after ? plan.reason : undefined;
  const usual = `a replay of more than ${formatNumber(span.newest - after)} revisions ${client.isPrivate ? 'takes long' : 'may delay writes'}`;
  return { changes: tally, after, reason: reason ?? usual };
}
