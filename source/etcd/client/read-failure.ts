function kindOf(error: unknown): unknown {
  return error instanceof Error && 'kind' in error ? error.kind : undefined;
}

/** Returns true when a call failed because its revision is compacted. */
export function isCompacted(error: unknown): boolean {
  return kindOf(error) === 'compacted';
}

/** Returns true when one key was read from the write-ahead log, which does not show its state. */
export function isUnknownPast(error: unknown): boolean {
  return kindOf(error) === 'unknown-past';
}

/** Returns true when the revision is compacted, or does not exist yet on the member that responds now. */
export function isRevisionGone(error: unknown): boolean {
  const kind = kindOf(error);
  return kind === 'compacted' || kind === 'future-revision';
}

/**
 * Returns true when the server is too old for the call, or is a learner, which serves only single ranges.
 */
export function isUnimplemented(error: unknown): boolean {
  const kind = kindOf(error);
  return kind === 'unimplemented' || kind === 'learner';
}

/** Returns true when the response was larger than the client accepts. */
export function isTooLarge(error: unknown): boolean {
  return kindOf(error) === 'too-large';
}

/** Returns true when the server does not accept the request as it is, such as one with too many operations. */
export function isInvalidRequest(error: unknown): boolean {
  return kindOf(error) === 'invalid-argument';
}

/** Returns true when the database is above its quota. */
export function isNoSpace(error: unknown): boolean {
  return kindOf(error) === 'no-space';
}

/** For `catch`: rethrows every error, except when the user's roles do not allow the call. */
export function ignoreDenied(error: unknown): undefined {
  if (!isDenied(error)) {
    throw error;
  }
}

/** Returns true when the user's roles do not allow the call. */
export function isDenied(error: unknown): boolean {
  return kindOf(error) === 'permission-denied';
}

/** Returns true when the call had no login, or a wrong login. */
export function isUnauthenticated(error: unknown): boolean {
  return kindOf(error) === 'unauthenticated';
}
