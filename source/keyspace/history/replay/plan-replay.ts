/** The gate of every replay: it keeps the replay within its budget, or says the cost before the replay starts. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import type { StatusResponse } from '../../../../proto/generated/etcdserverpb.js';
import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../../base/bytes/byte-string.js';
import { byteSize, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient, StartRevision } from '../../../etcd/client/api.js';
import { findBytesInUse } from '../../../etcd/client/capabilities.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { findProbeKey } from '../../../etcd/client/probe-key.js';
import { ignoreDenied, isDenied } from '../../../etcd/client/read-failure.js';
import { sendsProgressReliably } from '../../../etcd/client/watch-fixes.js';
import { startAt } from '../../../etcd/client/watch-start.js';
import {
  budgets,
  countChangesMax,
  exceedsWork,
  type ReplayBudget,
  type ReplayPurpose,
  type Tier,
  tiny,
  unlimited,
  usualDatabaseBytes,
} from './budgets.js';
import { announceCost } from './cost-listener.js';
import { changeBytesMin, findReplayLimit, type ReplayLimit, refuseReplay } from './mass-change.js';
import type { RevisionSpan } from './span.js';
import { type Attempt, replayInSteps } from './steps.js';

interface PlanPorts {
  /** The gate goes round a client that reads the WAL, because it asks what etcd has to load. */
  readonly client: EtcdClient & { readonly past?: { readonly storedClient: EtcdClient } };
  readonly signal: AbortSignal;
}

/** The facts that the caller knows already. A missing fact is unknown. */
interface KnownFacts {
  /** The bytes of the database that are in use. */
  readonly usedBytes?: number | undefined;
  /** The bytes of the current values. The rest of the database then gives the mean size of a revision. */
  readonly liveBytes?: number;
  readonly keys?: number | undefined;
  /** The prefixes that are counted if the user may not count all keys, or `none` if that is known beforehand. */
  readonly ownKeys?: readonly ByteString[] | 'none' | undefined;
  /** The counts of all keys begin at this key. */
  readonly firstCountedKey?: ByteString;
}

/** The span that the budget allows. A replay in steps may stop sooner. */
export interface ReplayPlan extends RevisionSpan {
  /** A clause that says why the span is shorter than its tier allows. */
  readonly reason: string | undefined;
  /** The most bytes that the replay is expected to load. */
  readonly bytesMax: number | 'unknown';
  /** True if the operator was told that the replay exceeds its budget. */
  readonly isCostly: boolean;
  /** True if the replay has to receive the changes of all keys, because their size decides how far it goes. */
  readonly isInSteps: boolean;
  run<Result extends Attempt>(attempt: (start: StartRevision) => Promise<Result>): Promise<Result>;
  /** @throws OverBudgetError */
  checkSent(revisions: number): void;
}

export class OverBudgetError extends ExpectedError {
  override readonly name = 'OverBudgetError';
}

interface Survey extends Omit<KnownFacts, 'usedBytes'> {
  /** Unknown if the user may not read the status, or if the status has no size. */
  readonly usedBytes: number | 'unknown';
  readonly client: EtcdClient;
  readonly signal: AbortSignal;
  readonly budget: ReplayBudget;
  /** etcd loads the changes up to this revision, also if the span ends earlier. */
  readonly present: number;
  /** False for the server of a file, which has no other clients, and for a SQL store. */
  readonly canDelayWrites: boolean;
  readonly serverRevisionsMax: number;
}

/** etcd's default limit of a request. */
const revisionBytesMax = 1_500_000;

/**
 * @param span without `after`, it reaches as far back as etcd's history
 * @throws EtcdError
 */
export async function planReplay(
  purpose: ReplayPurpose,
  span: { readonly after?: number; readonly newest: number },
  ports: PlanPorts,
  known: KnownFacts = {},
): Promise<ReplayPlan> {
  const { newest } = span;
  const budget: ReplayBudget = budgets[purpose];
  const survey = await surveyStore(budget, newest, ports, known);
  const { client, signal, usedBytes } = survey;
  const tier = chooseTier(survey);
  const { steps } = tier;
  const oldest =
    span.after ??
    (await findOldestReadableRevision(client, newest, signal, Math.max(1, newest - tier.revisions)));
  const { after, reason } = await limitSpan({ after: oldest, newest }, tier, survey);
  // A replay in steps measures its own cost, and the replay of a tiny database or an empty span is cheap.
  const isUnmeasured = steps === undefined && tier !== tiny && after < newest;
  const cost = isUnmeasured
    ? await describeCost(after, survey).catch((error: unknown) => describeFailure(error, signal))
    : undefined;
  if (cost !== undefined) {
    announceCost(cost);
  }
  return {
    after,
    newest,
    reason,
    bytesMax: steps === undefined ? usedBytes : limitToDatabase(budget.bytes, survey),
    isCostly: cost !== undefined,
    isInSteps: steps !== undefined,
    run: (attempt) =>
      steps === undefined
        ? attempt(startAt(after + 1))
        : replayInSteps(newest - after, budget, steps, (count) => attempt(startAt(newest - count + 1))),
    checkSent(revisions) {
      if (exceedsWork(budget, revisions, newest - after)) {
        throw new OverBudgetError('the replay was stopped, because it delays other clients');
      }
    },
  };
}

/** Admits a watch that needs every change from a revision on, or from the next change for 0. It starts even if etcd is down. */
export async function admitWatch(
  purpose: 'requested' | 'resumed',
  revision: number,
  ports: PlanPorts,
): Promise<StartRevision> {
  const { client, signal } = ports;
  try {
    if (revision > 0 && client.isPrivate !== true) {
      const { revision: newest } = await findProbeKey(client, signal);
      await planReplay(purpose, { after: revision - 1, newest }, ports);
    }
  } catch (error) {
    // The watch outlasts an outage, and reports a refusal itself.
    if (!signal.aborted && !isDenied(error)) {
      announceCost(describeFailure(error, signal));
    }
  }
  return startAt(revision);
}

function describeFailure(error: unknown, signal: AbortSignal): string {
  if (signal.aborted || !(error instanceof EtcdError)) {
    throw error;
  }
  return `The cost of this replay is unknown: ${safeText(error.message)}`;
}

async function surveyStore(
  budget: ReplayBudget,
  newest: number,
  ports: PlanPorts,
  known: KnownFacts,
): Promise<Survey> {
  const { signal } = ports;
  const client = ports.client.past?.storedClient ?? ports.client;
  const { hasRaft, replayRevisionsMax } = await client.readCapabilities({ signal });
  const status =
    known.usedBytes === undefined
      ? await client.maintenance.status({ signal, unexplained: true }).catch(ignoreDenied)
      : undefined;
  return {
    ...known,
    client,
    signal,
    budget,
    usedBytes: known.usedBytes ?? readUsedBytes(status, hasRaft),
    present: Math.max(newest, status?.header?.revision ?? newest),
    canDelayWrites: hasRaft && client.isPrivate !== true,
    serverRevisionsMax: replayRevisionsMax ?? unlimited,
  };
}

/** A server reports 0 for a size that it does not know. */
function readUsedBytes(status: StatusResponse | undefined, hasRaft: boolean): number | 'unknown' {
  if (status === undefined) {
    return 'unknown';
  }
  return findBytesInUse(status, hasRaft) || status.dbSize || 'unknown';
}

/** A replay cannot load more than the database has in use. */
const limitToDatabase = (bytes: number, { usedBytes }: Survey): number =>
  usedBytes === 'unknown' ? bytes : Math.min(bytes, usedBytes);

/** Chooses the limits by the size of the database. The tiers are ordered from the smallest database to the largest. */
function chooseTier({ client, budget: { tiers, reach }, usedBytes }: Survey): Tier {
  const strictest = tiers.at(-1) ?? tiers[0];
  const findTier = (bytes: number): Tier =>
    tiers.find(({ databaseBytes }) => databaseBytes !== undefined && bytes <= databaseBytes) ?? strictest;
  if (usedBytes === 'unknown') {
    // A guard, which needs its whole span, must also work for a user who may not read the status.
    return reach === 'all-or-nothing' ? findTier(usualDatabaseBytes) : strictest;
  }
  // The private server of a file has no other clients, so a large file needs no stricter limits than a usual database.
  if (client.isPrivate === true && usedBytes > usualDatabaseBytes) {
    return findTier(usualDatabaseBytes);
  }
  return findTier(usedBytes);
}

function limitSpan(span: RevisionSpan, tier: Tier, survey: Survey): Promise<Limit> | Limit {
  switch (survey.budget.reach) {
    case 'all':
      return span;
    case 'newest':
      return limitToNewest(span, tier, survey);
    case 'all-or-nothing':
      return fitsWhole(span, tier, survey).then((fits) => ({ after: fits ? span.after : span.newest }));
  }
}

/** The revisions after `after` are replayed. `reason` is set if the span is shorter than its tier allows. */
interface Limit {
  readonly after: number;
  readonly reason?: string;
}

/** Keeps the newest revisions of the span, as many as the budget allows. */
async function limitToNewest(span: RevisionSpan, tier: Tier, survey: Survey): Promise<Limit> {
  const { newest } = span;
  const isInSteps = tier.steps !== undefined;
  // etcd loads all revisions up to the present, so even the first step into an old span would be too large.
  const laterRevisions = survey.present - newest;
  if (isInSteps && survey.canDelayWrites && laterRevisions > tier.revisions) {
    return refuseReplay(
      span,
      `a replay would also load the ${formatNumber(laterRevisions)} revisions since then`,
    );
  }
  const wanted = isInSteps ? countAffordableRevisions(span, survey) : newest - span.after;
  const allowed = { after: newest - Math.min(wanted, tier.revisions, survey.serverRevisionsMax), newest };
  return tier.avoidsMassChange === true ? await limitByKeys(allowed, survey) : allowed;
}

/** Judges by the mean size of the span's revisions, because small recent revisions can hide large older revisions. */
function countAffordableRevisions(span: RevisionSpan, { budget, usedBytes, liveBytes }: Survey): number {
  const all = span.newest - span.after;
  // Without the size of the history, only the steps keep the replay within its budget.
  if (usedBytes === 'unknown' || liveBytes === undefined) {
    return all;
  }
  const historyBytes = usedBytes - liveBytes;
  return historyBytes <= budget.bytes ? all : Math.ceil(all * (budget.bytes / historyBytes));
}

async function fitsWhole(span: RevisionSpan, tier: Tier, survey: Survey): Promise<boolean> {
  const { client, signal, budget } = survey;
  const revisions = span.newest - span.after;
  if (revisions > tier.revisions) {
    return false;
  }
  // Without reliable progress, a replay watches all keys, so etcd sends every revision.
  if (exceedsWork(budget, revisions, revisions) && !(await sendsProgressReliably(client, signal))) {
    return false;
  }
  return tier.avoidsMassChange !== true || (await limitByKeys(span, survey)).kind === 'allowed';
}

/** etcd loads the changes of other keys too, so they are counted if the user may read them. */
async function limitByKeys(span: RevisionSpan, survey: Survey): Promise<ReplayLimit> {
  const { client, signal, budget, keys, usedBytes, ownKeys, firstCountedKey = '' } = survey;
  const isShort = span.newest - span.after <= (budget.uncountedRevisions ?? 0);
  if (!survey.canDelayWrites || isShort) {
    return { kind: 'allowed', after: span.after };
  }
  if (ownKeys === 'none') {
    return refuseReplay(span, 'a replay may delay writes, and this user may not check that');
  }
  // A guard's revision may be newer than this member's, and a guard does not give up because etcd is slow.
  const isGuard = budget.reach === 'all-or-nothing';
  const size = isGuard ? {} : { keys, usedBytes, areReadsCostly: client.areReadsCostly() };
  const findLimit = (prefixes: readonly ByteString[]) => {
    const countKeys = async (revision: number): Promise<number> => {
      let sum = 0;
      for (const prefix of prefixes) {
        const range = { key: rangeStart(prefix || firstCountedKey), rangeEnd: rangeEnd(prefixEnd(prefix)) };
        const request = { ...range, revision, countOnly: true, serializable: !isGuard };
        sum += (await client.kv.range(request, { signal, unexplained: ownKeys !== undefined })).count;
      }
      return sum;
    };
    return findReplayLimit(span, countChangesMax(budget), countKeys, size);
  };
  return await findLimit(['']).catch((error: unknown) =>
    isDenied(error) && ownKeys !== undefined ? findLimit(ownKeys) : Promise.reject(error),
  );
}

/** Returns a sentence if a replay of everything after this revision may exceed the budget. */
async function describeCost(wanted: number, survey: Survey): Promise<string | undefined> {
  const { client, signal, budget, present, usedBytes } = survey;
  const isSmallDatabase = usedBytes !== 'unknown' && usedBytes <= countChangesMax(budget) * changeBytesMin;
  if (client.isPrivate === true || isSmallDatabase) {
    return undefined;
  }
  const after = await findOldestReadableRevision(client, present, signal, Math.max(1, wanted));
  const revisions = present - after;
  const bytes = limitToDatabase(revisions * revisionBytesMax, survey);
  const load = `This replay makes etcd load ${formatCount(revisions, 'revision')} (up to ${byteSize(bytes)})`;
  if (bytes > budget.bytes || revisions > countChangesMax(budget)) {
    return `${load}, and writes wait meanwhile.`;
  }
  const limit = await limitByKeys({ after, newest: present }, { ownKeys: [], ...survey });
  return limit.kind === 'mass-change'
    ? `${load}, which deleted or created at least ${formatNumber(limit.changedKeys)} keys, and writes wait meanwhile.`
    : undefined;
}
