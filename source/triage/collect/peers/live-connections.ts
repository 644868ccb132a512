/** Finds the connections that etcd itself has with its peers. Each member dials each other member. */

import { setTimeout as sleep } from 'node:timers/promises';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { noteGap } from '../../../host/probe-budget.js';
import type { PeerRow } from '../../evidence/peers/evidence.js';
import { formatEnds, parseSockets, runSs, type Socket } from '../load/socket-counters.js';
import { isNamed, listSharedAddresses, type Peer, type PeerAddress } from './peer-address.js';

/**
 * The member that was dialled sends a link heartbeat every 1.7 s (etcd: rafthttp/stream.go). A connection stays
 * established for minutes after its path has broken.
 */
const silenceMaxMs = 6_000;
/** A connection that is rejected in or after its handshake has fewer segments, and rarely lasts a second. */
const streamSegmentsMin = 8;
const rejectionMaxMs = 1_000;
/** A peer dials ten times a second, but an attempt from before this member's start may take some seconds to fail. */
const callDelayMaxMs = 4_000;
const pollMs = 250;

export interface LiveConnections {
  /** The other ends of the connections that this host has dialled. */
  readonly outgoing: readonly Socket['remote'][];
  /** The addresses that are connected to this host's peer ports. */
  readonly callers: readonly string[];
}

export interface ConnectionWatch {
  /** The streams that have carried several messages. */
  readonly first: LiveConnections;
  /**
   * Looks again, and keeps looking for a while if a call is missing. `lasting` also has the young streams, and `seen` also
   * the connections that may be rejected.
   */
  confirm(
    lacksCall: (seen: LiveConnections) => boolean,
  ): Promise<{ readonly lasting: LiveConnections; readonly seen: LiveConnections }>;
}

/** Undefined if the sockets cannot be listed. */
export async function watchConnections(
  peerPorts: readonly number[],
  ownPorts: readonly number[],
): Promise<ConnectionWatch | undefined> {
  const isIncoming = ({ local }: Socket): boolean => ownPorts.includes(local.port);
  const isLive = (socket: Socket): boolean =>
    (isIncoming(socket) ? socket.ackedAgoMs : socket.receivedAgoMs) < silenceMaxMs;
  const isStream = (socket: Socket): boolean =>
    (isIncoming(socket) ? socket.segments : socket.receivedSegments) >= streamSegmentsMin;
  const list = async (): Promise<readonly Socket[] | undefined> => {
    const output = await runSs(
      '-tin',
      [...peerPorts, ...ownPorts].map((port) => ({ port })),
    );
    if (typeof output === 'string') {
      return parseSockets(output).filter(isLive);
    }
    if (output.isLate) {
      noteGap({ probe: 'listing the connections of etcd', hides: 'peers', isTentative: true });
    }
    return undefined;
  };
  const select = (sockets: readonly Socket[]): LiveConnections => ({
    outgoing: sockets.map(({ remote }) => remote).filter(({ port }) => peerPorts.includes(port)),
    callers: sockets.filter(isIncoming).map(({ remote }) => remote.host),
  });
  const first = await list();
  const startMs = performance.now();
  return (
    first && {
      first: select(first.filter(isStream)),
      async confirm(lacksCall) {
        const young = new Set(
          first.filter((each) => !isStream(each)).map(({ local, remote }) => formatEnds(local, remote)),
        );
        await sleep(young.size === 0 ? 0 : Math.max(0, startMs + rejectionMaxMs - performance.now()));
        let second = (await list()) ?? first;
        while (lacksCall(select([...first, ...second])) && performance.now() - startMs < callDelayMaxMs) {
          await sleep(pollMs);
          second = (await list()) ?? second;
        }
        const lasting = second.filter(
          (each) => isStream(each) || young.has(formatEnds(each.local, each.remote)),
        );
        return { lasting: select(lasting), seen: select([...first, ...second]) };
      },
    }
  );
}

/** A connection to an address of this host may belong to another member on this host. */
export const isConnectedTo = (
  { addresses, port, localAddress }: PeerAddress,
  { outgoing }: LiveConnections,
): boolean =>
  localAddress === undefined &&
  outgoing.some((remote) => remote.port === port && addresses.includes(remote.host));

/**
 * @param live the connections that have lasted, which prove a path
 * @param seen all connections that were seen, whose absence is a fault
 */
export function readConnections(
  peers: readonly Peer[],
  { places, hosts }: Peer,
  own: PeerAddress,
  live: LiveConnections,
  seen: LiveConnections,
): Pick<PeerRow, 'hasConnection' | 'isCalling' | 'sharedAddress'> {
  const allPlaces = peers.flatMap((each) => each.places);
  const named = places.filter(isNamed);
  // etcd's container may resolve a name differently.
  const mayResolveDifferently = live.outgoing.some(
    ({ host, port }) =>
      named.some((place) => place.port === port) &&
      !allPlaces.some(({ addresses }) => addresses.includes(host)),
  );
  const isLocal = places.some(({ url, localAddress }) => isLoopbackUrl(url) || localAddress !== undefined);
  const isCalling = live.callers.some((caller) => hosts.includes(caller));
  // Behind NAT or a proxy, a member calls from an address that is not listed.
  const hasUnknownCaller = seen.callers.some((caller) => !peers.some((each) => each.hosts.includes(caller)));
  const isUnsure = hasUnknownCaller || seen.callers.some((caller) => hosts.includes(caller));
  // A proxy that routes by name has one address for all members, but does not call.
  const sharedAddress = listSharedAddresses(places, [own, ...allPlaces]).find(
    (address) => address === own.localAddress || live.callers.includes(address),
  );
  if (sharedAddress !== undefined && !mayResolveDifferently) {
    return { sharedAddress };
  }
  const hasConnection = places.some((place) => isConnectedTo(place, live));
  const withoutSeenCall = isUnsure ? undefined : false;
  return {
    hasConnection: isLocal || (mayResolveDifferently && !hasConnection) ? undefined : hasConnection,
    isCalling: (isCalling && !isLocal) || withoutSeenCall,
  };
}
