import { isBeingDeleted } from '../../codec/deletion.js';
import { type KubeMap, type KubeTree, listAt, mapAt, textAt, valueAt } from '../../codec/tree.js';
import { type Cell, defineTable, nameOf, type ObjectTable } from './object-table.js';
import { ageOf, ageSince, findCondition, isConditionTrue, isSet, joinSome, numberAt } from './read-fields.js';
import { formatSelector } from './selector-text.js';

const resourceQuotas = defineTable({
  columns: 'Name, Request, Limit, Age',
  reads: ['status'],
  cells: (quota, nowMs) => {
    const used = mapAt(quota, 'status', 'used');
    const all = [...mapAt(quota, 'status', 'hard')]
      .toSorted(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, hard]) => `${name}: ${String(used.get(name) ?? '0')}/${String(hard)}`);
    const isLimit = (text: string): boolean => text.startsWith('limits.');
    return [
      nameOf(quota),
      all.filter((text) => !isLimit(text)).join(', '),
      all.filter(isLimit).join(', '),
      ageOf(quota, nowMs),
    ];
  },
});

const apiServices = defineTable({
  columns: 'Name, Service, Available, Age',
  reads: ['spec.service', 'status.conditions'],
  cells: (object, nowMs) => {
    const service = valueAt(object, 'spec', 'service');
    const available = findCondition(object, 'Available');
    const status = textAt(available, 'status') || 'Unknown';
    const reason = status === 'True' ? '' : textAt(available, 'reason');
    return [
      nameOf(object),
      isSet(service) ? `${textAt(service, 'namespace')}/${textAt(service, 'name')}` : 'Local',
      reason === '' ? status : `${status} (${reason})`,
      ageOf(object, nowMs),
    ];
  },
  isHealthy: (object) => isConditionTrue(object, 'Available'),
});

const webhookConfigurations = defineTable({
  columns: 'Name, Webhooks:integer, Age',
  reads: ['webhooks.name'],
  cells: (object, nowMs) => [nameOf(object), listAt(object, 'webhooks').length, ageOf(object, nowMs)],
});

const admissionPolicies = (column: string, field: string): ObjectTable =>
  defineTable({
    columns: `Name, ${column}:integer, ParamKind, Age`,
    reads: ['spec'],
    cells: (object, nowMs) => {
      const kind = valueAt(object, 'spec', 'paramKind');
      return [
        nameOf(object),
        listAt(object, 'spec', field).length,
        isSet(kind) ? `${textAt(kind, 'apiVersion')}/${textAt(kind, 'kind')}` : '<unset>',
        ageOf(object, nowMs),
      ];
    },
  });

const admissionPolicyBindings = defineTable({
  columns: 'Name, PolicyName, ParamRef, Age',
  reads: ['spec'],
  cells: (object, nowMs) => [
    nameOf(object),
    textAt(object, 'spec', 'policyName'),
    formatParameters(valueAt(object, 'spec', 'paramRef')),
    ageOf(object, nowMs),
  ],
});

function formatParameters(reference: KubeTree | undefined): string {
  const name = textAt(reference, 'name');
  return name === ''
    ? formatSelector(valueAt(reference, 'selector')) || '<unset>'
    : `${textAt(reference, 'namespace') || '*'}/${name}`;
}

const flowSchemas = defineTable({
  columns: 'Name, PriorityLevel, MatchingPrecedence, DistinguisherMethod, Age, MissingPL',
  reads: [
    'spec.priorityLevelConfiguration',
    'spec.matchingPrecedence',
    'spec.distinguisherMethod',
    'status.conditions',
  ],
  cells: (object, nowMs) => [
    nameOf(object),
    textAt(object, 'spec', 'priorityLevelConfiguration', 'name'),
    numberAt(object, 'spec', 'matchingPrecedence'),
    textAt(object, 'spec', 'distinguisherMethod', 'type') || '<none>',
    ageOf(object, nowMs),
    textAt(findCondition(object, 'Dangling'), 'status') || '?',
  ],
  isHealthy: (object) => !isConditionTrue(object, 'Dangling'),
});

const priorityLevels = defineTable({
  columns: 'Name, Type, NominalConcurrencyShares, Queues, HandSize, QueueLengthLimit, Age',
  reads: ['spec'],
  cells: (object, nowMs) => {
    const limited = valueAt(object, 'spec', 'limited');
    const queuing = valueAt(limited, 'limitResponse', 'queuing');
    const show = (from: KubeTree | undefined, name: string): Cell =>
      isSet(from) ? numberAt(from, name) : '<none>';
    return [
      nameOf(object),
      textAt(object, 'spec', 'type'),
      show(limited, 'nominalConcurrencyShares'),
      ...['queues', 'handSize', 'queueLengthLimit'].map((name) => show(queuing, name)),
      ageOf(object, nowMs),
    ];
  },
});

const resourceClaims = defineTable({
  columns: 'Name, State, Age',
  reads: ['status.allocation', 'status.reservedFor.name'],
  cells: (claim, nowMs) => [nameOf(claim), claimState(claim), ageOf(claim, nowMs)],
});

function claimState(claim: KubeMap): string {
  const isAllocated = isSet(valueAt(claim, 'status', 'allocation'));
  const isDeleted = isBeingDeleted(claim);
  return [
    ...(isDeleted ? ['deleted'] : []),
    ...(isAllocated ? ['allocated'] : isDeleted ? [] : ['pending']),
    ...(isAllocated && listAt(claim, 'status', 'reservedFor').length > 0 ? ['reserved'] : []),
  ].join(',');
}

/** Kinds for which the API server has no columns of its own: they show when an object was created. */
const createdTable = defineTable({
  columns: 'Name, Created At:date',
  reads: [],
  cells: (object) => [nameOf(object), textAt(object, 'metadata', 'creationTimestamp')],
});

export const controlTables: Readonly<Record<string, ObjectTable>> = {
  '/limitranges': createdTable,
  '/namespaces': defineTable({
    columns: 'Name, Status, Age',
    reads: ['status.phase'],
    cells: (object, nowMs) => [nameOf(object), textAt(object, 'status', 'phase'), ageOf(object, nowMs)],
  }),
  '/resourcequotas': resourceQuotas,
  'admissionregistration.k8s.io/mutatingadmissionpolicies': admissionPolicies('Mutations', 'mutations'),
  'admissionregistration.k8s.io/mutatingadmissionpolicybindings': admissionPolicyBindings,
  'admissionregistration.k8s.io/mutatingwebhookconfigurations': webhookConfigurations,
  'admissionregistration.k8s.io/validatingadmissionpolicies': admissionPolicies('Validations', 'validations'),
  'admissionregistration.k8s.io/validatingadmissionpolicybindings': admissionPolicyBindings,
  'admissionregistration.k8s.io/validatingwebhookconfigurations': webhookConfigurations,
  'apiextensions.k8s.io/customresourcedefinitions': {
    ...createdTable,
    isHealthy: (object, nowMs) =>
      createdTable.isHealthy(object, nowMs) && isConditionTrue(object, 'Established'),
  },
  'apiregistration.k8s.io/apiservices': apiServices,
  'coordination.k8s.io/leasecandidates': defineTable({
    columns: 'Name, LeaseName, BinaryVersion, EmulationVersion, Age',
    reads: ['spec'],
    cells: (object, nowMs) => [
      nameOf(object),
      ...['leaseName', 'binaryVersion', 'emulationVersion'].map((name) => textAt(object, 'spec', name)),
      ageOf(object, nowMs),
    ],
  }),
  'coordination.k8s.io/leases': defineTable({
    columns: 'Name, Holder, Age',
    reads: ['spec.holderIdentity', 'spec.renewTime', 'spec.leaseDurationSeconds'],
    cells: (lease, nowMs) => [nameOf(lease), textAt(lease, 'spec', 'holderIdentity'), ageOf(lease, nowMs)],
    isHealthy: (lease, nowMs) => {
      const renewed = textAt(lease, 'spec', 'renewTime');
      const duration = numberAt(lease, 'spec', 'leaseDurationSeconds') * 1_000;
      return renewed === '' || duration === 0 || nowMs - Date.parse(renewed) <= duration;
    },
  }),
  'flowcontrol.apiserver.k8s.io/flowschemas': flowSchemas,
  'flowcontrol.apiserver.k8s.io/prioritylevelconfigurations': priorityLevels,
  'internal.apiserver.k8s.io/storageversions': defineTable({
    columns: 'Name, CommonEncodingVersion, StorageVersions, Age',
    reads: ['status'],
    cells: (object, nowMs) => {
      const versions = listAt(object, 'status', 'storageVersions').map(
        (each) => `${textAt(each, 'apiServerID')}=${textAt(each, 'encodingVersion')}`,
      );
      return [
        nameOf(object),
        textAt(object, 'status', 'commonEncodingVersion') || '<unset>',
        joinSome(versions, 3) || '<unset>',
        ageOf(object, nowMs),
      ];
    },
  }),
  'rbac.authorization.k8s.io/clusterroles': createdTable,
  'rbac.authorization.k8s.io/roles': createdTable,
  'resource.k8s.io/devicetaintrules': defineTable({
    columns: 'Name, Key, Value, Effect, TimeAdded, Age',
    reads: ['spec.taint'],
    cells: (object, nowMs) => {
      const added = textAt(object, 'spec', 'taint', 'timeAdded');
      return [
        nameOf(object),
        ...['key', 'value', 'effect'].map((name) => textAt(object, 'spec', 'taint', name)),
        added === '' ? '' : ageSince(added, nowMs),
        ageOf(object, nowMs),
      ];
    },
  }),
  'resource.k8s.io/resourceclaims': resourceClaims,
  'resource.k8s.io/resourceslices': defineTable({
    columns: 'Name, Node, Driver, Pool, Age',
    reads: ['spec.nodeName', 'spec.driver', 'spec.pool'],
    cells: (object, nowMs) => [
      nameOf(object),
      textAt(object, 'spec', 'nodeName'),
      textAt(object, 'spec', 'driver'),
      textAt(object, 'spec', 'pool', 'name'),
      ageOf(object, nowMs),
    ],
  }),
  'storage.k8s.io/csistoragecapacities': createdTable,
  'storagemigration.k8s.io/storageversionmigrations': defineTable({
    columns: 'Name, Resource',
    reads: ['spec.resource'],
    cells: (object) => [
      nameOf(object),
      ['resource', 'version', 'group'].map((name) => textAt(object, 'spec', 'resource', name)).join('.'),
    ],
  }),
};
