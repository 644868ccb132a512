/**
 * Finds members that hang, or whose host is off. From 3.5 on, etcd reports a peer as connected until TCP gives up, which
 * can take many minutes. Only bytes that arrive show that the peer runs.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { MetricsReading } from '../../../etcd/metrics/reading.js';
import { findValue } from '../../../host/probe-result.js';
import type { MemberStatus } from '../../evidence/cluster/evidence.js';
import type { ProbeContext } from '../cluster/probe-context.js';
import { requestMetrics } from '../requests.js';

/** Each peer sends a link heartbeat on each of its two streams at this interval (etcd: rafthttp/stream.go). */
const linkHeartbeatMs = 5_000 / 3;
const streamsPerPeer = 2;
/** The size of a link heartbeat, as measured. It has 2 bytes from 3.7 on. */
const heartbeatBytesByRelease: Readonly<Record<string, number>> = { '3.4': 30, '3.5': 30, '3.6': 20 };
/**
 * The times of the further readings. A leader hears from all peers before the first. The later times are each just
 * before a multiple of `linkHeartbeatMs`.
 */
const readingTimesMs = [300, 1_500, 3_150, 4_800, 6_500];

export interface SilentPeers {
  readonly ids: readonly bigint[];
  /**
   * False if it is only known that some of `ids` are silent, because a follower counts the link heartbeats of all peers
   * together.
   */
  readonly areAllSilent: boolean;
}

const listConnected = ({ peers }: MetricsReading): readonly bigint[] =>
  peers.flatMap(({ id, isConnected }) => (isConnected === true ? [id] : []));

/**
 * Reads the metrics again until each connected peer was heard from, or for 6.5 seconds.
 * @param first readings at the endpoint. Behind a load balancer they are of several members
 */
export async function findSilentPeers(
  context: ProbeContext,
  endpoint: string,
  { memberId, leader, version }: MemberStatus,
  first: readonly MetricsReading[],
): Promise<SilentPeers> {
  const baselines = new Map(first.map((reading) => [reading.memberId, reading]));
  const unheard = new Set(
    first.flatMap((each) => (each.linkHeartbeatBytes === undefined ? [] : listConnected(each))),
  );
  const hear = (ids: readonly (bigint | undefined)[]): void => {
    for (const id of ids) {
      unheard.delete(id ?? 0n);
    }
  };
  hear([memberId, leader, ...baselines.keys()]);
  const heartbeatBytes = heartbeatBytesByRelease[version.split('.', 2).join('.')] ?? 2;
  const startMs = Math.max(...first.map(({ atMs }) => atMs));
  let areAllSilent = false;
  for (const timeMs of readingTimesMs) {
    if (unheard.size === 0) {
      break;
    }
    const waitMs = Math.max(0, startMs + timeMs - context.nowMs());
    // The request reports an abort.
    await sleep(waitMs, undefined, { signal: context.signal }).catch(() => undefined);
    const reading = findValue(await requestMetrics(context, endpoint));
    if (reading === undefined) {
      return { ids: [...unheard], areAllSilent: false };
    }
    const before = baselines.get(reading.memberId) ?? reading;
    baselines.set(reading.memberId, before);
    const heartbeats =
      ((reading.linkHeartbeatBytes ?? 0) - (before.linkHeartbeatBytes ?? 0)) / heartbeatBytes;
    hear([reading.memberId, ...listHeard(before, reading, heartbeats)]);
    const isLong = reading.atMs - before.atMs > 2 * linkHeartbeatMs;
    areAllSilent ||= isLong && (unheard.size === 1 || heartbeats === 0 || reading.memberId === leader);
  }
  return { ids: [...unheard], areAllSilent };
}

function listHeard(before: MetricsReading, after: MetricsReading, heartbeats: number): readonly bigint[] {
  const connected = listConnected(before);
  const intervals = Math.ceil((after.atMs - before.atMs) / linkHeartbeatMs);
  if (heartbeats > (connected.length - 1) * streamsPerPeer * intervals) {
    // This many heartbeats are possible only if every connected peer has sent some.
    return connected;
  }
  const bytesOf = ({ peers }: MetricsReading, id: bigint) =>
    peers.find((peer) => peer.id === id)?.receivedBytes ?? 0;
  return connected.filter((id) => bytesOf(after, id) > bytesOf(before, id));
}
