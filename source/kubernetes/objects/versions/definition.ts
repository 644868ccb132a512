import { describeValue } from '../../codec/describe.js';
import { type KubeTree, listAt, textAt, valueAt } from '../../codec/tree.js';

/** The part of a CustomResourceDefinition that decides which stored objects can be read. */
export interface Definition {
  /** The directory of its objects below the registry's root: `acme.io/widgets/`. */
  readonly directory: string;
  /** As in `apiVersion`. Versions that are not served are read, too. */
  readonly apiVersions: readonly string[];
  /** The version in which objects are written. */
  readonly storageVersion: string;
}

/** Undefined for a value that is not a whole definition. */
export function parseDefinition(value: Uint8Array): Definition | undefined {
  const object = describeValue(value);
  if (object.kind !== 'object' || object.problems.length > 0) {
    return undefined;
  }
  const spec = object.tree.get('spec');
  const [group, plural] = [textAt(spec, 'group'), textAt(spec, 'names', 'plural')];
  const versions = listAt(spec, 'versions');
  const toApiVersion = (version: KubeTree | undefined): string => `${group}/${textAt(version, 'name')}`;
  return versions.length === 0
    ? undefined
    : {
        directory: `${group}/${plural}/`,
        apiVersions: versions.map(toApiVersion),
        storageVersion: toApiVersion(versions.find((version) => valueAt(version, 'storage') === true)),
      };
}
