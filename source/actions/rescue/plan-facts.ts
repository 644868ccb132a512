import type { CommandFlags } from '../../triage/etcd/typed-command.js';
import type { PlanCheck } from '../plans/plan.js';
import type { Situation } from './situation.js';

/** The input that the plans of `rescue` and `rejoin` share. Both replace the data of this host's member. */
export interface PlanFacts {
  readonly situation: Situation;
  /** The name under which the old data is kept. */
  readonly keptName: string;
  readonly diskChecks: readonly PlanCheck[];
  readonly isDryRun: boolean;
  /** The arguments that run the same command again. */
  readonly again: readonly string[];
  readonly commandFlags: CommandFlags;
}
