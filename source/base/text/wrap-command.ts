import { cellWidth, takeCells, wrap } from './cells.js';

/** A word of a shell, with the blanks before it. Blanks inside quotes belong to the word. */
const wordPattern = /\s*(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+|.+/gsu;
const indent = '  ';
const continued = ' \\';

/**
 * Wraps a line of shell so that the lines can be typed or copied as they stand: a backslash joins the parts of a
 * command, and each line of a comment begins with `#`.
 */
export function wrapCommand(line: string, width: number): readonly string[] {
  if (cellWidth(line) <= width) {
    return [line];
  }
  if (line.startsWith('#')) {
    return wrap(line.replace(/^# ?/u, ''), width - 2).map((text) => `# ${text}`);
  }
  const lines: string[] = [];
  let last = '';
  const words = line.match(wordPattern) ?? [];
  words.forEach((word, index) => {
    const room = index === words.length - 1 ? width : width - continued.length;
    if (last === '' || cellWidth(last + word) <= room) {
      last += word;
    } else {
      lines.push(last + continued);
      last = indent + word.trimStart();
    }
    while (cellWidth(last) > room) {
      const broken = breakWord(last, width);
      if (broken === undefined) {
        break;
      }
      lines.push(broken.line);
      last = broken.rest;
    }
  });
  return [...lines, last];
}

/** Returns the end of a text from the quote or backslash on that it leaves open; empty if there is none. */
const findOpenEnd = (text: string): string =>
  text.replace(/^(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^'"\\])*/su, '');

/**
 * Takes a line from a word that is too long. A backslash joins no lines between single quotes, so these
 * quotes are closed and opened again. Double quotes stay whole, because they may hold a command.
 * @returns undefined if the word cannot be broken
 */
function breakWord(
  word: string,
  width: number,
): { readonly line: string; readonly rest: string } | undefined {
  for (let cells = width - 1; cells > indent.length + 1; cells -= 1) {
    const piece = takeCells(word, cells);
    const [openEnd, rest] = [findOpenEnd(piece), word.slice(piece.length)];
    if (openEnd === '') {
      // A list is easier to read if it breaks between its items.
      const items = piece.slice(0, piece.lastIndexOf(',') + 1);
      const taken = items !== '' && findOpenEnd(items) === '' ? items : piece;
      return { line: `${taken}\\`, rest: word.slice(taken.length) };
    }
    if (openEnd.startsWith("'") && rest.includes("'") && cells < width - 1) {
      return { line: `${piece}'\\`, rest: `'${rest}` };
    }
  }
  return undefined;
}
