import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { RemedyStep } from '../../../etcd/distributions/steps/remedy-step.js';
import type { TypedCommand } from '../../../messages/typed-command.js';
import type { Advice, Steps } from '../../result/finding.js';

/** The correction of a start cause, without the start that follows it. It has commands only if they are certainly right. */
export interface CauseAdvice extends Advice {
  /** Set by `correctBy` if `repair` may run the commands. */
  readonly steps?: readonly RemedyStep[];
  /** Set if the correction also starts the member. */
  readonly isLastStep?: true;
  /** Moves the other manifests of etcd's pod out of the kubelet's directory. */
  readonly copyMoves?: readonly TypedCommand[];
}

/** Returns the fields of a correction that `repair` can run. The advice then prints the same commands. */
export const correctBy = (steps: readonly RemedyStep[]) => ({
  steps,
  commands: steps.map(({ command }) => command),
});

export type Adviser<Details> =
  Steps | ((details: Details, etcd: HostEtcd | undefined) => Steps | CauseAdvice);

/** The correction for each kind of details. */
export type CorrectionTable<Details extends { readonly kind: string }> = {
  readonly [Kind in Details['kind']]: Adviser<Details & { readonly kind: Kind }>;
};
