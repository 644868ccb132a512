/** Prints trees as JSON. Integers beyond 2^53 stay exact, which JSON.stringify cannot do. */

import { escapeCodeUnits, safeJson } from '../../base/text/json-escape.js';
import { indentation, Lines, sortEntries } from './print-lines.js';
import { isList, isMap, type KubeTree } from './tree.js';

const indent = 4;

const stringText = (text: string): string => safeJson(JSON.stringify(text));

function numberText(value: number): string {
  if (!Number.isFinite(value)) {
    return stringText(String(value));
  }
  return Object.is(value, -0) ? '-0' : String(value);
}

function scalarText(value: KubeTree): string {
  if (typeof value === 'string') {
    return stringText(value);
  }
  if (typeof value === 'number') {
    return numberText(value);
  }
  if (isMap(value)) {
    return '{}';
  }
  return isList(value) ? '[]' : String(value);
}

/** Prints `value` after `head`, and `tail` after it. */
function printValue(lines: Lines, value: KubeTree, depth: number, head: string, tail: string): void {
  const inner = indentation((depth + 1) * indent);
  if (isMap(value) && value.size > 0) {
    lines.add(`${head}{`);
    const entries = sortEntries(value);
    entries.forEach(([name, member], index) => {
      const comma = index < entries.length - 1 ? ',' : '';
      printValue(lines, member, depth + 1, `${inner}${stringText(name)}: `, comma);
    });
    lines.add(`${indentation(depth * indent)}}${tail}`);
  } else if (isList(value) && value.length > 0) {
    lines.add(`${head}[`);
    value.forEach((item, index) => {
      printValue(lines, item, depth + 1, inner, index < value.length - 1 ? ',' : '');
    });
    lines.add(`${indentation(depth * indent)}]${tail}`);
  } else {
    lines.add(`${head}${scalarText(value)}${tail}`);
  }
}

/**
 * Prints JSON as `kubectl get -o json` does: four spaces a level, sorted names, exact integers. Control and
 * invisible characters are written as `\u…`.
 * @throws TooLargeError
 */
export function kubectlJson(tree: KubeTree): string {
  const lines = new Lines();
  printValue(lines, tree, 0, '', '');
  return lines.text();
}

/** Prints JSON without blanks, for programs. It escapes only what JSON requires. */
export function compactJson(tree: KubeTree, isSorted = false): string {
  if (typeof tree === 'string') {
    return JSON.stringify(tree);
  }
  if (isMap(tree)) {
    let text = '{';
    for (const [name, value] of isSorted ? sortEntries(tree) : tree) {
      text += `${text === '{' ? '' : ','}${JSON.stringify(name)}:${compactJson(value, isSorted)}`;
    }
    return `${text}}`;
  }
  if (isList(tree)) {
    return `[${tree.map((item) => compactJson(item, isSorted)).join(',')}]`;
  }
  if (typeof tree === 'number') {
    return Number.isFinite(tree) ? numberText(tree) : 'null';
  }
  return String(tree);
}

/** Prints JSON as Go's `json.Marshal` does: without blanks, with sorted names, and escaped for HTML. */
export function goJson(tree: KubeTree): string {
  return compactJson(tree, true).replace(/[<>&\u2028\u2029]/gu, escapeCodeUnits);
}
