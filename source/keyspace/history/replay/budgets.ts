/**
 * The budgets of all replays. etcd serves a watch of the past by loading every change from its start to the present,
 * whatever keys it watches, and writes wait meanwhile (etcd 3.4 to 3.7: mvcc/watchable_store.go, `syncWatchers`). A
 * client can neither limit nor cancel that load, so it has to choose the start.
 */

export interface ReplayBudget {
  /** The bytes that etcd may load at once. A replay in steps stops there. Any other replay announces a larger cost. */
  readonly bytes: number;
  /** The time that writes may wait for one load. It stops or announces a replay as `bytes` does. */
  readonly writeDelayMs: number;
  /** The part of the span that is replayed if the tier does not allow all of it. */
  readonly reach: 'newest' | 'all-or-nothing' | 'all';
  /** The first tier that fits the database applies. The last tier fits every database. */
  readonly tiers: readonly [...Tier[], Tier];
  /** The keys are not counted for a span of this length, because the counts would cost more than the replay. */
  readonly uncountedRevisions?: number;
  /**
   * Limits the product of the revisions that etcd sends and the length of the span, because etcd loads the rest of the
   * span again after each 1,000 revisions that it sends.
   */
  readonly workMax?: number;
}

export interface Tier {
  /** The most bytes that the database has in use. */
  readonly databaseBytes?: number;
  readonly revisions: number;
  /** True if the replay ends before a mass deletion or creation. */
  readonly avoidsMassChange?: boolean;
  /** Without steps, the span is replayed at once. */
  readonly steps?: Steps;
}

/** A revision has up to 1.5 MB, and its size is known only after etcd has loaded it. */
export interface Steps {
  /** The revisions of the first attempt. */
  readonly first: number;
  /** The most revisions of unknown size that a later attempt adds. */
  readonly added: number;
}

const megabyte = 1_000_000;
export const unlimited = Number.POSITIVE_INFINITY;

export const usualDatabaseBytes = 100 * megabyte;
/** `undelete` asks before it searches more revisions. */
export const unconfirmedRevisionsMax = 100_000;
export const timelineRevisionsMax = 20_000;

/** The number of changes that etcd loads within the time of a budget. */
export const countChangesMax = ({ writeDelayMs }: ReplayBudget): number => writeDelayMs * 200;

export const exceedsWork = (
  { workMax }: ReplayBudget,
  sentRevisions: number,
  spanRevisions: number,
): boolean => workMax !== undefined && sentRevisions * spanRevisions > workMax;

const unasked = { writeDelayMs: 100, reach: 'newest' } as const;
const asked = { bytes: 50 * megabyte, writeDelayMs: 250 } as const;
/** etcd loads all changes of such a database in less than 100 ms. */
export const tiny: Tier = { databaseBytes: 4 * megabyte, revisions: 20_000 };
const inSteps = (revisions: number, added = unlimited, first = 16): Tier => ({
  revisions,
  avoidsMassChange: true,
  steps: { first, added },
});

export const budgets = {
  /** The operator has named the span. */
  requested: { ...asked, reach: 'all', tiers: [{ revisions: unlimited }] },
  /** A copy, or a client of `kube serve`, continues where it was. That is usually a few revisions ago. */
  resumed: { ...asked, reach: 'all', tiers: [{ revisions: unlimited }], uncountedRevisions: 125 },
  timeline: { ...asked, reach: 'newest', tiers: [{ revisions: timelineRevisionsMax }] },
  candidates: { ...asked, reach: 'all-or-nothing', tiers: [{ revisions: 100_000 }] },
  /** Proves that no other client has changed a key. etcd loads 250,000 revisions in about a second. */
  guard: {
    ...asked,
    writeDelayMs: 100,
    reach: 'all-or-nothing',
    tiers: [
      { databaseBytes: 64 * megabyte, revisions: 250_000 },
      { databaseBytes: 512 * megabyte, revisions: 250_000, avoidsMassChange: true },
      { revisions: 20_000, avoidsMassChange: true },
    ],
    uncountedRevisions: 125,
    workMax: 50_000 ** 2,
  },
  'recent-past': {
    ...unasked,
    bytes: 8 * megabyte,
    tiers: [tiny, { databaseBytes: usualDatabaseBytes, ...inSteps(8_000, 2_000) }, inSteps(1_000, 128)],
  },
  /** Each attempt waits up to 100 ms for etcd, so a small database begins with a larger step. */
  'hot-keys': {
    ...unasked,
    bytes: 2 * megabyte,
    tiers: [
      { databaseBytes: 24 * megabyte, ...inSteps(1_000, 250, 128) },
      { databaseBytes: usualDatabaseBytes, ...inSteps(1_000, 250) },
      inSteps(240, 32),
    ],
  },
  /** An unknown kind is usually a typing error. */
  'deleted-kind': {
    ...unasked,
    bytes: 8 * megabyte,
    tiers: [
      tiny,
      { databaseBytes: 8 * megabyte, revisions: 20_000, avoidsMassChange: true },
      inSteps(1_000, 64, 4),
    ],
  },
  'kept-size': {
    ...unasked,
    bytes: 32 * megabyte,
    tiers: [{ ...inSteps(unlimited), avoidsMassChange: false }],
  },
  'busy-kinds': { ...unasked, bytes: 32 * megabyte, tiers: [inSteps(1_000)] },
  'largest-keys': { ...unasked, bytes: 100 * megabyte, tiers: [inSteps(20_000)] },
  'largest-keys-exact': { ...unasked, bytes: 100 * megabyte, tiers: [{ revisions: unlimited }] },
} as const satisfies Record<string, ReplayBudget>;

export type ReplayPurpose = keyof typeof budgets;
