/** The user that makes a request. Log entries contain it. */
export interface Caller {
  readonly username: string;
  /** The auth revision at the login. 0 without a login. */
  readonly authRevision: number;
}

/** A request without a login. It is allowed while authentication is disabled. */
export const anonymous: Caller = { username: '', authRevision: 0 };

/** The parts of a call that identify its user. */
export interface Credentials {
  /** Returns the first value of a metadata field. @param name in lower case */
  metadata(name: string): string | undefined;
  /** The subject's common name in the client certificate, perhaps empty. Undefined unless the server has verified one. */
  commonName(): string | undefined;
}

/** The credentials of calls without any, such as the server's own. */
export const noCredentials: Credentials = { metadata: () => undefined, commonName: () => undefined };

/** Creates and checks login tokens. */
export interface TokenProvider {
  /**
   * Returns the random part of a new token, which may be empty. It is drawn first, because the login's log
   * entry contains it.
   */
  drawPrefix(): string;
  /** Creates a token for a user who has logged in. @param index index of the login's log entry */
  assign(caller: Caller, prefix: string, index: number): string;
  /**
   * Returns the user of a token, or undefined if the token is invalid.
   * @param authRevision the store's current revision
   */
  find(token: string, authRevision: number): Caller | undefined;
  /** Returns the index of the log entry that creates a token, for tokens that only exist once it is applied. */
  loginIndexOf?(token: string): number;
  /** Ends the tokens of a user, if tokens of this type can be ended. */
  forgetUser(username: string): void;
  /** Ends all tokens, if tokens of this type can be ended. */
  forgetAll(): void;
}
