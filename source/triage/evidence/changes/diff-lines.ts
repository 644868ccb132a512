/** The lines in which two versions of a file differ, without secrets. */

import { maskText, mayBeCredential } from '../../../base/credentials/mask-text.js';
import { stripUrls } from '../../../base/credentials/urls.js';
import { safeText } from '../../../base/text/safe-text.js';
import { hiddenValue } from '../../../host/last-run/compare-pod.js';
import { findLineEdits } from '../../../keyspace/history/line-edits.js';

const lengthMax = 200;

/** Each line has its number in `after`. */
export function listDiffLines(before: string, after: string): readonly DiffLine[] {
  const [old, now] = [before.split('\n'), after.split('\n')];
  const [oldShown, nowShown] = maskLines([old, now]) as [readonly string[], readonly string[]];
  return findLineEdits(old, now).flatMap(({ beforeFrom, beforeTo, afterFrom, afterTo }) => {
    const toLine = (sign: DiffLine['sign']) => (text: string, index: number) => ({
      number: Math.min(afterFrom + index, Math.max(afterFrom, afterTo - 1)) + 1,
      sign,
      text,
    });
    return [
      ...oldShown.slice(beforeFrom, beforeTo).map(toLine('-')),
      ...nowShown.slice(afterFrom, afterTo).map(toLine('+')),
    ];
  });
}

/** Returns the hunks of a unified diff without context, as `git diff -U0` prints them. */
export function formatHunks(before: string, after: string): readonly string[] {
  const split = (text: string) => (text === '' ? [] : text.replace(/\n$/u, '').split('\n'));
  const [old, now] = [split(before), split(after)];
  const [oldShown = [], nowShown = []] = maskLines([old, now]);
  // An empty range has the number of the line before it.
  const formatRange = (from: number, to: number): string =>
    to - from === 1 ? `${to}` : `${Math.min(from + 1, to)},${to - from}`;
  return findLineEdits(old, now).flatMap(({ beforeFrom, beforeTo, afterFrom, afterTo }) => [
    `@@ -${formatRange(beforeFrom, beforeTo)} +${formatRange(afterFrom, afterTo)} @@`,
    ...oldShown.slice(beforeFrom, beforeTo).map((line) => `-${line}`),
    ...nowShown.slice(afterFrom, afterTo).map((line) => `+${line}`),
  ]);
}

/** Quotes one line of a file whose earlier version is not known, with its secrets masked. */
export const quoteFileLine = (text: string, number: number): DiffLine => ({
  number,
  sign: '+',
  text: maskLines([text.split('\n')])[0]?.[number - 1] ?? '',
});

/** A misspelled flag still has its secret, so a value that is hidden once is hidden in all versions. */
function maskLines(versions: readonly (readonly string[])[]): readonly (readonly string[])[] {
  const split = versions.map(splitSecrets);
  const secrets = split.flat().flatMap(([, secret]) => (secret.length > 3 ? secret : []));
  return split.map((lines) =>
    lines.map(([shown, secret]) => {
      const index = Math.min(...secrets.map((each) => shown.indexOf(each)).filter((at) => at >= 0));
      const text = secret === '' && index === Infinity ? shown : shown.slice(0, index) + hiddenValue;
      return safeText(stripUrls(text).slice(0, lengthMax));
    }),
  );
}

/** `- name: value`, `- --flag=value`, `name = "value"`, `Name=value`, or one word. */
const usualLine = /^(?<head>\s*(?:- +)*(?:["']?(?<name>[\w./-]+)["']?(?:: *|:$| *= *))?)(?<value>.*)$/su;

/** Removes a trailing comment. A line that is only a comment stays as it is. */
export const omitComment = (line: string): string => line.replace(/(?<=\S)\s+#.*/su, '');

/** Splits each line into the part that may be shown, and the rest. */
function splitSecrets(lines: readonly string[]): readonly (readonly [shown: string, secret: string])[] {
  let environmentIndent = Infinity;
  // A credential can have its name in an earlier line, as a private key has.
  const stripped = lines.map((line) => stripUrls(omitComment(line)));
  const masked = maskText(stripped.join('\n')).split('\n');
  return lines.map(omitComment).map((line, index) => {
    const { head = '', name = '', value = '' } = usualLine.exec(line)?.groups ?? {};
    const indent = line.search(/[^ -]/u);
    const isInEnvironment = indent > environmentIndent;
    if (name === 'env' || (indent >= 0 && !isInEnvironment && !line.trimStart().startsWith('#'))) {
      environmentIndent = name === 'env' ? indent : Infinity;
    }
    const flagBefore = /(?<![\w-])--[\w-]*(?=["']?$)/u.exec(lines[index - 1] ?? '')?.[0] ?? '';
    const unquoted = stripUrls(value).replace(/^["']|["']$/gu, '');
    const mayHaveSecret =
      (isInEnvironment && name !== 'name') ||
      ['value', 'env', 'auth'].includes(name) ||
      // A script, or a comment
      (name === '' && /\s/u.test(value.trim())) ||
      mayBeCredential(name || flagBefore, unquoted);
    // The last line of a private key in base64 looks like `name=`.
    if (masked[index] !== stripped[index] && !masked[index]?.startsWith(head)) {
      return ['', line];
    }
    return mayHaveSecret || masked[index] !== stripped[index] ? [head, value] : [line, ''];
  });
}

const scriptsMax = 12;

/** Returns the sed arguments that turn `before` into `after`. Undefined if they would be long, or show a secret. */
export function listSedArguments(before: string, after: string): readonly string[] | undefined {
  const lines = after.split('\n');
  const [, shown = []] = maskLines([before.split('\n'), lines]);
  const edits = findLineEdits(before.split('\n'), lines);
  const scripts = edits.flatMap(({ beforeFrom: from, beforeTo: to, afterFrom, afterTo }) => [
    ...lines.slice(afterFrom, afterTo).map((line) => (from === 0 ? `1i\\${line}` : `${from}a\\${line}`)),
    ...(to > from ? [to > from + 1 ? `${from + 1},${to}d` : `${to}d`] : []),
  ]);
  // sed would take a backslash as an escape.
  const isPlain = (line: string, index: number): boolean =>
    /^[ -[\]-~]+$/u.test(line) && shown[index] === line;
  const canBeTyped = edits.every(({ afterFrom, afterTo }) =>
    lines.slice(afterFrom, afterTo).every((line, index) => isPlain(line, afterFrom + index)),
  );
  return canBeTyped && before !== '' && scripts.length <= scriptsMax
    ? scripts.flatMap((script) => ['-e', script])
    : undefined;
}

/** A line that a file had (`-`) or has (`+`), without secrets. */
export interface DiffLine {
  /** The line number in the current version of the file. */
  readonly number: number;
  readonly sign: '-' | '+';
  readonly text: string;
}
