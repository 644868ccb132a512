/** Commands describe a result once, and the printer of the `--write-out` format picks the view to print. */

import { type Json, jsonText } from '../../../base/text/json-output.js';
import type { Text } from '../../../messages/message.js';
import type { Output } from '../../etcdctl/printers/output.js';
import type { Printer as EtcdctlFormat } from '../../etcdctl/printers/printer.js';
import type { CommandIo, Invocation } from '../command.js';
import { formatFlag, hasEtcdctlFormat } from './format.js';
import { writeHint } from './hint.js';
import { type Column, type Row, type Table, TableWriter, tableText } from './table.js';
import { write, writeExact } from './write.js';

export type JsonFields = { readonly [name: string]: Json | undefined };

/** The views of a result. Only the printed view is built. Text must include its line ends. */
export interface Result {
  readonly json: () => Json;
  /** `text` and `table` stand in for each other when one is missing. */
  readonly text?: () => string;
  readonly table?: () => Table;
  /** Defaults to `text`. */
  readonly yaml?: () => string;
  /** For `fields` and `protobuf`. Defaults to `text`, as in etcdctl where it has no form for a result. */
  readonly etcdctl?: (printer: EtcdctlFormat) => Output | Promise<Output>;
  /** Follows `text`, on stderr. */
  readonly notes?: () => Text | Promise<Text>;
}

/** The views of many records of a stream, for a command that formats them together. Only the printed view is built. */
interface Lines {
  /** JSON Lines with the escapes of `safeJson`. */
  readonly json: () => Promise<string | Uint8Array>;
  readonly text: () => Promise<string>;
}

/** The views of a list that is printed while it is read. In JSON it is `{…head, "name": [items], …tail}`. */
export interface List<Item> {
  readonly name: string;
  readonly head?: JsonFields;
  readonly json: (item: Item) => Json;
  /** With `exact`, a pipe or a file gets the bytes without escapes. */
  readonly text: ((item: Item) => string) | { readonly exact: (items: readonly Item[]) => Uint8Array };
  readonly table?: {
    readonly columns: readonly Column[];
    readonly row: (item: Item) => Row;
    /** Aligns all rows together, at the end of the list. */
    readonly isBuffered?: boolean;
  };
  readonly yaml?: (item: Item, index: number) => string;
}

export interface ListEnd {
  readonly tail: JsonFields;
  readonly text?: string;
  /** Defaults to `text`. */
  readonly table?: string;
}

export interface ListPrinter<Item> {
  add(items: readonly Item[]): Promise<void>;
  end(end: ListEnd): Promise<void>;
}

/** Kubernetes objects as documents for `kubectl apply`. */
export interface Manifests {
  readonly json: () => readonly string[];
  readonly yaml: () => readonly string[];
}

export interface Printer {
  /** The stream for plans and other prose around a result. It is stderr when a program reads stdout. */
  readonly prose: CommandIo['stderr'];
  print(result: Result): Promise<void>;
  /** Prints records of an open-ended stream, in one write. In JSON each is a line. */
  printRecords(records: readonly Omit<Result, 'table' | 'yaml'>[]): Promise<void>;
  printLines(lines: Lines): Promise<void>;
  beginList<Item>(list: List<Item>): Promise<ListPrinter<Item>>;
  formatManifests(manifests: Manifests): readonly string[];
  /** Writes to stderr, unless a program reads the output. */
  hint(text: Text): Promise<void>;
}

class SimplePrinter implements Printer {
  protected readonly io: CommandIo;
  readonly prose: Printer['prose'];

  constructor(io: CommandIo) {
    this.io = io;
    this.prose = io.stdout;
  }

  async print({ text, table, notes }: Result): Promise<void> {
    await write(this.io.stdout, text?.() ?? (table === undefined ? '' : tableText(table())));
    await this.hint((await notes?.()) ?? '');
  }

  async printRecords(records: readonly Result[]): Promise<void> {
    await write(this.io.stdout, records.map(({ text }) => text?.() ?? '').join(''));
    for (const { notes } of records) {
      if (notes !== undefined) {
        await this.hint(await notes());
      }
    }
  }

  async printLines({ text }: Lines): Promise<void> {
    await write(this.io.stdout, await text());
  }

  async beginList<Item>({ text }: List<Item>): Promise<ListPrinter<Item>> {
    const { stdout } = this.io;
    return {
      add: (items) =>
        'exact' in text
          ? writeExact(stdout, text.exact(items))
          : write(stdout, items.map((item) => text(item)).join('')),
      end: (end) => write(stdout, end.text ?? ''),
    };
  }

  formatManifests({ yaml }: Manifests): readonly string[] {
    return yaml();
  }

  hint(text: Text): Promise<void> {
    return writeHint(this.io, text);
  }
}

class TablePrinter extends SimplePrinter {
  override print(result: Result): Promise<void> {
    return result.table === undefined
      ? super.print(result)
      : write(this.io.stdout, tableText(result.table()));
  }

  override async beginList<Item>(list: List<Item>): Promise<ListPrinter<Item>> {
    if (list.table === undefined) {
      return super.beginList(list);
    }
    const { columns, row, isBuffered = false } = list.table;
    const writer = new TableWriter(columns, isBuffered ? Number.POSITIVE_INFINITY : 0);
    return {
      add: (items) => write(this.io.stdout, writer.add(items.map(row))),
      end: (end) => write(this.io.stdout, (isBuffered ? writer.flush() : '') + (end.table ?? end.text ?? '')),
    };
  }
}

class YamlPrinter extends SimplePrinter {
  override print(result: Result): Promise<void> {
    return result.yaml === undefined ? super.print(result) : write(this.io.stdout, result.yaml());
  }

  override beginList<Item>(list: List<Item>): Promise<ListPrinter<Item>> {
    const { yaml } = list;
    let index = 0;
    return super.beginList(yaml === undefined ? list : { ...list, text: (item) => yaml(item, index++) });
  }
}

class EtcdctlPrinter extends SimplePrinter {
  readonly #flags: Invocation['flags'];
  override readonly prose: Printer['prose'];

  constructor({ flags, io }: Pick<Invocation, 'flags' | 'io'>) {
    super(io);
    this.#flags = flags;
    this.prose = io.stderr;
  }

  override async print(result: Result): Promise<void> {
    if (result.etcdctl === undefined) {
      return super.print(result);
    }
    const { loadPrinter } = await import('../../etcdctl/printers/load-printer.js');
    const { writeOutput } = await import('../../etcdctl/printers/output.js');
    const printer = await loadPrinter(String(this.#flags.get(formatFlag.name)), {
      isHex: this.#flags.has('hex'),
    });
    return writeOutput(this.io.stdout, await result.etcdctl(printer));
  }
}

class JsonPrinter implements Printer {
  readonly #stdout: CommandIo['stdout'];
  readonly prose: Printer['prose'];

  constructor(io: CommandIo) {
    this.#stdout = io.stdout;
    this.prose = io.stderr;
  }

  print({ json }: Result): Promise<void> {
    return write(this.#stdout, `${jsonText(json())}\n`);
  }

  printRecords(records: readonly Result[]): Promise<void> {
    return write(this.#stdout, records.map(({ json }) => `${jsonText(json(), 0)}\n`).join(''));
  }

  async printLines({ json }: Lines): Promise<void> {
    await writeExact(this.#stdout, await json());
  }

  async beginList<Item>({ name, head, json }: List<Item>): Promise<ListPrinter<Item>> {
    const opening = head === undefined ? '{' : `${jsonText(head, 0).slice(0, -1)}, `;
    await write(this.#stdout, `${opening}"${name}": [`);
    let count = 0;
    const formatItem = (item: Item): string => `${count++ === 0 ? '' : ','}\n${jsonText(json(item), 0)}`;
    const formatField = ([field, value]: [string, Json | undefined]): string =>
      value === undefined ? '' : `, "${field}": ${jsonText(value, 0)}`;
    return {
      add: (items) => write(this.#stdout, items.map(formatItem).join('')),
      end: ({ tail }) => write(this.#stdout, `\n]${Object.entries(tail).map(formatField).join('')}}\n`),
    };
  }

  formatManifests({ json }: Manifests): readonly string[] {
    return json();
  }

  async hint(): Promise<void> {
    // A program has no use for hints.
  }
}

const printers = { simple: SimplePrinter, table: TablePrinter, yaml: YamlPrinter, json: JsonPrinter };

export type OutputFormat = keyof typeof printers;

const isFormat = (name: unknown): name is OutputFormat =>
  typeof name === 'string' && Object.hasOwn(printers, name);

/** @param byDefault the format when `--write-out` is not given */
export function createPrinter(
  { flags, io }: Pick<Invocation, 'flags' | 'io'>,
  byDefault: OutputFormat = 'simple',
): Printer {
  const format = flags.get(formatFlag.name);
  if (hasEtcdctlFormat(flags)) {
    return new EtcdctlPrinter({ flags, io });
  }
  return new printers[isFormat(format) ? format : byDefault](io);
}
