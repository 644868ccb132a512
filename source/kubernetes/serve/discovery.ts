import type { KindCatalog } from '../objects/catalog.js';
import type { ObjectKind } from '../objects/kind.js';

/** With these verbs alone k9s offers neither edit nor delete. */
const verbs = ['get', 'list', 'watch'];

/** A form in which a client takes the list of kinds. */
export type DiscoveryForm = 'v2' | 'v2beta1' | 'plain';

/** The first form that the client names and this server knows; kubectl 1.30 and newer ask for v2, 1.27 for v2beta1. */
export function chooseDiscoveryForm(accept: string): DiscoveryForm {
  for (const part of accept.split(',')) {
    if (part.includes('as=APIGroupDiscoveryList')) {
      const version = /(?:^|;)\s*v=(?<version>\w+)/u.exec(part)?.groups?.['version'];
      if (version === 'v2' || version === 'v2beta1') {
        return version;
      }
    }
  }
  return 'plain';
}

/** Names the form: kubectl sees no kinds in a response that is merely JSON. */
export function discoveryContentType(form: DiscoveryForm): string {
  return form === 'plain'
    ? 'application/json'
    : `application/json;g=apidiscovery.k8s.io;v=${form};as=APIGroupDiscoveryList`;
}

interface GroupVersions {
  readonly group: string;
  /** Kinds by version, the preferred one first. */
  readonly versions: ReadonlyMap<string, readonly ObjectKind[]>;
}

/** A version that only `aliases` have is never the preferred one. */
export function listGroups({ kinds }: KindCatalog, aliases: readonly ObjectKind[]): readonly GroupVersions[] {
  const groups = new Map<string, Map<string, ObjectKind[]>>();
  for (const kind of [...kinds, ...aliases]) {
    const versions = groups.get(kind.group) ?? new Map<string, ObjectKind[]>();
    groups.set(kind.group, versions);
    versions.set(kind.version, [...(versions.get(kind.version) ?? []), kind]);
  }
  const isAlias = ([first]: readonly ObjectKind[]): number => Number(aliases.some((each) => each === first));
  return [...groups].map(([group, versions]) => ({
    group,
    versions: new Map(
      [...versions].toSorted(
        ([one, ofOne], [other, ofOther]) => isAlias(ofOne) - isAlias(ofOther) || one.length - other.length,
      ),
    ),
  }));
}

/** All kinds of the core group, or of the others, in one response. */
export function groupDiscovery(groups: readonly GroupVersions[], form: 'v2' | 'v2beta1'): unknown {
  return {
    kind: 'APIGroupDiscoveryList',
    apiVersion: `apidiscovery.k8s.io/${form}`,
    metadata: {},
    items: groups.map(({ group, versions }) => ({
      metadata: group === '' ? {} : { name: group },
      versions: [...versions].map(([version, kinds]) => ({
        version,
        freshness: 'Current',
        resources: kinds.map((kind) => ({
          resource: kind.plural,
          responseKind: { group: kind.group, version, kind: kind.kind },
          scope: kind.isNamespaced ? 'Namespaced' : 'Cluster',
          singularResource: kind.singular,
          verbs,
          shortNames: kind.shortNames,
          categories: kind.categories,
        })),
      })),
    })),
  };
}

export const coreVersions = { kind: 'APIVersions', versions: ['v1'], serverAddressByClientCIDRs: [] };

function describeGroup({ group, versions }: GroupVersions) {
  const all = [...versions.keys()].map((version) => ({ groupVersion: `${group}/${version}`, version }));
  return { name: group, versions: all, preferredVersion: all[0] };
}

export function groupList(groups: readonly GroupVersions[]): unknown {
  return { kind: 'APIGroupList', apiVersion: 'v1', groups: groups.map(describeGroup) };
}

export function groupResponse(group: GroupVersions): unknown {
  return { kind: 'APIGroup', apiVersion: 'v1', ...describeGroup(group) };
}

export function resourceList(groupVersion: string, kinds: readonly ObjectKind[]): unknown {
  return {
    kind: 'APIResourceList',
    apiVersion: 'v1',
    groupVersion,
    resources: kinds.map(({ plural, singular, isNamespaced, kind, shortNames, categories }) => ({
      name: plural,
      singularName: singular,
      namespaced: isNamespaced,
      kind,
      verbs,
      shortNames,
      categories,
    })),
  };
}
