/** The interface through which the inspector runs the command `repair` inside its frame. */

import type { MaintenancePlan } from '../plans/plan.js';
import type { RunEvent, RunResult } from '../plans/run.js';
import type { Refusal } from './remedy.js';

export interface RepairOutcome {
  readonly outcome: RunResult['outcome'] | 'needless' | 'refused' | 'incomplete';
  readonly message: string;
  /** The clause that says why a remedy has refused. */
  readonly reason?: string | undefined;
  /** The key of the local member that a refusal is about. */
  readonly member?: string | undefined;
  /** `runsHere` marks a command for this host that the inspector can replace. */
  readonly next: readonly (Refusal['options'][number] & { readonly runsHere?: 'repair' | 'triage' })[];
  readonly result?: RunResult | undefined;
  /** The paths at which the operator's edited files are kept. */
  readonly copies?: readonly string[];
}

/** It takes the place of the terminal. Every decision stays with the command. */
export interface RepairScreen {
  askPassword(user: string): Promise<string>;
  showPlan(plan: MaintenancePlan): void;
  /** Resolves with the name that the operator has typed. Rejects if the plan is closed. */
  askName(): Promise<string>;
  showProgress(event: RunEvent): void;
  /** A line about the work before, within or after the steps. It replaces the last note. */
  showNote(text: string): void;
  showOutcome(outcome: RepairOutcome): void;
}

/** Runs `etcdscope repair` with these flags. Rejects as the command does, also after it has shown a failure. */
export type RunRepair = (flags: readonly string[], screen: RepairScreen, stop: AbortSignal) => Promise<void>;
