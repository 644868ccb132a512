import type { Member } from '../../../../node-core/server/member.js';
import { LeaseGrantRequest, PutRequest } from '../../../../proto/generated/etcdserverpb.js';
import type { Agenda } from '../host/agenda.js';
import { longestWorkMs } from '../host/process.js';
import type { Random } from '../host/random.js';
import { require } from '../violation.js';
import { application } from './accounts.js';
import { requireExpected } from './expected-errors.js';

interface HeldLease {
  readonly key: string;
  readonly id: bigint;
  readonly ttlMs: number;
  /** The time at which the last renewal was sent that the server has confirmed. */
  renewedMs: number;
  /** The holder has asked to end the lease. */
  isGivenUp: boolean;
}

const bytes = (text: string) => Buffer.from(text, 'latin1');

/** Clients that hold leases with a key each. They renew them for a while, and then end or forget them. */
export class LeaseHolder {
  readonly #agenda: Agenda;
  readonly #random: Random;
  readonly #findMember: () => Member | undefined;
  /** Returns how much faster than the simulated time a clock may have run. */
  readonly #fastestClock: () => number;
  readonly #leases = new Map<string, HeldLease>();
  #granted = 0;
  isActive = true;
  /** Number of leases that ended because nobody renewed them. */
  expired = 0;

  constructor(
    agenda: Agenda,
    random: Random,
    findMember: () => Member | undefined,
    fastestClock: () => number,
  ) {
    this.#agenda = agenda;
    this.#random = random;
    this.#findMember = findMember;
    this.#fastestClock = fastestClock;
  }

  start(): void {
    this.#agenda.after(this.#random.between(1, 3_000), () => {
      if (this.isActive) {
        this.#hold().catch((error: unknown) => this.#agenda.fail(error));
        this.start();
      }
    });
  }

  /** Called when a key was deleted. Only the end of its lease deletes a key of this client. */
  checkDeletion(key: string): void {
    const lease = this.#leases.get(key);
    if (lease !== undefined) {
      this.#checkEnd(lease);
      this.#leases.delete(key);
      this.expired += lease.isGivenUp ? 0 : 1;
    }
  }

  #checkEnd({ key, ttlMs, renewedMs, isGivenUp }: HeldLease): void {
    const livedMs = (this.#agenda.now - renewedMs) * this.#fastestClock() + longestWorkMs;
    require(isGivenUp || livedMs >= ttlMs, 'leases', () => {
      return `the lease of ${key} ended ${livedMs} ms after its renewal, and has ${ttlMs} ms`;
    });
  }

  async #hold(): Promise<void> {
    this.#granted += 1;
    const key = `lease/${this.#granted}`;
    const sentMs = this.#agenda.now;
    const ttl = this.#random.between(1, 8);
    const granted = await this.#ask((member) =>
      member.grantLease(LeaseGrantRequest.create({ ttl }), application.credentials),
    );
    if (granted === undefined) {
      return;
    }
    const { id, ttlSeconds } = granted;
    require(ttlSeconds >= ttl, 'leases', () => `a lease of ${ttl} s was granted for ${ttlSeconds} s`);
    const lease = { key, id, ttlMs: ttlSeconds * 1_000, renewedMs: sentMs, isGivenUp: false };
    this.#leases.set(key, lease);
    await this.#ask((member) =>
      member.put(
        PutRequest.encode({ key: bytes(key), value: bytes(key), lease: id }),
        application.credentials,
      ),
    );
    this.#renew(lease, this.#random.drawBelow(8));
  }

  #renew(lease: HeldLease, times: number): void {
    this.#agenda.after(this.#random.between(1, lease.ttlMs), () => {
      if (!this.isActive || times === 0 || !this.#leases.has(lease.key)) {
        return;
      }
      this.#renewOnce(lease)
        .then(() => this.#renew(lease, times - 1))
        .catch((error: unknown) => this.#agenda.fail(error));
    });
  }

  async #renewOnce(lease: HeldLease): Promise<void> {
    const sentMs = this.#agenda.now;
    if (this.#random.chance(0.1)) {
      lease.isGivenUp = true;
      await this.#ask((member) => member.revokeLease(lease.id, application.credentials));
      return;
    }
    const ttlSeconds = await this.#ask((member) => member.renewLease(lease.id, application.credentials));
    if (ttlSeconds === 0) {
      this.#checkEnd(lease);
    } else if (ttlSeconds !== undefined) {
      lease.renewedMs = Math.max(lease.renewedMs, sentMs);
    }
  }

  /** @returns undefined if there is no response */
  async #ask<T>(send: (member: Member) => Promise<T>): Promise<T | undefined> {
    const member = this.#findMember();
    try {
      return member && (await send(member));
    } catch (error) {
      requireExpected(error);
      return undefined;
    }
  }
}
