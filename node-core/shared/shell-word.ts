const plainWord = /^[\w@%+=:,./-]+$/u;

/** Quotes a text so that a shell takes it as one word and interprets nothing in it. */
export function shellWord(word: string): string {
  return plainWord.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
