/** The operator's access: an account on the hosts, a login and perhaps a laptop. It makes the lines that are typed. */

import { watchBystander } from '../checks/bystander.js';
import { findRefusal } from '../checks/refusals.js';
import type { Machine } from '../cluster.js';
import type { Interrupter } from '../interruptions/interrupter.js';
import type { Laptop } from '../places/laptop.js';
import { loginFlags } from '../places/login.js';
import type { Scenario } from '../scenario.js';
import type { Transcript } from '../transcript.js';
import { inlineVariables } from './sentences.js';
import type { Outcome, Typing, Typist } from './typist.js';

/** `repair` does not work with this variable, so the checks then print the steps by hand, as in a debug pod. */
const byHand = 'ETCDSCOPE_ROOT=// ';

const ownCommand = new RegExp(String.raw`^(?:sudo )?${inlineVariables}etcdscope (\w+)`, 'u');

export const isTriage = (line: string): boolean => ownCommand.exec(line)?.[1] === 'triage';

export const isCheck = (line: string): boolean => isTriage(line) || ownCommand.exec(line)?.[1] === 'recover';

export const addDryRun = (line: string): string => (line.includes('--dry-run') ? line : `${line} --dry-run`);

/** Commands for sudo repeat the variable, which is only for the checks. */
const dropByHand = (output: string): string => output.replaceAll(byHand, '');

export class Shell {
  readonly #scenario: Scenario;
  readonly #typist: Typist;
  readonly #transcript: Transcript;
  readonly #interrupter: Interrupter;
  #laptop: Laptop | undefined;
  #checkBystander: ((line: string) => Promise<void>) | undefined;

  constructor(scenario: Scenario, typist: Typist, interrupter: Interrupter, transcript: Transcript) {
    this.#interrupter = interrupter;
    this.#scenario = scenario;
    this.#typist = typist;
    this.#transcript = transcript;
  }

  /** An operator who has begun a repair stays with it. */
  get usesRepair(): boolean {
    return this.#scenario.usesRepair || this.#interrupter.lastMachine !== undefined;
  }

  async addLaptop(laptop: Laptop): Promise<void> {
    this.#laptop = laptop;
    this.#checkBystander = await watchBystander(laptop, this.#transcript);
  }

  /** Returns a command that the operator thinks of. No printed command gets these flags or variables. */
  compose(machine: Machine, words: string): string {
    const { variables, flags } =
      machine === this.#laptop ? this.#laptop : { variables: [], flags: loginFlags[this.#scenario.login] };
    return [...variables, 'etcdscope', words, ...flags].join(' ');
  }

  composeAsRoot(machine: Machine, words: string): string {
    return this.asRoot(this.compose(machine, words));
  }

  asRoot(line: string): string {
    return this.#scenario.place === 'user' && !line.startsWith('sudo ') ? `sudo ${line}` : line;
  }

  /** @throws RepairInterrupted */
  async type(machine: Machine, line: string, { interruption, meanwhile }: Typing = {}): Promise<Outcome> {
    const { place, layout } = this.#scenario;
    const isByHand =
      isCheck(line) && !this.usesRepair && machine !== this.#laptop && line === this.asRoot(line);
    // An API server that never runs would decide every exit code.
    const scoped =
      layout.hasIdleApiServer === true
        ? line.replace(/etcdscope triage(?!.* --kubernetes)/u, '$& --etcd-only')
        : line;
    const typed = isByHand ? scoped.replace('etcdscope', `${byHand}$&`) : scoped;
    const isUser = place === 'user';
    const outcome = await (machine !== this.#laptop && this.#interrupter.isAimedAt(typed)
      ? this.#interrupter.type(machine, typed, (aimed, strike) =>
          this.#typist.type(machine, aimed, { strike, isUser }),
        )
      : this.#typist.type(machine, typed, { interruption, meanwhile, isUser }));
    if (machine === this.#laptop) {
      await this.#checkBystander?.(line);
    }
    return { ...outcome, output: dropByHand(outcome.output) };
  }

  /** Also checks `typeable`. A repair is only planned if it would wait for an API server that never runs. */
  async typePrinted(machine: Machine, line: string, typing?: Typing): Promise<Outcome> {
    const wouldWait = this.#scenario.layout.hasIdleApiServer === true && line.includes('etcdscope repair');
    const outcome = await this.type(machine, wouldWait ? addDryRun(line) : line, typing);
    const refusal = findRefusal(outcome);
    if (refusal !== undefined) {
      this.#transcript.violate('typeable', `"${line}" is refused on ${machine.host.name}: ${refusal.trim()}`);
    }
    return outcome;
  }
}
