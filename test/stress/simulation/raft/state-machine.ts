import { ConfState, type Entry } from '../../../../proto/generated/raftpb.js';
import { require } from '../violation.js';

/** A write to one register, as the data of an entry. */
export interface Write {
  /** Number of the request. It is also the value. */
  readonly id: number;
  readonly register: number;
}

const writeBytes = 5;

/** @param padding bytes that only make the entry larger */
export function encodeWrite({ id, register }: Write, padding = 0): Uint8Array {
  const data = new Uint8Array(writeBytes + padding);
  const view = new DataView(data.buffer);
  view.setUint32(0, id);
  view.setUint8(4, register);
  return data;
}

/** Returns undefined for an entry without a request. */
export function decodeWrite({ type, data }: Entry): Write | undefined {
  if (type !== 0 || data.length < writeBytes) {
    return undefined;
  }
  const view = new DataView(data.buffer, data.byteOffset);
  return { id: view.getUint32(0), register: view.getUint8(4) };
}

interface StoredState {
  readonly applied: number;
  readonly term: number;
  readonly digest: number;
  readonly registers: readonly [number, number][];
  readonly writes: string;
  readonly confState: string;
}

/** A few registers, and the set of all writes that ever reached them. */
export class StateMachine {
  applied = 0;
  term = 0;
  /** Stands for all applied entries. */
  digest = 0x811c_9dc5;
  confState = ConfState.create();
  readonly registers = new Map<number, number>();
  /** A bit for each write, by its id. */
  #writes = new Uint8Array(64);

  static decode(data: Uint8Array): StateMachine {
    const stored = JSON.parse(new TextDecoder().decode(data)) as StoredState;
    const machine = new StateMachine();
    machine.applied = stored.applied;
    machine.term = stored.term;
    machine.digest = stored.digest;
    machine.confState = ConfState.decode(Buffer.from(stored.confState, 'base64'));
    machine.#writes = Uint8Array.from(Buffer.from(stored.writes, 'base64'));
    for (const [register, value] of stored.registers) {
      machine.registers.set(register, value);
    }
    return machine;
  }

  encode(): Uint8Array {
    const { applied, term, digest, confState, registers } = this;
    const stored: StoredState = {
      applied,
      term,
      digest,
      registers: [...registers],
      writes: Buffer.from(this.#writes).toString('base64'),
      confState: Buffer.from(ConfState.encode(confState)).toString('base64'),
    };
    return new TextEncoder().encode(JSON.stringify(stored));
  }

  apply(entry: Entry, confState: ConfState): void {
    const write = decodeWrite(entry);
    if (write !== undefined) {
      require(!this.has(write.id), 'state machine safety', () => `write ${write.id} is applied twice`);
      this.registers.set(write.register, write.id);
      this.#remember(write.id);
    }
    this.applied = entry.index;
    this.term = entry.term;
    this.digest = digestEntry(this.digest, entry);
    this.confState = confState;
  }

  /** Returns whether a write is among the applied entries. */
  has(id: number): boolean {
    return (((this.#writes[id >> 3] ?? 0) >> (id & 7)) & 1) === 1;
  }

  #remember(id: number): void {
    if (id >> 3 >= this.#writes.length) {
      const longer = new Uint8Array(2 * (id >> 3));
      longer.set(this.#writes);
      this.#writes = longer;
    }
    this.#writes[id >> 3] = (this.#writes[id >> 3] ?? 0) | (1 << (id & 7));
  }
}

/** Continues a digest (FNV-1a) with the term, type and data of an entry. */
export function digestEntry(before: number, { term, type, data }: Entry): number {
  let digest = before;
  for (const byte of [term & 0xff, term >> 8, type, data.length & 0xff, ...data.subarray(0, 16)]) {
    digest = Math.imul(digest ^ byte, 0x0100_0193);
  }
  return digest >>> 0;
}

export function describeConfState(state: ConfState): string {
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = state;
  return [...[voters, votersOutgoing, learners, learnersNext].map(String), autoLeave].join(' | ');
}
