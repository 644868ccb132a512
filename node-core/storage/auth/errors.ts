import { ExpectedError } from '../../shared/expected-error.js';

/** Failures of etcd's auth store. rpc/errors.ts has their texts. */
export type AuthFailure =
  | 'root-user-missing'
  | 'root-role-missing'
  | 'user-exists'
  | 'user-empty'
  | 'user-not-found'
  | 'role-exists'
  | 'role-not-found'
  | 'role-empty'
  | 'login-failed'
  | 'too-many-logins'
  | 'password-not-wanted'
  | 'password-too-long'
  | 'name-too-long'
  | 'permission-not-given'
  | 'permission-denied'
  | 'role-not-granted'
  | 'permission-not-granted'
  | 'auth-not-enabled'
  | 'old-auth-revision'
  | 'invalid-token'
  | 'invalid-management'
  | 'verify-only-key';

export class AuthError extends ExpectedError {
  override readonly name = 'AuthError';
  readonly failure: AuthFailure;

  constructor(failure: AuthFailure) {
    super(`the request was refused: ${failure}`);
    this.failure = failure;
  }
}
