/** Writes restored objects as one YAML file, and the kubectl commands that apply it. */

import { shellWord } from '../../../node-core/shared/shell-word.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { maskObject } from '../../keyspace/watch/mask-value.js';
import { isHelmRecord } from '../../kubernetes/codec/helm-release.js';
import { compactJson } from '../../kubernetes/codec/print-json.js';
import { yamlText } from '../../kubernetes/codec/print-yaml.js';
import { type KubeMap, mapAt } from '../../kubernetes/codec/tree.js';
import { changeAt } from '../../kubernetes/objects/change-tree.js';
import { qualifiedPlural } from '../../kubernetes/objects/kind.js';
import type { RestoredObject } from './restore-objects.js';

type Objects = readonly RestoredObject[];

const isDefinition = ({ kind }: RestoredObject): boolean => kind.kind === 'CustomResourceDefinition';

export const listDefinitionNames = (objects: Objects): readonly string[] =>
  objects.filter(isDefinition).map(({ name }) => name);

/** The CRDs that must be established before kubectl can create other objects of the file. */
function listAwaited(objects: Objects): readonly string[] {
  const kinds = new Set(objects.map(({ kind }) => qualifiedPlural(kind)));
  return listDefinitionNames(objects).filter((name) => kinds.has(name));
}

const endOfDefinitions = '# End of the CRDs';

/**
 * `kubectl apply` keeps a copy of each object in an annotation, and annotations have at most 262,144 bytes.
 * Applied by the server, an object needs no copy.
 */
const annotationBytesMax = 200_000;

const needsServerSide = (objects: Objects): boolean =>
  objects.some(
    ({ object, helmFields }) => compactJson([object.tree, helmFields]).length > annotationBytesMax,
  );

const hasHelmFields = (objects: Objects): boolean => objects.some(({ helmFields }) => helmFields.length > 0);

export const hasMasks = (objects: Objects): boolean =>
  objects.some(({ object }) => maskObject(object) !== object);

/**
 * Returns the objects as kubectl gets them. Helm 4 refuses to change fields that kubectl owns, so its objects keep its
 * `managedFields`. The first `kubectl apply` takes all fields, and a second run gives them back. Server-side apply
 * accepts no `managedFields`.
 */
export function listTrees(objects: Objects, showsSecrets: boolean): readonly KubeMap[] {
  const keepsFields = hasHelmFields(objects) && !needsServerSide(objects);
  return objects.map(({ object, helmFields }) => {
    const { tree } = showsSecrets ? object : maskObject(object);
    return keepsFields && helmFields.length > 0
      ? changeAt(
          tree,
          ['metadata'],
          (metadata) => new Map([...mapAt(metadata), ['managedFields', helmFields]]),
        )
      : tree;
  });
}

/**
 * Yields the documents in order, with remarks as comments.
 * @param labels says for each key when it was deleted and where its value comes from
 * @throws TooLargeError for an object that no API server would have stored
 */
export function* printObjects(
  objects: Objects,
  options: { readonly showsSecrets: boolean; readonly labels: (key: ByteString) => readonly string[] },
): Generator<string, void> {
  const trees = listTrees(objects, options.showsSecrets);
  const lastDefinition = listAwaited(objects).length === 0 ? undefined : objects.findLast(isDefinition);
  for (const [index, each] of objects.entries()) {
    const remarks = [...each.remarks, ...describeFreeing(each)].map((remark) => safeText(remark));
    const comments = [...options.labels(each.key), ...remarks].map((line) => `# ${line}\n`).join('');
    const end = each === lastDefinition ? `${endOfDefinitions}\n` : '';
    yield `---\n${comments}${yamlText(trees[index] ?? each.object.tree)}${end}`;
  }
}

const describeFreeing = ({ freeingCommand }: RestoredObject): readonly string[] =>
  freeingCommand === undefined
    ? []
    : [`waits for its volume until you run, with the kubeconfig of this cluster: ${freeingCommand}`];

/** `kubectl apply … -f`, without the file. */
export function applyWords(objects: Objects): string {
  // The record of a release that was uninstalled with --keep-history exists, and Helm owns its fields.
  const force = objects.some(({ object }) => isHelmRecord(object)) ? ' --force-conflicts' : '';
  return `kubectl apply${needsServerSide(objects) ? ` --server-side${force}` : ''} -f`;
}

export interface SavedFile {
  readonly path: string;
  /** False if the caller needs sudo to read the file. */
  readonly isReadable: boolean;
  readonly isJson?: boolean;
}

/** Returns one command line that creates the objects of a file again, with all further steps. */
export function applyCommand(objects: Objects, { path, isReadable, isJson }: SavedFile): string {
  const [apply, file] = [applyWords(objects), shellWord(path)];
  const applyAll = isReadable ? `${apply} ${file}` : `sudo cat ${file} | ${apply} -`;
  const awaited = listAwaited(objects).map((name) => shellWord(`crd/${name}`));
  // JSON has no comment at which it can be cut, so its first run fails for the objects of the new kinds.
  const applyDefinitions =
    isJson === true
      ? `${applyAll};`
      : `${isReadable ? '' : 'sudo '}sed '/^${endOfDefinitions}/q' ${file} | ${apply} - &&`;
  return [
    ...(awaited.length === 0
      ? []
      : [`${applyDefinitions} kubectl wait --for condition=established ${awaited.join(' ')}`]),
    applyAll,
    ...(hasHelmFields(objects) && !needsServerSide(objects) ? [applyAll] : []),
    ...objects.flatMap(({ freeingCommand }) => freeingCommand ?? []),
  ].join(' && ');
}

/** Says why Helm's objects are applied twice, or what to do if they cannot be. */
export function describeHelmFields(objects: Objects): readonly string[] {
  if (!hasHelmFields(objects)) {
    return [];
  }
  return needsServerSide(objects)
    ? [
        'kubectl will own the fields of the objects from Helm: if helm upgrade reports a conflict, add --force-conflicts',
      ]
    : [
        'objects from Helm need two runs of kubectl apply: the second run makes Helm the manager of their fields again, so that helm upgrade reports no conflict',
      ];
}

/** Names the steps of `applyCommand` that one `kubectl apply` lacks. */
export const describeFurtherSteps = (objects: Objects): readonly string[] => [
  ...(listAwaited(objects).length === 0
    ? []
    : [
        'a new CRD takes a moment to be established: if kubectl does not find its kind, apply the objects again',
      ]),
  ...objects.flatMap((each) =>
    describeFreeing(each).map((remark) => safeText(`${each.kind.singular} ${each.name} ${remark}`)),
  ),
];

/** `3 configmaps, 1 secret` */
export function countKinds(kinds: readonly { readonly singular: string; readonly plural: string }[]): string {
  const counts = new Map<string, { readonly singular: string; count: number }>();
  for (const { singular, plural } of kinds) {
    const known = counts.get(plural) ?? { singular, count: 0 };
    known.count += 1;
    counts.set(plural, known);
  }
  return Array.from(counts, ([plural, { singular, count }]) =>
    safeText(formatCount(count, singular, plural)),
  ).join(', ');
}
