/** The protocol, or the contract between it and its driver, was violated. Continuing could lose data. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/** The leader counts on entries that this member has acknowledged, and its log no longer has them. */
export class LostEntriesError extends InvariantError {
  readonly memberId: bigint;

  constructor(memberId: bigint, lastIndex: number, acknowledged: number) {
    super(`its log ends at entry ${lastIndex}, but it has acknowledged entry ${acknowledged} before`);
    this.memberId = memberId;
  }
}

/**
 * Stops the member when a rule is broken, in production too. `rule` says what must hold, `values` what was
 * found.
 * @throws InvariantError
 */
export function invariant(
  holds: boolean,
  rule: string,
  values: Readonly<Record<string, unknown>> = {},
): asserts holds {
  if (!holds) {
    throw new InvariantError(`${rule} (${describe(values)})`);
  }
}

function describe(values: Readonly<Record<string, unknown>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(', ');
}
