import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from '../../base/text/safe-text.js';
import type { KeyScope } from '../../keyspace/history/candidate-changes.js';
import type { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { type ObjectKind, qualifiedPlural } from '../../kubernetes/objects/kind.js';
import type { ObjectRange } from '../../kubernetes/objects/object-source.js';
import { networkPluginCatalog } from '../../kubernetes/objects/tables/network-plugins.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import { UsageError } from '../shared/command.js';

/**
 * The objects that the operands name: `pods,svc`, `pod web-1 web-2`, `deploy/web svc/web` or a category such
 * as `all`.
 */
export type Targets =
  /** Each kind, as it is typed; with names, these objects of each kind. */
  | { readonly form: 'kinds'; readonly kinds: readonly string[]; readonly names: readonly string[] }
  | { readonly form: 'objects'; readonly objects: readonly (readonly [kind: string, name: string])[] };

const usage =
  'write a kind (pods), kinds (pods,svc), a kind and names (pod web-1 web-2) or both together (pod/web-1 svc/web)';

/** @throws UsageError */
export function parseTargets(words: readonly string[]): Targets {
  const [first = '', ...others] = words;
  if (first.includes('/')) {
    return {
      form: 'objects',
      objects: words.map((word) => {
        const [kind = '', name = '', ...rest] = word.split('/');
        if (kind === '' || name === '' || rest.length > 0) {
          throw new UsageError(`${JSON.stringify(word)} is not KIND/NAME; ${usage}`);
        }
        return [kind, name];
      }),
    };
  }
  const kinds = first.split(',').filter((kind) => kind !== '');
  const mixed = others.find((word) => word.includes('/'));
  if (kinds.length === 0 || mixed !== undefined) {
    throw new UsageError(
      mixed === undefined ? `no kind is named; ${usage}` : `${JSON.stringify(mixed)} is no name; ${usage}`,
    );
  }
  return { form: 'kinds', kinds, names: others };
}

type Kinds = Pick<KindCatalog, 'find' | 'listCategory'> & { readonly gap?: string | undefined };

const typedKinds = (targets: Targets): readonly string[] =>
  targets.form === 'kinds' ? targets.kinds : targets.objects.map(([kind]) => kind);

/** True when the kinds can be resolved without the definitions of custom resources. */
export function areBuiltIn(targets: Targets, builtIn: KindCatalog): boolean {
  return typedKinds(targets).every((word) => builtIn.find(word) !== undefined);
}

/** Selects at least the keys of the named kinds, below any root. Only built-in kinds are known without a read. */
export function toKeyScope(targets: Targets, builtIn: KindCatalog): KeyScope {
  const directories = typedKinds(targets).map((word) => builtIn.find(word)?.directory ?? '');
  return { includes: (key) => directories.some((directory) => key.includes(directory)) };
}

/** True when only the trees of network plugins are asked for, which are outside of Kubernetes' registry. */
export function areOfNetworkPlugins(targets: Targets): boolean {
  return typedKinds(targets).every(
    (word) =>
      networkPluginCatalog.find(word) !== undefined || networkPluginCatalog.listCategory(word).length > 0,
  );
}

/**
 * The ranges of objects that are asked for; one for each name.
 * @param namespace undefined for all
 * @throws Error with a sentence for a kind that the cluster does not have
 */
export function resolveTargets(
  targets: Targets,
  catalog: Kinds,
  namespace: string | undefined,
): readonly ObjectRange[] {
  const toRange = (kind: ObjectKind, name?: string): ObjectRange => {
    if (name !== undefined && kind.isNamespaced && namespace === undefined) {
      throw new UsageError('an object is read by its name in one namespace: use -n NAMESPACE instead of -A');
    }
    return { kind, namespace: kind.isNamespaced ? namespace : undefined, name };
  };
  if (targets.form === 'objects') {
    return targets.objects.flatMap(([word, name]) =>
      findKinds(word, catalog).map((kind) => toRange(kind, name)),
    );
  }
  const kinds = [...new Set(targets.kinds.flatMap((word) => findKinds(word, catalog)))];
  return targets.names.length === 0
    ? kinds.map((kind) => toRange(kind))
    : kinds.flatMap((kind) => targets.names.map((name) => toRange(kind, name)));
}

export function explainUnknownKind(word: string, catalog: Kinds): string {
  const typed = safeText(JSON.stringify(word));
  const kind = catalog.find(word.replace(/\.v\d+(?:(?:alpha|beta)\d+)?(?=\.)/u, ''));
  if (kind !== undefined) {
    return `etcdscope cannot convert objects to ${typed}; ask for ${safeText(qualifiedPlural(kind))}, which it shows in ${safeText(kind.version)}`;
  }
  return catalog.gap === undefined
    ? `this cluster has no resource type ${typed}; "${renderForCaller(onExamined('kube', 'get', 'crd'))}" lists those that were added to it`
    : `the resource type ${typed} is unknown, but ${safeText(catalog.gap)}`;
}

function findKinds(word: string, catalog: Kinds): readonly ObjectKind[] {
  const category = catalog.listCategory(word);
  const kind = catalog.find(word);
  if (kind === undefined && category.length === 0 && networkPluginCatalog.find(word) !== undefined) {
    throw new UsageError(`${word} is not in the registry of Kubernetes: request it in a separate command`);
  }
  if (kind === undefined && category.length === 0) {
    throw new ExpectedError(explainUnknownKind(word, catalog));
  }
  return kind === undefined ? category : [kind];
}
