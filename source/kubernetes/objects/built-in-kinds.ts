/** The kinds of Kubernetes itself, with their names and their directories in etcd. */

import { kindDirectory, pluralOf } from '../codec/kind-path.js';
import type { ObjectKind } from './kind.js';

/**
 * Kinds that an API server of 1.34 lists, by the version that it prefers, and older and newer ones that are still found
 * in registries. `Pod:po*` has the short name `po` and is part of `kubectl get all`; `+` is the category `api-extensions`.
 */
const namespacedKinds: Readonly<Record<string, string>> = {
  v1: `ConfigMap:cm Endpoints:ep Event:ev LimitRange:limits PersistentVolumeClaim:pvc Pod:po* PodTemplate
    ReplicationController:rc* ResourceQuota:quota Secret ServiceAccount:sa Service:svc*`,
  'apps/v1': 'ControllerRevision DaemonSet:ds* Deployment:deploy* ReplicaSet:rs* StatefulSet:sts*',
  'autoscaling/v2': 'HorizontalPodAutoscaler:hpa*',
  'batch/v1': 'CronJob:cj* Job*',
  'certificates.k8s.io/v1beta1': 'PodCertificateRequest',
  'coordination.k8s.io/v1': 'Lease',
  'coordination.k8s.io/v1beta1': 'LeaseCandidate',
  'discovery.k8s.io/v1': 'EndpointSlice',
  'events.k8s.io/v1': 'Event:ev',
  'networking.k8s.io/v1': 'Ingress:ing NetworkPolicy:netpol',
  'policy/v1': 'PodDisruptionBudget:pdb',
  'rbac.authorization.k8s.io/v1': 'RoleBinding Role',
  'resource.k8s.io/v1': 'ResourceClaim ResourceClaimTemplate',
  'storage.k8s.io/v1': 'CSIStorageCapacity',
};

const clusterKinds: Readonly<Record<string, string>> = {
  v1: 'Namespace:ns Node:no PersistentVolume:pv',
  'admissionregistration.k8s.io/v1': `MutatingWebhookConfiguration+ ValidatingAdmissionPolicy+
    ValidatingAdmissionPolicyBinding+ ValidatingWebhookConfiguration+`,
  'admissionregistration.k8s.io/v1beta1': 'MutatingAdmissionPolicy+ MutatingAdmissionPolicyBinding+',
  'apiextensions.k8s.io/v1': 'CustomResourceDefinition:crd,crds+',
  'apiregistration.k8s.io/v1': 'APIService+',
  'certificates.k8s.io/v1': 'CertificateSigningRequest:csr',
  'certificates.k8s.io/v1beta1': 'ClusterTrustBundle',
  'flowcontrol.apiserver.k8s.io/v1': 'FlowSchema PriorityLevelConfiguration',
  'internal.apiserver.k8s.io/v1alpha1': 'StorageVersion',
  'networking.k8s.io/v1': 'IngressClass IPAddress:ip ServiceCIDR',
  'node.k8s.io/v1': 'RuntimeClass',
  'policy/v1beta1': 'PodSecurityPolicy:psp',
  'rbac.authorization.k8s.io/v1': 'ClusterRoleBinding ClusterRole',
  'resource.k8s.io/v1': 'DeviceClass ResourceSlice',
  'resource.k8s.io/v1alpha3': 'DeviceTaintRule',
  'scheduling.k8s.io/v1': 'PriorityClass:pc',
  'storage.k8s.io/v1': 'CSIDriver CSINode StorageClass:sc VolumeAttachment VolumeAttributesClass:vac',
  'storagemigration.k8s.io/v1beta1': 'StorageVersionMigration',
};

const wordPattern = /^(?<kind>\w+)(?::(?<short>[\w,]+))?(?<category>[*+]?)$/;

function parseKind(word: string, apiVersion: string, isNamespaced: boolean): ObjectKind {
  const { kind = '', short, category } = wordPattern.exec(word)?.groups ?? {};
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  const plural = pluralOf(kind);
  return {
    group,
    version,
    kind,
    plural,
    singular: kind.toLowerCase(),
    shortNames: short?.split(',') ?? [],
    categories: category === '*' ? ['all'] : category === '+' ? ['api-extensions'] : [],
    isNamespaced,
    directory: `${kindDirectory(group, plural)}/`,
  };
}

function parseKinds(text: Readonly<Record<string, string>>, isNamespaced: boolean): readonly ObjectKind[] {
  return Object.entries(text).flatMap(([apiVersion, words]) =>
    words.split(/\s+/u).map((word) => parseKind(word, apiVersion, isNamespaced)),
  );
}

/** The core group first, as `kubectl api-resources` lists them. */
export const builtInKinds: readonly ObjectKind[] = [
  ...parseKinds(namespacedKinds, true),
  ...parseKinds(clusterKinds, false),
].toSorted((one, other) => compareText(one.group, other.group) || compareText(one.plural, other.plural));

function compareText(one: string, other: string): number {
  return one < other ? -1 : one > other ? 1 : 0;
}
