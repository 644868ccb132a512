import { RequestError, type RequestFailure } from '../../../../node-core/server/errors.js';
import type { Member } from '../../../../node-core/server/member.js';
import { AuthError } from '../../../../node-core/storage/auth/errors.js';
import type { Revisions } from '../history/revisions.js';
import type { Agenda } from '../host/agenda.js';
import type { Random } from '../host/random.js';
import { require } from '../violation.js';
import type { Accounts } from './accounts.js';
import { requireExpected } from './expected-errors.js';
import { type Answer, drawRequest, type Request } from './requests.js';

interface Answered {
  readonly request: Request;
  readonly answer: Answer;
  /** The highest revision of all answers that came before the request was sent. */
  readonly floor: number;
  readonly member: string;
}

/** Longest time that a client waits. */
const patienceMs = 8_000;

/** With these failures, the server promises that the request has no effect. */
const refusals: readonly RequestFailure[] = ['no-space', 'too-many-requests', 'request-too-large'];

/** Clients that send requests through any member, one at a time each, and remember all answers. */
export class Clients {
  readonly #agenda: Agenda;
  readonly #random: Random;
  readonly #accounts: Accounts;
  readonly #findMember: () => { readonly name: string; readonly member: Member } | undefined;
  readonly #answers: Answered[] = [];
  readonly #refused: Request[] = [];
  #highest = 1;
  #requests = 0;
  isActive = true;

  constructor(
    agenda: Agenda,
    random: Random,
    accounts: Accounts,
    findMember: () => { readonly name: string; readonly member: Member } | undefined,
  ) {
    this.#agenda = agenda;
    this.#random = random;
    this.#accounts = accounts;
    this.#findMember = findMember;
  }

  get answered(): number {
    return this.#answers.length;
  }

  start(count: number, maxThinkMs: number): void {
    for (let client = 0; client < count; client += 1) {
      this.#planNext(maxThinkMs);
    }
  }

  /**
   * Compares all answers with the revisions. Each response names the revision at which it is true, so the requests
   * are linearizable if these revisions never go back from one request to a later one.
   * @throws Violation
   */
  check(revisions: Revisions): void {
    for (const { request, answer, floor, member } of this.#answers) {
      const { revision, isWrite } = answer;
      const complain = (fault: string) =>
        `${member} responded "${request.text}" at revision ${revision}, but ${fault}`;
      require(!isWrite || revision <= revisions.last, 'no acknowledged write lost', () =>
        complain('it is gone'));
      const isLate = request.isSerializable || (isWrite ? revision > floor : revision >= floor);
      require(isLate, 'linearizability', () => complain(`revision ${floor} was seen before`));
      const fault = answer.judge(revisions);
      require(fault === undefined, 'linearizability', () => complain(fault ?? ''));
    }
    for (const { text, value } of this.#refused) {
      const revision = value === undefined ? undefined : revisions.revisionOf(value);
      require(revision === undefined, 'linearizability', () => {
        return `"${text}" was refused, but applied at revision ${revision}`;
      });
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
    const found = this.#findMember();
    if (found === undefined) {
      onDone();
      return;
    }
    this.#requests += 1;
    const request = drawRequest(this.#random, `v${this.#requests}`, this.#highest);
    const floor = this.#highest;
    let isDone = false;
    const finish = () => {
      if (!isDone) {
        isDone = true;
        onDone();
      }
    };
    this.#agenda.after(patienceMs, finish);
    const account = this.#accounts.draw();
    const judge = this.#accounts.expectAnswer(found.name, found.member, account, request);
    request
      .send(found.member, account.credentials)
      .then(
        (answer) => {
          judge(undefined);
          if (!isDone) {
            this.#answers.push({ request, answer, floor, member: found.name });
            this.#highest = Math.max(this.#highest, answer.revision);
            finish();
          }
        },
        (error: unknown) => {
          if (error instanceof RequestError && refusals.includes(error.failure)) {
            this.#refused.push(request);
          }
          if (error instanceof AuthError) {
            judge(error.failure);
          }
          requireExpected(error);
          finish();
        },
      )
      .catch((error: unknown) => this.#agenda.fail(error));
  }
}
