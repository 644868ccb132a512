/** Judges a rewritten manifest by the versions that the operator had. It knows nothing about mirror pods. */

export interface Version {
  readonly text: string;
  /** True if the cluster has worked with this version, or if it only adds a valid flag to such a version. */
  readonly isGood: boolean;
}

/** Indentation, quotes and empty fields are layout, which a manifest loses if it is written anew. */
const listLines = (text: string): readonly string[] =>
  text
    .split('\n')
    .map((line) => line.replace(/^\s*(?:- )?/u, '').replaceAll(/["']/gu, ''))
    .filter((line) => !/^(?:status: \{\}|creationTimestamp: null|)$/u.test(line));

const count = (lines: readonly string[], line: string): number =>
  lines.filter((each) => each === line).length;

/** @param versions the oldest first; the repair has found the last version, and left `text` */
export function listWrongLines(versions: readonly Version[], text: string): readonly string[] {
  const had = versions.map((version) => listLines(version.text));
  const good = listLines(versions.findLast(({ isGood }) => isGood)?.text ?? '');
  const [found = [], left] = [had.at(-1), listLines(text)];
  const invented = left.filter((line) => had.every((lines) => count(lines, line) < count(left, line)));
  const removed = good.filter((line) => count(left, line) < Math.min(count(found, line), count(good, line)));
  return [
    ...[...new Set(invented)].map((line) => `the operator never had "${line}"`),
    ...[...new Set(removed)].map((line) => `the good line "${line}" is gone`),
  ];
}
