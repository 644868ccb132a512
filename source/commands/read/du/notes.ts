import { nameKey } from '../../../actions/edit/selection.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { isLargeRead } from '../../../base/large-read.js';
import { byteSize, duration, formatCount, formatNumber, percent } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findBytesInUse } from '../../../etcd/client/capabilities.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { planReplay } from '../../../keyspace/history/replay/plan-replay.js';
import {
  describeLeaseSpace,
  isMostlyUnused,
  type LeaseCount,
  revokeUnusedCommand,
} from '../../../keyspace/leases/pile.js';
import { readFillingLeases } from '../../../keyspace/leases/survey.js';
import { bytesText, samplingWords, sumOfRows } from '../../../keyspace/search/describe-usage.js';
import type { UsageRow } from '../../../keyspace/search/usage.js';
import type { UsageSurvey } from '../../../keyspace/search/usage-groups.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { commandText } from '../../../messages/command-text.js';
import { createKeysCommand, onExamined } from '../../../messages/typed-command.js';
import { countChanges } from '../../watch/count-changes.js';
import { nameBytes } from '../../watch/top-options.js';

/** Bytes in use in the database of the member that responds. undefined when it does not report them. */
export async function readBytesInUse(client: EtcdClient, hasRaft: boolean): Promise<number | undefined> {
  try {
    return findBytesInUse(await client.maintenance.status(), hasRaft);
  } catch {
    return undefined;
  }
}

export function notesText(
  survey: UsageSurvey,
  rows: readonly UsageRow[],
  used: number | undefined,
  ms: number,
): string {
  const { keys, bytes, errorBytes, sampled } = sumOfRows(rows);
  const took = isLargeRead({ keys }) ? `, ${duration(ms)}` : '';
  const notes = [`${formatCount(keys, 'key')} at rev ${formatNumber(survey.revision)}${took}`];
  if (survey.isShifted) {
    notes.push('The revision was compacted during the count, so the counts are from more than one revision.');
  }
  if (bytes !== undefined && sampled < keys) {
    notes.push(samplingWords);
  }
  if (bytes !== undefined && used !== undefined) {
    const live = bytesText({ keys, bytes, errorBytes, sampled });
    notes.push(
      `The database has ${byteSize(used)} in use. The current values of these keys take ${live}; the rest is other keys, history that is not compacted yet, leases, and overhead.`,
    );
  }
  return `${notes.join('\n')}\n`;
}

const namedKindsMax = 3;

/**
 * Describes the history of a SQL store, which is what usually fills it. Reads the newest revisions, to name the kinds
 * that write most. @throws EtcdError
 */
export async function describeStoredHistory(
  client: EtcdClient,
  newest: number,
  signal: AbortSignal,
): Promise<string> {
  const oldest = await findOldestReadableRevision(client, newest, signal);
  const plan = await planReplay('busy-kinds', { after: oldest, newest }, { client, signal });
  const request = { prefix: new Uint8Array(), plan, by: 'kind', sortBy: 'bytes' } as const;
  const { totals, isComplete, after } = await countChanges(client, request, signal);
  const { rows, bytesPerSecond: bytes } = totals;
  const kinds = rows
    .slice(0, namedKindsMax)
    .map((row) => `${percent(row.bytesPerSecond / bytes)} ${safeText(nameBytes(row, 'kind'))}`);
  return bytes === 0 || !isComplete
    ? ''
    : `The store keeps ${formatCount(newest - oldest, 'revision')} of history, each with its new and its previous value. The last ${formatNumber(newest - after)} wrote ${byteSize(bytes)} of new values: ${kinds.join(', ')}.\n`;
}

const floodShare = 2 / 3;
const floodKeys = 10_000;
const floodBytes = 100_000_000;

/** Suggests how to delete a directory that has most of the data. Empty if there is none. */
export function describeFlood(
  rows: readonly UsageRow[],
  registryRoots: readonly ByteString[],
  flags: CommandFlags,
  canDelete: boolean,
): string {
  const { keys, bytes = 0 } = sumOfRows(rows);
  // The deletion of a prefix would also take the subdirectories that a row leaves out.
  const whole = rows.filter(({ group }) => group.gaps === undefined);
  const path = whole.find(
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
    ? ['See which kind of Kubernetes it is', onExamined('du', '--by', 'kind')]
    : [
        'If it is a flood, see what a deletion would do',
        createKeysCommand('del', [path], '--prefix', '--dry-run'),
      ];
  return `Most of this is below ${nameKey(path)}. ${advice}:\n  ${commandText(command, flags)}\n`;
}

/** The database needs about this many bytes for each key, beyond its name and value. */
const keyOverheadBytes = 100;
const notableBytes = 5_000_000;

/** Says what fills the database if the current values of all keys explain less than half of the bytes in use. */
export async function describeRest(
  client: EtcdClient,
  rows: readonly UsageRow[],
  usedBytes: number,
  flags: CommandFlags,
  signal: AbortSignal,
): Promise<string> {
  const { keys, bytes, errorBytes } = sumOfRows(rows);
  if (bytes === undefined) {
    return '';
  }
  const leases = await readFillingLeases(client, { usedBytes, keyBytes: bytes }, signal);
  if (leases !== undefined && !(leases instanceof Error)) {
    return describeLeases(leases, usedBytes, flags);
  }
  const command = commandText(onExamined('du', '--by', 'key'), flags);
  const doubt = leases === undefined ? '' : `, leases (not counted: ${safeText(leases.message)})`;
  return usedBytes < Math.max(notableBytes, 2 * (bytes + errorBytes + keys * keyOverheadBytes))
    ? ''
    : `Most of the database is old revisions${doubt}, or large values that a sample misses. See which keys they belong to:\n  ${command}\n`;
}

function describeLeases(leases: LeaseCount, usedBytes: number, flags: CommandFlags): string {
  const command = commandText(onExamined(...revokeUnusedCommand.words, '--dry-run'), flags);
  const advice = isMostlyUnused(leases) ? ` See what revoking them would do:\n  ${command}` : '';
  return `${describeLeaseSpace(leases, usedBytes)}.${advice}\n`;
}
