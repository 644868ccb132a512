// The part of a value that `Y` copies: the value of a line, or the block that begins there.

import { jsonTokens } from '../../base/text/json-text.js';
import { formatCount } from '../../base/text/quantities.js';
import { isPlainText } from '../../base/text/safe-text.js';
import { yamlTokens } from '../../base/text/yaml-text.js';
import { isYaml, lineText, type TextDocument } from '../../keyspace/values/document.js';
import { clipboardBytesMax } from '../ui/clipboard.js';
import { blockEnd } from './folds.js';

export interface LineValue {
  readonly text: string;
  /** Names the text: `the value of the line`, `a block of 12 lines`. */
  readonly description: string;
  /** True if the block was too long to copy as a whole. */
  readonly isCut: boolean;
}

/**
 * Removes the quotes of a string. If it has control characters, which could act where it is pasted, it stays
 * quoted.
 */
function unquoteText(quoted: string): string {
  try {
    const text: unknown = JSON.parse(quoted);
    return typeof text === 'string' && isPlainText(Buffer.from(text)) ? text : quoted;
  } catch {
    return quoted;
  }
}

/** `"name": "web-1",` has `web-1`. */
function jsonValue(line: string): string {
  const tokens = jsonTokens(line.trim());
  const from = tokens[0]?.kind === 'name' ? 1 : 0;
  const rest = tokens.slice(from).map(({ text }) => text);
  const value = rest
    .join('')
    .replace(from === 1 ? /^\s*:\s*/ : /^/, '')
    .replace(/,$/, '');
  return value.startsWith('"') ? unquoteText(value) : value;
}

/** `- name: web-1` has `web-1`. */
function yamlValue(line: string): string {
  const tokens = yamlTokens(line);
  const last = tokens.at(-1);
  if (last === undefined || last.kind === 'name' || last.kind === 'comment') {
    return line.trim();
  }
  const value = last.text.trim();
  if (value.startsWith('"')) {
    return unquoteText(value);
  }
  return /^'.*'$/.test(value) ? value.slice(1, -1).replaceAll("''", "'") : value;
}

function removeIndent(lines: readonly string[], indent: number): string {
  return lines.map((line) => line.slice(Math.min(indent, line.length - line.trimStart().length))).join('\n');
}

/** The maximum number of lines of a block that are joined. A longer block never fits into the clipboard. */
const blockLinesMax = clipboardBytesMax;

function blockOf(document: TextDocument, line: number, last: number): LineValue {
  const lines: string[] = [];
  for (let each = line; each <= Math.min(last, line + blockLinesMax); each += 1) {
    lines.push(lineText(document, each));
  }
  const description = `a block of ${formatCount(last - line + 1, 'line')}`;
  const head = lines[0] ?? '';
  const indent = head.length - head.trimStart().length;
  const text = removeIndent(lines, indent);
  const isCut = last - line > blockLinesMax;
  return { text: document.format === 'json' ? text.replace(/,$/, '') : text, description, isCut };
}

/** The value of a line: the value of its member, the block that begins there, or the whole line. */
export function lineValue(document: TextDocument, line: number): LineValue {
  const text = lineText(document, line);
  const isNested = document.format === 'json' || isYaml(document.format);
  // A longer line is refused without being parsed.
  if (!isNested || text.length > 2 * clipboardBytesMax) {
    return { text, description: 'the line', isCut: false };
  }
  const last = blockEnd(document, line);
  if (last !== undefined) {
    return blockOf(document, line, last);
  }
  const description = 'the value of the line';
  return { text: document.format === 'json' ? jsonValue(text) : yamlValue(text), description, isCut: false };
}
