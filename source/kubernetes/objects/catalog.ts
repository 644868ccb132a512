import { type KubeMap, listAt, mapAt, textAt, textsAt, valueAt } from '../codec/tree.js';
import type { UnreadableTally } from '../codec/unreadable-tally.js';
import { builtInKinds } from './built-in-kinds.js';
import { hasConversionWebhook } from './conversion.js';
import type { ObjectKind } from './kind.js';
import { helmKinds } from './tables/helm.js';
import { compareVersions, isStableVersion } from './versions/lifetime.js';

/** The kinds of one cluster: the built-in kinds, and the kinds that its CustomResourceDefinitions add. */
export class KindCatalog {
  readonly kinds: readonly ObjectKind[];
  /** Says how many definitions could not be read, and why: their kinds are missing. Undefined if all were read. */
  readonly gap: string | undefined;
  readonly #byName = new Map<string, ObjectKind>();

  /** @param definitions CustomResourceDefinitions, in v1 or v1beta1. Undefined if they were not read. */
  constructor(definitions?: readonly KubeMap[], unreadable?: UnreadableTally) {
    this.gap = unreadable?.count ? unreadable.describe('CustomResourceDefinition') : undefined;
    this.kinds = [...builtInKinds, ...(definitions ?? []).flatMap(readDefinition)];
    // Full names come first: a custom kind may not take the place of a built-in kind.
    const all = [...this.kinds, ...helmKinds];
    const previews = definitions === undefined ? [] : all.filter(isPreview);
    for (const [names, kinds] of [
      [listFullNames, all],
      [listPlainNames, [...all.filter((kind) => !isPreview(kind)), ...previews]],
    ] as const) {
      for (const kind of kinds) {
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

/**
 * True for a new kind that is off by default. It gets its plain names only if no definition has them: `podgroups` and
 * `workloads` usually mean the custom resources of Volcano and Kueue.
 */
const isPreview = ({ version, earlierVersions }: ObjectKind): boolean =>
  earlierVersions !== undefined && !isStableVersion(version);

function listFullNames(kind: ObjectKind): readonly string[] {
  const { group, version, earlierVersions = [], plural, singular } = kind;
  const suffixes =
    group === '' ? [''] : [`.${group}`, ...[version, ...earlierVersions].map((each) => `.${each}.${group}`)];
  return [plural, singular].flatMap((name) => suffixes.map((suffix) => `${name}${suffix}`.toLowerCase()));
}

function listPlainNames({ plural, singular, shortNames }: ObjectKind): readonly string[] {
  return [plural, singular, ...shortNames].map((name) => name.toLowerCase());
}

/** The kind that a definition adds; none while its names are not complete. */
function readDefinition(definition: KubeMap): readonly ObjectKind[] {
  const group = textAt(definition, 'spec', 'group');
  const names = mapAt(definition, 'spec', 'names');
  const [kind, plural] = [textAt(names, 'kind'), textAt(names, 'plural')];
  const served = listAt(definition, 'spec', 'versions').filter((each) => valueAt(each, 'served') === true);
  const preferred =
    served.map((each) => textAt(each, 'name')).toSorted(compareVersions)[0] ||
    textAt(definition, 'spec', 'version');
  // Only the webhook knows the fields of another version.
  const storage = listAt(definition, 'spec', 'versions').find((each) => valueAt(each, 'storage') === true);
  const version = (hasConversionWebhook(definition) && textAt(storage, 'name')) || preferred;
  if (group === '' || kind === '' || plural === '' || preferred === '') {
    return [];
  }
  return [
    {
      group,
      version,
      ...(version === preferred ? {} : { preferredVersion: preferred }),
      kind,
      plural,
      singular: textAt(names, 'singular') || kind.toLowerCase(),
      shortNames: textsAt(names, 'shortNames'),
      categories: textsAt(names, 'categories'),
      isNamespaced: textAt(definition, 'spec', 'scope') !== 'Cluster',
      directory: `${group}/${plural}/`,
      definition,
    },
  ];
}
