import type { StartRevision } from './api.js';

/**
 * Lets a watch start at a revision without a budget. That is harmless only right after a read at the revision before it.
 * An import rule lists the callers. Any other watch gets its start from `keyspace/history/replay/plan-replay.ts`.
 */
export const startAt = (revision: number): StartRevision => revision as StartRevision;
