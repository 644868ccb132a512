import { isCollection, parseAllDocuments } from 'yaml';
import { JsonLayout } from '../../base/text/json-layout.js';

/**
 * Says where an edit has broken a JSON or YAML collection. The sentence quotes nothing, because the value may be a
 * secret. A scalar has no format to keep: `250` may become `off`.
 */
export function findBrokenSyntax(before: string, after: string): string | undefined {
  if (/^\s*[{[]/u.test(before) && findJsonError(before) === undefined) {
    const offset = findJsonError(after);
    return offset === undefined ? undefined : describeError('JSON', after, offset);
  }
  const [error] = parseDocuments(after).flatMap(({ errors }) => errors);
  return error !== undefined && isYaml(before) ? describeError('YAML', after, error.pos[0]) : undefined;
}

function findJsonError(text: string): number | undefined {
  const layout = new JsonLayout(text.replace(/^\ufeff/u, ' '));
  layout.advance(Number.MAX_SAFE_INTEGER);
  return layout.text() === undefined ? layout.offset : undefined;
}

/** The check for repeated keys would take quadratic time. */
export const parseDocuments = (text: string) => [
  ...parseAllDocuments(text, { schema: 'failsafe', uniqueKeys: false, prettyErrors: false }),
];

function isYaml(text: string): boolean {
  const documents = parseDocuments(text);
  return (
    documents.every(({ errors }) => errors.length === 0) &&
    documents.some(({ contents }) => isCollection(contents))
  );
}

function describeError(format: string, text: string, offset: number): string {
  const end = text.trimEnd().length;
  const lines = text.slice(0, Math.min(offset, end)).split('\n');
  const place =
    offset >= end
      ? `it ends too early, in line ${lines.length}`
      : `see line ${lines.length}, column ${Array.from(lines.at(-1) ?? '').length + 1}`;
  return `The value is no longer valid ${format}: ${place}.`;
}
