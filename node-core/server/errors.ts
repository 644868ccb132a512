import type { MembershipFailure } from '../formats/membership/member-change.js';
import { LostEntriesError } from '../raft/invariant.js';
import { errorMessage } from '../shared/error-message.js';
import { ExpectedError } from '../shared/expected-error.js';
import { describeReplacement } from '../storage/membership/replacement.js';

/** Failures of requests, named as in etcd's server. rpc/errors.ts has their texts for clients. */
export type RequestFailure =
  | 'key-not-found'
  | 'no-space'
  | 'request-too-large'
  | 'too-many-requests'
  | 'no-leader'
  | 'not-leader'
  | 'leader-changed'
  | 'timeout'
  | 'stopped'
  | 'corrupt'
  | 'bad-leader-transferee'
  | 'leader-transfer-timeout'
  | 'not-enough-started'
  | 'unhealthy'
  | 'learner-not-ready'
  | MembershipFailure;

export class RequestError extends ExpectedError {
  override readonly name = 'RequestError';
  readonly failure: RequestFailure;

  constructor(failure: RequestFailure) {
    super(`the request failed: ${failure}`);
    this.failure = failure;
  }
}

/**
 * The member cannot continue, because its disk refused data that must be durable. It stops instead of losing
 * data.
 */
export class MemberFailedError extends ExpectedError {
  override readonly name = 'MemberFailedError';
}

export function toMemberFailedError(cause: unknown): MemberFailedError {
  const reason =
    cause instanceof LostEntriesError
      ? `${cause.message}. Its data directory may be an old copy: use the newest one, or replace the member: ${describeReplacement(cause.memberId)}`
      : errorMessage(cause);
  return new MemberFailedError(`the member stopped to protect its data: ${reason}`, { cause });
}

/** The data directory cannot be used by a member of this cluster. The message is for the operator. */
export class DataDirectoryError extends ExpectedError {
  override readonly name = 'DataDirectoryError';
}

/** The others have removed this member. It must never run again with its data. */
export class MemberRemovedError extends ExpectedError {
  override readonly name = 'MemberRemovedError';

  constructor(memberId: bigint, dataDirectory: string) {
    super(
      `member ${memberId.toString(16)} was removed from its cluster: remove ${dataDirectory}, and run \`etcdctl member add\` with the --endpoints of another member to use this host again`,
    );
  }
}
