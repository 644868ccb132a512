import path from 'node:path';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { removeTemporaryData } from '../temporary-data.js';
import { LocalMember } from './member.js';
import { localUrl } from './member-process.js';
import type { OwnMember } from './own-members.js';

/** A member's name and its ports on this host. They stay the same as long as its cluster exists. */
export interface MemberPorts {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
}

/** Members on this host that this program has started. */
export class LocalCluster {
  readonly isTemporary: boolean;
  readonly members: readonly LocalMember[];
  readonly #places: readonly MemberPorts[];
  readonly #directory: string;
  readonly #listeners = new Set<() => void>();
  /** Pairs of members between which the network is cut. */
  #cuts: readonly (readonly [string, string])[] = [];

  /** @param isTemporary deletes the directory in the end */
  constructor(places: readonly MemberPorts[], directory: string, isTemporary: boolean) {
    this.#places = places;
    this.#directory = directory;
    this.isTemporary = isTemporary;
    const isAlone = places.length === 1;
    this.members = places.map((place) => {
      const dataDirectory = isAlone ? directory : path.join(directory, place.name);
      const peers = isAlone ? undefined : places;
      return new LocalMember({ ...place, dataDirectory, peers, isTemporary }, () => this.#reportChange());
    });
  }

  get clientUrls(): readonly string[] {
    return this.members.map(({ clientUrl }) => clientUrl);
  }

  get dataDirectories(): readonly string[] {
    return this.members.map(({ dataDirectory }) => dataDirectory);
  }

  async startAll(): Promise<void> {
    const started = await Promise.allSettled(this.members.map((member) => member.start(undefined)));
    const failure = started.find((result) => result.status === 'rejected');
    if (failure !== undefined) {
      throw failure.reason;
    }
  }

  list(): readonly OwnMember[] {
    return this.members.map(({ name, state }) => ({ name, state, cutFrom: this.#listCutFrom(name) }));
  }

  follow(listener: () => void, signal: AbortSignal): void {
    this.#listeners.add(listener);
    signal.addEventListener('abort', () => this.#listeners.delete(listener), { once: true });
  }

  /** @throws Error for a member that this program did not start */
  find(wanted: string): LocalMember {
    const member = this.members.find(({ name }) => name === wanted);
    if (member === undefined) {
      throw new ExpectedError(`${wanted} was not started by this program.`);
    }
    return member;
  }

  /** Cuts the network between two members in both directions, or joins it again. */
  setCut(one: string, other: string, isCut: boolean): void {
    const others = this.#cuts.filter((pair) => !pair.includes(one) || !pair.includes(other));
    this.#applyCuts(isCut ? [...others, [one, other]] : others);
  }

  /** Joins the network between all members. */
  joinAll(): void {
    this.#applyCuts([]);
  }

  #applyCuts(cuts: readonly (readonly [string, string])[]): void {
    this.#cuts = cuts;
    for (const member of this.members) {
      const cutFrom = this.#listCutFrom(member.name);
      const cutPlaces = this.#places.filter(({ name }) => cutFrom.includes(name));
      member.cutNetwork(cutPlaces.map(({ peerPort }) => localUrl(peerPort)));
    }
    this.#reportChange();
  }

  /** Returns a sentence when no member runs any more, although nobody asked for that. */
  obituary(): string | undefined {
    const ends = this.members.map(({ obituary }) => obituary);
    return ends.includes(undefined) ? undefined : ends[0];
  }

  /** Ends all members, including paused members, and deletes temporary data. */
  async close(): Promise<void> {
    await Promise.all(this.members.map((member) => member.close()));
    if (this.isTemporary) {
      await removeTemporaryData(this.#directory);
    }
  }

  #listCutFrom(name: string): readonly string[] {
    return this.#cuts.flatMap(([one, other]) => (one === name ? [other] : other === name ? [one] : []));
  }

  #reportChange(): void {
    for (const listener of this.#listeners) {
      listener();
    }
  }
}
