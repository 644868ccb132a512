import type { MemberState } from '../../../server/state.js';
import type { PackedIndex } from '../../../storage/mvcc/change-table.js';
import type { SalvageSource } from '../../open/salvage.js';
import type { SalvagedBackend } from '../backend.js';
import type { Choice } from '../bases.js';
import type { Examination } from '../examination.js';
import type { Tally } from './tally.js';

/** The input for building the state that is served. */
export interface Building {
  readonly examination: Examination;
  readonly choice: Choice;
  /** Empty. */
  readonly backend: SalvagedBackend;
  /** True if writes may have followed the last write that the files have. No key is proven then. */
  readonly isEndLost: boolean;
  readonly includesGuesses: boolean;
  openStores(index: PackedIndex): MemberState;
}

export interface Result {
  readonly state: MemberState;
  readonly tally: Tally;
  /** Besides the base and the WAL. */
  readonly sources: readonly SalvageSource[];
  readonly doubts: readonly string[];
  readonly hasLostAuth?: boolean;
}
