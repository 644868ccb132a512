import { type KubeMap, listAt, mapAt, textAt, valueAt } from '../../codec/tree.js';
import { defineTable, nameOf, type ObjectTable } from './object-table.js';
import { ageOf, findCondition, isConditionTrue } from './read-fields.js';

const rolePrefix = 'node-role.kubernetes.io/';

export const nodeTable: ObjectTable = defineTable({
  columns:
    'Name, Status, Roles, Age, Version, +Internal-IP, +External-IP, +OS-Image, +Kernel-Version, +Container-Runtime',
  reads: [
    'metadata.labels.node-role',
    'metadata.labels.kubernetes.io/role',
    'spec.unschedulable',
    'status.conditions.type',
    'status.conditions.status',
    'status.nodeInfo.kubeletVersion',
  ],
  wideReads: ['status.nodeInfo', 'status.addresses'],
  cells: (node, nowMs) => {
    const info = mapAt(node, 'status', 'nodeInfo');
    return [
      nameOf(node),
      nodeStatus(node),
      nodeRoles(node).join(',') || '<none>',
      ageOf(node, nowMs),
      textAt(info, 'kubeletVersion'),
      findAddress(node, 'InternalIP'),
      findAddress(node, 'ExternalIP'),
      textAt(info, 'osImage') || '<unknown>',
      textAt(info, 'kernelVersion') || '<unknown>',
      textAt(info, 'containerRuntimeVersion') || '<unknown>',
    ];
  },
  isHealthy: (node) =>
    isConditionTrue(node, 'Ready') &&
    !['MemoryPressure', 'DiskPressure', 'PIDPressure', 'NetworkUnavailable'].some((type) =>
      isConditionTrue(node, type),
    ),
});

function nodeStatus(node: KubeMap): string {
  const ready = findCondition(node, 'Ready');
  const status = ready === undefined ? 'Unknown' : isConditionTrue(node, 'Ready') ? 'Ready' : 'NotReady';
  return valueAt(node, 'spec', 'unschedulable') === true ? `${status},SchedulingDisabled` : status;
}

function nodeRoles(node: KubeMap): readonly string[] {
  const roles = new Set<string>();
  for (const [label, value] of mapAt(node, 'metadata', 'labels')) {
    const role = label.startsWith(rolePrefix)
      ? label.slice(rolePrefix.length)
      : label === 'kubernetes.io/role'
        ? value
        : '';
    if (typeof role === 'string' && role !== '') {
      roles.add(role);
    }
  }
  return [...roles].toSorted();
}

function findAddress(node: KubeMap, type: string): string {
  const found = listAt(node, 'status', 'addresses').find((address) => textAt(address, 'type') === type);
  return textAt(found, 'address') || '<none>';
}
