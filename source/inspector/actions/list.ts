export type ActionId =
  | 'reclaim'
  | 'compact'
  | 'defragment'
  | 'disarm'
  | 'members'
  | 'recover'
  | 'rescue'
  | 'check-perf'
  | 'report';

export interface ActionItem {
  readonly id: ActionId;
  readonly name: string;
  /** The effect of the action, in one sentence that fits into a line of a narrow terminal. */
  readonly purpose: string;
  /** The commands of etcdscope that do the same. */
  readonly commands: readonly string[];
  /** True if the action changes the cluster, so that it needs `--write`. */
  readonly isChange: boolean;
}

/**
 * The first action is the one that a full cluster needs, because it saves a snapshot before history is gone. Its
 * parts follow, in the order in which it does them.
 */
export const actionItems: readonly ActionItem[] = [
  {
    id: 'reclaim',
    name: 'Free space',
    purpose: 'a snapshot, then what is needed of the next three',
    commands: ['reclaim'],
    isChange: true,
  },
  {
    id: 'compact',
    name: 'Compact',
    purpose: 'drop old history; its space becomes free inside the file',
    commands: ['compact'],
    isChange: true,
  },
  {
    id: 'defragment',
    name: 'Defragment',
    purpose: 'give free space back to the disk, member after member',
    commands: ['defrag'],
    isChange: true,
  },
  {
    id: 'disarm',
    name: 'Disarm',
    purpose: 'clear an alarm once its cause is gone; writes work again',
    commands: ['disarm'],
    isChange: true,
  },
  {
    id: 'members',
    name: 'Members',
    purpose: 'replace, add, promote or remove one; move the leadership',
    commands: ['member', 'move-leader'],
    isChange: true,
  },
  {
    id: 'recover',
    name: 'Lost quorum',
    purpose: 'how to recover when most members are lost',
    commands: ['recover'],
    isChange: false,
  },
  {
    id: 'rescue',
    name: 'Rescue',
    purpose: "make this host's stopped member a new cluster of one",
    commands: ['rescue'],
    isChange: true,
  },
  {
    id: 'check-perf',
    name: 'Load test',
    purpose: 'is the cluster fast enough: disk, network or CPU',
    commands: ['check'],
    isChange: true,
  },
  {
    id: 'report',
    name: 'Report',
    purpose: 'a file with all that others need to help, without secrets',
    commands: [],
    isChange: false,
  },
];
