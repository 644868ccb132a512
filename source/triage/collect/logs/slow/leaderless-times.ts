import type { Entry } from '../../../../host/logs/entry.js';
import type { LeaderlessTime } from '../../../evidence/logs/evidence.js';
import { parsePeerLine } from '../logged-silences.js';
import { readLeaderLines } from '../run-record.js';

/** An election takes a second or two, also if a slow disk has caused it. */
const outageMinMs = 10_000;
/** A member notices a dead connection after 5 s. */
const noticeMs = 10_000;

/**
 * Lists the times of one run in which an outage left the member without a leader: its own start, a lost quorum, and the
 * election after the leader went down. Other elections are left out, because they may be symptoms of slowness.
 */
export function listLeaderlessTimes(entries: readonly Entry[], nowMs: number): readonly LeaderlessTime[] {
  const raftLines = entries.filter(({ message }) => message.includes('raft.node: '));
  const { leaders } = readLeaderLines(raftLines, nowMs);
  const [first] = leaders;
  if (first === undefined) {
    return [];
  }
  const losses = entries.flatMap(parsePeerLine).filter(({ state }) => state === 'inactive');
  const afterLeaders = leaders.flatMap(({ id, toMs: fromMs }, index) => {
    const toMs = leaders[index + 1]?.fromMs ?? nowMs;
    const hasLeaderFailed = losses.some(
      (loss) => loss.peerId === id && Math.abs(loss.atMs - fromMs) <= noticeMs,
    );
    return fromMs < nowMs && (hasLeaderFailed || toMs - fromMs >= outageMinMs) ? { fromMs, toMs } : [];
  });
  // The log may begin in the middle of a term, or of an outage: Raft logs "elected leader" only if it had none.
  const { message = '', atMs: lostMs = first.fromMs } = raftLines[0] ?? {};
  const startMs = entries.find(({ atMs }) => atMs !== undefined)?.atMs ?? first.fromMs;
  const hasLostFirst = message.includes(' lost leader ') && first.fromMs - lostMs >= outageMinMs;
  const atStart =
    hasLostFirst || message.includes(' elected leader ')
      ? [{ fromMs: hasLostFirst ? lostMs : startMs, toMs: first.fromMs }]
      : [];
  return [...atStart, ...afterLeaders];
}
