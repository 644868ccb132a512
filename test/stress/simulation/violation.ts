/** The rules that the simulation checks. Each has one checker. */
export type Rule =
  | 'election safety'
  | 'log matching'
  | 'leader completeness'
  | 'state machine safety'
  | 'durable before promised'
  | 'linearizability'
  | 'no acknowledged write lost'
  | 'watches'
  | 'permissions'
  | 'leases'
  | 'equal hashes'
  | 'recovery'
  | 'own assertions';

/** A rule was broken. */
export class Violation extends Error {
  override readonly name = 'Violation';
  readonly rule: Rule;

  constructor(rule: Rule, what: string, cause?: unknown) {
    super(what, { cause });
    this.rule = rule;
  }
}

/** Returns the violation that caused an error. Any other error means that the product refused to continue. */
export function toViolation(error: unknown): Violation {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause instanceof Violation) {
      return cause;
    }
  }
  return new Violation('own assertions', String(error), error);
}

export function require(holds: boolean, rule: Rule, what: () => string): asserts holds {
  if (!holds) {
    throw new Violation(rule, what());
  }
}
