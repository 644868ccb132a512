import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** The kinds of failure that callers treat differently. */
export type EtcdErrorKind =
  | 'unreachable'
  | 'timeout'
  | 'cancelled'
  | 'tls'
  | 'not-etcd'
  | 'unauthenticated'
  | 'permission-denied'
  | 'no-leader'
  | 'no-space'
  | 'compacted'
  | 'future-revision'
  | 'too-large'
  | 'not-found'
  | 'unimplemented'
  | 'invalid-argument'
  | 'failed-precondition'
  /** Only a learner was reached: it serves serializable ranges, its status and snapshots. */
  | 'learner'
  /** The member belongs to another cluster than the one that this client talks to. */
  | 'other-cluster'
  /** The endpoints belong to several clusters, and it is not known which one is meant. */
  | 'two-clusters'
  /** No connection was made, because the password must not go there. */
  | 'withheld'
  /** No connection was made, because the URL has no TLS, and this client may not go there without it. */
  | 'unencrypted'
  | 'internal';

/** A range of keys that a role of the user allows. */
export interface Grant {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  /** The prefix that the range covers exactly, empty for all keys. undefined for any other range. */
  readonly prefix: Uint8Array | undefined;
  readonly mayRead: boolean;
  readonly mayWrite: boolean;
}

/** The rights of a user who may not use all keys. */
export interface Limits {
  readonly grants: readonly Grant[];
  /** The grants as one sentence. */
  readonly inWords: string;
}

/** `message` is one sentence: what failed, where, and what to do next. It never holds a secret. */
export class EtcdError extends ExpectedError {
  override readonly name = 'EtcdError';
  readonly kind: EtcdErrorKind;
  readonly endpoint: string | undefined;
  /** etcd's own text, such as `etcdserver: no leader`. */
  readonly detail: string;
  /** The keys that the user may use, when they are known for a `permission-denied` error. */
  readonly grants: readonly Grant[] | undefined;

  constructor(
    kind: EtcdErrorKind,
    message: string,
    detail: string,
    endpoint?: string,
    grants?: readonly Grant[],
  ) {
    super(message);
    this.kind = kind;
    this.detail = detail;
    this.endpoint = endpoint;
    this.grants = grants;
  }
}

/** A write that was sent, and that etcd may have applied in spite of the error. */
export class UnknownOutcomeError extends EtcdError {}

/** A handshake that fails because this client has no CA file or no certificate. It shows no fault of the member. */
export class MissingTlsFileError extends EtcdError {}

/** True if the same request may succeed a moment later. */
export const isTransient = ({ kind }: EtcdError): boolean =>
  ['unreachable', 'timeout', 'no-leader'].includes(kind);

/** True if the member runs, and has refused the login or its rights. */
export const isAccessRefusal = ({ kind }: EtcdError): boolean =>
  kind === 'unauthenticated' || kind === 'permission-denied';

/** True if the member runs, but cannot take a request to a quorum. A login is such a request. */
export const isQuorumRefusal = ({ kind }: EtcdError): boolean => kind === 'learner' || kind === 'no-leader';
