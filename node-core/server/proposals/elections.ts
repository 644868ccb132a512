import { noNode, type SoftState } from '../../raft/types.js';
import { formatId } from '../../storage/membership/member-id.js';
import type { Logger } from '../logger.js';

/**
 * Logs and counts the elections that a member sees. The messages are the same as etcd's, because people
 * search for them.
 */
export class Elections {
  readonly #id: string;
  readonly #logger: Logger;
  #last: SoftState = { leader: noNode, role: 'follower' };
  #leaderChanges = 0;

  constructor(memberId: bigint, logger: Logger) {
    this.#id = formatId(memberId);
    this.#logger = logger;
  }

  get leaderChanges(): number {
    return this.#leaderChanges;
  }

  record(state: SoftState, term: number): void {
    const before = this.#last;
    const log = (event: string) => this.#logger('info', `${event} at term ${term}`, { logger: 'raft' });
    this.#last = state;
    if (state.role !== before.role) {
      log(`${this.#id} became ${state.role}`);
    }
    if (state.leader !== before.leader) {
      this.#leaderChanges += state.leader === noNode ? 0 : 1;
      log(`raft.node: ${this.#id} ${describeChange(before.leader, state.leader)}`);
    }
  }
}

function describeChange(from: bigint, to: bigint): string {
  if (to === noNode) {
    return `lost leader ${formatId(from)}`;
  }
  return from === noNode
    ? `elected leader ${formatId(to)}`
    : `changed leader from ${formatId(from)} to ${formatId(to)}`;
}
