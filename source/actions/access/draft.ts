import { maskPassword } from '../../base/text/mask-password.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { type CommandFlags, etcdscopeCommand } from '../../etcd/distributions/typed-command.js';
import type { AccessStep, LeasesStep } from '../plans/access-step.js';
import { type MaintenancePlan, type PlanResult, type RefusedPlan, refusePlan } from '../plans/plan.js';
import type { AccountReader, AuthState } from './accounts.js';

/** The part of a plan that differs between the changes. */
export interface Draft extends Pick<MaintenancePlan, 'title' | 'happens' | 'undo' | 'undoCommands'> {
  readonly kind: 'draft';
  readonly checks?: MaintenancePlan['checks'];
  readonly next?: readonly string[];
  /** The arguments of the same change in etcdctl, without a password. Undefined if they cannot be typed. */
  readonly words: readonly string[] | undefined;
  /** The last step is the wanted change. */
  readonly steps: readonly (AccessStep | LeasesStep)[];
}

export type Drafted = Draft | Exclude<PlanResult, { kind: 'plan' }>;

export interface DraftContext {
  readonly client: EtcdClient;
  readonly signal: AbortSignal | undefined;
  readonly commandFlags: CommandFlags;
  /** The roots below which an API server may keep its objects. */
  readonly registryRoots: readonly string[];
  /** Receives the progress of a plan that needs many reads. */
  readonly onProgress?: (text: string) => void;
}

export interface AccountContext extends DraftContext, AuthState {
  readonly accounts: AccountReader;
}

export const skipPlan = (reason: string): Drafted => ({ kind: 'needless', reason });

export const refuseMissing = (what: 'user' | 'role', name: string): RefusedPlan =>
  refusePlan(`there is no ${what} ${safeText(maskPassword(name))}; etcdscope ${what} list shows all`);

/** @param words the arguments of a command of this program. Undefined if they cannot be typed */
export const describeUndo = (
  action: string,
  words: readonly string[] | undefined,
): Pick<Draft, 'undo' | 'undoCommands'> => ({
  undo: `${action}.`,
  ...(words && { undoCommands: [etcdscopeCommand(...words)] }),
});
