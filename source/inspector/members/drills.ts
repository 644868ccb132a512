export type DrillId = 'lose-leader' | 'lose-quorum' | 'cut-off' | 'fill-disk';

export interface Drill {
  readonly id: DrillId;
  readonly name: string;
  readonly description: string;
  readonly steps: number;
  /** True if it needs members that can outvote others. */
  readonly needsSeveral: boolean;
}

/** The smallest cluster that survives the loss of a member. */
export const drillMembersMin = 3;

export const drills: readonly Drill[] = [
  {
    id: 'lose-leader',
    name: 'Lose the leader',
    description: 'kill the leader, watch the others elect a new leader, and bring it back',
    steps: 2,
    needsSeveral: true,
  },
  {
    id: 'lose-quorum',
    name: 'Lose the quorum and come back',
    description: 'kill most members, see what still works, and start them again',
    steps: 3,
    needsSeveral: true,
  },
  {
    id: 'cut-off',
    name: 'Cut off a follower',
    description: 'cut the network of a follower, watch it lag, and let it catch up',
    steps: 2,
    needsSeveral: true,
  },
  {
    id: 'fill-disk',
    name: 'Fill the disk',
    description: 'write until etcd refuses writes (NOSPACE), and free the space again',
    steps: 2,
    needsSeveral: false,
  },
];
