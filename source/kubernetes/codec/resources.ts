/** A kind of object with kubectl's name for it, and the place where a registry keeps it. */
export interface Resource {
  readonly name: string;
  /** The short names of `kubectl api-resources`, and the singular if people type it. */
  readonly shortNames: readonly string[];
  /** The directory below the registry's root, with the separator at its end. */
  readonly directory: string;
  readonly isNamespaced: boolean;
}

const namespaced = `configmaps:cm controllerrevisions cronjobs:cj daemonsets:ds deployments:deploy,dp
  endpoints=services/endpoints:ep endpointslices events:ev horizontalpodautoscalers:hpa ingresses=ingress:ing jobs:job
  leases limitranges:limits networkpolicies:netpol,np persistentvolumeclaims:pvc poddisruptionbudgets:pdb
  pods:po,pod podtemplates replicasets:rs replicationcontrollers=controllers:rc resourceclaims resourcequotas:quota
  rolebindings roles secrets:sec serviceaccounts:sa services=services/specs:svc statefulsets:sts`;

const clusterWide = `apiservices=apiregistration.k8s.io/apiservices certificatesigningrequests:csr
  clusterrolebindings:crb clusterroles:cr csidrivers csinodes
  customresourcedefinitions=apiextensions.k8s.io/customresourcedefinitions:crd,crds flowschemas ingressclasses
  mutatingwebhookconfigurations namespaces:ns nodes=minions:no persistentvolumes:pv priorityclasses:pc
  prioritylevelconfigurations runtimeclasses storageclasses:sc validatingwebhookconfigurations volumeattachments`;

function resourcesOf(text: string, isNamespaced: boolean): readonly Resource[] {
  return text.split(/\s+/u).map((word) => {
    const [names = '', short = ''] = word.split(':');
    const [name = '', directory = name] = names.split('=');
    const shortNames = short === '' ? [] : short.split(',');
    return { name, shortNames, directory: `${directory}/`, isNamespaced };
  });
}

/** The built-in kinds that an operator can open by name. */
export const resources: readonly Resource[] = [
  ...resourcesOf(namespaced, true),
  ...resourcesOf(clusterWide, false),
].toSorted((one, other) => (one.name < other.name ? -1 : 1));

/** The roots under which OpenShift keeps the kinds of Kubernetes, and its own kinds. */
export const openShiftKubernetesRoot = '/kubernetes.io/';
export const openShiftRoot = '/openshift.io/';

/** The default root of an API server. Other programs keep keys there, too. */
export const defaultRoot = '/registry/';

/** The default root of an API server, and OpenShift's root. Any other prefix can be configured. */
export const usualRoots: readonly string[] = [defaultRoot, openShiftKubernetesRoot];

export const knownRoots: readonly string[] = [...usualRoots, openShiftRoot];

/** Kubernetes rewrites the keys in these directories every few seconds. */
export const leaseDirectories: readonly string[] = usualRoots.flatMap((root) => [
  `${root}leases/`,
  `${root}masterleases/`,
]);

export const isInLeaseDirectory = (key: string): boolean =>
  leaseDirectories.some((path) => key.startsWith(path));

/**
 * Returns the roots at which to look for a registry first, as key bytes: the configured root, then the usual
 * roots.
 */
export function likelyRoots(configured: string | undefined): readonly string[] {
  const root = configured === undefined ? undefined : Buffer.from(configured).toString('latin1');
  return root === undefined || usualRoots.includes(root) ? usualRoots : [root, ...usualRoots];
}
