import type { Variables } from '../shell-words.js';

export type Reader = 'systemd' | 'shell';

/**
 * Parses `NAME=value` lines with comments, quotes, and `\` at a line end. A quoted value may have several lines.
 * Other lines are ignored. systemd also ignores a line with `export`, and allows blanks before the `=`.
 */
export function parseEnvironmentFile(text: string, reader: Reader): Variables {
  const assignments = text
    .replaceAll(/\\\r?\n/gu, '')
    .matchAll(/^[ \t]*(export[ \t]+)?([A-Za-z_]\w*)([ \t]*)=[ \t]*("(?:[^"\\]|\\.)*"|'[^']*'|.*)/gmu);
  return new Map(
    [...assignments]
      .filter(([, exported, , blanks]) => !(reader === 'systemd' ? exported : blanks))
      .map(([, , name = '', , value = '']) => [name, removeQuotes(value.trim())]),
  );
}

function removeQuotes(value: string): string {
  const [, double, single] = /^(?:"((?:[^"\\]|\\.)*)"|'([^']*)')/u.exec(value) ?? [];
  // Before any other character, the backslash stays.
  return double?.replaceAll(/\\(["\\`$])/gu, '$1') ?? single ?? value;
}
