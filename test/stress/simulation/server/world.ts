import { createSecretKey } from 'node:crypto';
import type { ClusterMember } from '../../../../node-core/formats/membership/member-json.js';
import type { BucketName } from '../../../../node-core/formats/schema/buckets.js';
import type { RunningMember } from '../../../../node-core/server/running-member.js';
import { foundingCluster } from '../../../../node-core/storage/membership/founding-cluster.js';
import { AlarmType } from '../../../../proto/generated/etcdserverpb.js';
import { AuthStates } from '../history/auth-states.js';
import { Revisions } from '../history/revisions.js';
import { Agenda } from '../host/agenda.js';
import { Chaos } from '../host/chaos.js';
import { Random } from '../host/random.js';
import { require, toViolation, Violation } from '../violation.js';
import type { Summary } from '../worker.js';
import { Accounts, application } from './accounts.js';
import { Administrator } from './administrator.js';
import { Clients } from './clients.js';
import { requireExpected } from './expected-errors.js';
import { LeaseHolder } from './lease-holder.js';
import { Operator } from './operator.js';
import { Passwords } from './passwords.js';
import { clusterToken, type Foundation, peerUrlOf, Seat, type ServerSettings } from './seat.js';
import { Exchange } from './transport.js';
import { Watcher } from './watcher.js';

const recoveryMs = 180_000;
const everything = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };
/** The buckets that must be the same on all members. HashKV compares the keys, and `meta` has the position in the log. */
const comparedBuckets: readonly BucketName[] = [
  'alarm',
  'auth',
  'authRoles',
  'authUsers',
  'cluster',
  'lease',
  'members',
  'members_removed',
];

/**
 * Runs a cluster of whole servers under faults that the seed decides, then leaves it in peace until it has recovered.
 * @throws Violation
 */
export async function simulateServer(seed: number, chaosMs: number): Promise<Summary> {
  const world = new ServerWorld(seed);
  try {
    await world.runChaos(chaosMs);
    await world.runRecovery();
    return world.summary;
  } catch (error) {
    const { rule, message } = toViolation(error);
    throw new Violation(rule, `${message}\n${world.describe()}`, error);
  }
}

class ServerWorld {
  readonly #random: Random;
  readonly #agenda = new Agenda();
  readonly #exchange: Exchange;
  readonly #chaos: Chaos<Seat>;
  readonly #settings: ServerSettings;
  readonly #clusterId: bigint;
  readonly #seats = new Map<bigint, Seat>();
  readonly #removed = new Set<bigint>();
  readonly #revisions = new Revisions();
  readonly #hashes = new Map<string, number>();
  readonly #authStates = new AuthStates();
  readonly #passwords = new Passwords();
  readonly #administrator: Administrator;
  readonly #accounts: Accounts;
  readonly #clients: Clients;
  readonly #leases: LeaseHolder;
  readonly #watchers: readonly Watcher[];
  readonly #operator: Operator;
  #names = 0;
  #databasesSent = 0;

  constructor(seed: number) {
    const random = new Random(seed);
    this.#random = random;
    this.#settings = drawSettings(random);
    this.#exchange = new Exchange(this.#agenda, random.fork());
    const cluster = new Map(
      Array.from({ length: random.pick([1, 3, 3, 3, 5]) }, () => this.#newName()).map((name) => [
        name,
        [peerUrlOf(name)],
      ]),
    );
    const { id, members } = foundingCluster(cluster, clusterToken);
    this.#clusterId = id;
    for (const member of members) {
      this.#seat(member, { founder: { cluster }, contacts: [] });
    }
    this.#chaos = new Chaos(this.#agenda, random, this.#exchange.network, () => this.#targets());
    const findSeat = () => this.#drawSeat();
    const findMember = () => findSeat()?.member;
    const users = { agenda: this.#agenda, states: this.#authStates, passwords: this.#passwords, findMember };
    this.#administrator = new Administrator({ ...users, random: random.fork() });
    this.#accounts = new Accounts({ ...users, random: random.fork() });
    this.#clients = new Clients(this.#agenda, random.fork(), this.#accounts, () => {
      const seat = findSeat();
      return seat?.member && { name: seat.name, member: seat.member };
    });
    this.#leases = new LeaseHolder(this.#agenda, random.fork(), findMember, () =>
      Math.max(...[...this.#seats.values()].map(({ host }) => host.clock.topRate)),
    );
    const watched = [
      { start: 'k', end: 'l' },
      { start: 'k1', end: 'k1\0' },
      { start: 'a', end: 'z' },
    ];
    this.#watchers = watched.map((keys) => new Watcher(this.#agenda, random.fork(), keys, findSeat));
    this.#operator = new Operator({
      agenda: this.#agenda,
      random: random.fork(),
      findSeat,
      newName: () => this.#newName(),
    });
    this.#revisions.onChange = (key, isDeletion) => isDeletion && this.#leases.checkDeletion(key);
  }

  get summary(): Summary {
    return {
      revisions: this.#revisions.last,
      answers: this.#clients.answered,
      watchEvents: this.#watchers.reduce((sum, { eventCount }) => sum + eventCount, 0),
      expiredLeases: this.#leases.expired,
      ...this.#operator.done,
      userChanges: this.#administrator.changes,
      logins: this.#accounts.logins,
      databasesSent: this.#databasesSent,
      crashes: this.#chaos.crashes,
    };
  }

  async runChaos(durationMs: number): Promise<void> {
    for (const seat of this.#seats.values()) {
      seat.start();
    }
    await this.#agenda.runUntil(5_000);
    const random = this.#random;
    const chaos = this.#chaos;
    const watch = (work: Promise<unknown>) => void work.catch((error: unknown) => this.#agenda.fail(error));
    const first = this.#drawSeat()?.member;
    if (first !== undefined && random.chance(0.5)) {
      await this.#runUntilDone('enables authentication', this.#administrator.enableAuth(first));
      this.#accounts.start();
      chaos.repeat(random.pick([1_000, 5_000, 1_000_000]), () => watch(this.#administrator.changeUsers()));
    }
    const faults = chaos.drawFaults([
      () => watch(this.#operator.moveLeader()),
      () => watch(this.#operator.defragment()),
      () => watch(this.#operator.setAlarm()),
      (seat) => watch(seat.stop().then(() => chaos.takeDown(seat, () => seat.host.kill()))),
    ]);
    const calmness = random.pick([500, 2_000, 5_000]);
    chaos.repeat(calmness, () => random.pick(faults)(chaos.anyTarget()));
    chaos.repeat(random.pick([2_000, 5_000, 1_000_000]), () => watch(this.#operator.changeMembers()));
    chaos.repeat(random.pick([1_000, 5_000, 20_000]), () => watch(this.#operator.compact()));
    chaos.repeat(1_000, () => {
      this.#startNewMembers();
      watch(this.#compareHashes());
    });
    this.#clients.start(random.pick([1, 3, 6]), random.pick([200, 1_000]));
    this.#leases.start();
    for (const watcher of this.#watchers) {
      watcher.start();
    }
    await this.#agenda.runUntil(this.#agenda.now + durationMs);
  }

  /**
   * In peace, the cluster must elect a leader, bring all its members up to date and serve clients. Then the clients stop:
   * their leases must end, and their watches must get everything.
   */
  async runRecovery(): Promise<void> {
    this.#chaos.end();
    const answers = this.#clients.answered + 20;
    await this.#runInPeace('serves clients', () => this.#clients.answered >= answers);
    this.#clients.isActive = false;
    this.#leases.isActive = false;
    this.#accounts.isActive = false;
    await this.#runInPeace('ends leases', () =>
      this.#members().every((member) => member?.leases(application.credentials).length === 0),
    );
    await this.#runInPeace('brings all members up to date', () => this.#areEqual());
    await this.#runInPeace('delivers events to watches', () =>
      this.#watchers.every((watcher) => watcher.hasReached(this.#revisions.last)),
    );
    this.#compareBuckets();
    await this.#runUntilDone('computes hashes', this.#compareHashes());
    this.#revisions.assemble();
    this.#clients.check(this.#revisions);
    for (const watcher of this.#watchers) {
      watcher.check(this.#revisions);
    }
  }

  describe(): string {
    const lines = [...this.#seats.values()].flatMap(({ id, name, member, isDown, log }) => {
      const { role, term, leader, commit, applied } = member?.raftStatus() ?? {};
      const state = isDown
        ? 'is down'
        : member === undefined
          ? 'is starting'
          : `is ${role} in term ${term}, leader ${leader?.toString(16)}, commit ${commit}, applied ${applied}, revision ${member.store.revision}`;
      const removed = this.#removed.has(id) ? ', removed' : '';
      return [`${name} (${id.toString(16)}${removed}) ${state}`, ...log.map((line) => `    ${line}`)];
    });
    return [`after ${Math.round(this.#agenda.now)} ms`, ...lines].join('\n');
  }

  #newName(): string {
    this.#names += 1;
    return `m${this.#names}`;
  }

  #seat({ id, peerUrls }: ClusterMember, foundation: Foundation): Seat {
    const name = /\/\/(\w+):/.exec(peerUrls[0] ?? '')?.[1] ?? '';
    const seat = new Seat({
      id,
      name,
      foundation,
      agenda: this.#agenda,
      random: this.#random.fork(),
      exchange: this.#exchange,
      passwords: this.#passwords,
      settings: this.#settings,
      onServing: (_, member) => this.#follow(name, member),
      onReceiving: (receiver) => this.#disturbTransfer(receiver),
      onRemoved: () => this.#removed.add(id),
      onFailure: (error) => this.#agenda.fail(error),
    });
    this.#seats.set(id, seat);
    return seat;
  }

  /** Takes the revisions that a member has, and all that it applies from now on. */
  #follow(name: string, member: RunningMember): void {
    const { store } = member;
    this.#authStates.follow(name, member);
    const { key, rangeEnd } = everything;
    const events = [
      ...store.history(
        key,
        rangeEnd,
        Math.max(this.#revisions.last + 1, store.compactRevision + 1),
        store.revision,
      ),
    ];
    for (const [revision, ofRevision] of Map.groupBy(events, ({ kv }) => kv.modRevision)) {
      this.#revisions.report(name, revision, ofRevision);
    }
    store.onRevision((revision, ofRevision) => this.#revisions.report(name, revision, ofRevision));
  }

  /** Cuts the power of some members while they take the database of the leader. */
  #disturbTransfer(receiver: Seat): void {
    this.#databasesSent += 1;
    if (this.#chaos.isActive && this.#random.chance(0.3)) {
      this.#agenda.after(this.#random.pick([1, 10, 30, 100]), () =>
        this.#chaos.takeDown(receiver, () => receiver.host.cutPower()),
      );
    }
  }

  #targets(): readonly [Seat, ...Seat[]] {
    const [first, ...others] = [...this.#seats.values()].filter(({ id }) => !this.#removed.has(id));
    if (first === undefined) {
      throw new Violation('own assertions', 'all members say that they were removed');
    }
    return [first, ...others];
  }

  /** Returns a member that serves and knows a leader, as clients soon find one. The leader may be lost already. */
  #drawSeat(): Seat | undefined {
    const serving = this.#targets().filter(({ member }) => member?.hasLeader());
    return serving[this.#random.drawBelow(Math.max(1, serving.length))];
  }

  /** Returns the members that the cluster has, as the member with the newest state knows them. */
  #currentMembers(): readonly ClusterMember[] {
    const known = this.#targets().flatMap(({ member }) => member ?? []);
    known.sort((a, b) => b.appliedIndex() - a.appliedIndex());
    return known[0]?.members() ?? [];
  }

  /** Starts the members that an operator has added. */
  #startNewMembers(): void {
    const members = this.#currentMembers();
    for (const member of members) {
      if (!this.#seats.has(member.id)) {
        const joined = { clusterId: this.#clusterId, memberId: member.id };
        this.#seat(member, { founder: { joined }, contacts: members }).start();
      }
    }
  }

  /** The members that the cluster has. Undefined stands for one that does not serve. */
  #members(): readonly (RunningMember | undefined)[] {
    return this.#currentMembers().map(({ id }) => this.#seats.get(id)?.member);
  }

  #areEqual(): boolean {
    const members = this.#members();
    const [first] = members;
    return (
      !this.#operator.isChanging &&
      first !== undefined &&
      first.hasLeader() &&
      members.every(
        (member) =>
          member?.raftStatus().leader === first.raftStatus().leader &&
          member.appliedIndex() === first.raftStatus().commit &&
          member.store.compactRevision === first.store.compactRevision,
      )
    );
  }

  /** Compares HashKV of all members at a revision that all of them have. */
  async #compareHashes(): Promise<void> {
    const serving = this.#targets().filter(({ member }) => member !== undefined);
    for (const { name, member } of serving) {
      const alarm = member?.alarms().find((raised) => raised.alarm === AlarmType.CORRUPT);
      require(alarm === undefined, 'equal hashes', () => `${name} has an alarm that data differs`);
    }
    const revision = Math.min(...serving.map(({ member }) => member?.store.revision ?? 0));
    await Promise.all(
      serving.map(async ({ name, member }) => {
        try {
          const { key, rangeEnd } = everything;
          const living = member?.store.range(key, rangeEnd, { revision, limit: 0, countOnly: true }).count;
          if (member === undefined || living === 0) {
            // As in etcd, a compaction then stores another hash than HashKV computes.
            return;
          }
          const { hash, compactRevision, hashRevision } = await member.hashKv(revision);
          const point = `${hashRevision}, compacted at ${compactRevision}`;
          const known = this.#hashes.get(point) ?? hash;
          this.#hashes.set(point, known);
          require(known === hash, 'equal hashes', () => `${name} has another hash at revision ${point}`);
        } catch (error) {
          requireExpected(error);
        }
      }),
    );
  }

  #compareBuckets(): void {
    const contents = this.#members().map((member) =>
      comparedBuckets.map((name) => {
        const entries = [...(member?.backend.range(name, {}) ?? [])];
        const text = entries.map(
          ({ key, value }) =>
            `${Buffer.from(key).toString('latin1')}=${Buffer.from(value).toString('latin1')}`,
        );
        return `${name}: ${text.join()}`;
      }),
    );
    for (const content of contents) {
      const differing = content.find((bucket, position) => bucket !== contents[0]?.[position]);
      require(differing === undefined, 'equal hashes', () =>
        `members differ in bucket ${differing}; ${contents[0]}`);
    }
  }

  async #runUntilDone(what: string, work: Promise<unknown>): Promise<void> {
    let isDone = false;
    work.then(
      () => {
        isDone = true;
      },
      (error: unknown) => this.#agenda.fail(error),
    );
    await this.#runInPeace(what, () => isDone);
  }

  async #runInPeace(what: string, isReached: () => boolean): Promise<void> {
    const end = this.#agenda.now + recoveryMs;
    while (!isReached()) {
      require(this.#agenda.now < end, 'recovery', () =>
        `${recoveryMs} ms without a fault, and it never ${what}`);
      this.#startNewMembers();
      for (const seat of this.#targets().filter(({ isDown }) => isDown)) {
        seat.start();
      }
      this.#operator.endAlarms().catch((error: unknown) => this.#agenda.fail(error));
      await this.#agenda.runUntil(this.#agenda.now + 500);
    }
  }
}

/** No token expires in a run. */
const tokenTtlMs = 24 * 60 * 60_000;

function drawSettings(random: Random): ServerSettings {
  const key = createSecretKey(Buffer.from(clusterToken));
  return {
    tokens: random.pick([
      { kind: 'simple', ttlMs: tokenTtlMs },
      { kind: 'simple', ttlMs: tokenTtlMs },
      { kind: 'jwt', keys: { algorithm: 'HS256', signKey: key, verifyKey: key }, ttlMs: tokenTtlMs },
    ]),
    snapshotCount: random.pick([20, 100, 10_000]),
    catchUpEntries: random.pick([1, 20, 5_000]),
    segmentBytes: random.pick([8_192, 65_536]),
    commitIntervalMs: random.pick([10, 100, 1_000]),
    quotaBytes: 0,
    preVote: random.chance(0.8),
    leaseCheckpoints: random.chance(0.5),
    autoCompaction: random.pick([undefined, { mode: 'periodic', periodMs: 10_000 }]),
    comparison: {
      atStart: random.chance(0.5),
      everyMs: random.pick([0, 3_000]),
      compactionsEveryMs: random.pick([0, 2_000]),
    },
    isStrict: random.chance(0.5),
    maxLearners: random.pick([1, 3]),
  };
}
