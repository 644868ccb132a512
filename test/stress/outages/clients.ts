import { setTimeout as pause } from 'node:timers/promises';
import { KVService } from '../../../proto/generated/etcdserverpb.js';
import { bytes } from '../../support/wire/requests.js';
import { WireClient } from '../../support/wire/wire-client.js';
import type { Operation } from '../simulation/history/registers.js';
import type { Random } from '../simulation/host/random.js';

/** Writes and reads registers through all members, and records each request with its response. */
export class Clients {
  readonly operations: Operation[] = [];
  /** Acknowledged writes, with their events as `readHistory` words them. */
  readonly writes: { readonly revision: number; readonly event: string }[] = [];
  readonly #random: Random;
  readonly #addresses = new Set<string>();
  readonly #loops: Promise<void>[] = [];
  /** Counts all starts and ends of requests. */
  #time = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Starts clients at a member. Some only read, so that they continue while it cannot write. */
  add(address: string): void {
    this.#addresses.add(address);
    this.#loops.push(...[0, 0, 0.5, 1].map((writeShare) => this.#run(address, writeShare)));
  }

  remove(address: string): void {
    this.#addresses.delete(address);
  }

  /** Resolves when every request has ended. */
  async stop(): Promise<void> {
    this.#addresses.clear();
    await Promise.all(this.#loops);
  }

  async #run(address: string, writeShare: number): Promise<void> {
    const client = new WireClient(address);
    const open = new Set<Promise<unknown>>();
    while (this.#addresses.has(address)) {
      const request = this.#random.chance(writeShare) ? this.#write(client) : this.#read(client);
      const ended: Promise<unknown> = request.then(() => open.delete(ended));
      open.add(ended);
      // A paused member gets new requests, too. It must not answer them from its old state.
      await Promise.race([ended, pause(impatienceMs)]);
      await pause(this.#random.between(0, 20));
    }
    await Promise.all(open);
    client.close();
  }

  async #write(client: WireClient): Promise<void> {
    const operation = this.#begin('write');
    const [key, value] = [`r${operation.register}`, String(operation.value)];
    const answer = await client.call(KVService.put, { key: bytes(key), value: bytes(value) });
    if ('response' in answer) {
      operation.end = ++this.#time;
      this.writes.push({ revision: answer.response.header?.revision ?? 0, event: `put ${key}=${value}` });
    }
  }

  async #read(client: WireClient): Promise<void> {
    const operation = this.#begin('read');
    const answer = await client.call(KVService.range, { key: bytes(`r${operation.register}`) });
    if ('response' in answer) {
      operation.end = ++this.#time;
      operation.value = Number(Buffer.from(answer.response.kvs[0]?.value ?? []).toString());
    }
  }

  #begin(kind: Operation['kind']): Operation {
    const start = ++this.#time;
    const register = Math.floor(this.writes.length / writesPerRegister) + this.#random.drawBelow(3);
    const operation = { kind, register, value: start, start, end: undefined };
    this.operations.push(operation);
    return operation;
  }
}

const impatienceMs = 300;

/** The check of a register takes quadratic time, so the clients move on to new ones. */
const writesPerRegister = 2_000;
