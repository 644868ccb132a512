import type { Clock } from '../../ports/clock.js';
import type { Backend } from '../backend/types.js';
import type { KeyIndex } from './key-index.js';

/** The parts of the store that background work uses, one slice at a time. */
export interface BackgroundScope {
  readonly backend: Backend;
  readonly index: KeyIndex;
  readonly clock: Clock;
  readonly isClosed: () => boolean;
}
