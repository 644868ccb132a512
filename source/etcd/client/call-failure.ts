import { status as grpcStatus, type ServiceError, type StatusObject } from '@grpc/grpc-js';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { debugLog } from '../../base/debug/debug-log.js';
import { type CallPolicy, localReadPolicy } from './call-policy.js';
import { EtcdError, type EtcdErrorKind, UnknownOutcomeError } from './errors.js';
import { sanitizeText } from './sanitize-text.js';

/** The way in which a failed call may be retried. */
export type Remedy =
  /** Not at all: the response is final. */
  | 'none'
  /** At the same member after a new login: etcd refused the call before it did anything. */
  | 'renew-token'
  /** At another member: this one certainly did nothing. */
  | 'elsewhere'
  /** At another member, but only an idempotent call: this one may have carried it out. */
  | 'elsewhere-if-idempotent';

/** A failed attempt at one endpoint. */
export interface CallFailure {
  readonly error: EtcdError;
  readonly remedy: Remedy;
}

interface Rule {
  readonly kind: EtcdErrorKind;
  readonly remedy: Remedy;
  /** Follows `PUT at ENDPOINT `. */
  readonly text: string;
}

const wrongPasswordText = 'etcdserver: authentication failed, invalid user ID or password';
const lostPasswordHint = 'For a lost root password, see docs/reference/keys.md.';

/** Rules by etcd's own error text, which is part of its interface (etcd: api/v3rpc/rpctypes/error.go). */
const rulesByText: ReadonlyMap<string, Rule> = new Map([
  ['etcdserver: invalid auth token', renewTokenRule('was refused: the login expired, log in again.')],
  [
    'etcdserver: revision of auth store is old',
    renewTokenRule('was refused: users or roles just changed, retry.'),
  ],
  [
    'etcdserver: user name is empty',
    renewTokenRule(
      `was refused: the cluster requires a login, give --user NAME and type the password, or add --password-file FILE. ${lostPasswordHint}`,
    ),
  ],
  [
    wrongPasswordText,
    noRetryRule(
      'unauthenticated',
      `was refused: user name or password is wrong, check --user. ${lostPasswordHint}`,
    ),
  ],
  [
    'etcdserver: permission denied',
    noRetryRule('permission-denied', "was refused: the user's roles do not allow it."),
  ],
  [
    'etcdserver: no leader',
    retryElsewhereRule(
      'no-leader',
      'failed: the member sees no leader, check the other members and the quorum.',
    ),
  ],
  ['etcdserver: leader changed', retryIfIdempotentRule('no-leader', 'was interrupted: the leader changed.')],
  [
    'etcdserver: not leader',
    noRetryRule('failed-precondition', 'was refused: only the leader does this, send the request there.'),
  ],
  [
    'etcdserver: rpc not supported for learner',
    retryElsewhereRule('learner', 'was refused: the member is a learner, use a voting member.'),
  ],
  [
    'etcdserver: not capable',
    noRetryRule('unimplemented', 'was refused: the cluster version does not support it yet.'),
  ],
  [
    'etcdserver: server stopped',
    retryIfIdempotentRule('unreachable', 'was interrupted: the member is shutting down.'),
  ],
  [
    'etcdserver: request timed out',
    retryIfIdempotentRule(
      'timeout',
      'got no response from the quorum in time: check the members and their disks.',
    ),
  ],
  [
    'etcdserver: request timed out, possibly due to previous leader failure',
    retryIfIdempotentRule('no-leader', 'got no response: the leader failed.'),
  ],
  [
    'etcdserver: request timed out, possibly due to connection lost',
    retryIfIdempotentRule(
      'timeout',
      'got no response: the member lost its connection to the others, check the network between them.',
    ),
  ],
  [
    'etcdserver: request timed out, waiting for the applied index took too long',
    retryIfIdempotentRule('timeout', 'got no response: the member is far behind, check its disk.'),
  ],
  [
    'etcdserver: too many requests',
    retryElsewhereRule(
      'timeout',
      'was refused: the member is overloaded (too many requests), wait and check its disk.',
    ),
  ],
  [
    'etcdserver: mvcc: database space exceeded',
    noRetryRule('no-space', 'found the database full (NOSPACE): compact, defragment, then disarm the alarm.'),
  ],
  [
    'etcdserver: mvcc: required revision has been compacted',
    noRetryRule('compacted', 'was refused: that revision has been compacted, use a newer one.'),
  ],
  [
    'etcdserver: mvcc: required revision is a future revision',
    noRetryRule('future-revision', 'was refused: that revision does not exist yet, use an older one.'),
  ],
  [
    'etcdserver: request is too large',
    noRetryRule(
      'too-large',
      "was refused: the request is larger than the server's limit (1.5 MiB unless changed), make it smaller.",
    ),
  ],
  [
    'etcdserver: corrupt cluster',
    noRetryRule(
      'internal',
      'was refused: the cluster has the CORRUPT alarm, compare the members before anything else.',
    ),
  ],
]);

/** Before 3.6, snapshots, hashes and defragmentations fail with the auth store's own errors (etcd: auth/store.go). */
const rawAuthTexts: ReadonlyMap<string, string> = new Map([
  ['auth: user name is empty', 'etcdserver: user name is empty'],
  ['auth: user not found', 'etcdserver: user name not found'],
  ['auth: permission denied', 'etcdserver: permission denied'],
  ['auth: invalid auth token', 'etcdserver: invalid auth token'],
]);

function noRetryRule(kind: EtcdErrorKind, text: string): Rule {
  return { kind, remedy: 'none', text };
}
function retryElsewhereRule(kind: EtcdErrorKind, text: string): Rule {
  return { kind, remedy: 'elsewhere', text };
}
function retryIfIdempotentRule(kind: EtcdErrorKind, text: string): Rule {
  return { kind, remedy: 'elsewhere-if-idempotent', text };
}
/** True if a member has refused a read because its token is missing or invalid. */
export const isLoginWanted = (error: unknown, endpoint: string): boolean =>
  isServiceError(error) &&
  classifyCallFailure(error, localReadPolicy('status'), endpoint).remedy === 'renew-token';

function renewTokenRule(text: string): Rule {
  return { kind: 'unauthenticated', remedy: 'renew-token', text };
}

/** Warns about a change that was sent but got no response. Empty for an idempotent call. */
export function describeUncertainty(policy: CallPolicy): string {
  return policy.isIdempotent ? '' : '; it may or may not have been done, so check before you retry';
}

export function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && 'code' in error && 'details' in error && typeof error.details === 'string';
}

/** An error inside this client, such as a response that cannot be decoded. */
export function internalError(error: unknown, policy: CallPolicy, endpoint: string): EtcdError {
  debugLog?.error('error', error);
  const detail = errorMessage(error);
  const message = `${policy.verb} at ${endpoint} failed inside the client: ${sanitizeText(detail)}.`;
  return new EtcdError('internal', message, detail, endpoint);
}

/** A compaction frees nothing if live keys fill the quota. */
const refusedDeletionRule = noRetryRule(
  'no-space',
  'found the database full (NOSPACE): use etcdctl del on this cluster, because a full etcd before 3.4.20 and 3.5.7 fails this transaction.',
);

/** Classifies an error that grpc-js reports for a call to `endpoint`. */
export function classifyCallFailure(
  failure: ServiceError | StatusObject,
  policy: CallPolicy,
  endpoint: string,
): CallFailure {
  const detail = failure.details;
  const text = rawAuthTexts.get(detail) ?? detail;
  const usual = rulesByText.get(text) ?? findRuleByCode(failure.code, text, policy);
  const rule = usual.kind === 'no-space' && policy.onlyDeletes === true ? refusedDeletionRule : usual;
  // etcd applies the write that crosses the quota, and returns NOSPACE for it all the same.
  const isUncertain =
    !policy.isIdempotent && (rule.remedy === 'elsewhere-if-idempotent' || rule.kind === 'no-space');
  const uncertainty =
    rule.kind === 'no-space'
      ? '; it may have been applied, so check before you retry'
      : describeUncertainty(policy);
  const message = `${policy.verb} at ${endpoint} ${isUncertain ? rule.text.replace(/\.$/u, `${uncertainty}.`) : rule.text}`;
  const error = new (isUncertain ? UnknownOutcomeError : EtcdError)(rule.kind, message, detail, endpoint);
  return { error, remedy: rule.remedy };
}

/**
 * Classifies a reason that etcd gives inside a response: its own text, sometimes inside Go's text for a gRPC
 * error.
 */
export function classifyRefusal(reason: string, policy: CallPolicy, endpoint: string): CallFailure {
  const detail = reason.replace(/^rpc error: code = \w+ desc = /u, '');
  const rule =
    rulesByText.get(detail) ?? noRetryRule('invalid-argument', `was refused: ${sanitizeText(detail)}.`);
  const message = `${policy.verb} at ${endpoint} ${rule.text}`;
  return { error: new EtcdError(rule.kind, message, detail, endpoint), remedy: rule.remedy };
}

function findRuleByCode(code: grpcStatus, detail: string, policy: CallPolicy): Rule {
  const said = sanitizeText(detail);
  // etcd looks up the caller before a request that needs the role root (etcd: IsAdminPermitted).
  if (detail === 'etcdserver: user name not found' && policy.namesUser !== true) {
    return noRetryRule(
      'permission-denied',
      `was refused: etcd does not know this user, give --user NAME. ${lostPasswordHint}`,
    );
  }
  switch (code) {
    case grpcStatus.CANCELLED:
      return retryIfIdempotentRule('cancelled', `was cancelled by the server (${said}).`);
    case grpcStatus.DEADLINE_EXCEEDED:
      return retryIfIdempotentRule(
        'timeout',
        'timed out: raise --command-timeout, and check the load of the member.',
      );
    case grpcStatus.UNAVAILABLE:
      return detail.startsWith('etcdserver: ')
        ? noRetryRule('failed-precondition', `was refused: ${said}.`)
        : retryIfIdempotentRule('unreachable', `was interrupted: the connection broke (${said}).`);
    case grpcStatus.UNIMPLEMENTED:
      return policy.inEveryEtcd === true || detail.startsWith('Received HTTP status code')
        ? noRetryRule('not-etcd', 'found a server that is not etcd: check the port.')
        : noRetryRule('unimplemented', 'is not supported by this server: its version is too old.');
    case grpcStatus.UNAUTHENTICATED:
      return noRetryRule('unauthenticated', `was refused: ${said}.`);
    case grpcStatus.PERMISSION_DENIED:
      return noRetryRule('permission-denied', `was refused: ${said}.`);
    case grpcStatus.NOT_FOUND:
      return noRetryRule('not-found', `failed: ${said}.`);
    case grpcStatus.INVALID_ARGUMENT:
    case grpcStatus.OUT_OF_RANGE:
      return noRetryRule('invalid-argument', `was refused: ${said}.`);
    case grpcStatus.FAILED_PRECONDITION:
    case grpcStatus.ALREADY_EXISTS:
      return noRetryRule('failed-precondition', `was refused: ${said}.`);
    case grpcStatus.RESOURCE_EXHAUSTED:
      return findResourceRule(detail, said);
    default:
      return noRetryRule('internal', `failed: ${said}.`);
  }
}

function findResourceRule(detail: string, said: string): Rule {
  const sizes = /message larger than max \((\d+) vs\.? (\d+)\)/iu.exec(detail);
  if (sizes === null) {
    return noRetryRule('internal', `was refused: ${said}.`);
  }
  const [, size, limit] = sizes.map((bytes) => `${(Number(bytes) / 1e6).toFixed(1)} MB`);
  if (detail.startsWith('trying to send')) {
    return noRetryRule(
      'too-large',
      `was not sent: the request has ${size}, and --max-request-bytes allows ${limit}.`,
    );
  }
  // Go's server begins its text with "grpc: ". Otherwise the response was larger than this client's own limit.
  return detail.startsWith('grpc: ')
    ? noRetryRule(
        'too-large',
        `was refused: the request has ${size}, and the member accepts ${limit} at most (its --max-request-bytes); write less at once.`,
      )
    : noRetryRule(
        'too-large',
        `failed: the response has ${size}, and etcdscope accepts ${limit} at most; read less at once.`,
      );
}

/** Names an empty password file as the reason why etcd has refused the password. */
export function blameEmptyFile(failure: CallFailure, emptyFile: string | undefined): CallFailure {
  const { kind, detail, endpoint } = failure.error;
  if (emptyFile === undefined || (rawAuthTexts.get(detail) ?? detail) !== wrongPasswordText) {
    return failure;
  }
  const message = `The login was refused, because the password file ${emptyFile} is empty or begins with an empty line: write the password on its first line.`;
  return { ...failure, error: new EtcdError(kind, message, detail, endpoint) };
}
