import { type FieldSelection, selectFields } from '../../codec/field-selection.js';
import { type KubeMap, textAt } from '../../codec/tree.js';
import { isDeletionLate } from './read-fields.js';

export type Cell = string | number | boolean | null;

/** The cell whose field only a conversion of the object would give. */
export const unconverted = '<unconverted>';

export interface TableColumn {
  readonly name: string;
  readonly type: 'string' | 'integer' | 'date' | 'boolean' | 'number';
  /** `name` for the column that names the object. */
  readonly format: string;
  readonly description: string;
  /** A column with priority 0 is always shown, and the others only with `-o wide`. */
  readonly priority: number;
}

/** The rows of one kind, as `kubectl get` prints them. */
export interface ObjectTable {
  readonly columns: readonly TableColumn[];
  /** The fields that `cells` and `isHealthy` read, for `describeValue(value, selection)`; undefined: the whole object. */
  readonly selection: FieldSelection | undefined;
  /**
   * `selection` without the fields that only wide columns need. Their cells then say that there is nothing.
   * Not enough for `isHealthy`.
   */
  readonly narrowSelection: FieldSelection | undefined;
  /**
   * Cells in the order of `columns`, wide columns included, exactly as an API server prints them: ages as
   * text at `nowMs`. Credentials in free text are masked, unless `showsSecrets`.
   */
  cells(object: KubeMap, nowMs: number, showsSecrets?: boolean): readonly Cell[];
  /** False for an unhealthy object: a pod that crashes, a node that is not ready. */
  isHealthy(object: KubeMap, nowMs: number): boolean;
  /** How bad an unhealthy object is. Without it, each is a warning. */
  readonly severityOf?: ((object: KubeMap) => 'critical' | 'warning') | undefined;
}

export interface TableDefinition {
  /** `Name, Desired:integer, Age, +Images`: a plus marks a wide column, and a type other than `string` follows the name. */
  readonly columns: string;
  /** The fields that are read, by path; the name and the times of creation and deletion always are. */
  readonly reads: readonly string[];
  /** Fields that only wide columns read. */
  readonly wideReads?: readonly string[];
  /** Fields that are read for only a few objects. */
  readonly readsMore?: { readonly fields: readonly string[]; isNeeded(object: KubeMap): boolean };
  readonly cells: ObjectTable['cells'];
  /** An object whose deletion is stuck is unhealthy, whatever this returns. */
  readonly isHealthy?: ObjectTable['isHealthy'];
  readonly severityOf?: ObjectTable['severityOf'];
}

const metadataFields = ['metadata.name', 'metadata.creationTimestamp', 'metadata.deletionTimestamp'];

/** Columns and fields are computed lazily: the inspector starts with all tables, and shows none. */
export function defineTable(definition: TableDefinition): ObjectTable {
  const { reads, wideReads = [], cells, isHealthy, severityOf } = definition;
  let columns: readonly TableColumn[] | undefined;
  let selection: FieldSelection | undefined;
  let narrowSelection: FieldSelection | undefined;
  return {
    get columns() {
      columns ??= definition.columns.split(', ').map(parseColumn);
      return columns;
    },
    get selection() {
      selection ??= selectForRows([...reads, ...wideReads], definition);
      return selection;
    },
    get narrowSelection() {
      narrowSelection ??= selectForRows(reads, definition);
      return narrowSelection;
    },
    cells,
    severityOf,
    isHealthy: (object, nowMs) => !isDeletionLate(object, nowMs) && (isHealthy?.(object, nowMs) ?? true),
  };
}

const selectForRows = (reads: readonly string[], { readsMore }: TableDefinition): FieldSelection => ({
  ...selectFields([...metadataFields, ...reads]),
  more: readsMore && {
    selection: selectFields(readsMore.fields),
    isNeeded: (object) => readsMore.isNeeded(object),
  },
});

const columnTypes: ReadonlySet<string> = new Set(['string', 'integer', 'date', 'boolean', 'number']);

export const isColumnType = (type: string): type is TableColumn['type'] => columnTypes.has(type);

export function parseColumn(text: string): TableColumn {
  const [, plus = '', name = '', type = ''] = /^(\+?)([^:]+)(?::(\w+))?$/u.exec(text) ?? [];
  return {
    name,
    type: isColumnType(type) ? type : 'string',
    format: name === 'Name' ? 'name' : '',
    description: '',
    priority: plus === '' ? 0 : 1,
  };
}

export const nameOf = (object: KubeMap): string => textAt(object, 'metadata', 'name');
