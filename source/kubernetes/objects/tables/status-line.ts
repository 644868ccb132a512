import type { KubeObject } from '../../codec/describe.js';
import { textAt } from '../../codec/tree.js';
import { builtInKinds } from '../built-in-kinds.js';
import { findCondition } from './read-fields.js';
import { type Cell, type TableColumn, tableOf } from './table.js';

interface StatusLine {
  /** Text from the cluster. */
  readonly text: string;
  /** Undefined for a healthy object. */
  readonly severity: 'critical' | 'warning' | undefined;
}

/** Cells that are clear without the name of their column. They come first. */
const plainColumns = ['Status', 'Type', 'Reason', 'Object', 'Message'];

/** The line is not made again as time passes, so it has no ages. */
const timeColumn = /^(?:Age|Duration|Last .*)$/u;

/** Cells that say nothing: `<none>`, and the type of an ordinary event. */
const idleCell = /^(?:<\w+>|Normal)?$/u;

function describeCell({ name, format, priority }: TableColumn, cell: Cell | undefined): readonly string[] {
  const text = String(cell ?? '');
  if (format === 'name' || priority > 0 || timeColumn.test(name) || idleCell.test(text)) {
    return [];
  }
  if (name === 'Restarts') {
    return text === '0' ? [] : [`restarts ${Number.parseInt(text, 10)}`];
  }
  return [plainColumns.includes(name) ? text : `${name.toLowerCase()} ${text}`];
}

/** The columns of a custom resource are in its definition, which is not read. Most of them show these fields. */
function describeCustom({ tree, objectKind }: KubeObject): StatusLine {
  const status = textAt(findCondition(tree, 'Ready'), 'status');
  const parts = [textAt(tree, 'status', 'phase'), status && `ready ${status}`].filter(Boolean);
  return { text: parts.join(', ') || objectKind, severity: status === 'False' ? 'warning' : undefined };
}

/** An object's row of `kubectl get` in one line, such as `CrashLoopBackOff, ready 0/1, restarts 4`. */
export function describeStatus(object: KubeObject, nowMs: number): StatusLine {
  const { apiVersion, objectKind, tree } = object;
  const group = apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')));
  const kind = builtInKinds.find((each) => each.kind === objectKind && each.group === group);
  if (kind === undefined) {
    return describeCustom(object);
  }
  const table = tableOf(kind);
  const cells = table.cells(tree, nowMs);
  const listParts = (isPlain: boolean) =>
    table.columns.flatMap((column, at) =>
      plainColumns.includes(column.name) === isPlain ? describeCell(column, cells[at]) : [],
    );
  return {
    text: [...listParts(true), ...listParts(false)].join(', ') || objectKind,
    severity: table.isHealthy(tree, nowMs) ? undefined : (table.severityOf?.(tree) ?? 'warning'),
  };
}
