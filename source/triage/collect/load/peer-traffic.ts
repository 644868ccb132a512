/** The kernel acknowledges segments even for a frozen process, so only the network causes retransmissions. */

import { isIP } from 'node:net';
import { isSameSocket, parseUrls } from '../../../host/network/flag-urls.js';
import type { PeerTraffic } from '../../evidence/load/stalls.js';
import { formatEnds, parseSockets, runSs, type Socket } from './socket-counters.js';

/**
 * Returns a function that measures the traffic since its previous call. The first call returns the totals. Without
 * `ss`, there is no traffic.
 * @param hasMember true if a member runs on this host. A URL with a host name then matches by its port
 */
export function startPeerTraffic(
  peerUrls: readonly string[],
  hasMember: boolean,
): () => Promise<readonly PeerTraffic[]> {
  const peers = parseUrls('initial-advertise-peer-urls', peerUrls.join()).map((url) =>
    hasMember && isIP(url.host) === 0 ? { ...url, host: '::' } : url,
  );
  const readSockets = async () => {
    const output = await runSs('-tin', peers);
    const sockets = parseSockets(typeof output === 'string' ? output : '').filter(({ local, remote }) =>
      peers.some((url) => isSameSocket(url, local) || isSameSocket(url, remote)),
    );
    return new Map(sockets.map((socket) => [formatEnds(socket.local, socket.remote), socket]));
  };
  let latest = new Map<string, Socket>();
  return async () => {
    const earlier = latest;
    latest = await readSockets();
    return [...latest].flatMap(([ends, now]) => {
      const then = earlier.get(ends) ?? { sentBytes: 0, segments: 0, lostSegments: 0 };
      // A connection that delivers nothing is cut.
      if (now.sentBytes <= then.sentBytes) {
        return [];
      }
      const [segments, lost] = [now.segments - then.segments, now.lostSegments - then.lostSegments];
      return { ends, remote: now.remote.host, segments, lost };
    });
  };
}
