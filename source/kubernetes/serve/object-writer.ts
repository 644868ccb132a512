import { type FieldSelection, mergeSelections, selectFields } from '../codec/field-selection.js';
import { removeManagedFields } from '../codec/managed-fields.js';
import { compactJson } from '../codec/print-json.js';
import { type KubeMap, type KubeTree, mapAt, valueAt } from '../codec/tree.js';
import { apiVersionOf, type ObjectKind } from '../objects/kind.js';
import type { StoredObject } from '../objects/object-source.js';
import { withStoredNames } from '../objects/served-form.js';
import { type ObjectTable, tableOf } from '../objects/tables/table.js';
import type { LiveObject } from './live-objects.js';
import { readObject } from './read-object.js';

/** Metadata that clients use of a row; what only the API server needs is left out. */
const rowMetadata = selectFields(
  [
    'name',
    'namespace',
    'uid',
    'labels',
    'annotations',
    'creationTimestamp',
    'deletionTimestamp',
    'ownerReferences',
  ].map((name) => `metadata.${name}`),
);

export interface WriterOptions {
  readonly showsSecrets: boolean;
  readonly nowMs: () => number;
}

/** Writes objects of one kind in the form that a client asked for. */
export interface ObjectWriter {
  /** Fields that a filter needs are decoded as well. */
  read(object: StoredObject | LiveObject): KubeMap;
  item(object: KubeMap): string;
  /** Before and after the items of a list; `rest` says that more objects follow after a token. */
  head(resourceVersion: string, rest?: { readonly token: string; readonly count: number }): string;
  readonly tail: string;
  /** One object, or the object of an event. */
  single(object: KubeMap): string;
  /** The object of the event that ends the initial events: kubectl 1.36 waits for it. */
  initialEnd(version: string): string;
}

/** An object without anything but the version and the mark that a client waits for. */
function createBookmark(kind: ObjectKind, version: string): KubeMap {
  const metadata = new Map<string, KubeTree>([
    ['resourceVersion', version],
    ['annotations', new Map([['k8s.io/initial-events-end', 'true']])],
  ]);
  return new Map<string, KubeTree>([
    ['kind', kind.kind],
    ['apiVersion', apiVersionOf(kind)],
    ['metadata', metadata],
  ]);
}

const isLive = (object: StoredObject | LiveObject): object is LiveObject => 'stored' in object;

/** `items` of a list hold whole objects. */
export function createListWriter(kind: ObjectKind, options: WriterOptions): ObjectWriter {
  return {
    read: (object) =>
      removeManagedFields(readObject(kind, isLive(object) ? object.stored : object, options.showsSecrets)),
    item: (object) => compactJson(object),
    single: (object) => compactJson(object),
    initialEnd: (version) => compactJson(createBookmark(kind, version)),
    head: (resourceVersion, rest) => {
      const metadata = {
        resourceVersion,
        ...(rest === undefined ? {} : { continue: rest.token, remainingItemCount: rest.count }),
      };
      const head = { kind: `${kind.kind}List`, apiVersion: apiVersionOf(kind), metadata };
      return `${JSON.stringify(head).slice(0, -1)},"items":[`;
    },
    tail: ']}',
  };
}

/** Rows of cells, as `kubectl get` prints them. */
export function createTableWriter(
  kind: ObjectKind,
  included: RowObject,
  filter: FieldSelection | undefined,
  options: WriterOptions,
): ObjectWriter {
  const table: ObjectTable = tableOf(kind);
  const selection = included === 'Object' ? undefined : mergeSelections(table.selection, rowMetadata);
  // Once for all objects: what is known about a selection is kept with it.
  const filtered = selection && mergeSelections(selection, filter);
  let hasColumns = true;
  const readFields = (stored: StoredObject, fields: FieldSelection | undefined): KubeMap =>
    removeManagedFields(readObject(kind, stored, options.showsSecrets, fields));
  return {
    read: (object) => {
      if (!isLive(object)) {
        return readFields(object, filtered);
      }
      if (selection === undefined || filter !== undefined) {
        return readFields(object.stored, filtered);
      }
      object.tableFields ??= readFields(object.stored, selection);
      return object.tableFields;
    },
    item: (object) => compactJson(tableRow(kind, table, object, included, options)),
    single: (object) => {
      const version = valueAt(object, 'metadata', 'resourceVersion') ?? '';
      const head = tableHead(table, String(version), hasColumns);
      hasColumns = false;
      return compactJson(head.set('rows', [tableRow(kind, table, object, included, options)]));
    },
    initialEnd: (version) => {
      const row = new Map<string, KubeTree>([
        ['cells', table.columns.map(() => '')],
        ['object', createBookmark(kind, version)],
      ]);
      return compactJson(tableHead(table, version, false).set('rows', [row]));
    },
    head: (resourceVersion, rest) => {
      const head = tableHead(table, resourceVersion, true);
      if (rest !== undefined) {
        head.set(
          'metadata',
          new Map<string, KubeTree>([
            ['resourceVersion', resourceVersion],
            ['continue', rest.token],
            ['remainingItemCount', rest.count],
          ]),
        );
      }
      return `${compactJson(head).slice(0, -1)},"rows":[`;
    },
    tail: ']}',
  };
}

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

function tableRow(
  kind: ObjectKind,
  table: ObjectTable,
  object: KubeMap,
  included: RowObject,
  { nowMs, showsSecrets }: WriterOptions,
): KubeTree {
  return new Map<string, KubeTree>([
    ['cells', table.cells(withStoredNames(kind, object), nowMs(), showsSecrets)],
    ['object', rowObject(object, included)],
  ]);
}

/** The columns as a client reads them; a response of a watch has them in its first event only. */
function tableHead(table: ObjectTable, resourceVersion: string, hasColumns: boolean): Map<string, KubeTree> {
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
