import { existsSync } from 'node:fs';
import { mkdtemp, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { findFreePorts } from '../free-port.js';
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

/** Keeps the ports of several members, because their cluster knows each by its peer URL. */
export const placesFile = 'members.json';
/** The name of a member that is started alone. Its data is not in a subdirectory. */
export const singleName = 'local';

/** Members on this host that this program has started. */
export class LocalCluster {
  readonly isTemporary: boolean;
  /** False for a single member that keeps its data: it gets new ports at each start, so no peer would find it. */
  readonly canGrow: boolean;
  #members: readonly LocalMember[];
  #isClosed = false;
  #places: readonly MemberPorts[];
  readonly #directory: string;
  readonly #listeners = new Set<() => void>();
  /** Pairs of members between which the network is cut. */
  #cuts: readonly (readonly [string, string])[] = [];

  /** @param isTemporary deletes the directory in the end */
  constructor(places: readonly MemberPorts[], directory: string, isTemporary: boolean) {
    this.#places = places;
    this.#directory = directory;
    this.isTemporary = isTemporary;
    const isAlone = places.length === 1 && places[0]?.name === singleName;
    this.canGrow = isTemporary || !isAlone;
    this.#members = places.map((place) => {
      const dataDirectory = isAlone ? directory : path.join(directory, place.name);
      const peers = isAlone ? undefined : places;
      return new LocalMember({ ...place, dataDirectory, peers, isTemporary }, () => this.#reportChange());
    });
  }

  get members(): readonly LocalMember[] {
    return this.#members;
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

  /** Starts a member that the cluster already lists. If that fails, it can be tried again. */
  async add(name: string, peerPort: number): Promise<void> {
    const clientPort = (await findFreePorts(2)).find((port) => port !== peerPort) ?? 0;
    const dataDirectory = path.join(this.#directory, name);
    if (existsSync(dataDirectory)) {
      // A removed member had this name.
      await rename(dataDirectory, await mkdtemp(`${dataDirectory}.removed-`));
    }
    if (this.#isClosed) {
      return;
    }
    const place = { name, clientPort, peerPort };
    this.#places = [...this.#places, place];
    const options = {
      ...place,
      dataDirectory,
      peers: this.#places,
      isTemporary: this.isTemporary,
      isJoining: true,
    };
    const member = new LocalMember(options, () => this.#reportChange());
    this.#members = [...this.#members, member];
    try {
      await member.start();
    } catch (error) {
      await this.remove(name);
      throw error;
    }
    await this.savePlaces();
  }

  /** Keeps the member's data. */
  async remove(name: string): Promise<void> {
    await this.find(name).stop();
    this.#members = this.#members.filter((member) => member.name !== name);
    this.#places = this.#places.filter((place) => place.name !== name);
    this.#applyCuts(this.#cuts.filter((pair) => !pair.includes(name)));
    await this.savePlaces();
  }

  /** Lets the next start on this directory find the members. */
  async savePlaces(): Promise<void> {
    if (!this.isTemporary && this.canGrow) {
      const file = path.join(this.#directory, placesFile);
      await writeFile(`${file}.new`, `${JSON.stringify(this.#places)}\n`, { flush: true });
      await rename(`${file}.new`, file);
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
    this.#isClosed = true;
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
