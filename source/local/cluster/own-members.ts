/** Control over the members of a cluster that this program has started, and so may stop, kill and cut off. */

/** `ended`: the process has ended, although nobody asked for that. */
export type ProcessState = 'starting' | 'running' | 'paused' | 'stopping' | 'stopped' | 'killed' | 'ended';

export interface OwnMember {
  readonly name: string;
  readonly state: ProcessState;
  /** Names of the members to which its network is cut, in both directions. */
  readonly cutFrom: readonly string[];
}

/**
 * `stop` lets a member close its files, and `kill` is like a power cut. `pause` freezes the process: it keeps its
 * connections, and serves nothing.
 */
export type ProcessOrder = 'start' | 'stop' | 'restart' | 'kill' | 'pause' | 'resume';

export type Order =
  | { readonly type: ProcessOrder; readonly name: string }
  /** Cuts the network between two members in both directions, or joins it again. */
  | { readonly type: 'cut' | 'join'; readonly one: string; readonly other: string }
  /** Lets a member that runs alone accept other members. */
  | { readonly type: 'open-peer-port' }
  /** Starts a member that was added to the cluster, with an empty data directory. */
  | { readonly type: 'add'; readonly name: string; readonly peerPort: number }
  /** Adds and starts members until a temporary cluster has `count` voting members. */
  | { readonly type: 'grow'; readonly count: number }
  /** Ends a member that was removed from the cluster, and never starts it again. */
  | { readonly type: 'remove'; readonly name: string }
  /** Writes a few hundred small values through this member. */
  | { readonly type: 'write'; readonly through: string }
  /** Gives each member a small quota, and writes until the database is full. */
  | { readonly type: 'fill' }
  /** Undoes all other orders, except that added members stay. */
  | { readonly type: 'bring-back' };

export interface OwnMembers {
  /** True if the data is deleted at the end, so that drills may add members, fill it and drop its history. */
  readonly isTemporary: boolean;
  /** True if it can carry out `add`. */
  readonly canGrow?: boolean;
  list(): readonly OwnMember[];
  /** Calls back after each change of the list, until the signal is aborted. */
  follow(listener: () => void, signal: AbortSignal): void;
  /** Resolves when it is done: a member that starts serves by then. Rejects with a sentence. */
  carryOut(order: Order): Promise<void>;
}
