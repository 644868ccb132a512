import { onlyKeys } from '../../codec/field-selection.js';
import { maskedName } from '../../codec/mask.js';
import { type KubeMap, listAt, mapAt, textAt, valueAt } from '../../codec/tree.js';
import { defineTable, nameOf, type ObjectTable } from './object-table.js';
import { ageMsOf, ageOf, formatTableAge, isSet, numberAt } from './read-fields.js';

const roleBindings = defineTable({
  columns: 'Name, Role, Age, +Users, +Groups, +ServiceAccounts',
  reads: ['roleRef', 'subjects'],
  cells: (binding, nowMs) => {
    const subjects = (kind: string): string =>
      listAt(binding, 'subjects')
        .filter((subject) => textAt(subject, 'kind') === kind)
        .map((subject) =>
          kind === 'ServiceAccount'
            ? `${textAt(subject, 'namespace')}/${textAt(subject, 'name')}`
            : textAt(subject, 'name'),
        )
        .join(', ');
    return [
      nameOf(binding),
      `${textAt(binding, 'roleRef', 'kind')}/${textAt(binding, 'roleRef', 'name')}`,
      ageOf(binding, nowMs),
      subjects('User'),
      subjects('Group'),
      subjects('ServiceAccount'),
    ];
  },
});

/** A request for a certificate that waits longer than this waits for a person, or for a controller that is dead. */
const signingGraceMs = 120_000;

const certificateSigningRequests = defineTable({
  columns: 'Name, Age, SignerName, Requestor, RequestedDuration, Condition',
  reads: ['spec.signerName', 'spec.username', 'spec.expirationSeconds', 'status'],
  cells: (request, nowMs) => {
    const seconds = valueAt(request, 'spec', 'expirationSeconds');
    return [
      nameOf(request),
      ageOf(request, nowMs),
      textAt(request, 'spec', 'signerName') || '<none>',
      textAt(request, 'spec', 'username'),
      isSet(seconds) ? formatTableAge(Number(seconds) * 1_000) : '<none>',
      signingStatus(request),
    ];
  },
  isHealthy: (request, nowMs) => {
    const status = signingStatus(request);
    return status.includes('Issued') || (status === 'Pending' && ageMsOf(request, nowMs) < signingGraceMs);
  },
});

function signingStatus(request: KubeMap): string {
  const types = listAt(request, 'status', 'conditions').map((condition) => textAt(condition, 'type'));
  const verdict = ['Denied', 'Approved'].find((type) => types.includes(type)) ?? 'Pending';
  const failed = types.includes('Failed') ? ',Failed' : '';
  return `${verdict}${failed}${textAt(request, 'status', 'certificate') === '' ? '' : ',Issued'}`;
}

const podCertificateRequests = defineTable({
  columns: 'Name, PodName, ServiceAccountName, NodeName, SignerName, State',
  reads: [
    'spec.podName',
    'spec.serviceAccountName',
    'spec.nodeName',
    'spec.signerName',
    'status.conditions.type',
  ],
  cells: (object) => [
    nameOf(object),
    ...['podName', 'serviceAccountName', 'nodeName', 'signerName'].map((name) =>
      textAt(object, 'spec', name),
    ),
    podCertificateState(object),
  ],
  isHealthy: (object) => !['Denied', 'Failed'].includes(podCertificateState(object)),
});

function podCertificateState(object: KubeMap): string {
  const types = listAt(object, 'status', 'conditions').map((condition) => textAt(condition, 'type'));
  return types.findLast((type) => ['Issued', 'Denied', 'Failed'].includes(type)) ?? 'Pending';
}

export const configurationTables: Readonly<Record<string, ObjectTable>> = {
  '/configmaps': defineTable({
    columns: 'Name, Data, Age',
    reads: [`data.${onlyKeys}`, `binaryData.${onlyKeys}`],
    cells: (object, nowMs) => [
      nameOf(object),
      mapAt(object, 'data').size + mapAt(object, 'binaryData').size,
      ageOf(object, nowMs),
    ],
  }),
  '/secrets': defineTable({
    columns: 'Name, Type, Data, Age',
    reads: ['type', `data.${onlyKeys}`],
    cells: (object, nowMs) => [
      nameOf(object),
      textAt(object, 'type'),
      mapAt(object, 'data').size - Number(mapAt(object, 'data').has(maskedName)),
      ageOf(object, nowMs),
    ],
  }),
  '/serviceaccounts': defineTable({
    columns: 'Name, Secrets, Age',
    reads: ['secrets.name'],
    cells: (object, nowMs) => [nameOf(object), listAt(object, 'secrets').length, ageOf(object, nowMs)],
  }),
  'certificates.k8s.io/certificatesigningrequests': certificateSigningRequests,
  'certificates.k8s.io/clustertrustbundles': defineTable({
    columns: 'Name, SignerName',
    reads: ['spec.signerName'],
    cells: (object) => [nameOf(object), textAt(object, 'spec', 'signerName') || '<none>'],
  }),
  'certificates.k8s.io/podcertificaterequests': podCertificateRequests,
  'node.k8s.io/runtimeclasses': defineTable({
    columns: 'Name, Handler, Age',
    reads: ['handler'],
    cells: (object, nowMs) => [nameOf(object), textAt(object, 'handler'), ageOf(object, nowMs)],
  }),
  'rbac.authorization.k8s.io/clusterrolebindings': roleBindings,
  'rbac.authorization.k8s.io/rolebindings': roleBindings,
  'scheduling.k8s.io/priorityclasses': defineTable({
    columns: 'Name, Value:integer, Global-Default:boolean, Age, PreemptionPolicy',
    reads: ['value', 'globalDefault', 'preemptionPolicy'],
    cells: (object, nowMs) => [
      nameOf(object),
      numberAt(object, 'value'),
      valueAt(object, 'globalDefault') === true,
      ageOf(object, nowMs),
      textAt(object, 'preemptionPolicy'),
    ],
  }),
};
