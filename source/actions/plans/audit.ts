import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { hexId } from '../../base/text/quantities.js';
import type { AccessAction } from './access-step.js';
import type { PlanStep, RequestAction } from './plan.js';

/** The user and the process that act, as the operating system knows them. */
export interface Actor {
  readonly user: string;
  /** The user who ran sudo. Undefined without sudo. */
  readonly sudoUser: string | undefined;
  readonly host: string;
  readonly processId: number;
}

/**
 * One action on a cluster and its outcome. It never holds a secret: no value, no password, no private key. It
 * does hold the names of written keys, because a log of changes is useless without them.
 */
export interface AuditEntry {
  readonly atMs: number;
  readonly action:
    | 'confirm'
    | 'batch'
    | 'restore-keys'
    | AccessAction
    | RequestAction
    | PlanStep['kind']
    | 'put'
    | 'delete'
    | `etcd${'ctl' | 'utl'} ${string}`;
  readonly context: string;
  readonly clusterId: bigint;
  readonly member: string | undefined;
  readonly endpoint: string | undefined;
  /** `unknown`: the request failed, and may have been applied all the same. */
  readonly outcome: 'confirmed' | 'done' | 'failed' | 'unknown';
  /** The request and its result, as numbers and short texts. */
  readonly details: Readonly<Record<string, string | number>>;
}

/** `append` resolves when the line is durable, and rejects with an `AuditError`. */
export interface AuditLog {
  readonly path: string;
  append(line: string): Promise<void>;
}

/** The audit log cannot be written. `message` says where it is and what to do. */
export class AuditError extends ExpectedError {
  override readonly name = 'AuditError';
}

/** One line of JSON, without its line end. */
export function auditLine(actor: Actor, entry: AuditEntry): string {
  return JSON.stringify({
    time: new Date(entry.atMs).toISOString(),
    user: actor.user,
    ...(actor.sudoUser === undefined ? {} : { sudo_user: actor.sudoUser }),
    host: actor.host,
    pid: actor.processId,
    context: entry.context,
    cluster: hexId(entry.clusterId),
    action: entry.action,
    ...(entry.member === undefined ? {} : { member: entry.member }),
    ...(entry.endpoint === undefined ? {} : { endpoint: entry.endpoint }),
    outcome: entry.outcome,
    ...entry.details,
  });
}
