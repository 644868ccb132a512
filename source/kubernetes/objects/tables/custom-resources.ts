/** The columns of custom resources, from `additionalPrinterColumns`. */

import { goJson } from '../../codec/print-json.js';
import { isList, isMap, type KubeMap, type KubeTree, listAt, textAt } from '../../codec/tree.js';
import { type JsonPath, JsonPathError, parseJsonPath } from '../json-path.js';
import type { ObjectKind } from '../kind.js';
import { formatAge } from './age.js';
import { type Cell, isColumnType, nameOf, type ObjectTable, type TableColumn } from './object-table.js';
import { findCondition, isDeletionLate, numberAt } from './read-fields.js';

interface CustomColumn {
  readonly column: TableColumn;
  readonly find: JsonPath;
}

const nameColumn: TableColumn = {
  name: 'Name',
  type: 'string',
  format: 'name',
  description: '',
  priority: 0,
};

const defaultColumns: readonly KubeMap[] = [
  new Map([
    ['name', 'Age'],
    ['type', 'date'],
    ['jsonPath', '.metadata.creationTimestamp'],
  ]),
];

/** The table that the definition of a custom kind declares for the version that is served. */
export function customResourceTable(kind: ObjectKind, definition: KubeMap): ObjectTable {
  const columns = declaredColumns(kind, definition).flatMap(readColumn);
  return {
    columns: [nameColumn, ...columns.map(({ column }) => column)],
    // Custom resources are stored as JSON, which is always decoded whole.
    selection: undefined,
    narrowSelection: undefined,
    cells: (object, nowMs) => [
      nameOf(object),
      ...columns.map(({ column, find }) => toCell(column.type, find(object)[0], nowMs)),
    ],
    isHealthy: (object, nowMs) =>
      !isDeletionLate(object, nowMs) && textAt(findCondition(object, 'Ready'), 'status') !== 'False',
  };
}

/** The columns stand in the version, or for all versions in `spec` where the definition is stored as v1beta1. */
function declaredColumns({ version }: ObjectKind, definition: KubeMap): readonly KubeTree[] {
  const served = listAt(definition, 'spec', 'versions').find((each) => textAt(each, 'name') === version);
  const ofVersion = listAt(served, 'additionalPrinterColumns');
  const columns = ofVersion.length > 0 ? ofVersion : listAt(definition, 'spec', 'additionalPrinterColumns');
  return columns.length > 0 ? columns : defaultColumns;
}

function readColumn(declared: KubeTree): readonly CustomColumn[] {
  const path = textAt(declared, 'jsonPath') || textAt(declared, 'JSONPath');
  const type = textAt(declared, 'type');
  const column: TableColumn = {
    name: textAt(declared, 'name'),
    type: isColumnType(type) ? type : 'string',
    format: textAt(declared, 'format'),
    description:
      textAt(declared, 'description') || `Custom resource definition column (in JSONPath format): ${path}`,
    priority: numberAt(declared, 'priority'),
  };
  try {
    return [{ column, find: parseJsonPath(path) }];
  } catch (error) {
    if (error instanceof JsonPathError) {
      return [];
    }
    throw error;
  }
}

/** The value as a cell of its column's type; null for one of another type. */
function toCell(type: TableColumn['type'], value: KubeTree | undefined, nowMs: number): Cell {
  if (value === undefined || value === null) {
    return null;
  }
  switch (type) {
    case 'string':
      return formatValue(value);
    case 'date':
      return typeof value === 'string' ? formatAge(value, nowMs) : null;
    case 'boolean':
      return typeof value === 'boolean' ? value : null;
    case 'integer':
    case 'number': {
      const number = typeof value === 'bigint' || typeof value === 'number' ? Number(value) : undefined;
      return number === undefined ? null : type === 'integer' ? Math.trunc(number) : number;
    }
  }
}

/** A value found by a path as `kubectl` prints it: text without quotes, and JSON in one line for what has members. */
export function formatValue(value: KubeTree): string {
  return isMap(value) || isList(value) ? goJson(value) : String(value);
}
