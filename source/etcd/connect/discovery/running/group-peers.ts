/**
 * Groups the instances of a host by cluster. Ids, names and URLs prove nothing alone, because every copy of a Compose
 * file has the same. So a member list must name the instance, and its peer URL must lead there. If two instances fit the
 * same entry equally well, neither is grouped. It does no I/O.
 */

import type { SocketTarget } from '../../../../host/network/local-routes.js';
import {
  countSharedNetworks,
  findInnerPort,
  formatTarget,
  includesTarget,
  type Listener,
  type ResolveOwn,
} from './network.js';

/** An instance with its peer URLs, as its flags and its data describe it. */
export interface Peer extends Listener {
  readonly names: readonly string[];
  /** The peer URLs of the members that it knows. The name is empty for a member that has not started. */
  readonly listed: readonly (SocketTarget & { readonly name: string })[];
  readonly isRunning: boolean;
  /** The Compose project. */
  readonly project: string | undefined;
  /** Undefined unless its data was read. */
  readonly clusterId: bigint | undefined;
}

/** Each peer is in one group. The groups and their peers keep the given order. */
export function groupPeers<T extends Peer>(
  peers: readonly T[],
  resolveOwn: ResolveOwn,
): readonly (readonly T[])[] {
  const relations = new Relations(peers, resolveOwn);
  const groups: (readonly T[])[] = [];
  for (const peer of peers) {
    if (groups.some((group) => group.includes(peer))) {
      continue;
    }
    const found = new Set([peer]);
    for (const one of found) {
      for (const other of peers.filter((each) => relations.areLinked(one, each))) {
        found.add(other);
      }
    }
    const group = peers.filter((each) => found.has(each));
    groups.push(...(hasTwins(group) ? group.map((each) => [each]) : [group]));
  }
  return groups;
}

/** True if links in different networks have joined two instances that claim to be the same member. */
const hasTwins = (group: readonly Peer[]): boolean =>
  group.some((one, at) =>
    group
      .slice(at + 1)
      .some(
        (other) =>
          one.names.some((name) => other.names.includes(name)) &&
          one.advertised.some((url) => includesTarget(other.advertised, url)),
      ),
  );

class Relations {
  readonly #peers: readonly Peer[];
  readonly #resolveOwn: ResolveOwn;

  constructor(peers: readonly Peer[], resolveOwn: ResolveOwn) {
    this.#peers = peers;
    this.#resolveOwn = resolveOwn;
  }

  areLinked(one: Peer, other: Peer): boolean {
    return this.#areRelated(one, other) && this.#isBestFit(one, other) && this.#isBestFit(other, one);
  }

  /** One list is enough, because a member that has lost its data, or was rescued, lists only itself. */
  #areRelated(one: Peer, other: Peer): boolean {
    return (
      one !== other &&
      (this.#lists(one, other) || this.#lists(other, one)) &&
      this.#listSeats(one, other).length > 0 &&
      this.#listSeats(other, one).length > 0 &&
      !this.#areOfOtherProjects(one, other)
    );
  }

  /** Two Compose projects form a cluster only if each has one member. */
  #areOfOtherProjects(one: Peer, other: Peer): boolean {
    const projects = [one.project, other.project];
    return (
      one.project !== other.project &&
      !projects.includes(undefined) &&
      this.#peers.filter(({ project }) => projects.includes(project)).length > 2
    );
  }

  #lists(from: Peer, to: Peer): boolean {
    return from.listed.some(
      (entry) =>
        (entry.name === '' ? includesTarget(to.advertised, entry) : to.names.includes(entry.name)) &&
        this.#leadsTo(from, entry, to),
    );
  }

  #leadsTo(from: Peer, target: SocketTarget, to: Peer): boolean {
    const inner = findInnerPort(from.network, target, to, this.#resolveOwn);
    return [...to.listened, ...to.advertised].some(({ port }) => port === inner);
  }

  /** Lists the peer URLs at which `from` reaches `to`. The own URLs of `from` do not count: a twin has them too. */
  #listSeats(from: Peer, to: Peer): readonly string[] {
    return [...from.listed, ...to.advertised]
      .filter((target) => !includesTarget(from.advertised, target) || !this.#leadsTo(from, target, from))
      .filter((target) => this.#leadsTo(from, target, to))
      .map(formatTarget);
  }

  #isBestFit(from: Peer, to: Peer): boolean {
    const seats = this.#listSeats(from, to);
    const rivals = this.#peers.filter(
      (each) =>
        each !== to &&
        this.#listSeats(from, each).some((seat) => seats.includes(seat)) &&
        this.#areRelated(from, each),
    );
    const own = this.#rate(from, to);
    return rivals.every((rival) => {
      const differences = this.#rate(from, rival).map((value, at) => (own[at] ?? 0) - value);
      return (differences.find((difference) => difference !== 0) ?? 0) > 0;
    });
  }

  /** Returns the signs that the two belong together, the strongest first. */
  #rate(from: Peer, to: Peer): readonly number[] {
    return [
      from.project === to.project,
      countSharedNetworks(from.network, to.network),
      this.#lists(from, to) && this.#lists(to, from),
      from.clusterId !== undefined && from.clusterId === to.clusterId,
      // A stopped instance may have belonged to either peer, so it must not prefer the running peer.
      from.isRunning && to.isRunning,
    ].map(Number);
  }
}
