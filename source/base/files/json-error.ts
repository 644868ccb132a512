/**
 * Describes an error of `JSON.parse` as a clause, with the line if the error names it: `line 9 is not JSON`.
 */
export function describeJsonError(error: unknown): string {
  const [, line] = /\(line (\d+) column \d+\)/u.exec(error instanceof Error ? error.message : '') ?? [];
  return line === undefined ? 'this is not JSON' : `line ${line} is not JSON`;
}
