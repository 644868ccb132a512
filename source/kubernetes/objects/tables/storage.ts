import { isBeingDeleted } from '../../codec/deletion.js';
import { type KubeMap, listAt, mapAt, textAt, valueAt } from '../../codec/tree.js';
import { defineTable, nameOf, type ObjectTable } from './object-table.js';
import { ageOf, isSet } from './read-fields.js';

const accessModes: Readonly<Record<string, string>> = {
  ReadWriteOnce: 'RWO',
  ReadOnlyMany: 'ROX',
  ReadWriteMany: 'RWX',
  ReadWriteOncePod: 'RWOP',
};

/** Always in the same order: `RWO,ROX,RWX,RWOP`. */
function formatAccessModes(object: KubeMap, part: 'spec' | 'status'): string {
  const modes = listAt(object, part, 'accessModes');
  return Object.keys(accessModes)
    .flatMap((mode) => (modes.includes(mode) ? (accessModes[mode] ?? []) : []))
    .join(',');
}

/** An annotation from before the field existed still wins over it. */
export const storageClass = (object: KubeMap): string =>
  textAt(object, 'metadata', 'annotations', 'volume.beta.kubernetes.io/storage-class') ||
  textAt(object, 'spec', 'storageClassName');

/** Until a controller has seen a volume or a claim, no phase is stored. */
const volumePhase = (object: KubeMap): string =>
  isBeingDeleted(object) ? 'Terminating' : textAt(object, 'status', 'phase') || 'Pending';

const persistentVolumes = defineTable({
  columns:
    'Name, Capacity, Access Modes, Reclaim Policy, Status, Claim, StorageClass, VolumeAttributesClass, Reason, Age, +VolumeMode',
  reads: [
    'metadata.annotations',
    'spec.capacity',
    'spec.accessModes',
    'spec.persistentVolumeReclaimPolicy',
    'spec.claimRef',
    'spec.storageClassName',
    'spec.volumeAttributesClassName',
    'spec.volumeMode',
    'status',
  ],
  cells: (volume, nowMs) => {
    const claim = valueAt(volume, 'spec', 'claimRef');
    return [
      nameOf(volume),
      textAt(volume, 'spec', 'capacity', 'storage') || '0',
      formatAccessModes(volume, 'spec'),
      textAt(volume, 'spec', 'persistentVolumeReclaimPolicy'),
      volumePhase(volume),
      isSet(claim) ? `${textAt(claim, 'namespace')}/${textAt(claim, 'name')}` : '',
      storageClass(volume),
      textAt(volume, 'spec', 'volumeAttributesClassName') || '<unset>',
      textAt(volume, 'status', 'reason'),
      ageOf(volume, nowMs),
      textAt(volume, 'spec', 'volumeMode') || '<unset>',
    ];
  },
  isHealthy: (volume) => textAt(volume, 'status', 'phase') !== 'Failed',
});

const persistentVolumeClaims = defineTable({
  columns:
    'Name, Status, Volume, Capacity, Access Modes, StorageClass, VolumeAttributesClass, Age, +VolumeMode',
  reads: [
    'metadata.annotations',
    'spec.volumeName',
    'spec.storageClassName',
    'spec.volumeAttributesClassName',
    'spec.volumeMode',
    'status.phase',
    'status.capacity',
    'status.accessModes',
  ],
  cells: (claim, nowMs) => {
    const volume = textAt(claim, 'spec', 'volumeName');
    return [
      nameOf(claim),
      volumePhase(claim),
      volume,
      volume === '' ? '' : textAt(claim, 'status', 'capacity', 'storage') || '0',
      volume === '' ? '' : formatAccessModes(claim, 'status'),
      storageClass(claim),
      textAt(claim, 'spec', 'volumeAttributesClassName') || '<unset>',
      ageOf(claim, nowMs),
      textAt(claim, 'spec', 'volumeMode') || '<unset>',
    ];
  },
  isHealthy: (claim) => textAt(claim, 'status', 'phase') === 'Bound',
});

const defaultClassAnnotations = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
];

const storageClasses = defineTable({
  columns: 'Name, Provisioner, ReclaimPolicy, VolumeBindingMode, AllowVolumeExpansion, Age',
  reads: [
    'metadata.annotations',
    'provisioner',
    'reclaimPolicy',
    'volumeBindingMode',
    'allowVolumeExpansion',
  ],
  cells: (object, nowMs) => {
    const annotations = mapAt(object, 'metadata', 'annotations');
    const isDefault = defaultClassAnnotations.some((name) => annotations.get(name) === 'true');
    return [
      `${nameOf(object)}${isDefault ? ' (default)' : ''}`,
      textAt(object, 'provisioner'),
      textAt(object, 'reclaimPolicy') || 'Delete',
      textAt(object, 'volumeBindingMode') || 'Immediate',
      valueAt(object, 'allowVolumeExpansion') === true,
      ageOf(object, nowMs),
    ];
  },
});

const csiNodes = defineTable({
  columns: 'Name, Drivers:integer, Age',
  reads: ['spec.drivers.name'],
  cells: (object, nowMs) => [nameOf(object), listAt(object, 'spec', 'drivers').length, ageOf(object, nowMs)],
});

const csiDrivers = defineTable({
  columns:
    'Name, AttachRequired:boolean, PodInfoOnMount:boolean, StorageCapacity:boolean, TokenRequests, RequiresRepublish:boolean, Modes, Age',
  reads: ['spec'],
  cells: (object, nowMs) => {
    const tokenRequests = valueAt(object, 'spec', 'tokenRequests');
    const audiences = listAt(object, 'spec', 'tokenRequests').map((request) => textAt(request, 'audience'));
    return [
      nameOf(object),
      valueAt(object, 'spec', 'attachRequired') !== false,
      valueAt(object, 'spec', 'podInfoOnMount') === true,
      valueAt(object, 'spec', 'storageCapacity') === true,
      isSet(tokenRequests) ? audiences.join(',') : '<unset>',
      valueAt(object, 'spec', 'requiresRepublish') === true,
      listAt(object, 'spec', 'volumeLifecycleModes').map(String).join(',') || '<none>',
      ageOf(object, nowMs),
    ];
  },
});

export const storageTables: Readonly<Record<string, ObjectTable>> = {
  '/persistentvolumeclaims': persistentVolumeClaims,
  '/persistentvolumes': persistentVolumes,
  'storage.k8s.io/csidrivers': csiDrivers,
  'storage.k8s.io/csinodes': csiNodes,
  'storage.k8s.io/storageclasses': storageClasses,
  'storage.k8s.io/volumeattachments': defineTable({
    columns: 'Name, Attacher, PV, Node, Attached:boolean, Age',
    reads: ['spec', 'status'],
    cells: (object, nowMs) => [
      nameOf(object),
      textAt(object, 'spec', 'attacher'),
      textAt(object, 'spec', 'source', 'persistentVolumeName'),
      textAt(object, 'spec', 'nodeName'),
      valueAt(object, 'status', 'attached') === true,
      ageOf(object, nowMs),
    ],
    isHealthy: (object) =>
      !isSet(valueAt(object, 'status', 'attachError')) && !isSet(valueAt(object, 'status', 'detachError')),
  }),
  'storage.k8s.io/volumeattributesclasses': defineTable({
    columns: 'Name, DriverName, Age',
    reads: ['driverName'],
    cells: (object, nowMs) => [nameOf(object), textAt(object, 'driverName'), ageOf(object, nowMs)],
  }),
};
