import { needsConversion } from '../conversion.js';
import type { ObjectKind } from '../kind.js';
import { configurationTables } from './configuration.js';
import { controlTables } from './control.js';
import { customResourceTable } from './custom-resources.js';
import { eventTable } from './events.js';
import { helmTable } from './helm.js';
import { networkTables } from './network.js';
import { networkPluginTable } from './network-plugins.js';
import { nodeTable } from './nodes.js';
import { defineTable, nameOf, type ObjectTable, unconverted } from './object-table.js';
import { podTable } from './pods.js';
import { ageOf } from './read-fields.js';
import { storageTables } from './storage.js';
import { workloadTables } from './workloads.js';

export type { Cell, ObjectTable, TableColumn } from './object-table.js';

/** By group and plural, as in `apps/deployments`. */
const tables: Readonly<Record<string, ObjectTable>> = {
  '/events': eventTable,
  '/helm-releases': helmTable,
  '/helm-revisions': helmTable,
  '/nodes': nodeTable,
  '/pods': podTable,
  'events.k8s.io/events': eventTable,
  ...configurationTables,
  ...controlTables,
  ...networkTables,
  ...storageTables,
  ...workloadTables,
};

const ageTable: ObjectTable = defineTable({
  columns: 'Name, Age',
  reads: [],
  cells: (object, nowMs) => [nameOf(object), ageOf(object, nowMs)],
});

/** Columns whose fields have other names in older versions, by plural. */
const renamedColumns: Readonly<Record<string, string>> = {
  horizontalpodautoscalers: 'Targets',
  prioritylevelconfigurations: 'NominalConcurrencyShares',
};

function markUnconverted(kind: ObjectKind, table: ObjectTable): ObjectTable {
  const renamed = renamedColumns[kind.plural];
  if (renamed === undefined) {
    return table;
  }
  const at = table.columns.findIndex(({ name }) => name === renamed);
  return {
    ...table,
    cells: (object, nowMs) => {
      const cells = table.cells(object, nowMs);
      return needsConversion(kind, object) ? cells.with(at, unconverted) : cells;
    },
  };
}

/** The columns and cells of a kind, as `kubectl get` prints them. */
export function tableOf(kind: ObjectKind): ObjectTable {
  const { group, plural, definition } = kind;
  return definition === undefined
    ? (networkPluginTable(kind) ?? markUnconverted(kind, tables[`${group}/${plural}`] ?? ageTable))
    : customResourceTable(kind, definition);
}
