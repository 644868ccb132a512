export type ActionId =
  | 'repair'
  | 'reclaim'
  | 'compact'
  | 'defragment'
  | 'disarm'
  | 'members'
  | 'recover'
  | 'rescue'
  | 'check-perf'
  | 'snapshot'
  | 'report';

export type ActionGroup = 'Space' | 'Recover' | 'Save and test';

/** A dialog plans an action of the list, or the undo of a change of this session. */
export type PlannedId = ActionId | 'undo';

export interface ActionItem {
  readonly id: ActionId;
  readonly group: ActionGroup;
  readonly name: string;
  /** The effect of the action, in one sentence that fits into a line of a narrow terminal. */
  readonly purpose: string;
  /** The commands of etcdscope that do the same. */
  readonly commands: readonly string[];
  /** True if the action changes the cluster, so that running it needs `:write`. */
  readonly isChange: boolean;
}

/**
 * First comes the action that a full cluster needs, because it saves a snapshot before history is gone. Its parts
 * follow, in the order in which it does them.
 */
export const actionItems: readonly ActionItem[] = [
  {
    id: 'reclaim',
    group: 'Space',
    name: 'Free space',
    purpose: 'save a snapshot, compact, defragment and disarm, as needed',
    commands: ['reclaim'],
    isChange: true,
  },
  {
    id: 'compact',
    group: 'Space',
    name: 'Compact',
    purpose: 'drop old history; its space becomes free inside the file',
    commands: ['compact'],
    isChange: true,
  },
  {
    id: 'defragment',
    group: 'Space',
    name: 'Defragment',
    purpose: 'return free space to the disk, one member at a time',
    commands: ['defrag'],
    isChange: true,
  },
  {
    id: 'disarm',
    group: 'Space',
    name: 'Disarm',
    purpose: 'clear an alarm once its cause is gone; writes work again',
    commands: ['disarm'],
    isChange: true,
  },
  {
    id: 'repair',
    group: 'Recover',
    name: 'Repair',
    purpose: 'fix the first problem that Triage finds on this host',
    commands: ['repair'],
    isChange: true,
  },
  {
    id: 'members',
    group: 'Recover',
    name: 'Members',
    purpose: 'replace, add, promote or remove a member; move the leader',
    commands: ['member', 'move-leader'],
    isChange: true,
  },
  {
    id: 'recover',
    group: 'Recover',
    name: 'Lost quorum',
    purpose: 'how to recover when most members are lost',
    commands: ['recover'],
    isChange: false,
  },
  {
    id: 'rescue',
    group: 'Recover',
    name: 'Rescue',
    purpose: "start a new one-member cluster from this host's data",
    commands: ['rescue'],
    isChange: true,
  },
  {
    id: 'snapshot',
    group: 'Save and test',
    name: 'Save a snapshot',
    purpose: 'back up all data to a new file on this host',
    commands: ['snapshot'],
    isChange: false,
  },
  {
    id: 'report',
    group: 'Save and test',
    name: 'Report',
    purpose: 'write a report for a support request, without secrets',
    commands: [],
    isChange: false,
  },
  {
    id: 'check-perf',
    group: 'Save and test',
    name: 'Load test',
    purpose: 'measure the speed of writes, and find the bottleneck',
    commands: ['check'],
    isChange: true,
  },
];

export const findActionIndex = (id: ActionId): number => actionItems.findIndex((item) => item.id === id);
