import { createKeysCommand, nameKey } from '../../actions/keys/selection.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { sumOfRows } from '../../keyspace/search/describe-usage.js';
import type { UsageRow } from '../../keyspace/search/usage.js';
import { type CommandFlags, commandText, etcdscopeCommand } from '../../triage/typed-command.js';

const floodShare = 2 / 3;
const floodKeys = 10_000;
const floodBytes = 100_000_000;

/** Leads to the deletion of a directory that has most of the data. Empty if there is none. */
export function describeFlood(
  rows: readonly UsageRow[],
  registryRoots: readonly ByteString[],
  flags: CommandFlags,
  canDelete: boolean,
): string {
  const { keys, bytes = 0 } = sumOfRows(rows);
  const path = rows.find(
    ({ group, estimate }) =>
      group.keys >= Math.max(floodKeys, floodShare * keys) ||
      (estimate?.bytes ?? 0) >= Math.max(floodBytes, floodShare * bytes),
  )?.group.path;
  if (path === undefined || path === '') {
    return '';
  }
  const isAboveKinds = registryRoots.some((root) => root.startsWith(path));
  if (!(isAboveKinds || canDelete)) {
    return `Most of this is below ${nameKey(path)}. If it is a flood, delete these objects with kubectl.\n`;
  }
  const [advice, command] = isAboveKinds
    ? ['See which kind of Kubernetes it is', etcdscopeCommand('du', '--by', 'kind')]
    : [
        'If it is a flood, see what a deletion would do',
        createKeysCommand('del', [path], '--prefix', '--dry-run'),
      ];
  return `Most of this is below ${nameKey(path)}. ${advice}:\n  ${commandText(command, flags)}\n`;
}
