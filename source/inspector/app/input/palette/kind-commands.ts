import { resources } from '../../../../kubernetes/codec/resources.js';
import type { KindCatalog } from '../../../../kubernetes/objects/catalog.js';
import { helmKinds } from '../../../../kubernetes/objects/tables/helm.js';
import type { ObjectRow } from '../../../objects/row.js';
import type { AppEvent, AppState } from '../../reduce.js';
import { explainNoRegistry, findRegistryRoot } from '../../registry-root.js';
import type { Command } from './command.js';
import { createKindTwin } from './twins/objects.js';

/** A command for each kind of Kubernetes, which shows its objects as a table: `:pods kube-system`. */

const namespaces = new WeakMap<readonly ObjectRow[], readonly string[]>();

/** The namespaces of the open table. Names that would not be typed as they are shown are left out. */
function listNamespaces({ objects: { open } }: AppState): readonly string[] {
  if (open === undefined) {
    return [];
  }
  const found =
    namespaces.get(open.rows) ?? [...new Set(open.rows.map(({ namespace }) => namespace))].filter(isTypeable);
  namespaces.set(open.rows, found);
  return found;
}

const isTypeable = (name: string): boolean => /^[a-z0-9.-]+$/u.test(name);

interface NamedKind {
  readonly name: string;
  readonly shortNames: readonly string[];
  readonly isNamespaced: boolean;
  readonly directory?: string;
}

const createKindCommand = ({ name, shortNames, isNamespaced, directory }: NamedKind): Command => ({
  name,
  aliases: shortNames,
  argument: isNamespaced
    ? { label: 'NAMESPACE', isRequired: false, suggestValues: listNamespaces }
    : { label: 'NAME', isRequired: false },
  description: `go to the ${name}`,
  keys: shortNames.length === 0 ? '' : `:${shortNames.join(' :')}`,
  needs: 'registry',
  // Without Kubernetes, `:leases` finds etcd's own leases.
  isOffered: (state) => name !== 'leases' || explainNoRegistry(state, directory) === undefined,
  disabled: (state) => explainNoRegistry(state, directory),
  ...createKindTwin(name, isNamespaced),
});

/** Commands such as `:pods`, `:po`, `:deploy kube-system` and `:ns default`, as in k9s. */
export const kindCommands: readonly Command[] = [
  ...resources,
  ...helmKinds.map((kind) => ({ ...kind, name: kind.plural })),
].map(createKindCommand);

const commonNames: ReadonlySet<string> = new Set(
  kindCommands.flatMap(({ name, aliases = [] }) => [name, ...aliases]),
);

/** Names come from the cluster. Only names that can be typed and are not taken become commands. */
const isFree = (name: string): boolean => isTypeable(name) && !commonNames.has(name);

function listOtherKinds({ kinds }: KindCatalog): readonly Command[] {
  const names = new Set<string>();
  return kinds.flatMap(({ plural, group, singular, shortNames, isNamespaced }) => {
    const name = [plural, `${plural}.${group}`].find((each) => isFree(each) && !names.has(each));
    if (name === undefined || commonNames.has(plural)) {
      return [];
    }
    names.add(name);
    return [createKindCommand({ name, shortNames: [...shortNames, singular].filter(isFree), isNamespaced })];
  });
}

const otherKinds = new WeakMap<KindCatalog, readonly Command[]>();

/** Commands for the kinds that the definitions of the cluster add, and for kinds that are seldom asked for. */
export function listOtherKindCommands({ objects: { catalog } }: AppState): readonly Command[] {
  if (catalog === undefined) {
    return [];
  }
  const known = otherKinds.get(catalog) ?? listOtherKinds(catalog);
  otherKinds.set(catalog, known);
  return known;
}

/** Reads the kinds of the cluster for the palette, once in a session. */
export function requestKinds(state: AppState): readonly AppEvent[] {
  const root = findRegistryRoot(state);
  return root === undefined || state.objects.catalog !== undefined
    ? []
    : [{ to: 'objects', event: { type: 'kinds-wanted', root } }];
}
