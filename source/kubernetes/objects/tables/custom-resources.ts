import { maskText } from '../../../base/credentials/mask-text.js';
import { goJson } from '../../codec/print-json.js';
import { isList, isMap, type KubeMap, type KubeTree, listAt, mapAt, textAt } from '../../codec/tree.js';
import { needsConversion } from '../conversion.js';
import { type JsonPath, JsonPathError, parseJsonPath } from '../json-path.js';
import { apiVersionOf, type ObjectKind } from '../kind.js';
import {
  type Cell,
  isColumnType,
  nameOf,
  type ObjectTable,
  parseColumn,
  type TableColumn,
  unconverted,
} from './object-table.js';
import { ageSince, findCondition, isDeletionLate, numberAt } from './read-fields.js';

interface CustomColumn {
  readonly column: TableColumn;
  readonly find: JsonPath;
}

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
  const byVersion = new Map(
    listAt(definition, 'spec', 'versions').map((each) => {
      const version = { ...kind, version: textAt(each, 'name') };
      return [apiVersionOf(version), declaredColumns(version, definition).flatMap(readColumn)] as const;
    }),
  );
  // An object of an earlier storage version fills the columns that its own version declares under the same name.
  const unconvertedCell = ({ column, find }: CustomColumn, object: KubeMap, nowMs: number): Cell => {
    const own = byVersion.get(textAt(object, 'apiVersion'))?.find((each) => each.column.name === column.name);
    const ofMetadata = find(new Map([['metadata', mapAt(object, 'metadata')]]))[0];
    if (own !== undefined) {
      return toCell(own.column.type, own.find(object)[0], nowMs);
    }
    return ofMetadata === undefined ? unconverted : toCell(column.type, ofMetadata, nowMs);
  };
  return {
    columns: [parseColumn('Name'), ...columns.map(({ column }) => column)],
    // Custom resources are stored as JSON, which is always decoded whole.
    selection: undefined,
    narrowSelection: undefined,
    cells: (object, nowMs, showsSecrets) => [
      nameOf(object),
      ...(needsConversion(kind, object)
        ? columns.map((each) => unconvertedCell(each, object, nowMs))
        : columns.map(({ column, find }) => toCell(column.type, find(object)[0], nowMs, showsSecrets))),
    ],
    isHealthy: (object, nowMs) =>
      !isDeletionLate(object, nowMs) && textAt(findCondition(object, 'Ready'), 'status') !== 'False',
  };
}

/** The columns are in the version, or for all versions in `spec` where the definition is stored as v1beta1. */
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

/** The value as a cell of its column's type; null for a value of another type. */
function toCell(
  type: TableColumn['type'],
  value: KubeTree | undefined,
  nowMs: number,
  showsSecrets = false,
): Cell {
  if (value === undefined || value === null) {
    return null;
  }
  switch (type) {
    case 'string':
      // A definition can show any field, such as a message or a URL.
      return showsSecrets ? formatValue(value) : maskText(formatValue(value));
    case 'date':
      return typeof value === 'string' ? ageSince(value, nowMs) : null;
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
