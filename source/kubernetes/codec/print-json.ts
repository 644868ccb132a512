import { indentation, Lines, sortEntries, unseen } from './print-lines.js';
import { isList, isMap, type KubeTree } from './tree.js';

/** Prints an object as `kubectl get -o json` does. */

const indent = 4;

function escapeCharacter(character: string): string {
  return character
    .split('')
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('');
}

function stringText(text: string): string {
  return JSON.stringify(text).replace(unseen, escapeCharacter);
}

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
 * Prints JSON as `kubectl get -o json` does: four spaces a level, sorted names, exact integers. Safe for a
 * terminal: control and invisible characters are written as `\u…`.
 * @throws TooLargeError
 */
export function jsonText(tree: KubeTree): string {
  const lines = new Lines();
  printValue(lines, tree, 0, '', '');
  return lines.text();
}
