/** The operator changes keys and types the printed undo, next to another client. Checks `no-overwrite` and `ended-lease`. */

import { encode, type Gateway, type KeyValue } from '../checks/gateway.js';
import { insist, type Machine } from '../cluster.js';
import { findPlanCommands } from '../operator/printout.js';
import type { Shell } from '../operator/shell.js';
import type { Transcript } from '../transcript.js';
import type { Errand, KeyChange } from './choices.js';
import type { Change, Prompts } from './prompts.js';

const prefix = '/errand/';
const [source, target] = [`${prefix}source/`, `${prefix}target/`];
/** This key has a lease. The other client works on it, or on its copy. */
const [lock, copiedLock] = [`${source}lock`, `${target}lock`];
const [plain, copiedPlain] = [`${source}plain`, `${target}plain`];
const leaseSeconds = 3_600;

/** The arguments of each command, and the values after it. */
const commands: Readonly<Record<Errand['command'], { words: string; result: Record<string, string> }>> = {
  put: { words: `put ${lock} new`, result: { [lock]: 'new', [plain]: 'old' } },
  del: { words: `del ${lock}`, result: { [plain]: 'old' } },
  'del --prefix': { words: `del ${source} --prefix`, result: {} },
  mv: { words: `mv ${source} ${target} --prefix`, result: { [copiedLock]: 'old', [copiedPlain]: 'old' } },
  cp: {
    words: `cp ${source} ${target} --prefix`,
    result: { [lock]: 'old', [plain]: 'old', [copiedLock]: 'old', [copiedPlain]: 'old' },
  },
};

interface Game {
  /** The gateway of a member that works. */
  readonly gateway: Gateway;
  /** The machine on which the operator types. */
  readonly machine: Machine;
  readonly shell: Shell;
  readonly prompts: Prompts;
  readonly moveLeader: Change;
  readonly transcript: Transcript;
}

const decode = (text = ''): string => Buffer.from(text, 'base64').toString();

export class KeyErrand {
  readonly #game: Game;
  readonly #errand: Errand;
  #lease = '';
  #hasLeaseEnded = false;
  /** The key of the other client, and the revision at which it left it. A deleted key has none. */
  #written: { readonly key: string; readonly revision: string | undefined } | undefined;

  constructor(game: Game, errand: Errand) {
    this.#game = game;
    this.#errand = errand;
  }

  async play(): Promise<void> {
    const { shell, machine, transcript } = this.#game;
    const { words, result } = commands[this.#errand.command];
    this.#lease = (await this.#call('lease/grant', { TTL: leaseSeconds })).ID;
    await this.#call('kv/put', { key: encode(lock), value: encode('old'), lease: this.#lease });
    await this.#call('kv/put', { key: encode(plain), value: encode('old') });
    const line = shell.composeAsRoot(machine, words);
    this.#schedule('change');
    const { output } = await shell.type(machine, line);
    await this.#check(line, result);
    const [undo] = findPlanCommands(output, 'Undo');
    if (undo === undefined) {
      // A change has nothing to undo if its keys have changed at the prompt.
      const isPreempted = this.#written !== undefined || this.#hasLeaseEnded;
      if (!isPreempted) {
        transcript.violate('progress', `this prints no undo: ${line}`);
      }
      return;
    }
    this.#schedule('undo');
    await shell.typePrinted(machine, undo);
    await this.#check(undo, { [lock]: 'old', [plain]: 'old' });
  }

  /** The operator has a write planned, and types the etcdctl command that the plan prints. */
  async writeWithEtcdctl(): Promise<void> {
    const { shell, machine, transcript } = this.#game;
    const key = '/errand-with-etcdctl';
    const { output } = await shell.type(machine, shell.composeAsRoot(machine, `put ${key} new --dry-run`));
    for (const line of findPlanCommands(output, 'Same as')) {
      await shell.typePrinted(machine, line);
    }
    if ((await this.#call('kv/range', { key: encode(key) })).kvs === undefined) {
      transcript.violate('progress', `the printed etcdctl command has not written ${key}`);
    }
  }

  #schedule(prompt: Errand['prompt']): void {
    const { prompts, moveLeader } = this.#game;
    const { change, isSlow } = this.#errand;
    const isDue = prompt === this.#errand.prompt;
    const changes =
      isDue && change !== undefined ? [change === 'leader' ? moveLeader : this.#changeKey(change)] : [];
    prompts.schedule(changes, isDue && isSlow ? 0 : undefined);
  }

  #changeKey(change: KeyChange): Change {
    return {
      name: change === 'lease' ? 'a lease ends' : 'a key is written',
      make: async () => {
        await (change === 'lease' ? this.#endLease() : this.#write(change));
        return true;
      },
    };
  }

  /** The list of leases tells the result, because a request that timed out may have been applied. */
  async #endLease(): Promise<void> {
    const { gateway } = this.#game;
    await insist('the end of the lease', async () => {
      await gateway.call('lease/revoke', { ID: this.#lease });
      const { leases = [] } = await this.#call('lease/leases', {});
      return leases.every(({ ID }) => ID !== this.#lease) || undefined;
    });
    this.#hasLeaseEnded = true;
  }

  async #write(change: Exclude<KeyChange, 'lease'>): Promise<void> {
    const { command, isAtTarget } = this.#errand;
    const key = isAtTarget && copiedLock in commands[command].result ? copiedLock : lock;
    const { value = encode('old'), lease = this.#lease } = (await this.#readKeys()).get(key) ?? {};
    await this.#call('kv/put', {
      key: encode(key),
      ...(change === 'same value' ? { value, lease } : { value: encode('theirs') }),
    });
    if (change === 'finished job') {
      await this.#call('kv/deleterange', { key: encode(key) });
    }
    this.#written = { key, revision: (await this.#readKeys()).get(key)?.mod_revision };
    this.#game.transcript.note(`another client has written ${key}: ${change}`);
  }

  /** @param values what the command must leave, unless the other client has interfered */
  async #check(line: string, values: Record<string, string>): Promise<void> {
    const { transcript } = this.#game;
    const keys = await this.#readKeys();
    if (this.#written !== undefined) {
      const { key, revision } = this.#written;
      if (keys.get(key)?.mod_revision !== revision) {
        transcript.violate('no-overwrite', `another client changed ${key} at a prompt, and then: ${line}`);
      }
    } else if (this.#hasLeaseEnded) {
      for (const key of [lock, copiedLock].filter((each) => keys.has(each))) {
        transcript.violate('ended-lease', `${key} has outlived its lease after: ${line}`);
      }
    } else {
      const describe = (key: string, value: string, lease = 'none') => `${key}=${value} (lease ${lease})`;
      const actual = [...keys].map(([key, { value, lease }]) => describe(key, decode(value), lease));
      const expected = Object.entries(values).map(([key, value]) =>
        describe(key, value, [lock, copiedLock].includes(key) ? this.#lease : undefined),
      );
      if (actual.join() !== expected.join()) {
        transcript.violate('progress', `the keys are [${actual}], not [${expected}], after: ${line}`);
      }
    }
  }

  async #readKeys(): Promise<ReadonlyMap<string, KeyValue>> {
    const range = { key: encode(prefix), range_end: encode(`${prefix}~`) };
    return new Map((await this.#call('kv/range', range)).kvs?.map((kv) => [decode(kv.key), kv]));
  }

  #call<Method extends Parameters<Gateway['call']>[0]>(method: Method, body: object) {
    return insist(`${method} of the other client`, () => this.#game.gateway.call(method, body));
  }
}
