import { mergeSelections, selectFields } from '../../../kubernetes/codec/field-selection.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import { explainPartialObject, readStoredObject } from '../../../kubernetes/objects/read-stored-object.js';
import type { Cell, ObjectTable } from '../../../kubernetes/objects/tables/table.js';
import { selectHealthFields } from '../../../kubernetes/objects/unhealthy.js';
import { belongingFields, createBelongingTest, isInNamespaces, type ObjectsQuery } from '../query.js';
import { createFilter, type ObjectRow } from '../row.js';
import { judgeObject } from '../rows.js';

/** Reads stored objects as rows of one table. */
export interface RowReader {
  /** Undefined if the object does not belong in the table. */
  toRow(stored: StoredObject, nowMs: number): ObjectRow | undefined;
}

export function createRowReader(query: ObjectsQuery, table: ObjectTable): RowReader {
  const { kind, belonging, search } = query;
  const isFound = search && createFilter(search);
  const belongs = belonging && createBelongingTest(belonging.test);
  // The filter can select by labels.
  const fields = ['metadata.labels', ...(belonging ? belongingFields[belonging.test.kind] : [])];
  const selection = mergeSelections(selectHealthFields(kind), selectFields(fields));
  return {
    toRow: (stored, nowMs) => {
      if (!isInNamespaces(query, stored.namespace)) {
        return undefined;
      }
      const reading = readStoredObject(kind, stored, selection);
      const object = reading.object?.tree;
      const damage = reading.object && explainPartialObject(reading.object);
      const isForeign = belongs !== undefined && (object === undefined || !belongs(object));
      if (isForeign && object !== undefined && damage === undefined) {
        return undefined;
      }
      const { key, namespace, name, revision } = stored;
      const row: ObjectRow = {
        ...{ key, namespace, name, revision, object },
        ...(reading.object === undefined
          ? {
              problem: reading.problem,
              cells: nameAlone(table, name),
              isHealthy: !reading.isDamaged,
              mayTurn: false,
            }
          : {
              problem: undefined,
              cells: table.cells(reading.object.tree, nowMs),
              ...judgeObject(table, reading.object.tree, nowMs),
            }),
        ...(damage === undefined ? {} : { problem: damage, isHealthy: false, mayTurn: false }),
        ...(isForeign ? { isUndecided: true } : {}),
        readMs: nowMs,
        changedMs: 0,
        changedCells: [],
      };
      // A row whose health may change with time is kept, because nothing reads it again then. An unreadable
      // row is kept to be counted.
      return isFound === undefined || row.mayTurn || row.problem !== undefined || isFound(row)
        ? row
        : undefined;
    },
  };
}

/** The cells of an object that cannot be read: its key still has the name. */
const nameAlone = ({ columns }: ObjectTable, name: string): readonly Cell[] =>
  columns.map(({ format }) => (format === 'name' ? name : null));
