import { formatForRoot } from '../../../messages/command-text.js';
import type { TypedCommand } from '../../../messages/typed-command.js';
import { shellCommand } from '../../../messages/typed-command.js';
import type { HostEffect } from './host-effect.js';
import { runsPrograms } from './host-effect.js';

/** The command is both printed and run, without a shell. Running it a second time must do no harm. */
export interface RemedyStep {
  /** Such as `Stop etcd`. */
  readonly text: string;
  readonly command: Extract<TypedCommand, { readonly program: 'host' | 'etcdscope' }>;
  /** The files that it changes or removes. Each is copied to the repair's directory first. */
  readonly changes?: readonly string[];
  /**
   * A file in the repair's directory that the command needs. `repair` writes it before the command runs, because the
   * text may hold secrets and so cannot be an argument.
   */
  readonly writes?: { readonly path: string; readonly text: string; readonly sameAs: TypedCommand };
  /** The effects that do not follow from `command` or from the field `etcd`. `listStepEffects` returns all effects. */
  readonly effects?: readonly HostEffect[];
  /** Its effect on this host's etcd, so that a failure can say that etcd is stopped. */
  readonly etcd?: 'stops' | 'starts';
  /** True if it starts an added member without data. The peers must prove that again just before the step. */
  readonly isFirstStart?: boolean;
  /** True for a restart that only speeds up what the kubelet does by itself. A resumed repair may not need it. */
  readonly isOnlyForSpeed?: boolean;
  /** True if the command can have no effect. `repair` repeats it until `until` has held for a moment. */
  readonly isRepeated?: boolean;
  /** Exit codes that are no failure, such as 1 of `pkill`. */
  readonly acceptedCodes?: readonly number[];
  /** The command is skipped if this holds. */
  readonly doneIf?: Condition;
  /** The repair waits for this, also after a skipped command. */
  readonly until?: Condition | undefined;
}

export type Condition =
  | { readonly kind: 'file-exists' | 'file-missing'; readonly path: string }
  /** No process holds the data of this host's member, or of the local member with the key `member`. */
  | { readonly kind: 'etcd-stopped'; readonly member?: string }
  /**
   * A process holds the data of this host's member. The member need not respond, because it may be waiting for a
   * quorum.
   */
  | { readonly kind: 'etcd-runs' }
  /** This host's member returns its status. It may be a learner. */
  | { readonly kind: 'member-responds' }
  /** This host's member serves a linearizable read. */
  | { readonly kind: 'member-serves' }
  /** The data directory belongs to another cluster or member than at the time of the plan. Ids are hexadecimal. */
  | { readonly kind: 'data-replaced'; readonly clusterId: string; readonly memberId: string }
  /** The server that admin.conf names, which may be a virtual address, accepts its certificate. */
  | { readonly kind: 'admin-accepted' }
  | { readonly kind: 'api-server-ready' };

export const listStepEffects = ({
  command,
  effects = [],
  etcd,
  doneIf,
}: RemedyStep): readonly [HostEffect, ...HostEffect[]] => [
  { kind: 'changes-host' },
  ...(command.program === 'host' ? runsPrograms(...command.words.slice(0, 1)) : []),
  ...(etcd === 'stops' ? [{ kind: 'restarts-member' } as const] : []),
  ...(etcd === 'starts' ? [{ kind: 'starts-member' } as const] : []),
  ...(doneIf?.kind === 'data-replaced' ? [{ kind: 'replaces-data' } as const] : []),
  ...effects,
];

/** An exit code that `repair` accepts must not end the operator's script. */
export function toCommand({ command, acceptedCodes }: RemedyStep): TypedCommand {
  const operation = command.program === 'host' ? command.operation : undefined;
  return acceptedCodes === undefined
    ? command
    : { ...shellCommand(formatForRoot(command), '|| true'), ...(operation && { operation }) };
}
