import { findContradiction, type Operation } from '../history/registers.js';
import type { Agenda } from '../host/agenda.js';
import type { Random } from '../host/random.js';
import { require } from '../violation.js';
import type { Member } from './member.js';

const registers = 3;
const patienceMs = 3_000;

/** Clients that write and read a few registers, one request at a time each, and remember all answers. */
export class Clients {
  readonly #agenda: Agenda;
  readonly #random: Random;
  /** Returns a member that runs. */
  readonly #findMember: () => Pick<Member, 'write' | 'read'> | undefined;
  readonly #history: Operation[] = [];
  /** Counts the starts and ends of requests. */
  #time = 0;
  #writes = 0;
  isActive = true;

  constructor(agenda: Agenda, random: Random, findMember: () => Pick<Member, 'write' | 'read'> | undefined) {
    this.#agenda = agenda;
    this.#random = random;
    this.#findMember = findMember;
  }

  get answered(): number {
    return this.#history.filter(({ end }) => end !== undefined).length;
  }

  start(count: number, maxThinkMs: number): void {
    for (let client = 0; client < count; client += 1) {
      this.#planNext(maxThinkMs);
    }
  }

  /** @throws Violation if the responses contradict each other, or if a state lacks an acknowledged write */
  check(has: (write: number) => boolean): void {
    const contradiction = findContradiction(this.#history);
    require(contradiction === undefined, 'linearizability', () => contradiction ?? '');
    for (const { kind, value, end } of this.#history) {
      const isLost = kind === 'write' && end !== undefined && !has(value);
      require(!isLost, 'no acknowledged write lost', () => `write ${value} is gone`);
    }
  }

  #planNext(maxThinkMs: number): void {
    this.#agenda.after(this.#random.between(1, maxThinkMs), () => {
      if (this.isActive) {
        this.#ask(() => this.#planNext(maxThinkMs));
      }
    });
  }

  /** Sends a request to any member. A client that gets no response continues with the next request. */
  #ask(onDone: () => void): void {
    const member = this.#findMember();
    if (member === undefined) {
      onDone();
      return;
    }
    const register = this.#random.drawBelow(registers);
    let isDone = false;
    const finish = () => {
      if (!isDone) {
        isDone = true;
        onDone();
      }
    };
    this.#agenda.after(patienceMs, finish);
    const operation = this.#begin(this.#random.chance(0.5) ? 'write' : 'read', register);
    const answer =
      operation.kind === 'write' ? member.write(register, operation.value) : member.read(register);
    answer.then((value) => {
      if (!isDone) {
        operation.value = value ?? operation.value;
        operation.end = this.#tick();
        finish();
      }
    }, finish);
  }

  #begin(kind: Operation['kind'], register: number): Operation {
    this.#writes += kind === 'write' ? 1 : 0;
    const value = kind === 'write' ? this.#writes : 0;
    const operation: Operation = { kind, register, value, start: this.#tick(), end: undefined };
    this.#history.push(operation);
    return operation;
  }

  #tick(): number {
    this.#time += 1;
    return this.#time;
  }
}
