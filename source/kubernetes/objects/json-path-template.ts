import { goJson } from '../codec/print-json.js';
import { isList, isMap, type KubeTree } from '../codec/tree.js';
import { type JsonPath, JsonPathError, parseJsonPath } from './json-path.js';

export type JsonPathTemplate = (tree: KubeTree) => string;

type Part =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'values'; readonly find: JsonPath }
  | { readonly kind: 'range'; readonly find: JsonPath; readonly body: Part[] };

const quoted = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'`;
const piecePattern = new RegExp(String.raw`\{(?<action>(?:${quoted}|[^"'}])*)\}|[^{]+|(?<open>\{)`, 'gsu');
const literalPattern = new RegExp(`^(?:${quoted})$`, 'su');

/**
 * Parses a template of `kubectl get -o jsonpath`: `{range .items[*]}{.metadata.name}{"\n"}{end}`. As in kubectl, a
 * range without `{end}` reaches to the template's end.
 * @throws JsonPathError
 */
export function parseJsonPathTemplate(template: string): JsonPathTemplate {
  const top: Part[] = [];
  const openRanges: Part[][] = [];
  for (const { 0: text, groups = {} } of template.matchAll(piecePattern)) {
    const action = groups['action']?.trim();
    if (groups['open'] !== undefined) {
      throw new JsonPathError(`${JSON.stringify(template)} has a { or a quote that is not closed`);
    }
    if (action === 'end') {
      if (openRanges.pop() === undefined) {
        throw new JsonPathError(`${JSON.stringify(template)} has an {end} without a {range …}`);
      }
      continue;
    }
    const part: Part = action === undefined ? { kind: 'text', text } : parseAction(action);
    (openRanges.at(-1) ?? top).push(part);
    if (part.kind === 'range') {
      openRanges.push(part.body);
    }
  }
  return (tree) => fill(top, tree);
}

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r' };

function parseAction(action: string): Part {
  if (literalPattern.test(action)) {
    const text = action.slice(1, -1).replace(/\\(.)/gsu, (_, letter: string) => escapes[letter] ?? letter);
    return { kind: 'text', text };
  }
  const range = /^range\b(.*)$/su.exec(action)?.[1];
  return range === undefined
    ? { kind: 'values', find: parseJsonPath(action) }
    : { kind: 'range', find: parseJsonPath(range), body: [] };
}

function fill(parts: readonly Part[], tree: KubeTree): string {
  const texts = parts.map((part) => {
    if (part.kind === 'text') {
      return part.text;
    }
    const values = part.find(tree);
    return part.kind === 'range'
      ? values.map((value) => fill(part.body, value)).join('')
      : values.map((value) => (isMap(value) || isList(value) ? goJson(value) : String(value))).join(' ');
  });
  return texts.join('');
}
