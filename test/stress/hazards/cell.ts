/** One operation under one hazard: the operator's commands, and the state that they are judged against. */

import { longTimeoutVariables } from '../../support/timeouts.js';
import type { Dice } from '../game-day/dice.js';
import { waitUntil } from '../game-day/limits.js';
import { Terminal } from '../game-day/operator/terminal.js';
import { Transcript } from '../game-day/transcript.js';
import { hasTrait, type Operation } from './operations/operation.js';
import type { Member } from './site/member.js';
import type { Site } from './site/site.js';
import { listDifferences, readState, type State } from './site/state.js';

type Invariant =
  | 'succeeds'
  | 'writable'
  | 'one-cluster'
  | 'undo'
  | 'only-the-plan'
  | 'no-leak'
  | 'whole-files'
  | 'audited'
  | 'commands-end';

const commandLimitMs = 150_000;
const pollMs = 20;

export interface Typing {
  readonly member?: Member;
  /** Runs while the prompt waits. A string that it returns is typed in place of the confirmation. */
  readonly atPrompt?: () => Promise<unknown>;
  /** Runs next to the command. */
  readonly meanwhile?: (terminal: Terminal) => Promise<void>;
}

export class Cell {
  readonly transcript = new Transcript<Invariant>();
  readonly site: Site;
  readonly operation: Operation;
  readonly dice: Dice;
  /** The operation's arguments, the connection flags, and the variables of the operator's shell. Hazards change them. */
  line: string;
  flags = '';
  variables: Record<string, string> = { ...longTimeoutVariables };
  /** Production's keys before the operation's `prepare`. */
  seededKeys: State = {};
  /** The state that the command finds, and its revision. */
  before: State = {};
  revision = 0;
  /** The revision that the command leaves. */
  lastRevision = 0;
  /** Facts that belong to somebody else, although the operation would change them. */
  readonly foreignFacts = new Set<string>();
  /** The runs of the operation, in the order of their ends. */
  readonly runs: Terminal[] = [];
  /** The output of all commands. */
  output = '';

  constructor(site: Site, operation: Operation, dice: Dice) {
    this.site = site;
    this.operation = operation;
    this.dice = dice;
    this.line = operation.line;
  }

  async recordBefore(): Promise<void> {
    this.before = await readState(this.site);
    this.revision = Number((await this.site.client.readHeader()).revision);
  }

  /** Lets another client change the cluster. Its changes must outlast the command and the undo. */
  async interfere(change: () => Promise<void>): Promise<void> {
    const earlier = await readState(this.site);
    await change();
    const later = await readState(this.site);
    for (const name of listDifferences(earlier, later)) {
      this.transcript.note(`another client changes ${name}`);
      this.foreignFacts.add(name);
      this.before = { ...this.before, [name]: later[name] };
    }
  }

  /** Revokes the leases of the command's temporary keys, instead of waiting for their expiry. */
  async expireTemporaryKeys(): Promise<void> {
    if (hasTrait(this.operation, 'temporary-keys')) {
      const { client } = this.site;
      const { leases = [] } = await client.call('lease/leases');
      for (const { ID } of leases.filter((lease) => this.before[`lease ${lease.ID}`] === undefined)) {
        await client.accepts('lease/revoke', { ID }, /lease not found/u);
      }
    }
  }

  async runOperation(typing: Typing = {}): Promise<void> {
    this.runs.push(await this.type(`${this.line} ${this.flags}`, typing, this.operation));
  }

  /** Runs etcdscope in a terminal to its end, and confirms each prompt. */
  async type(
    line: string,
    { member = this.site.home, atPrompt, meanwhile }: Typing = {},
    { dialog = [], accompany }: Pick<Operation, 'dialog' | 'accompany'> = {},
  ): Promise<Terminal> {
    const variables = Object.entries({ ...this.variables, ETCDSCOPE_DEBUG: '/root/debug.log' }).map((pair) =>
      pair.join('='),
    );
    const prompts: string[] = [];
    const questions = [...dialog];
    let isAccompanied = false;
    this.transcript.note(`${member.host.name}# etcdscope ${line}`);
    const terminal = new Terminal(
      member.host,
      `${variables.join(' ')} exec etcdscope ${line}`,
      (_, confirmation) => prompts.push(confirmation),
    );
    const attend = async (): Promise<boolean> => {
      if (questions[0]?.[0].test(terminal.output)) {
        terminal.typeLine(questions.shift()?.[1] ?? '');
      }
      for (const confirmation of prompts.splice(0)) {
        const answer = await atPrompt?.();
        terminal.typeLine(typeof answer === 'string' ? answer : confirmation);
      }
      isAccompanied = isAccompanied || ((await accompany?.(this, terminal)) ?? true);
      return terminal.code !== undefined;
    };
    const [hasEnded] = await Promise.all([waitUntil(commandLimitMs, attend, pollMs), meanwhile?.(terminal)]);
    if (!hasEnded) {
      this.transcript.violate('commands-end', `etcdscope ${line} does not end`);
      terminal.kill();
    }
    this.output += terminal.output;
    this.transcript.quote(terminal.output.replace(/(.)\1{20,}/gu, '$1…'));
    this.transcript.note(`exit code ${terminal.code}`);
    return terminal;
  }
}
