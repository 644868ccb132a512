import { type KubeMap, listAt, mapAt, textAt, valueAt } from '../codec/tree.js';
import type { UnreadableTally } from '../codec/unreadable-tally.js';
import { builtInKinds } from './built-in-kinds.js';
import { hasConversionWebhook } from './conversion.js';
import type { ObjectKind } from './kind.js';
import { helmKinds } from './tables/helm.js';

/** The kinds of one cluster: built-in ones, and those that its CustomResourceDefinitions add. */
export class KindCatalog {
  readonly kinds: readonly ObjectKind[];
  /** Says how many definitions could not be read, and why: their kinds are missing. Undefined when all were. */
  readonly gap: string | undefined;
  readonly #byName = new Map<string, ObjectKind>();

  /** @param definitions CustomResourceDefinitions, in v1 or v1beta1 */
  constructor(definitions: readonly KubeMap[] = [], unreadable?: UnreadableTally) {
    this.gap = unreadable?.count ? unreadable.describe('CustomResourceDefinition') : undefined;
    this.kinds = [...builtInKinds, ...definitions.flatMap(readDefinition)];
    // Full names come first: a custom kind may not take the place of a built-in one.
    for (const names of [listFullNames, listPlainNames]) {
      for (const kind of [...this.kinds, ...helmKinds]) {
        for (const name of names(kind)) {
          if (!this.#byName.has(name)) {
            this.#byName.set(name, kind);
          }
        }
      }
    }
  }

  /** The kind that people mean by `po`, `pods`, `Pod`, `deployments.apps` or `deployments.v1.apps`; also Helm's kinds. */
  find(typed: string): ObjectKind | undefined {
    return this.#byName.get(typed.toLowerCase());
  }

  /** The kind that a path of the API names. */
  findServed(group: string, plural: string): ObjectKind | undefined {
    return this.kinds.find((kind) => kind.group === group && kind.plural === plural);
  }

  /** `kubectl get all` and the like. */
  listCategory(category: string): readonly ObjectKind[] {
    return this.kinds.filter(({ categories }) => categories.includes(category));
  }
}

function listFullNames(kind: ObjectKind): readonly string[] {
  const { group, version, plural, singular } = kind;
  const suffixes = group === '' ? [''] : [`.${group}`, `.${version}.${group}`];
  return [plural, singular].flatMap((name) => suffixes.map((suffix) => `${name}${suffix}`.toLowerCase()));
}

function listPlainNames({ plural, singular, shortNames }: ObjectKind): readonly string[] {
  return [plural, singular, ...shortNames].map((name) => name.toLowerCase());
}

/** The version that `kubectl` asks for: a stable one before beta before alpha, and of those the highest. */
function preferredVersion(versions: readonly string[]): string {
  const pattern = /^v(?<major>\d+)(?:(?<stage>alpha|beta)(?<minor>\d+))?$/;
  const rank = (version: string): readonly number[] => {
    const { major, stage, minor } = pattern.exec(version)?.groups ?? {};
    const stageRank = major === undefined ? 0 : stage === undefined ? 3 : stage === 'beta' ? 2 : 1;
    return [stageRank, Number(major ?? 0), Number(minor ?? 0)];
  };
  const compare = (one: string, other: string): number => {
    const [left, right] = [rank(one), rank(other)];
    const at = left.findIndex((each, index) => each !== right[index]);
    return at < 0 ? 0 : (right[at] ?? 0) - (left[at] ?? 0);
  };
  return versions.toSorted(compare)[0] ?? '';
}

/** The kind that a definition adds; none while its names are not complete. */
function readDefinition(definition: KubeMap): readonly ObjectKind[] {
  const group = textAt(definition, 'spec', 'group');
  const names = mapAt(definition, 'spec', 'names');
  const [kind, plural] = [textAt(names, 'kind'), textAt(names, 'plural')];
  const served = listAt(definition, 'spec', 'versions').filter((each) => valueAt(each, 'served') === true);
  const preferred =
    preferredVersion(served.map((each) => textAt(each, 'name'))) || textAt(definition, 'spec', 'version');
  // Only the webhook knows the fields of another version.
  const storage = listAt(definition, 'spec', 'versions').find((each) => valueAt(each, 'storage') === true);
  const version = (hasConversionWebhook(definition) && textAt(storage, 'name')) || preferred;
  if (group === '' || kind === '' || plural === '' || preferred === '') {
    return [];
  }
  const texts = (name: string) => listAt(names, name).filter((each) => typeof each === 'string');
  return [
    {
      group,
      version,
      ...(version === preferred ? {} : { preferredVersion: preferred }),
      kind,
      plural,
      singular: textAt(names, 'singular') || kind.toLowerCase(),
      shortNames: texts('shortNames'),
      categories: texts('categories'),
      isNamespaced: textAt(definition, 'spec', 'scope') !== 'Cluster',
      directory: `${group}/${plural}/`,
      definition,
    },
  ];
}
