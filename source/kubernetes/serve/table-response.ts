import { type KubeMap, type KubeTree, mapAt } from '../codec/tree.js';
import type { ObjectKind } from '../objects/kind.js';
import { withStoredNames } from '../objects/served-form.js';
import type { ObjectTable } from '../objects/tables/table.js';

/** The part of an object that a client wants with each row. */
export type RowObject = 'None' | 'Metadata' | 'Object';

/** The parameter `includeObject`. */
export function parseRowObject(text: string | null): RowObject {
  return text === 'None' || text === 'Object' ? text : 'Metadata';
}

function rowObject(object: KubeMap, included: RowObject): KubeTree {
  switch (included) {
    case 'None':
      return null;
    case 'Object':
      return object;
    case 'Metadata':
      return new Map<string, KubeTree>([
        ['kind', 'PartialObjectMetadata'],
        ['apiVersion', 'meta.k8s.io/v1'],
        ['metadata', mapAt(object, 'metadata')],
      ]);
  }
}

export function tableRow(
  kind: ObjectKind,
  table: ObjectTable,
  object: KubeMap,
  included: RowObject,
  { nowMs, showsSecrets }: { readonly nowMs: () => number; readonly showsSecrets: boolean },
): KubeTree {
  return new Map<string, KubeTree>([
    ['cells', table.cells(withStoredNames(kind, object), nowMs(), showsSecrets)],
    ['object', rowObject(object, included)],
  ]);
}

/** The columns as a client reads them; a response of a watch has them in its first event only. */
export function tableHead(
  table: ObjectTable,
  resourceVersion: string,
  hasColumns: boolean,
): Map<string, KubeTree> {
  const columns = table.columns.map(
    ({ name, type, format, description, priority }) =>
      new Map<string, KubeTree>([
        ['name', name],
        ['type', type],
        ['format', format],
        ['description', description],
        ['priority', priority],
      ]),
  );
  return new Map<string, KubeTree>([
    ['kind', 'Table'],
    ['apiVersion', 'meta.k8s.io/v1'],
    ['metadata', new Map([['resourceVersion', resourceVersion]])],
    ['columnDefinitions', hasColumns ? columns : null],
  ]);
}
