import type { ByteString } from '../../base/bytes/byte-string.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import { listAt, textAt } from '../../kubernetes/codec/tree.js';
import type { ObjectKind } from '../../kubernetes/objects/kind.js';
import { readPodSelector, selectsPods } from '../../kubernetes/objects/pod-selector.js';
import { parseLabelSelector } from '../../kubernetes/objects/selectors.js';
import { isOfHelm } from '../../kubernetes/objects/tables/helm.js';

/** Selects the rows of a table: a kind, its namespaces, and the object that the rows belong to. */

/** A step from an object to others: its owner, its pods, or the objects that name it as their owner. */
export type Relation = 'owner' | 'pods' | 'owned';

/** The objects of a table that belong to one object. */
export interface Belonging {
  /** The object in words: `deployment web`. */
  readonly to: string;
  readonly test: BelongingTest;
}

export type BelongingTest =
  | { readonly kind: 'node'; readonly name: string }
  /** As `kubectl -l` takes it. */
  | { readonly kind: 'labels'; readonly selector: string }
  | { readonly kind: 'owner'; readonly uid: string }
  | { readonly kind: 'claim'; readonly name: string };

/** Which rows of a table are wanted. */
export interface RowFilter {
  /** The typed text, in the syntax of `list-filter.ts`. */
  readonly filter: string;
  readonly onlyUnhealthy: boolean;
}

export interface ObjectsQuery {
  /** The registry's root, with the separator at its end. */
  readonly root: ByteString;
  readonly kind: ObjectKind;
  /** Empty for all namespaces, and for kinds that have none. */
  readonly namespaces: readonly string[];
  readonly belonging: Belonging | undefined;
  /** Reads all objects, however many there are, and keeps only these rows. */
  readonly search?: RowFilter;
}

export const isInNamespaces = ({ namespaces }: ObjectsQuery, namespace: string): boolean =>
  namespaces.length === 0 || namespaces.includes(namespace);

export const showsNamespace = ({ kind, namespaces }: ObjectsQuery): boolean =>
  kind.isNamespaced && namespaces.length !== 1;

/**
 * The number of objects that are read at once. The user can read more. Few objects belong to any one owner,
 * so a table of related objects reads more. A search reads all objects.
 */
export function countPart({ belonging, search }: ObjectsQuery): number {
  if (search !== undefined) {
    return Number.POSITIVE_INFINITY;
  }
  return belonging === undefined ? 5_000 : 20_000;
}

/** A search pauses when it has found this many rows, which take about 60 MB. The user can continue it. */
export const foundRowsMax = 20_000;

/** A table to open, by typed names. The effect finds the kind, which may be a custom resource. */
export type QueryTarget =
  /** `argument` has namespaces with commas between them, or the name of an object if the kind has no namespaces. */
  | {
      readonly by: 'name';
      readonly name: string;
      readonly argument: string;
      /** The namespaces for an empty argument; left out for all namespaces. */
      readonly namespaces?: readonly string[];
    }
  /** The directory of a kind in the registry: `pods/`, `acme.io/widgets/`. */
  | { readonly by: 'directory'; readonly directory: ByteString }
  | { readonly by: 'query'; readonly query: ObjectsQuery; readonly selected: ByteString | undefined }
  | {
      readonly by: 'relation';
      readonly relation: Relation;
      readonly kind: ObjectKind;
      readonly key: ByteString;
    };

/** The fields that a test reads. */
export const belongingFields: Readonly<Record<BelongingTest['kind'], readonly string[]>> = {
  node: ['spec.nodeName'],
  labels: ['metadata.labels'],
  owner: ['metadata.ownerReferences.uid'],
  claim: ['spec.volumes.persistentVolumeClaim'],
};

/** Creates the function that tells whether an object belongs to the owner that the test names. */
export function createBelongingTest(test: BelongingTest): (object: KubeMap) => boolean {
  switch (test.kind) {
    case 'node':
      return (object) => textAt(object, 'spec', 'nodeName') === test.name;
    case 'labels':
      return parseLabelSelector(test.selector).matches;
    case 'owner':
      return (object) =>
        listAt(object, 'metadata', 'ownerReferences').some((owner) => textAt(owner, 'uid') === test.uid);
    case 'claim':
      return (object) =>
        listAt(object, 'spec', 'volumes').some(
          (volume) => textAt(volume, 'persistentVolumeClaim', 'claimName') === test.name,
        );
  }
}

const groupedName = ({ group, plural }: ObjectKind): string => `${group}/${plural}`;

/** True for kinds that have pods. */
export function hasPods(kind: ObjectKind): boolean {
  const name = groupedName(kind);
  return selectsPods(kind) || ['/nodes', '/namespaces', '/persistentvolumeclaims'].includes(name);
}

/** How the pods of an object are found; undefined if it selects none. */
export function findPodsTest(kind: ObjectKind, object: KubeMap): BelongingTest | undefined {
  const name = textAt(object, 'metadata', 'name');
  switch (groupedName(kind)) {
    case '/nodes':
      return { kind: 'node', name };
    case '/persistentvolumeclaims':
      return { kind: 'claim', name };
    default: {
      const text = readPodSelector(kind, object);
      return text === '' ? undefined : { kind: 'labels', selector: text };
    }
  }
}

/** The format in which Value shows an object, unless the user chose another. */
export function offerFormat(kind: ObjectKind | undefined): 'helm' | 'decoded' | 'yaml' {
  if (kind !== undefined && isOfHelm(kind)) {
    return 'helm';
  }
  return kind?.kind === 'Secret' ? 'decoded' : 'yaml';
}
