import { type JsonPath, JsonPathError, parseJsonPath } from '../../kubernetes/objects/json-path.js';
import { type JsonPathTemplate, parseJsonPathTemplate } from '../../kubernetes/objects/json-path-template.js';
import { UsageError } from '../shared/command.js';

/** The output format that `-o` chooses. */
export type OutputForm =
  | { readonly kind: 'table'; readonly isWide: boolean }
  | { readonly kind: 'yaml' | 'json' | 'name' }
  | { readonly kind: 'template'; readonly fill: JsonPathTemplate }
  | { readonly kind: 'columns'; readonly columns: readonly CustomColumn[] };

export type CustomColumn = { readonly title: string; readonly find: JsonPath };

const forms = 'wide, yaml, json, name, jsonpath=TEMPLATE or custom-columns=TITLE:PATH,…';

/** @throws UsageError */
export function parseOutputForm(text: string | undefined): OutputForm {
  switch (text) {
    case undefined:
      return { kind: 'table', isWide: false };
    case 'wide':
      return { kind: 'table', isWide: true };
    case 'yaml':
    case 'json':
    case 'name':
      return { kind: text };
    default: {
      const template = /^jsonpath=(.+)$/su.exec(text)?.[1];
      if (template !== undefined) {
        return { kind: 'template', fill: checkSyntax(JsonPathError, () => parseJsonPathTemplate(template)) };
      }
      const columns = /^custom-columns=(.+)$/su.exec(text)?.[1];
      if (columns === undefined) {
        throw new UsageError(`-o ${JSON.stringify(text)} is not known; use ${forms}`);
      }
      return { kind: 'columns', columns: columns.split(',').map(parseColumn) };
    }
  }
}

function parseColumn(text: string): CustomColumn {
  const colon = text.indexOf(':');
  if (colon < 1) {
    throw new UsageError(
      `${JSON.stringify(text)} is not TITLE:PATH, as in custom-columns=NAME:.metadata.name,NODE:.spec.nodeName`,
    );
  }
  return { title: text.slice(0, colon), find: parsePath(text.slice(colon + 1)) };
}

/** @throws UsageError */
export const parsePath = (text: string): JsonPath => checkSyntax(JsonPathError, () => parseJsonPath(text));

/** Turns the error of a parser into a UsageError. */
export function checkSyntax<Parsed>(
  errorClass: new (...args: never[]) => Error,
  parse: () => Parsed,
): Parsed {
  try {
    return parse();
  } catch (error) {
    throw error instanceof errorClass ? new UsageError(error.message) : error;
  }
}
