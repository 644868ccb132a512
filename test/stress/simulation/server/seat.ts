import { hasWal } from '../../../../node-core/formats/wal/read.js';
import type { PeerAddress } from '../../../../node-core/peers/types.js';
import { MemberRemovedError } from '../../../../node-core/server/errors.js';
import type { Founder } from '../../../../node-core/server/proposals/raft-log.js';
import { RunningMember } from '../../../../node-core/server/running-member.js';
import { type StartedMember, startMember } from '../../../../node-core/server/start-member.js';
import type { AutoCompactionRule } from '../../../../node-core/server/upkeep/auto-compaction.js';
import type { ComparisonSchedule } from '../../../../node-core/server/upkeep/data-comparison.js';
import { smallestBcryptCost } from '../../../../node-core/storage/auth/password-hash.js';
import type { TokenScheme } from '../../../../node-core/storage/auth/token-scheme.js';
import { SimulatedDatabases } from '../../../support/ports/simulated-engine.js';
import type { Agenda } from '../host/agenda.js';
import type { Target } from '../host/chaos.js';
import { Host } from '../host/host.js';
import type { Process } from '../host/process.js';
import type { Random } from '../host/random.js';
import type { Passwords } from './passwords.js';
import { type Exchange, SimulatedTransport } from './transport.js';

/** Settings that all members of a run share. */
export interface ServerSettings {
  readonly snapshotCount: number;
  readonly catchUpEntries: number;
  readonly segmentBytes: number;
  readonly commitIntervalMs: number;
  readonly quotaBytes: number;
  readonly preVote: boolean;
  readonly leaseCheckpoints: boolean;
  readonly autoCompaction: AutoCompactionRule | undefined;
  readonly comparison: ComparisonSchedule;
  readonly isStrict: boolean;
  readonly maxLearners: number;
  readonly tokens: TokenScheme;
}

/** How a member gets into its cluster, before it has a log. */
export interface Foundation {
  readonly founder: Pick<Founder, 'cluster' | 'joined'>;
  readonly contacts: readonly PeerAddress[];
}

export interface SeatOptions {
  readonly id: bigint;
  readonly name: string;
  readonly foundation: Foundation;
  readonly agenda: Agenda;
  readonly random: Random;
  readonly exchange: Exchange;
  readonly passwords: Passwords;
  readonly settings: ServerSettings;
  /** Called each time the member serves on other files: after a start, and after a snapshot. */
  readonly onServing: (seat: Seat, member: RunningMember) => void;
  /** Called when the member begins to take the database of the leader. */
  readonly onReceiving: (seat: Seat) => void;
  /** The cluster has removed the member. */
  readonly onRemoved: () => void;
  readonly onFailure: (error: unknown) => void;
}

const dataDirectory = '/data';
const walDirectory = '/data/member/wal';
export const clusterToken = 'simulation';
const logLines = 15;

export const peerUrlOf = (name: string): string => `http://${name}:2380`;

/** The place of one member: its host stays while the member stops and starts. */
export class Seat implements Target {
  readonly id: bigint;
  readonly name: string;
  readonly host: Host;
  /** The member's last messages, for the report of a violation. */
  readonly log: string[] = [];
  readonly #options: SeatOptions;
  readonly #databases = new SimulatedDatabases();
  #serving: StartedMember | undefined;

  constructor(options: SeatOptions) {
    this.id = options.id;
    this.name = options.name;
    this.host = new Host(options.agenda, options.random);
    this.#options = options;
  }

  /** Undefined while the member does not serve clients. */
  get member(): RunningMember | undefined {
    const member = this.isDown ? undefined : this.#serving?.member;
    return member instanceof RunningMember && member.suspension === undefined ? member : undefined;
  }

  get isDown(): boolean {
    return this.host.process === undefined;
  }

  start(): void {
    const process = this.host.start();
    this.#serving = undefined;
    this.#live(process).catch((error: unknown) => {
      if (error instanceof MemberRemovedError) {
        this.host.kill();
        this.#options.onRemoved();
      } else {
        this.#options.onFailure(error);
      }
    });
  }

  /** Stops the member as an operator does: it hands leadership over and closes its files. Its process does not end. */
  async stop(): Promise<void> {
    const serving = this.#serving;
    this.#serving = undefined;
    await serving?.stop();
  }

  /** Runs the member until its process ends, as `node-core/main.ts` does. */
  async #live(process: Process): Promise<void> {
    const ended = Promise.withResolvers<void>();
    ended.promise.catch(() => undefined);
    this.#serving = await this.#startMember(process, ended);
    this.#announce();
    await ended.promise;
  }

  #announce(): void {
    if (this.member !== undefined) {
      this.#options.onServing(this, this.member);
    }
  }

  async #startMember(process: Process, ended: PromiseWithResolvers<void>): Promise<StartedMember> {
    const { name, foundation, exchange, passwords, settings } = this.#options;
    const { comparison, isStrict, maxLearners, tokens, ...shared } = settings;
    const { clock, disk, entropy } = process;
    await disk.makeDirectory(dataDirectory);
    const isNew = !(await hasWal(disk, walDirectory));
    return startMember({
      ...shared,
      dataDirectory,
      founder: {
        name,
        peerUrls: [peerUrlOf(name)],
        clusterToken,
        ...(isNew ? foundation.founder : {}),
      },
      peers: {
        createTransport: (options) => new SimulatedTransport(exchange, process, options),
        contacts: isNew ? foundation.contacts : [],
        comparison,
        isStrict,
        maxLearners,
      },
      clientUrls: [`http://${name}:2379`],
      maxRequestBytes: 1_572_864,
      heartbeatMs: 100,
      electionMs: 1_000,
      watchProgressMs: 5_000,
      auth: { tokens, bcryptCost: smallestBcryptCost, trustCommonName: true },
      runBcrypt: (job) => passwords.run(process, job),
      clock,
      disk,
      entropy,
      openEngine: (directory, options) => this.#databases.open(disk, directory, options),
      nextTurn: (action) => process.runNext(action),
      logger: (level, message, fields) => {
        this.log.push(
          `${Math.round(this.#options.agenda.now)} ${level} ${message} ${JSON.stringify(fields ?? {})}`,
        );
        if (message === 'receiving database snapshot') {
          this.#options.onReceiving(this);
        }
        if (message === 'applied snapshot') {
          this.#announce();
        }
        this.log.splice(0, this.log.length - logLines);
      },
      onFailure: (error) => ended.reject(error),
    });
  }
}
