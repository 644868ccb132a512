import { usualRoots } from './resources.js';

/**
 * The directories of the built-in kinds below a registry's root, for Kubernetes 1.16 to 1.36. They are named
 * after their resources, except `minions`, `controllers`, `ingress`, `services` (specs and endpoints) and the
 * two groups that have their group in the path. A name that is missing here only costs a few more requests.
 */
const kindDirectories = `apiextensions.k8s.io apiregistration.k8s.io certificatesigningrequests
  clusterrolebindings clusterroles clustertrustbundles configmaps controllerrevisions controllers cronjobs
  csidrivers csinodes csistoragecapacities daemonsets deployments deviceclasses devicetaintrules endpointslices
  events flowschemas horizontalpodautoscalers ingress ingressclasses ipaddresses jobs leasecandidates leases
  limitranges masterleases minions mutatingadmissionpolicies mutatingadmissionpolicybindings
  mutatingwebhookconfigurations namespaces networkpolicies persistentvolumeclaims persistentvolumes
  podcertificaterequests poddisruptionbudgets pods podsecuritypolicy podtemplates priorityclasses
  prioritylevelconfigurations ranges replicasets resourceclaims resourceclaimtemplates resourcequotas
  resourceslices rolebindings roles runtimeclasses secrets serviceaccounts servicecidrs services statefulsets
  storageclasses storageversionmigrations storageversions validatingadmissionpolicies
  validatingadmissionpolicybindings validatingwebhookconfigurations volumeattachments
  volumeattributesclasses`.split(/\s+/u);

const internalDirectories: ReadonlySet<string> = new Set(['masterleases', 'peerserverleases', 'ranges']);

/** True for directories in which an API server keeps internal data, which it does not serve as objects. */
export const isInternalDirectory = (name: string): boolean => internalDirectories.has(name);

const known: ReadonlySet<string> = new Set(kindDirectories);

export const isKindDirectory = (name: string): boolean => known.has(name);

/** The number of kinds next to each other, with `namespaces` among them, that cannot be a coincidence. */
const kindsToBeSure = 3;

export function isRegistry(has: (name: string) => boolean): boolean {
  if (!has('namespaces')) {
    return false;
  }
  let kinds = 0;
  return kindDirectories.some((name) => {
    kinds += has(name) ? 1 : 0;
    return kinds === kindsToBeSure;
  });
}

export interface RegistryLayout {
  /** Names of directories, with the separator at their end. */
  readonly children: readonly string[];
  /**
   * The child to look for first, to find out whether this is a registry. Every registry has it, and it is
   * small. Undefined when the directory is known to be a registry.
   */
  readonly sign: string | undefined;
}

/** A directory that every registry has, with few keys. */
const smallAndSure = 'namespaces/';

/** The prefix whose keys show that there is a registry at this root. */
export const registrySign = (root: string): string => `${root}${smallAndSure}`;

const children = kindDirectories.map((name) => `${name}/`);

/**
 * Returns the children that a directory has if it is a registry's root.
 * @param roots known roots of registries, for which no request is needed to be sure.
 */
export function registryLayout(directory: string, roots: readonly string[] = usualRoots): RegistryLayout {
  return { children, sign: roots.includes(directory) ? undefined : smallAndSure };
}

/**
 * Returns the layout for a listing at a revision. Undefined for a directory inside a registry, which is not a
 * root itself. Without a revision it returns the layout there, too, because the response to that request also
 * shows the revision.
 */
export function layoutAt(
  directory: string,
  roots: readonly string[],
  revision: number | undefined,
): RegistryLayout | undefined {
  const isInside = roots.some((root) => directory !== root && directory.startsWith(root));
  return isInside && revision !== undefined ? undefined : registryLayout(directory, roots);
}
