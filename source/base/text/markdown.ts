/**
 * Text that no reader of Markdown takes for markup, HTML, a link, a mention or an issue. Escapes by backslash
 * are not enough, because many readers look for links and mentions after they have removed the backslashes.
 * So every word that is not plain becomes code.
 */

/** Letters, or a number, with the punctuation of a sentence around them. */
const plainWord = /^[("“‘]*(?:\p{L}+(?:[-’']\p{L}+)*|\d[\d,]*(?:\.\d+)?)?(?:(?:’s)?[)"”’,;:?!.…%]*|–)$/u;

/** A word that is not plain, with the punctuation around it. */
const otherWord = /^([("“‘]*)(.*?)([)"”’,;:?!.…]*)$/u;

/** The text as a part of a paragraph, a list item or a table cell, but not at the beginning of a line. */
export function markdownText(text: string): string {
  let markdown = '';
  let code: string[] = [];
  const endCode = (after: string): void => {
    markdown += code.length === 0 ? after : `${markdownCode(code.join(' '))}${after}`;
    code = [];
  };
  for (const word of text.split(' ')) {
    const [, before = '', core = '', after = ''] = plainWord.test(word) ? [] : (otherWord.exec(word) ?? []);
    if (core === '') {
      endCode(code.length === 0 ? '' : ' ');
      markdown += `${word} `;
      continue;
    }
    if (before !== '') {
      endCode(code.length === 0 ? '' : ' ');
      markdown += before;
    }
    code.push(core);
    if (after !== '') {
      endCode(`${after} `);
    }
  }
  endCode('');
  return markdown.trimEnd();
}

/** The text as code. */
export function markdownCode(text: string): string {
  if (text.trim() === '') {
    return '';
  }
  const longest = Math.max(0, ...(text.match(/`+/gu) ?? []).map(({ length }) => length));
  const fence = '`'.repeat(longest + 1);
  const pad = /^`|`$/u.test(text) ? ' ' : '';
  return `${fence}${pad}${text}${pad}${fence}`;
}

/** Cells are Markdown. A `|` in them becomes an escape, because readers disagree about `\\|`. */
export function markdownTable(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const formatRow = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', String.raw`\x7c`)).join(' | ')} |`;
  return [formatRow(titles), formatRow(titles.map(() => '---')), ...rows.map(formatRow)].join('\n');
}

/** Lines to copy. */
export function markdownBlock(lines: readonly string[]): string {
  const longest = Math.max(2, ...(lines.join('\n').match(/`+/gu) ?? []).map(({ length }) => length));
  const fence = '`'.repeat(longest + 1);
  return [fence, ...lines, fence].join('\n');
}
