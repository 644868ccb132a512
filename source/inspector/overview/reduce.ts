import type { Finding } from '../../triage/etcd/finding.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent } from '../state/session.js';
import { type Reduce, step } from '../state/step.js';

export interface OverviewState {
  /** Worst first. */
  readonly findings: readonly Finding[];
}

export type OverviewEvent = SessionEvent | Extract<Intent, { type: 'cluster-judged' }>;

export const initialOverview: OverviewState = { findings: [] };

export const reduceOverview: Reduce<OverviewState, OverviewEvent, never> = (state, event) =>
  step(event.type === 'cluster-judged' ? { findings: event.findings } : state);
