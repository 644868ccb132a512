import { isDeepStrictEqual } from 'node:util';
import { findEtcd } from '../../support/etcd/etcd-binaries.js';
import type { Program } from '../../support/wire/random-program.js';
import { type Subject, type SubjectName, startSubject } from '../../support/wire/subjects.js';
import { WireClient } from '../../support/wire/wire-client.js';
import { alignmentMin, alignTo, clear } from './reset.js';
import { type Recording, Session } from './session.js';
import type { Tally } from './tally.js';
import { isDead, isKnownOfWatch, knownDifference } from './version-differences.js';
import type { Settlement } from './watch-session.js';

/** A difference between node-core and a real etcd. */
export interface Divergence {
  readonly from: SubjectName;
  /** The step or the watch. */
  readonly where: string;
  readonly ours: unknown;
  readonly theirs: unknown;
}

interface Server {
  readonly subject: Subject;
  readonly client: WireClient;
}

/** One server of each version, which run programs one after the other. */
export class Lane {
  readonly #servers: Map<SubjectName, Server>;

  private constructor(servers: Map<SubjectName, Server>) {
    this.#servers = servers;
  }

  /** 3.4 and 3.7 are only used if they are installed. */
  static async open(): Promise<Lane> {
    const others = (['3.4', '3.7'] as const).filter((version) => findEtcd(version) !== undefined);
    const found: SubjectName[] = ['node-core', '3.6', ...others];
    const started = await Promise.all(
      found.map(async (name): Promise<[SubjectName, Server]> => [name, await startServer(name)]),
    );
    return new Lane(new Map(started));
  }

  async close(): Promise<void> {
    for (const server of this.#servers.values()) {
      await stopServer(server);
    }
  }

  /** @returns the first unknown difference, or undefined if there is none */
  async play(program: Program): Promise<Divergence | undefined> {
    const baseRevision = await this.#reset();
    const points = new SettledPoints();
    const played = await Promise.all(
      [...this.#servers].map(async ([name, { client }]): Promise<[SubjectName, Recording]> => {
        const session = new Session(client, baseRevision, settlementOf(name, points));
        try {
          return [name, await session.play(program)];
        } finally {
          points.end(name);
        }
      }),
    );
    const recordings = new Map(played);
    await this.#replaceDead(played);
    const ours = recordings.get('node-core');
    for (const name of ['3.6', '3.7', '3.4'] as const) {
      const theirs = recordings.get(name);
      const found = ours && theirs && firstDivergence(program, ours, theirs, name);
      if (found !== undefined) {
        return found;
      }
    }
    return undefined;
  }

  async #replaceDead(played: readonly (readonly [SubjectName, Recording])[]): Promise<void> {
    for (const [name, { answers }] of played) {
      if (answers.some(isDead)) {
        await this.#replace(name);
      }
    }
  }

  async #replace(name: SubjectName): Promise<void> {
    const old = this.#servers.get(name);
    if (old !== undefined) {
      await stopServer(old);
    }
    this.#servers.set(name, await startServer(name));
  }

  async #reset(): Promise<number> {
    const revisions = new Map<SubjectName, number>();
    await Promise.all(
      [...this.#servers.keys()].map(async (name) => revisions.set(name, await this.#clear(name))),
    );
    const revision = Math.max(...revisions.values()) + alignmentMin;
    await Promise.all([...revisions].map(([name, own]) => alignTo(this.#client(name), own, revision)));
    return revision;
  }

  /**
   * Clears a server. If that fails, it is replaced, because a program can leave a root user that cannot log
   * in.
   */
  async #clear(name: SubjectName): Promise<number> {
    try {
      return await clear(this.#client(name));
    } catch {
      await this.#replace(name);
      return clear(this.#client(name));
    }
  }

  #client(name: SubjectName): WireClient {
    const server = this.#servers.get(name);
    if (server === undefined) {
      throw new Error(`no server ${name} in this lane`);
    }
    return server.client;
  }
}

async function startServer(name: SubjectName): Promise<Server> {
  const subject = await startSubject(name, laneFlags);
  return { subject, client: new WireClient(subject.address) };
}

async function stopServer({ subject, client }: Server): Promise<void> {
  client.close();
  await subject.stop();
}

const laneFlags = ['--bcrypt-cost=4'];

/**
 * Points at which the servers wait for their watches. 3.4 waits until it has seen as much as 3.6 had at the
 * same point.
 */
class SettledPoints {
  readonly #points: PromiseWithResolvers<Tally>[] = [];
  #told = 0;
  #asked = 0;
  #isOver = false;

  readonly tell = (seen: Tally): void => {
    this.#at(this.#told).resolve(seen);
    this.#told += 1;
  };

  readonly ask = (): Promise<Tally> => {
    this.#asked += 1;
    return this.#at(this.#asked - 1).promise;
  };

  /** No more points follow. Servers that still wait continue with what they have. */
  end(name: SubjectName): void {
    if (name === '3.6') {
      this.#isOver = true;
      this.#points.slice(this.#told).forEach(refuse);
    }
  }

  #at(position: number): PromiseWithResolvers<Tally> {
    while (this.#points.length <= position) {
      const point = Promise.withResolvers<Tally>();
      this.#points.push(point);
      if (this.#isOver) {
        refuse(point);
      }
    }
    return this.#points[position] ?? Promise.withResolvers<Tally>();
  }
}

function refuse(point: PromiseWithResolvers<Tally>): void {
  point.reject(new Error('etcd 3.6 stopped in the middle of a program'));
}

function settlementOf(name: SubjectName, points: SettledPoints): Settlement {
  if (name === '3.4') {
    return { by: 'tally', next: points.ask };
  }
  return { by: 'progress', settled: name === '3.6' ? points.tell : () => undefined };
}

function firstDivergence(
  program: Program,
  ours: Recording,
  theirs: Recording,
  from: SubjectName,
): Divergence | undefined {
  for (const [position, step] of program.entries()) {
    const [our, their] = [ours.answers[position], theirs.answers[position]];
    if (isDeepStrictEqual(our, their)) {
      continue;
    }
    const known = knownDifference(from, step, our, their);
    if (known === 'from here on') {
      return undefined;
    }
    if (known === undefined) {
      return { from, where: `step ${position}: ${JSON.stringify(step)}`, ours: our, theirs: their };
    }
  }
  for (const watch of new Set([...Object.keys(ours.watches), ...Object.keys(theirs.watches)])) {
    const [our, their] = [ours.watches[watch], theirs.watches[watch]];
    if (!isDeepStrictEqual(our, their) && !isKnownOfWatch(from, our, their)) {
      return { from, where: `watch ${watch}`, ours: our, theirs: their };
    }
  }
  return undefined;
}
