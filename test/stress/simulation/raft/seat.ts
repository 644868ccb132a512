import type { Agenda } from '../host/agenda.js';
import { Host } from '../host/host.js';
import type { Random } from '../host/random.js';
import { Member, type MemberOptions } from './member.js';

export type SeatOptions = Omit<MemberOptions, 'id' | 'process' | 'onReplaced'>;

/** The place of one member: its host stays while the member stops and starts. */
export class Seat {
  readonly id: bigint;
  readonly host: Host;
  readonly #agenda: Agenda;
  readonly #options: SeatOptions;
  #member: Member | undefined;

  constructor(id: bigint, agenda: Agenda, random: Random, options: SeatOptions) {
    this.id = id;
    this.host = new Host(agenda, random);
    this.#agenda = agenda;
    this.#options = options;
  }

  /** Undefined while the member is down, or reads its files. */
  get member(): Member | undefined {
    return this.isDown ? undefined : this.#member;
  }

  get isDown(): boolean {
    return this.host.process === undefined;
  }

  start(): void {
    const process = this.host.start();
    const isCurrent = () => this.host.process === process;
    this.#member = undefined;
    const onReplaced = () => this.#agenda.after(1, () => isCurrent() && this.start());
    Member.start({ ...this.#options, id: this.id, process, onReplaced }).then((member) => {
      this.#member = isCurrent() ? member : this.#member;
    }, this.#options.onFailure);
  }
}
