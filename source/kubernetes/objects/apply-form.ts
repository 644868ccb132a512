import { shellWord } from '../../../node-core/shared/shell-word.js';
import type { KubeObject } from '../codec/describe.js';
import { kubectlLine } from '../codec/kubectl.js';
import { type KubeMap, type KubeTree, listAt, mapAt, textAt, textsAt, valueAt } from '../codec/tree.js';
import { toAppliedVersion } from './applied-version.js';
import { changeAt, changeItems, changeMap, removeAt, replaceMember, withoutMembers } from './change-tree.js';
import { cancelUninstall } from './helm-uninstall.js';
import type { ObjectKind } from './kind.js';
import { toServedObject } from './served-form.js';

/** The objects that a deleted one refers to, as far as they exist now. */
export interface PresentObjects {
  /**
   * The uids of owners, and the uids that objects of the same kind and name have now. An owner that was
   * created again has a new uid.
   */
  readonly owners: ReadonlyMap<string, string>;
  /** Each PersistentVolume that exists now, by its name. Empty if it cannot be read. */
  readonly volumes: ReadonlyMap<string, KubeMap>;
  /** The names of the volumes that are created again together with their claims. */
  readonly returningVolumes: ReadonlySet<string>;
  /** Cluster IPs and node ports that Services have now, and pod CIDRs that Nodes have now. */
  readonly addresses: ReadonlySet<string>;
  readonly nodePorts: ReadonlySet<number>;
  /** The cluster runs at least this minor version of Kubernetes. */
  readonly minor: number;
}

/** An object as `kubectl apply` takes it. */
export interface ApplyForm {
  readonly tree: KubeMap;
  /** Differences from the deleted object that matter, one phrase each. */
  readonly remarks: readonly string[];
  /** For a claim: the command that lets its kept volume bind again. */
  readonly freeingCommand: string | undefined;
}

/** The fields that survive a deletion. The API server sets all others. */
const keptMetadata: ReadonlySet<string> = new Set(['name', 'namespace', 'labels', 'annotations']);

/** Annotations in which `kubectl`, servers and controllers keep the state of the deleted object. */
export const droppedAnnotations: ReadonlySet<string> = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  'deployment.kubernetes.io/revision',
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
  'kubernetes.io/service-account.uid',
]);

/**
 * Turns a deleted object into the form that `kubectl apply` creates again: without its identity, its status and
 * the fields that belonged to them. It removes references that would have the new object deleted or refused.
 */
export function toApplyForm(kind: ObjectKind, object: KubeObject, present: PresentObjects): ApplyForm {
  const served = toServedObject(kind, { revision: 0 }, object);
  const remarks: string[] = [];
  const metadata = cleanMetadata(mapAt(served, 'metadata'), present, remarks);
  const rest = [...served].filter(([name]) => name !== 'status' && name !== 'metadata');
  const tree = new Map<string, KubeTree>([...rest, ['metadata', metadata]]);
  const applied = toAppliedVersion(kind, object, tree, present.minor);
  const cleaned = cleanKind(
    kind,
    cancelUninstall({ ...object, tree: applied.tree }, remarks),
    present,
    remarks,
  );
  return {
    tree: cleaned,
    remarks: [...remarks, ...applied.remarks],
    freeingCommand: kind.kind === 'PersistentVolumeClaim' ? findFreeingCommand(cleaned, present) : undefined,
  };
}

function cleanMetadata(metadata: KubeMap, present: PresentObjects, remarks: string[]): KubeMap {
  const kept = new Map([...metadata].filter(([name]) => keptMetadata.has(name)));
  const annotations = withoutMembers(mapAt(metadata, 'annotations'), droppedAnnotations);
  replaceMember(kept, 'annotations', annotations.size === 0 ? undefined : annotations);
  const finalizers = listAt(metadata, 'finalizers').filter(
    (name) => typeof name === 'string' && !isOwnFinalizer(name),
  );
  replaceMember(kept, 'finalizers', finalizers.length === 0 ? undefined : finalizers);
  const owners = listAt(metadata, 'ownerReferences');
  const living = owners.flatMap((owner) => {
    const uid = present.owners.get(textAt(owner, 'uid'));
    return uid === undefined ? [] : [new Map([...mapAt(owner), ['uid', uid]])];
  });
  replaceMember(kept, 'ownerReferences', living.length === 0 ? undefined : living);
  const gone = owners.filter((owner) => !present.owners.has(textAt(owner, 'uid')));
  if (gone.length > 0) {
    const names = gone.map((owner) => `${textAt(owner, 'kind')} ${textAt(owner, 'name')}`).join(', ');
    const place = textAt(metadata, 'namespace') === '' ? '' : ' in this namespace or at cluster scope';
    remarks.push(`no longer belongs to ${names}: no such owner was found${place}, or it is being deleted`);
  }
  return kept;
}

/** Kubernetes' finalizers outside of `kubernetes.io`. */
const ownFinalizers: ReadonlySet<string> = new Set([
  'orphan',
  'foregroundDeletion',
  'kubernetes',
  'customresourcecleanup.apiextensions.k8s.io',
  'networking.k8s.io/service-cidr-finalizer',
]);

/**
 * Kubernetes sets its own finalizers again when it has to. Finalizers of other controllers may come from the
 * author of the object, as Argo CD's `resources-finalizer.argocd.argoproj.io` does.
 */
const isOwnFinalizer = (name: string): boolean =>
  ownFinalizers.has(name) || /^(?:[^/]*\.)?kubernetes\.io\//u.test(name);

function cleanKind(kind: ObjectKind, tree: KubeMap, present: PresentObjects, remarks: string[]): KubeMap {
  switch (`${kind.group}/${kind.plural}`) {
    case '/namespaces':
      return removeAt(tree, 'spec');
    case '/services':
      return cleanService(tree, present, remarks);
    case '/persistentvolumeclaims':
      return cleanClaim(tree, present, remarks);
    case '/persistentvolumes':
      return cleanVolume(tree, remarks);
    case '/nodes':
      return cleanNode(tree, present, remarks);
    case '/pods':
      return cleanPod(tree);
    case '/secrets':
      return cleanSecret(tree);
    case '/serviceaccounts':
      return cleanAccount(tree);
    case 'batch/jobs':
      return cleanJob(tree);
    default:
      return tree;
  }
}

/** Clients may know a Service by its address, so it keeps the address and the ports that are still free. */
function cleanService(tree: KubeMap, { addresses, nodePorts }: PresentObjects, remarks: string[]): KubeMap {
  const taken = listAddresses(tree).find((address) => addresses.has(address));
  let cleaned = tree;
  if (taken !== undefined) {
    cleaned = removeAt(removeAt(cleaned, 'spec', 'clusterIP'), 'spec', 'clusterIPs');
    remarks.push(`gets a new cluster IP: another Service has ${taken} now`);
  }
  const isTaken = (port: KubeTree | undefined): boolean => typeof port === 'number' && nodePorts.has(port);
  const dropPort = (name: string) => (map: KubeMap) => {
    const port = map.get(name);
    if (!isTaken(port)) {
      return map;
    }
    remarks.push(`gets a new node port: another Service has ${String(port)} now`);
    return removeAt(map, name);
  };
  cleaned = changeMap(cleaned, ['spec'], dropPort('healthCheckNodePort'));
  return changeAt(cleaned, ['spec', 'ports'], changeItems(dropPort('nodePort')));
}

export const isDeletedWithClaim = (volume: KubeMap): boolean =>
  textAt(volume, 'spec', 'persistentVolumeReclaimPolicy') === 'Delete';

export const formatRetainCommand = (volumeName: string): string =>
  `${patchVolume(volumeName)} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`;

/**
 * No stored value proves that the storage is gone: a deletion by hand, or a finalizer that was removed by hand, leaves
 * the same values as the work of a provisioner.
 */
function cleanVolume(tree: KubeMap, remarks: string[]): KubeMap {
  if (isDeletedWithClaim(tree)) {
    remarks.push(
      "has the reclaim policy Delete, so its storage may have been deleted: check that first. If the storage is gone, remove this volume and its claim's volumeName from the YAML, to get a new, empty volume",
    );
  }
  return removeAt(removeAt(tree, 'spec', 'claimRef', 'uid'), 'spec', 'claimRef', 'resourceVersion');
}

/** A claim names the volume that was bound to it. If that volume is gone or taken, the claim would wait forever. */
function cleanClaim(
  tree: KubeMap,
  { volumes, returningVolumes }: PresentObjects,
  remarks: string[],
): KubeMap {
  const name = textAt(tree, 'spec', 'volumeName');
  if (name === '' || returningVolumes.has(name)) {
    return tree;
  }
  const volume = volumes.get(name);
  if (volume === undefined || isOfOtherClaim(volume, tree)) {
    const state = volume === undefined ? 'no longer exists' : 'belongs to another claim now';
    remarks.push(`gets a new, empty volume: PersistentVolume ${name} ${state}`);
    return removeAt(tree, 'spec', 'volumeName');
  }
  if (isDeletedWithClaim(volume)) {
    remarks.push(
      `loses its data with its volume, unless you run now, with the kubeconfig of this cluster: ${formatRetainCommand(name)}`,
    );
  }
  return tree;
}

export function isOfOtherClaim(volume: KubeMap, claim: KubeMap): boolean {
  const holder = mapAt(volume, 'spec', 'claimRef');
  return (
    holder.size > 0 &&
    ['namespace', 'name'].some((field) => textAt(holder, field) !== textAt(claim, 'metadata', field))
  );
}

const patchVolume = (name: string): string =>
  kubectlLine('patch', { root: '', resource: 'pv', namespace: undefined, name }, undefined) ??
  'kubectl patch pv NAME';

/**
 * A kept volume has the uid of the deleted claim, and takes no other claim before somebody removes that uid. The
 * patch tests the uid first, because a second run would take the volume from the new claim.
 */
function findFreeingCommand(claim: KubeMap, { volumes }: PresentObjects): string | undefined {
  const name = textAt(claim, 'spec', 'volumeName');
  const value = textAt(volumes.get(name), 'spec', 'claimRef', 'uid');
  const path = '/spec/claimRef/uid';
  const patch = JSON.stringify([
    { op: 'test', path, value },
    { op: 'remove', path },
  ]);
  return value === '' ? undefined : `${patchVolume(name)} --type=json -p ${shellWord(patch)}`;
}

/** Kubernetes sets these taints from the conditions of a Node, which are part of its status. */
const isConditionTaint = (taint: KubeTree): boolean =>
  /^node\.kubernetes\.io\/(?:not-ready|unreachable|network-unavailable|\w+-pressure)$/u.test(
    textAt(taint, 'key'),
  );

/** The running pods of a Node have addresses of its pod CIDR, so it keeps the CIDR while that is free. */
function cleanNode(tree: KubeMap, { addresses }: PresentObjects, remarks: string[]): KubeMap {
  if (valueAt(tree, 'spec', 'unschedulable') === true) {
    remarks.push('was cordoned, and gets no new pods until you run kubectl uncordon on this cluster');
  }
  const taints = listAt(tree, 'spec', 'taints').filter((taint) => !isConditionTaint(taint));
  const cleaned = changeAt(tree, ['spec', 'taints'], () => (taints.length === 0 ? undefined : taints));
  const taken = listAddresses(tree).find((range) => addresses.has(range));
  if (taken === undefined) {
    return cleaned;
  }
  remarks.push(`gets a new pod CIDR, so its pods must be restarted: another Node has ${taken} now`);
  return removeAt(removeAt(cleaned, 'spec', 'podCIDR'), 'spec', 'podCIDRs');
}

/** The cluster IPs of a Service, or the pod CIDRs of a Node. */
export const listAddresses = (tree: KubeMap): readonly string[] =>
  ['clusterIP', 'podCIDR']
    .flatMap((name) => [textAt(tree, 'spec', name), ...textsAt(tree, 'spec', `${name}s`)])
    .filter((address) => address !== '' && address !== 'None');

/** The volume with the token of the service account, which is added to each new pod. */
const isTokenVolume = (name: string, account: string): boolean =>
  /^kube-api-access-[a-z\d]{5}$/u.test(name) || (account !== '' && name.startsWith(`${account}-token-`));

/** The scheduler chooses a node, and the server adds priority and token again. */
function cleanPod(tree: KubeMap): KubeMap {
  const account = textAt(tree, 'spec', 'serviceAccountName');
  const dropTokens = (list: KubeTree): KubeTree =>
    Array.isArray(list)
      ? list.filter((item: KubeTree) => !isTokenVolume(textAt(item, 'name'), account))
      : list;
  let cleaned = changeAt(tree, ['spec', 'volumes'], dropTokens);
  for (const containers of ['containers', 'initContainers']) {
    cleaned = changeAt(
      cleaned,
      ['spec', containers],
      changeItems((container) => changeAt(container, ['volumeMounts'], dropTokens)),
    );
  }
  for (const name of ['nodeName', 'priority', 'ephemeralContainers']) {
    cleaned = removeAt(cleaned, 'spec', name);
  }
  return cleaned;
}

/** A controller fills in a new token. The old token is not valid any more. */
function cleanSecret(tree: KubeMap): KubeMap {
  return textAt(tree, 'type') === 'kubernetes.io/service-account-token' ? removeAt(tree, 'data') : tree;
}

/** Before Kubernetes 1.24 each account listed the Secret with its token, which a controller made. */
function cleanAccount(tree: KubeMap): KubeMap {
  const prefix = `${textAt(tree, 'metadata', 'name')}-token-`;
  return changeAt(tree, ['secrets'], (secrets) => {
    const kept = Array.isArray(secrets)
      ? secrets.filter((secret: KubeTree) => !textAt(secret, 'name').startsWith(prefix))
      : [];
    return kept.length === 0 ? undefined : kept;
  });
}

/** Labels with which a Job finds its pods. The server makes them from the new uid. */
const jobLabels: ReadonlySet<string> = new Set([
  'controller-uid',
  'job-name',
  'batch.kubernetes.io/controller-uid',
  'batch.kubernetes.io/job-name',
]);

function cleanJob(tree: KubeMap): KubeMap {
  if (valueAt(tree, 'spec', 'manualSelector') === true) {
    return tree;
  }
  const dropLabels = (labels: KubeMap): KubeMap => withoutMembers(labels, jobLabels);
  const cleaned = changeMap(tree, ['spec', 'template', 'metadata', 'labels'], dropLabels);
  return removeAt(changeMap(cleaned, ['metadata', 'labels'], dropLabels), 'spec', 'selector');
}

/**
 * Kinds in the order in which they can be created: what others need comes first. Kinds that are not listed stand
 * in place of `*`. Webhooks come last, because they may refuse objects until their own pods run.
 */
const creationOrder: readonly string[] =
  `namespaces customresourcedefinitions nodes priorityclasses runtimeclasses
  storageclasses volumeattributesclasses csidrivers ingressclasses deviceclasses serviceaccounts clusterroles roles
  clusterrolebindings rolebindings limitranges resourcequotas networkpolicies configmaps secrets persistentvolumes
  persistentvolumeclaims services endpoints endpointslices poddisruptionbudgets pods replicationcontrollers
  replicasets deployments statefulsets daemonsets jobs cronjobs horizontalpodautoscalers ingresses * apiservices
  validatingadmissionpolicies validatingadmissionpolicybindings mutatingadmissionpolicies
  mutatingadmissionpolicybindings validatingwebhookconfigurations mutatingwebhookconfigurations`.split(
    /\s+/u,
  );

const ranks: ReadonlyMap<string, number> = new Map(creationOrder.map((plural, index) => [plural, index]));

/** The place of a kind in the order of creation. Lower ones come first. */
export function creationRank({ plural, definition }: ObjectKind): number {
  const other = ranks.get('*') ?? 0;
  return definition === undefined ? (ranks.get(plural) ?? other) : other;
}
