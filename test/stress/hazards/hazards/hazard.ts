import type { Cell } from '../cell.js';
import type { Operation } from '../operations/operation.js';

/** A circumstance under which a command must do its work or refuse. It names no command. */
export interface Hazard {
  readonly name: string;
  /** The number of members, if one is not enough. */
  readonly size?: number;
  /** True if the effect must be there at the end, so that a refusal is a failure. */
  needsEffect?(operation: Operation): boolean;
  /** Without it, the hazard fits every operation. */
  fits?(operation: Operation): boolean;
  /** Runs on the empty cluster. */
  beforeKeys?(cell: Cell): Promise<unknown>;
  /** Runs before the operation's `prepare`. */
  afterKeys?(cell: Cell): Promise<unknown>;
  /** Runs after the operation's `prepare`, before the state is recorded. */
  arrange?(cell: Cell): Promise<unknown>;
  /** Replaces the plain run of the operation. */
  run?(cell: Cell): Promise<unknown>;
  /** Ends the hazard before the undo. */
  lift?(cell: Cell): Promise<unknown>;
}
