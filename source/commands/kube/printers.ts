import { safeText } from '../../base/text/safe-text.js';
import { type FieldSelection, selectFields } from '../../kubernetes/codec/field-selection.js';
import { removeManagedFields } from '../../kubernetes/codec/managed-fields.js';
import { markUnread, maskSecrets } from '../../kubernetes/codec/mask.js';
import { kubectlJson } from '../../kubernetes/codec/print-json.js';
import { yamlText } from '../../kubernetes/codec/print-yaml.js';
import { isList, isMap, type KubeMap, type KubeTree, textAt, valueAt } from '../../kubernetes/codec/tree.js';
import type { JsonPathTemplate } from '../../kubernetes/objects/json-path-template.js';
import type { ObjectKind } from '../../kubernetes/objects/kind.js';
import { toServedObject } from '../../kubernetes/objects/served-form.js';
import { isOfNetworkPlugin } from '../../kubernetes/objects/tables/network-plugins.js';
import { formatLabels } from '../../kubernetes/objects/tables/selector-text.js';
import { type Cell, type ObjectTable, tableOf } from '../../kubernetes/objects/tables/table.js';
import type { OutputStream } from '../shared/command.js';
import { kubectlStyle, TableWriter } from '../shared/output/table.js';
import { write, writeExact } from '../shared/output/write.js';
import type { CustomColumn, OutputForm } from './output-form.js';
import type { ReadObject } from './read-objects.js';

export interface PrintOptions {
  readonly output: OutputForm;
  /** All namespaces are listed, so that each row names its own. */
  readonly withNamespace: boolean;
  readonly withLabels: boolean;
  /** Names of labels that get a column each. */
  readonly labelColumns: readonly string[];
  /** Rows name their kind, also if there is only one. */
  readonly withKind: boolean;
  readonly withTitles: boolean;
  readonly showsSecrets: boolean;
  readonly showsManagedFields: boolean;
  /** The number of rows that are buffered and aligned together. */
  readonly alignedRowsMax: number;
  readonly nowMs: () => number;
}

/** Turns objects into text. Objects come in batches, kind by kind. */
export interface ObjectPrinter {
  /** True if a pipe or a file gets the text without escapes. */
  readonly isExact?: true;
  /** The fields that it reads of objects of a kind; undefined: all. */
  selectionOf(kind: ObjectKind): FieldSelection | undefined;
  /** Returns the text that is ready. Rows may wait for others. */
  print(objects: readonly ReadObject[]): string;
  /** Rows that still wait, and what follows the last object. */
  end(): string;
}

export const writePrinted = (
  stream: OutputStream,
  { isExact }: ObjectPrinter,
  text: string,
): Promise<void> => (isExact ? writeExact(stream, text) : write(stream, text));

/** The grouping of the output: a single object, a list, or a sequence without an end. */
export type Arrangement = 'one' | 'list' | 'stream';

export function createPrinter(
  options: PrintOptions,
  arrangement: Arrangement,
  withKind: boolean,
): ObjectPrinter {
  const { output } = options;
  switch (output.kind) {
    case 'table':
      return new TablePrinter(options, output.isWide, withKind || options.withKind);
    case 'template':
      return createTemplatePrinter(options, output.fill, arrangement);
    case 'columns':
      return createColumnsPrinter(options, output.columns);
    case 'name':
      return {
        // The name is in the key.
        selectionOf: () => selectFields([]),
        print: (objects) => objects.map((each) => `${safeText(fullName(each))}\n`).join(''),
        end: () => '',
      };
    case 'yaml':
    case 'json':
      return createDocumentPrinter(options, output.kind, arrangement);
  }
}

/** `pod/web`, `deployment.apps/web` */
export function fullName({ kind, stored }: Pick<ReadObject, 'kind' | 'stored'>): string {
  const { singular, group } = kind;
  return `${group === '' ? singular : `${singular}.${group}`}/${stored.name}`;
}

/** The rows of `kubectl get`. */
class TablePrinter implements ObjectPrinter {
  readonly #options: PrintOptions;
  readonly #isWide: boolean;
  readonly #withKind: boolean;
  readonly #tables = new Map<ObjectKind, ObjectTable>();
  #rows: TableWriter;
  #kind: ObjectKind | undefined;
  /** The indexes of the columns that are printed. */
  #shown: readonly number[] = [];
  /** Once a kind had namespaces, the kinds after it have the column, too. */
  #hasNamespace = false;

  constructor(options: PrintOptions, isWide: boolean, withKind: boolean) {
    this.#options = options;
    this.#isWide = isWide;
    this.#withKind = withKind;
    this.#rows = new TableWriter([], options.alignedRowsMax, kubectlStyle);
  }

  selectionOf(kind: ObjectKind): FieldSelection | undefined {
    const table = this.#tableOf(kind);
    return this.#isWide ? table.selection : table.narrowSelection;
  }

  print(objects: readonly ReadObject[]): string {
    let text = '';
    for (const batch of groupByKind(objects)) {
      const [first] = batch;
      if (first !== undefined) {
        const table = this.#tableOf(first.kind);
        text += this.#beginKind(first.kind, table);
        text += this.#rows.add(batch.map((each) => this.#rowOf(table, each)));
      }
    }
    return text;
  }

  end(): string {
    return this.#rows.flush();
  }

  #tableOf(kind: ObjectKind): ObjectTable {
    const table = this.#tables.get(kind) ?? tableOf(kind);
    this.#tables.set(kind, table);
    return table;
  }

  /** The end of the table before, and the titles of this kind. */
  #beginKind(kind: ObjectKind, table: ObjectTable): string {
    if (kind === this.#kind) {
      return '';
    }
    const { withNamespace, withTitles, withLabels, labelColumns, alignedRowsMax } = this.#options;
    const gap = this.#kind === undefined || !withTitles ? '' : '\n';
    const text = this.#rows.flush() + gap;
    this.#kind = kind;
    this.#hasNamespace ||= withNamespace && kind.isNamespaced;
    this.#shown = table.columns.flatMap(({ priority }, index) =>
      this.#isWide || priority === 0 ? [index] : [],
    );
    const titles = [
      ...(this.#hasNamespace ? ['NAMESPACE'] : []),
      ...this.#shown.map((index) => safeText(table.columns[index]?.name.toUpperCase() ?? '')),
      ...labelColumns.map((name) => safeText(name.slice(name.lastIndexOf('/') + 1).toUpperCase())),
      ...(withLabels ? ['LABELS'] : []),
    ];
    this.#rows = new TableWriter(withTitles ? titles : [], alignedRowsMax, kubectlStyle);
    return text;
  }

  #rowOf(table: ObjectTable, read: ReadObject): readonly string[] {
    const { stored, object } = read;
    const { nowMs, showsSecrets } = this.#options;
    const cells = object && table.cells(object.tree, nowMs(), showsSecrets);
    const row = this.#hasNamespace ? [safeText(stored.namespace)] : [];
    for (const index of this.#shown) {
      const isName = table.columns[index]?.format === 'name';
      const cell = cells === undefined ? (isName ? stored.name : '<unreadable>') : (cells[index] ?? null);
      row.push(formatCell(isName && this.#withKind ? nameWithKind(read, cell) : cell));
    }
    for (const name of this.#options.labelColumns) {
      row.push(
        object === undefined ? '<unreadable>' : safeText(textAt(object.tree, 'metadata', 'labels', name)),
      );
    }
    if (this.#options.withLabels) {
      row.push(safeText(formatLabels(valueAt(object?.tree, 'metadata', 'labels'))));
    }
    return row;
  }
}

function groupByKind(objects: readonly ReadObject[]): readonly (readonly ReadObject[])[] {
  const groups: ReadObject[][] = [];
  for (const each of objects) {
    const last = groups.at(-1);
    if (last?.[0]?.kind === each.kind) {
      last.push(each);
    } else {
      groups.push([each]);
    }
  }
  return groups;
}

const nameWithKind = (read: ReadObject, name: Cell): string =>
  `${fullName({ ...read, stored: { ...read.stored, name: '' } })}${String(name)}`;

/** Text continues until its first line end, as `kubectl` cuts it. */
function formatCell(cell: Cell): string {
  if (typeof cell !== 'string') {
    return cell === null ? '' : String(cell);
  }
  const safe = safeText(cell);
  if (safe === cell) {
    return cell;
  }
  const end = cell.search(/[\f\n\r]/u);
  return end < 0 ? safe : `${safeText(cell.slice(0, end))}...`;
}

/** The object that an API server would return, without what is to stay hidden. */
function toShownTree({ kind, stored, object }: ReadObject, options: PrintOptions): KubeMap {
  if (object === undefined) {
    const metadata = new Map([
      ['name', stored.name],
      ...(stored.namespace === '' ? [] : [['namespace', stored.namespace] as const]),
    ]);
    return markUnread(toServedObject(kind, stored, { tree: new Map([['metadata', metadata]]) }));
  }
  const shown = options.showsSecrets ? object : maskSecrets(object);
  const tree = isOfNetworkPlugin(kind) ? shown.tree : toServedObject(kind, stored, shown);
  return options.showsManagedFields ? tree : removeManagedFields(tree);
}

function createColumnsPrinter(options: PrintOptions, columns: readonly CustomColumn[]): ObjectPrinter {
  const titles = columns.map(({ title }) => safeText(title));
  const rows = new TableWriter(options.withTitles ? titles : [], options.alignedRowsMax, kubectlStyle);
  const toRow = (tree: KubeMap) =>
    columns.map(({ find }) => safeText(find(tree).map(formatGoValue).join(',') || '<none>'));
  return {
    selectionOf: () => undefined,
    print: (objects) => rows.add(objects.map((each) => toRow(toShownTree(each, options)))),
    end: () => rows.flush(),
  };
}

/** `map[app:web tier:front]`, `[a b]`: values in custom columns are printed as Go prints them. */
function formatGoValue(value: KubeTree): string {
  if (isList(value)) {
    return `[${value.map(formatGoValue).join(' ')}]`;
  }
  if (isMap(value)) {
    const members = [...value].toSorted(([one], [other]) => (one < other ? -1 : 1));
    return `map[${members.map(([name, member]) => `${name}:${formatGoValue(member)}`).join(' ')}]`;
  }
  return value === null ? '<nil>' : String(value);
}

/** A template sees a list as a whole, so the objects wait in memory. A pipe gets the values as they are. */
function createTemplatePrinter(
  options: PrintOptions,
  fill: JsonPathTemplate,
  arrangement: Arrangement,
): ObjectPrinter {
  const items: KubeTree[] = [];
  const list = new Map<string, KubeTree>([
    ['apiVersion', 'v1'],
    ['items', items],
    ['kind', 'List'],
    ['metadata', new Map([['resourceVersion', '']])],
  ]);
  return {
    isExact: true,
    selectionOf: () => undefined,
    print(objects) {
      const trees = objects.map((each) => toShownTree(each, { ...options, showsManagedFields: true }));
      if (arrangement !== 'list') {
        return trees.map((tree) => fill(tree)).join('');
      }
      for (const tree of trees) {
        items.push(tree);
      }
      return '';
    },
    end: () => (arrangement === 'list' ? fill(list) : ''),
  };
}

/** YAML or JSON. A list is printed item by item, so that no more than a page of it is in memory. */
function createDocumentPrinter(
  options: PrintOptions,
  form: 'yaml' | 'json',
  arrangement: Arrangement,
): ObjectPrinter {
  let printed = 0;
  const printOne = (tree: KubeMap): string => {
    const isFirst = printed === 0;
    printed += 1;
    if (form === 'yaml') {
      const text = yamlText(tree);
      return arrangement === 'list'
        ? `${isFirst ? 'apiVersion: v1\nitems:\n' : ''}- ${indent(text, '  ')}`
        : `${isFirst ? '' : '---\n'}${text}`;
    }
    const text = kubectlJson(tree);
    return arrangement === 'list'
      ? `${isFirst ? '{\n    "apiVersion": "v1",\n    "items": [\n' : ',\n'}        ${indent(text, '        ').trimEnd()}`
      : text;
  };
  return {
    selectionOf: () => undefined,
    print: (objects) => objects.map((each) => printOne(toShownTree(each, options))).join(''),
    end() {
      if (arrangement !== 'list') {
        return '';
      }
      if (form === 'yaml') {
        return `${printed === 0 ? 'apiVersion: v1\nitems: []\n' : ''}kind: List\nmetadata:\n  resourceVersion: ""\n`;
      }
      const items = printed === 0 ? '{\n    "apiVersion": "v1",\n    "items": []' : '\n    ]';
      return `${items},\n    "kind": "List",\n    "metadata": {\n        "resourceVersion": ""\n    }\n}\n`;
    },
  };
}

/** Indents all lines except the first line and empty lines. */
const indent = (text: string, by: string): string => text.replace(/\n(?=[^\n])/gu, `\n${by}`);
