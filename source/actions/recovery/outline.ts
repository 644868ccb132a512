/** The types of a recovery guide. They are apart from `guide.ts`, which the inspector loads only on demand. */

import type { ProcedureStep } from '../../etcd/distributions/procedures/script.js';
import type { Text } from '../../messages/message.js';

/** The steps that bring the cluster back. The output calls alternative procedures "Way 1", "Way 2". */
export interface RecoveryProcedure {
  readonly title: string;
  readonly steps: readonly ProcedureStep[];
}

export interface RecoveryGuide {
  /** `unknown` when members respond but do not agree, or when none responds. */
  readonly quorum: 'held' | 'lost' | 'unknown';
  /** One sentence, such as `the quorum is lost: 1 of 3 voting members responds, 2 are needed`. */
  readonly title: string;
  /** Each member with its data, or the reason why it does not respond. */
  readonly members: readonly string[];
  /** The responding member with the newest data. Undefined when none responds. */
  readonly best: string | undefined;
  /** Advice to follow before a procedure that can lose data, one sentence each. Empty when nothing is lost. */
  readonly first: readonly Text[];
  /** At most one procedure, unless members hold different data. The operator then chooses between them. */
  readonly ways: readonly RecoveryProcedure[];
  /** True if a quorum works, but without the data that the cluster had. */
  readonly hasLostData?: true;
  /** How the distribution goes back to a backup. No fault calls for it, but `rescue` and `repair` refer to it. */
  readonly restore?: RecoveryProcedure | undefined;
}

/** A step and its place in the guide. */
export interface PlacedStep extends ProcedureStep {
  /** Such as `step 2`. */
  readonly name: string;
}

export const listRecoverySteps = ({ ways }: RecoveryGuide): readonly PlacedStep[] =>
  ways.flatMap(({ steps }, procedure) =>
    steps.map((step, at) => ({
      ...step,
      name: `${ways.length > 1 ? `way ${procedure + 1}, ` : ''}step ${at + 1}`,
    })),
  );

export const nameProcedure = (procedure: RecoveryProcedure, ways: readonly RecoveryProcedure[]): string =>
  `${ways.length > 1 ? `Way ${ways.indexOf(procedure) + 1} of ${ways.length}` : 'Then'}: ${procedure.title}`;
