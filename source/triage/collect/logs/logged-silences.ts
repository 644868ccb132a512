/** Reads from etcd's log when it could not reach a peer, and when it stalled as the leader. */

import { parseGoDuration } from '../../../../node-core/shared/duration.js';
import { parseHexId } from '../../../../node-core/shared/hex-id.js';
import type { Entry } from '../../../host/logs/entry.js';
import type { LoggedSilence } from '../../evidence/logs/runs.js';

// Source: rafthttp and etcdserver/raft.go. zap has the ids in fields, and etcd 3.4 has them in the text.
const peerLines = [
  ['added', /^added (?:remote peer$|peer ([\da-f]+)$)/u],
  ['active', /^peer (?:([\da-f]+) )?became active/u],
  ['inactive', /^peer (?:([\da-f]+) )?became inactive/u],
  // A probe that fails for another reason, such as TLS, says nothing about the open streams.
  [
    'unhealthy',
    /^(?:prober detected unhealthy status|health check for peer ([\da-f]+) could not connect): .*(?:timeout|refused|no route|unreachable)/u,
  ],
] as const;
const lateLine =
  /^(?:leader )?failed to send out heartbeat on time(?: \(exceeded the \S+ timeout for ([^\s,)]+))?/u;

/** A stream that breaks is opened again at once. The election timeout is a second by default. */
const silenceMinMs = 2_000;
/** A probe that has failed is repeated every five seconds, and can take as long. */
const probePauseMs = 15_000;
/** etcd probes a healthy peer every 30 s, and may notice no other sign of a host that has vanished. */
const noticeMs = 45_000;

/** @param endMs the end of the run, or infinity */
export function readSilences(entries: readonly Entry[], endMs: number): readonly LoggedSilence[] {
  const byPeer = Map.groupBy(entries.flatMap(parsePeerLine), ({ peerId }) => peerId);
  return [
    ...[...byPeer.values()].flatMap((lines) => followPeer(lines, entries[0]?.atMs ?? 0, endMs)),
    ...readStalls(entries),
  ].filter(({ fromMs, toMs }) => toMs - fromMs >= silenceMinMs);
}

export function parsePeerLine({ message, fields, atMs = 0 }: Entry) {
  const [state, pattern] = peerLines.find(([, each]) => each.test(message)) ?? [];
  const peerId =
    pattern && parseHexId(pattern.exec(message)?.[1] ?? fields?.['peer-id'] ?? fields?.['remote-peer-id']);
  const isLate = state === 'unhealthy' || (state === 'inactive' && /timeout|reset/u.test(message));
  return peerId === undefined ? [] : [{ state, peerId, atMs, isLate }];
}

/**
 * A host that has lost its power closes no stream, so etcd calls it inactive only when it is back. Until then, only
 * the probes fail. A peer that was added and has not yet been active may never have run.
 */
function followPeer(
  lines: ReturnType<typeof parsePeerLine>,
  startMs: number,
  endMs: number,
): readonly LoggedSilence[] {
  const silences: LoggedSilence[] = [];
  let previous: (typeof lines)[number]['state'];
  for (const { state, peerId, atMs, isLate } of lines) {
    if (state === 'added' || (previous === 'added' && state !== 'active')) {
      previous = 'added';
      continue;
    }
    const isContinued = previous !== 'active' && atMs - (silences.at(-1)?.toMs ?? 0) <= probePauseMs;
    // The earlier lines of a long log are not read.
    const lateMs = atMs - startMs <= probePauseMs ? Infinity : noticeMs;
    const silence = (isContinued && silences.pop()) || {
      peerId,
      fromMs: atMs,
      toMs: atMs,
      lateMs: isLate ? lateMs : 0,
    };
    const lastingMs = state === 'inactive' ? endMs : Math.max(silence.toMs, atMs);
    silences.push({ ...silence, toMs: state === 'active' ? atMs : lastingMs });
    previous = state;
  }
  return silences;
}

/** The leader writes the line once for each follower. */
function readStalls(entries: readonly Entry[]): readonly LoggedSilence[] {
  const stalls = entries.flatMap(({ message, fields, atMs = 0 }) => {
    const late = lateLine.exec(message);
    const lateMs = late && parseGoDuration(late[1] ?? String(fields?.['exceeded-duration']));
    return lateMs && lateMs >= silenceMinMs ? { peerId: undefined, fromMs: atMs - lateMs, toMs: atMs } : [];
  });
  return stalls.filter(({ fromMs }, index) => fromMs + silenceMinMs > (stalls[index - 1]?.toMs ?? 0));
}
