/** A quote of either kind up to its end, a backslash with its character, or one plain character. */
const piece = /'([^']*)'?|"((?:\\.|[^"\\])*)"?|\\(.?)|([^\s'"\\]+)|(\s+)/gsu;

/**
 * Splits a command line into words as a shell does, but without expansion. The last word is the word at the
 * cursor: it is empty after a blank, and its quote may still be open.
 */
export function splitWords(line: string): readonly string[] {
  const words = [''];
  for (const [, single, double, escaped, plain, blank] of line.trimStart().matchAll(piece)) {
    if (blank !== undefined) {
      words.push('');
    } else {
      words.push(`${words.pop()}${single ?? double?.replace(/\\(["\\$`])/gu, '$1') ?? escaped ?? plain}`);
    }
  }
  return words;
}
