import { forbidden } from '../../base/text/safe-text.js';
import { indentation, Lines, sortEntries } from './print-lines.js';
import { isList, isMap, type KubeMap, type KubeTree } from './tree.js';

/** Plain words that YAML 1.1 or 1.2 does not read as text. */
const otherThanText: readonly RegExp[] = [
  /^(?:y|n|yes|no|on|off|true|false|null|~|<<|=)?$/i,
  /^[-+]?(?:0b[01_]+|0o?[0-7_]+|0x[\da-f_]+|\d[\d_]*)$/i,
  /^[-+]?(?:\.\d[\d_]*|\d[\d_]*(?:\.[\d_]*)?)(?:e[-+]?\d+)?$/i,
  /^[-+]?\d[\d_]*(?::[0-5]?\d)+(?:\.[\d_]*)?$/,
  /^[-+]?\.(?:inf|nan)$/i,
  /^\d{4}-\d{1,2}-\d{1,2}(?:$|[Tt\s])/,
];

/** Text that needs quotes, because its beginning, its end, or a `: ` or ` #` in it has a meaning in YAML. */
const needsQuotes = /^[-?:](?:\s|$)|^[,[\]{}#&*!|>'"%@`]|^(?:---|\.\.\.)|^\s|\s$|:(?:\s|$)|\s#/;

const namedEscapes: Readonly<Record<string, string>> = {
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '"': '\\"',
  '\\': '\\\\',
};

function escapeCharacter(character: string): string {
  const named = namedEscapes[character];
  if (named !== undefined) {
    return named;
  }
  const codePoint = character.codePointAt(0) ?? 0;
  const hex = codePoint.toString(16).toUpperCase();
  if (codePoint < 0x100) {
    return `\\x${hex.padStart(2, '0')}`;
  }
  return codePoint < 0x1_0000 ? `\\u${hex.padStart(4, '0')}` : `\\U${hex.padStart(8, '0')}`;
}

const escaped = new RegExp(`["\\\\]|${forbidden.source}`, 'gu');

const quoteText = (text: string): string =>
  `"${text.replace(escaped, (found) => Array.from(found, escapeCharacter).join(''))}"`;

/** Prints text on one line, with quotes only if it needs them. */
function lineText(text: string): string {
  if (forbidden.test(text) || otherThanText.some((pattern) => pattern.test(text))) {
    return quoteText(text);
  }
  return needsQuotes.test(text) ? `'${text.replaceAll("'", "''")}'` : text;
}

/**
 * True when a text can be a block of lines. Spaces before a line end would be invisible there, so such a text
 * is quoted.
 */
function isBlock(text: string): boolean {
  return text.includes('\n') && !/ (?:\n|$)/.test(text) && !forbidden.test(text.replaceAll('\n', ''));
}

/**
 * Returns the header of a block: `|`, a digit if the first line is indented itself, and a sign for the line
 * ends at its end.
 */
function blockHeader(text: string): string {
  const indicator = /^[ \n]/.test(text) ? '2' : '';
  const breaks = /\n*$/.exec(text)?.[0].length ?? 0;
  const isAllBreaks = breaks === text.length;
  const ending = breaks === 0 ? '-' : breaks === 1 && !isAllBreaks ? '' : '+';
  return `|${indicator}${ending}`;
}

function numberText(value: number): string {
  if (Number.isNaN(value)) {
    return '.nan';
  }
  if (!Number.isFinite(value)) {
    return value > 0 ? '.inf' : '-.inf';
  }
  // YAML 1.1 reads an exponent as part of a number only after a decimal point.
  return Object.is(value, -0) ? '-0' : String(value).replace(/^(-?\d+)e/, '$1.0e');
}

function scalarText(value: KubeTree): string {
  if (typeof value === 'string') {
    return lineText(value);
  }
  if (typeof value === 'number') {
    return numberText(value);
  }
  if (isMap(value)) {
    return '{}';
  }
  return isList(value) ? '[]' : String(value);
}

class Printer {
  readonly lines = new Lines();

  /** Prints a map. `lead` comes before the first name: its indentation, or the dash of a list item. */
  printMap(map: KubeMap, indent: number, lead: string): void {
    let before = lead;
    for (const [name, value] of sortEntries(map)) {
      const head = `${before}${lineText(name)}:`;
      before = indentation(indent);
      if (isMap(value) && value.size > 0) {
        this.lines.add(head);
        this.printMap(value, indent + 2, indentation(indent + 2));
      } else if (isList(value) && value.length > 0) {
        this.lines.add(head);
        this.printList(value, indent, before);
      } else {
        this.printScalar(`${head} `, value, indent);
      }
    }
  }

  /** Prints a list. Its items have the same indentation as its name. */
  printList(items: readonly KubeTree[], indent: number, lead: string): void {
    let before = lead;
    for (const item of items) {
      const head = `${before}- `;
      before = indentation(indent);
      if (isMap(item) && item.size > 0) {
        this.printMap(item, indent + 2, head);
      } else if (isList(item) && item.length > 0) {
        this.printList(item, indent + 2, head);
      } else {
        this.printScalar(head, item, indent);
      }
    }
  }

  printScalar(head: string, value: KubeTree, indent: number): void {
    if (typeof value !== 'string' || !isBlock(value)) {
      this.lines.add(`${head}${scalarText(value)}`);
      return;
    }
    this.lines.add(`${head}${blockHeader(value)}`);
    const inner = indentation(indent + 2);
    const content = value.endsWith('\n') ? value.slice(0, -1) : value;
    for (const line of content.split('\n')) {
      this.lines.add(line === '' ? '' : `${inner}${line}`);
    }
  }
}

/**
 * Prints YAML as `kubectl get -o yaml` does: sorted names, texts of several lines as blocks, and quotes only where
 * they are needed. Control and invisible characters are escaped.
 * @throws TooLargeError
 */
export function yamlText(tree: KubeTree): string {
  const printer = new Printer();
  if (isMap(tree) && tree.size > 0) {
    printer.printMap(tree, 0, '');
  } else if (isList(tree) && tree.length > 0) {
    printer.printList(tree, 0, '');
  } else {
    printer.printScalar('', tree, 0);
  }
  return printer.lines.text();
}
