import { describeValue } from '../../codec/describe.js';
import { storedType } from '../../codec/stored-type.js';
import { type KubeTree, listAt, textAt, valueAt } from '../../codec/tree.js';
import { builtInKinds } from '../built-in-kinds.js';
import { newestMinor } from './kind-releases.js';
import { findLifetime, isStableVersion, listLifetimes, type ValueType } from './lifetime.js';
import { describeRelease, type Release } from './release.js';

/** The reason why an API server cannot decode the objects that are stored as one type. */
export interface TypeFault {
  readonly cause: 'built-in-version' | 'custom-version' | 'other-kind';
  readonly type: ValueType;
  /** False when it depends on the exact version of Kubernetes, or on whether a beta API is enabled. */
  readonly isCertain: boolean;
  /** Begins with `stored as`. It contains text from the cluster. */
  readonly problem: string;
}

const builtInByDirectory = new Map(builtInKinds.map((kind) => [kind.directory, kind]));

export const isBuiltInDirectory = (directory: string): boolean => builtInByDirectory.has(directory);

/** Reads the type of a plaintext. Undefined when it is no object. */
export function readValueType(value: Uint8Array): ValueType | undefined {
  const head = storedType(value)?.type;
  if (head !== undefined) {
    return head;
  }
  const object = describeValue(value);
  return object.kind === 'object' ? { apiVersion: object.apiVersion, kind: object.objectKind } : undefined;
}

/** The types that the API server of one cluster can decode. Directories are relative to the registry's root. */
export class ReadableTypes {
  readonly release: Release;
  readonly #definitions: ReadonlyMap<string, Definition>;

  constructor(release: Release, definitions: readonly Definition[]) {
    this.release = release;
    this.#definitions = new Map(definitions.map((definition) => [definition.directory, definition]));
  }

  findDefinition(directory: string): Definition | undefined {
    return this.#definitions.get(directory);
  }

  /** False for leftovers, which break nothing: a kind that was retired, or whose definition is gone. */
  isListed(directory: string): boolean {
    const kind = builtInByDirectory.get(directory)?.kind;
    if (kind === 'PodSecurityPolicy') {
      // Its types outlived its API by four releases.
      return this.release.minor < 25;
    }
    return kind !== undefined || this.#definitions.has(directory);
  }

  findFault(directory: string, type: ValueType): TypeFault | undefined {
    const kind = builtInByDirectory.get(directory)?.kind;
    if (kind === undefined) {
      return this.#findCustomFault(directory, type);
    }
    if (!this.isListed(directory)) {
      return undefined;
    }
    if (type.kind !== kind) {
      const problem = `stored as a ${type.kind}, where a ${kind} should be`;
      return { cause: 'other-kind', type, isCertain: true, problem };
    }
    const found = this.#judgeVersion(type);
    const isEnabled = listLifetimes(kind).some(
      ({ apiVersion, first }) => isStableVersion(apiVersion) && first <= this.release.minor,
    );
    return (
      found && {
        cause: 'built-in-version',
        type,
        isCertain: found.isCertain && isEnabled,
        problem: `stored as ${type.apiVersion}, ${found.reason}; this is ${describeRelease(this.release)}`,
      }
    );
  }

  #findCustomFault(directory: string, type: ValueType): TypeFault | undefined {
    const apiVersions = this.#definitions.get(directory)?.apiVersions;
    if (apiVersions === undefined || apiVersions.includes(type.apiVersion)) {
      return undefined;
    }
    if (!type.apiVersion.startsWith(directory.slice(0, directory.indexOf('/') + 1))) {
      const problem = `stored as ${type.apiVersion}, which is of another API group`;
      return { cause: 'other-kind', type, isCertain: true, problem };
    }
    const problem = `stored as ${type.apiVersion}, which its CustomResourceDefinition does not have any more`;
    return { cause: 'custom-version', type, isCertain: true, problem };
  }

  #judgeVersion(type: ValueType): { readonly reason: string; readonly isCertain: boolean } | undefined {
    const { minor, isExact } = this.release;
    const lifetime = findLifetime(type);
    if (lifetime === undefined) {
      // A Kubernetes that is newer than the table has versions that the table lacks.
      const isCovered = isExact ? minor <= newestMinor : minor < newestMinor;
      return isCovered
        ? { reason: `which no Kubernetes up to 1.${newestMinor} has`, isCertain: isExact }
        : undefined;
    }
    const { first, last } = lifetime;
    if (last < minor || (last === minor && !isExact)) {
      return { reason: `which Kubernetes cannot read from 1.${last + 1} on`, isCertain: last < minor };
    }
    return isExact && first > minor
      ? { reason: `which Kubernetes cannot read before 1.${first}`, isCertain: true }
      : undefined;
  }
}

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
