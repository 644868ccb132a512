import { readFileSync } from 'node:fs';
import path from 'node:path';
import { commandTables, exitCodeTable } from './commands.js';
import { findingTables } from './findings.js';
import { jsonSections } from './json/reference.js';
import { chineseMessageTables, messageTables } from './start-failures.js';

const folder = path.join(import.meta.dirname, '../../docs');

/** Functions that generate parts of pages, by page and marker. */
const madeParts: Readonly<Record<string, Readonly<Record<string, () => string | Promise<string>>>>> = {
  'reference/commands.md': { list: commandTables, 'exit codes': exitCodeTable },
  'reference/findings.md': findingTables,
  'reference/json.md': { fields: jsonSections },
  'reference/start-failures.md': messageTables,
  'zh-CN/start-failures.md': chineseMessageTables,
};

export interface Page {
  readonly file: string;
  /** The text in the file now. */
  readonly text: string;
  /** The text with newly generated parts. */
  readonly current: string;
}

/** Reads every page that has generated parts, and generates them again. */
export function readPages(): Promise<readonly Page[]> {
  return Promise.all(
    Object.entries(madeParts).map(async ([name, parts]) => {
      const file = path.join(folder, name);
      const text = readFileSync(file, 'utf8');
      let current = text;
      for (const [marker, make] of Object.entries(parts)) {
        current = replacePart(current, marker, await make());
      }
      return { file, text, current };
    }),
  );
}

function replacePart(text: string, marker: string, made: string): string {
  const begin = `<!-- made from the program: ${marker} -->`;
  const end = `<!-- end: ${marker} -->`;
  const from = text.indexOf(begin);
  const to = text.indexOf(end);
  if (from < 0 || to < from) {
    throw new Error(`a page of docs/ lacks ${begin} … ${end}`);
  }
  return `${text.slice(0, from + begin.length)}\n\n${made}\n\n${text.slice(to)}`;
}
