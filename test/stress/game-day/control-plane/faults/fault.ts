import type { Master } from '../master.js';
import type { Plan } from '../plan.js';

export interface Stage {
  readonly master: Master;
  readonly plan: Plan;
}

export interface ControlPlaneFault {
  readonly name: string;
  /** True if the probe must fail. Otherwise the game itself is wrong. */
  readonly isOutage: boolean;
  /** Begins on a sound control plane, and waits for the sign that proves its state. */
  cause(stage: Stage): Promise<Trouble>;
}

/** The truth about a fault. */
export interface Trouble {
  /** Its finding has one of these codes. */
  readonly codes: readonly string[];
  /** The finding has each of these somewhere. */
  readonly names: readonly string[];
  /** For a fault that a running API server hides: makes it show. Triage must find it before and after. */
  surface?(): Promise<void>;
  /** True if the printed commands alone must make the probe pass. */
  readonly hasRemedyCommand?: boolean;
  /** Makes the control plane sound again, whatever the printed commands have done. */
  undo(): Promise<void>;
}
