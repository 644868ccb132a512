/** Reads from Raft's lines in etcd's log which leaders a member has seen. */

import { parseHexId } from '../../../../node-core/shared/hex-id.js';
import type { Entry } from '../../../host/logs/entry.js';
import type { LoggedLeader, RecordedRun } from '../../evidence/logs/runs.js';

// Source: node.go and raft.go of etcd-io/raft. The patterns match whole lines, because other lines quote requests.
const prefix = /^raft\S+ \S+ INFO: /u;
const leaderLine =
  /^raft\.node: ([\da-f]+) (?:(?:elected leader|changed leader from \w+ to) ([\da-f]+)|lost leader \w+) at term (\d{1,15})$/u;
const voteLine =
  /^[\da-f]+ (?:became candidate|\[logterm: [^\]]*\] (?:cast MsgVote for|rejected MsgVote from) \w+ \[[^\]]*\]) at term (\d{1,15})$/u;

/** A candidate that was cut off learns the result of its term much later. */
const electionMaxMs = 5_000;

/** @param endMs the last sign of the run */
export function readLeaderLines(
  entries: readonly Entry[],
  endMs: number,
): Pick<RecordedRun, 'memberId' | 'leaders'> {
  const votesMs = new Map<number, number>();
  const changes: (Omit<LoggedLeader, 'id' | 'toMs'> & { readonly id: bigint | undefined })[] = [];
  let memberId: bigint | undefined;
  for (const { message, atMs } of entries) {
    const text = message.replace(prefix, '');
    const [, votedTerm] = voteLine.exec(text) ?? [];
    const [, own, leader, term] = leaderLine.exec(text) ?? [];
    if (atMs !== undefined && votedTerm !== undefined) {
      votesMs.set(Number(votedTerm), atMs);
    }
    if (atMs !== undefined && own !== undefined) {
      memberId = parseHexId(own);
      const hasVoted = leader === own || atMs - (votesMs.get(Number(term)) ?? 0) < electionMaxMs;
      changes.push({ id: parseHexId(leader), term: Number(term), fromMs: atMs, hasVoted });
    }
  }
  const leaders = changes.flatMap(({ id, ...change }, index) =>
    id === undefined ? [] : { ...change, id, toMs: changes[index + 1]?.fromMs ?? endMs },
  );
  return { memberId, leaders };
}
