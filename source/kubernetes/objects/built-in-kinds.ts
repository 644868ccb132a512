import { compareTexts } from '../../base/collections.js';
import { groupOf, kindDirectory, pluralOf } from '../codec/kind-path.js';
import type { ObjectKind } from './kind.js';
import { newestMinor } from './versions/kind-releases.js';
import { compareVersions, type Lifetime, lifetimes } from './versions/lifetime.js';

const parseWords = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/u));

/** The generated table has no scopes, short names and categories. */
const clusterKinds =
  parseWords(`APIService CertificateSigningRequest ClusterRole ClusterRoleBinding ClusterTrustBundle
  CSIDriver CSINode CustomResourceDefinition DeviceClass DeviceTaintRule FlowSchema IngressClass IPAddress
  MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration Namespace Node PersistentVolume
  PodSecurityPolicy PriorityClass PriorityLevelConfiguration ResourcePoolStatusRequest ResourceSlice RuntimeClass
  ServiceCIDR StorageClass StorageVersion StorageVersionMigration ValidatingAdmissionPolicy
  ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration VolumeAttachment VolumeAttributesClass`);

const shortNames = new Map(
  [
    ...parseWords(`CertificateSigningRequest:csr ConfigMap:cm CronJob:cj CustomResourceDefinition:crd:crds DaemonSet:ds
  Deployment:deploy Endpoints:ep Event:ev HorizontalPodAutoscaler:hpa Ingress:ing IPAddress:ip LimitRange:limits
  Namespace:ns NetworkPolicy:netpol Node:no PersistentVolume:pv PersistentVolumeClaim:pvc Pod:po
  PodDisruptionBudget:pdb PodSecurityPolicy:psp PriorityClass:pc ReplicaSet:rs ReplicationController:rc
  ResourceQuota:quota Service:svc ServiceAccount:sa StatefulSet:sts StorageClass:sc VolumeAttributesClass:vac`),
  ].map((word) => [word.split(':')[0], word.split(':').slice(1)]),
);

const kindsOfAll = parseWords(
  'CronJob DaemonSet Deployment HorizontalPodAutoscaler Job Pod ReplicaSet ReplicationController Service StatefulSet',
);
const extensionGroups = parseWords(
  'admissionregistration.k8s.io apiextensions.k8s.io apiregistration.k8s.io',
);

/** The kinds of `extensions` have moved to other groups, and etcd stores nothing of the other two. */
const unlistedGroups = parseWords('extensions apidiscovery.k8s.io meta.k8s.io');

/** PodSecurityPolicy is the only retired kind that is common in registries. */
const isListed = ({ apiVersion, kind, last }: Lifetime): boolean =>
  !unlistedGroups.has(groupOf(apiVersion)) &&
  kind !== 'ComponentStatus' &&
  (last === Number.POSITIVE_INFINITY || kind === 'PodSecurityPolicy');

/** Kubernetes maintains three releases, and clusters often run the release before them. */
const oldestUsualMinor = newestMinor - 3;

const versionOf = ({ apiVersion }: Lifetime): string => apiVersion.slice(apiVersion.indexOf('/') + 1);

/** @param preferred the version that the newest Kubernetes prefers */
function createKind(preferred: Lifetime): ObjectKind {
  const { apiVersion, kind, first } = preferred;
  const group = groupOf(apiVersion);
  const plural = pluralOf(kind);
  const listEarlier = () =>
    lifetimes.filter(
      (each) => each.kind === kind && groupOf(each.apiVersion) === group && each.apiVersion !== apiVersion,
    );
  return {
    group,
    version: versionOf(preferred),
    ...(first > oldestUsualMinor && { earlierVersions: listEarlier().map(versionOf) }),
    kind,
    plural,
    singular: kind.toLowerCase(),
    shortNames: shortNames.get(kind) ?? [],
    categories: kindsOfAll.has(kind) ? ['all'] : extensionGroups.has(group) ? ['api-extensions'] : [],
    isNamespaced: !clusterKinds.has(kind),
    directory: `${kindDirectory(group, plural)}/`,
  };
}

/** The core group first, as `kubectl api-resources` lists them. */
export const builtInKinds: readonly ObjectKind[] = [
  ...Map.groupBy(
    lifetimes.filter(isListed),
    ({ apiVersion, kind }) => `${groupOf(apiVersion)}/${kind}`,
  ).values(),
]
  .flatMap((all) =>
    all.toSorted((one, other) => compareVersions(versionOf(one), versionOf(other))).slice(0, 1),
  )
  .map(createKind)
  .toSorted((one, other) => compareTexts(one.group, other.group) || compareTexts(one.plural, other.plural));
