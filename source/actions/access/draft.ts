import { maskPassword } from '../../base/credentials/arguments.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { message } from '../../messages/message.js';
import type { Script } from '../../messages/script.js';
import { onExamined } from '../../messages/typed-command.js';
import type { AccessStep, LeasesStep } from '../plans/access-step.js';
import { type MaintenancePlan, type PlanResult, type RefusedPlan, refusePlan } from '../plans/plan.js';
import type { AccountReader, AuthState } from './accounts.js';
import type { CertificateLogins } from './certificate-logins.js';

/** The part of a plan that differs between the changes. */
export interface Draft
  extends Pick<MaintenancePlan, 'title' | 'found' | 'happens' | 'undo' | 'undoCommands'> {
  readonly kind: 'draft';
  readonly checks?: MaintenancePlan['checks'];
  readonly next?: Script;
  /** The arguments of the same change in etcdctl, without a password. Undefined if they cannot be typed. */
  readonly words: readonly string[] | undefined;
  /** The last step is the wanted change. */
  readonly steps: readonly (AccessStep | LeasesStep)[];
}

export type Drafted = Draft | Exclude<PlanResult, { kind: 'plan' }>;

export interface DraftContext {
  readonly client: EtcdClient;
  readonly signal: AbortSignal | undefined;
  nowMs(): number;
  /** The roots below which an API server may keep its objects. */
  readonly registryRoots: readonly string[];
  /** Receives the progress of a plan that needs many reads. */
  readonly onProgress?: (text: string) => void;
}

export interface AccountContext extends DraftContext, AuthState {
  readonly accounts: AccountReader;
  /** True if the change may lock out Kubernetes' API server. */
  readonly bypasses?: boolean;
  /** The way to set `bypasses`, where that is not the flag. */
  readonly bypassAdvice?: string;
  readCertificateLogins(): Promise<CertificateLogins>;
}

export const skipPlan = (reason: string): Drafted => ({ kind: 'needless', reason });

export const refuseMissing = (what: 'user' | 'role', name: string): RefusedPlan =>
  refusePlan(
    message`there is no ${what} ${safeText(maskPassword(name))}; ${onExamined(what, 'list')} shows all`,
  );

/**
 * @param words the arguments of a command of this program. Undefined if they cannot be typed
 * @param rights the rights that the change leaves, if the undo could overwrite a later change
 */
export const describeUndo = (
  action: string,
  words: readonly string[] | undefined,
  rights?: string,
): Pick<Draft, 'undo' | 'undoCommands'> => ({
  undo: `${action}.`,
  ...(words && {
    undoCommands: [onExamined(...words, ...(rights === undefined ? [] : [`--if-rights=${rights}`]))],
  }),
});
