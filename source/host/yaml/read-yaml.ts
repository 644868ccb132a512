import { Composer, isAlias, isMap, isScalar, isSeq, LineCounter, type Node, Parser, type Scalar } from 'yaml';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { YamlMap, YamlValue } from './yaml-value.js';

/** The text is not valid YAML. `message` names the line. */
export class YamlError extends ExpectedError {
  override readonly name = 'YamlError';
  readonly line: number;

  constructor(problem: string, line: number) {
    super(`line ${line}: ${problem}`);
    this.line = line;
  }
}

/** Undefined if the text is not valid YAML. */
export function parseValidYaml(text: string): YamlValue | undefined {
  try {
    return parseYaml(text);
  } catch (error) {
    if (error instanceof YamlError) {
      return undefined;
    }
    throw error;
  }
}

/**
 * Parses the first document that is not empty, as etcd and the kubelet do. Scalars stay text. When a key is
 * repeated, its last value counts, as it does for them. Takes linear time.
 * @throws YamlError
 */
export function parseYaml(text: string): YamlValue {
  // go-yaml refuses a NUL, but this library takes it as text.
  if (text.includes('\0')) {
    const line = text.slice(0, text.indexOf('\0')).split('\n').length;
    throw new YamlError('a NUL byte, as in a damaged file or in UTF-16 without a byte-order mark', line);
  }
  const lines = new LineCounter();
  const composer = new Composer({ schema: 'failsafe', uniqueKeys: false, prettyErrors: false });
  for (const { contents, errors } of composer.compose(new Parser(lines.addNewLine).parse(text))) {
    const [error] = errors;
    if (error !== undefined) {
      throw createYamlError(withoutQuote(error.message), error.pos[0], lines);
    }
    if (contents === null) {
      continue;
    }
    const value = new Converter(lines, text.length).convertNode(contents as Node);
    if (value !== null) {
      return value;
    }
  }
  return null;
}

function createYamlError(problem: string, offset: number | undefined, lines: LineCounter): YamlError {
  return new YamlError(problem, lines.linePos(offset ?? 0).line);
}

/**
 * Removes the unexpected text that the parser quotes at the end of some messages, because it may be a
 * password.
 */
function withoutQuote(message: string): string {
  const [sentence = ''] = message.split(/: ["`]|\n/u);
  return sentence.charAt(0).toLowerCase() + sentence.slice(1);
}

/**
 * Converts the parser's nodes into values. The library's own conversion searches the whole document for each
 * alias, and sets no limit on merged copies.
 */
class Converter {
  readonly #lines: LineCounter;
  readonly #anchors = new Map<string, YamlValue>();
  /** Number of entries that merge keys may still copy. */
  #copiesLeft: number;

  constructor(lines: LineCounter, copiesMax: number) {
    this.#lines = lines;
    this.#copiesLeft = copiesMax;
  }

  convertNode(node: Node | null): YamlValue {
    if (node === null) {
      return null;
    }
    if (isAlias(node)) {
      const value = this.#anchors.get(node.source);
      return value === undefined ? this.#refuse(node, 'an alias has no anchor before it') : value;
    }
    const value = this.#valueOf(node);
    if ('anchor' in node && typeof node.anchor === 'string') {
      this.#anchors.set(node.anchor, value);
    }
    return value;
  }

  #valueOf(node: Node): YamlValue {
    if (isScalar(node)) {
      return textOrNull(node);
    }
    if (isSeq<Node | null>(node)) {
      return node.items.map((item) => this.convertNode(item));
    }
    return isMap<Node, Node | null>(node) ? this.#mapOf(node.items, node) : null;
  }

  #mapOf(pairs: readonly { readonly key: Node; readonly value: Node | null }[], node: Node): YamlMap {
    const map = new Map<string, YamlValue>();
    const merged: YamlValue[] = [];
    for (const { key, value } of pairs) {
      const name = this.convertNode(key);
      if (typeof name !== 'string') {
        return this.#refuse(key, 'a key is not text');
      }
      if (name === '<<' && isScalar(key) && key.type === 'PLAIN') {
        merged.push(this.convertNode(value));
      } else {
        map.set(name, this.convertNode(value));
      }
    }
    for (const source of merged.flat()) {
      this.#merge(source, map, node);
    }
    return map;
  }

  /** Copies the entries of `source`. Existing keys are kept. */
  #merge(source: YamlValue, into: Map<string, YamlValue>, node: Node): void {
    if (!(source instanceof Map)) {
      this.#refuse(node, 'a merge key needs a mapping');
    }
    this.#copiesLeft -= source.size;
    if (this.#copiesLeft < 0) {
      this.#refuse(node, 'its aliases expand to too much data');
    }
    for (const [name, value] of source) {
      if (!into.has(name)) {
        into.set(name, value);
      }
    }
  }

  #refuse(node: Node, problem: string): never {
    throw createYamlError(problem, node.range?.[0], this.#lines);
  }
}

function textOrNull({ type, value }: Scalar): string | null {
  const text = typeof value === 'string' ? value : '';
  return type === 'PLAIN' && /^(~|null|Null|NULL)?$/u.test(text) ? null : text;
}
