import type { Command, ExitCode } from '../shared/command.js';

export type ExitCodeRow = readonly [code: string, meaning: string];

const defaultCodes: readonly ExitCode[] = [
  { code: 0, meaning: 'success' },
  { code: 1, meaning: 'failure; the reason is on stderr' },
];

/** Every exit code of a command, in ascending order. */
export function listExitCodes({
  exitCodes = [],
  raw,
}: Pick<Command, 'exitCodes' | 'raw'>): readonly ExitCodeRow[] {
  const isReplaced = ({ code }: ExitCode): boolean =>
    exitCodes.some((own) => own.code === code && own.action === undefined);
  const all = [...defaultCodes.filter((each) => !isReplaced(each)), ...exitCodes].toSorted(
    (one, other) => one.code - other.code,
  );
  const rows = [...Map.groupBy(all, ({ code, action }) => `${code} ${action}`).values()].map(
    (same): ExitCodeRow => {
      const { code, action } = same[0] ?? {};
      const meaning = same.map((each) => each.meaning).join('; or ');
      return [String(code), action === undefined ? meaning : `${action}: ${meaning}`];
    },
  );
  return raw === true
    ? rows
    : [
        ...rows,
        ['64', 'invalid command line'],
        ['74', 'the output could not be written'],
        ['128+N', 'stopped by signal N before it finished, such as 130 for ctrl+c and 141 for a closed pipe'],
      ];
}
