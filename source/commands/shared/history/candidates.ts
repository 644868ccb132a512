/** Decides what a time means that no clock dates. */

import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import {
  type CandidateChange,
  CandidatesError,
  type KeyScope,
  readCandidateChanges,
} from '../../../keyspace/history/candidate-changes.js';
import { describeCandidates } from '../../../keyspace/history/describe-candidates.js';
import type { Candidates, Moment } from '../../../keyspace/history/moment.js';
import { formatKey } from '../../../keyspace/history/timeline/key-commands.js';
import { commandText } from '../../../messages/command-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { CommandIo } from '../command.js';
import type { CommandPast } from '../past.js';
import { type FlagChanges, repeatCommandLine } from '../repeat-command-line.js';

/** The command that reads at a past time. */
export interface MomentReader extends KeyScope {
  /** Returns the flags that name a revision in place of the time. By default, `--rev` replaces `--at`. */
  readonly nameRevision?: (revision: string) => FlagChanges;
}

export const replaceAt = (rev: string): FlagChanges => ({ at: undefined, rev });

/**
 * Returns the earliest candidate if all candidates have the same keys in the reader's scope.
 * @param past has reported no gaps yet
 * @throws CandidatesError with a command for each different candidate
 */
export async function settleCandidates(
  candidates: Candidates,
  past: CommandPast,
  io: CommandIo,
  { nameRevision = replaceAt, ...scope }: MomentReader,
): Promise<Moment> {
  const { earliest, latestRevision, atMs } = candidates;
  const ports = { client: past.client, signal: io.signal };
  const { listed, count, isComplete } = await readCandidateChanges(candidates, scope, ports);
  const isProven = isComplete && past.gaps.isEmpty;
  if (count === 0 && isProven) {
    return { revision: earliest.revision, time: { atMs, doubtMs: 0 } };
  }
  const choices = new Map([
    [earliest.revision, 'the earliest'],
    ...listed.map((change) => [change.revision, describeChange(change)] as const),
  ]);
  if (!isProven && !choices.has(latestRevision)) {
    choices.set(latestRevision, 'the latest');
  }
  const timeline = onExamined('timeline', `--since=${earliest.revision}`);
  const omitted = count - listed.length;
  const lines = [
    `${describeCandidates(candidates)}, and the selected keys ${count === 0 ? 'may have ' : ''}changed meanwhile. Choose a revision:`,
    ...[...choices].flatMap(([revision, text]) => [
      `rev ${formatNumber(revision)}, ${text}:`,
      `  ${repeatCommandLine(nameRevision(String(revision)), io.env)}`,
    ]),
    ...(omitted === 0 && isProven
      ? []
      : [
          `${omitted === 0 ? 'Any revision between them works, too' : `Not listed: ${formatCount(omitted, 'change')} between them`}. To see what happened:`,
          `  ${commandText(timeline, past.commandFlags)}`,
        ]),
  ];
  throw new CandidatesError(lines.join('\n'));
}

function describeChange({ firstKey, isDeletion, keyCount }: CandidateChange): string {
  const others = keyCount === 1 ? '' : `, with ${formatCount(keyCount - 1, 'more change')}`;
  return `after ${formatKey(firstKey)} was ${isDeletion ? 'deleted' : 'written'}${others}`;
}
