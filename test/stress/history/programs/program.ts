import { Permission_Type } from '../../../../proto/generated/authpb.js';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../../proto/generated/etcdserverpb.js';
import { Dice } from '../../../support/dice.js';
import type { SeededRandom } from '../../../support/seeded-random.js';
import { keysProgram } from '../../../support/wire/keys-program.js';
import { Recipes } from './recipes.js';
import { directories, endOf, Requests, type Style } from './requests.js';
import type { Server } from './server.js';

export interface Plan {
  /** `differential` takes the programs that compare node-core with etcd: odd keys, odd numbers, and few values. */
  readonly style: Style | 'recipes' | 'differential';
  /** `alarms` are raised by request, and `quota` lets etcd raise its own. `restore` takes the cluster back to a backup. */
  readonly trouble: 'none' | 'auth' | 'alarms' | 'quota' | 'restore';
}

const styles = ['kubernetes', 'mixed', 'plain', 'differential', 'recipes'] as const;
const troubles = ['none', 'auth', 'alarms', 'quota', 'none', 'restore'] as const;

/** Thirty seeds in a row have all plans. */
export const planOf = (seed: number): Plan => ({
  style: styles[seed % styles.length] ?? 'mixed',
  trouble: troubles[seed % troubles.length] ?? 'none',
});

export const flagsOf = ({ trouble }: Plan): readonly string[] =>
  trouble === 'quota' ? ['--quota-backend-bytes=300000', '--backend-batch-limit=1'] : [];

/** Sends random requests to a server, some of them at once. */
export class Program {
  readonly #server: Server;
  readonly #plan: Plan;
  readonly #random: SeededRandom;
  readonly #rootPercent: number;
  readonly #requests: Requests | Recipes | undefined;

  constructor(server: Server, plan: Plan, random: SeededRandom) {
    this.#server = server;
    this.#plan = plan;
    this.#random = random;
    this.#rootPercent = random.pick([30, 90]);
    const valueBytes = plan.trouble === 'quota' ? 5_000 : 0;
    if (plan.style === 'recipes') {
      this.#requests = new Recipes(random, server.truth, valueBytes);
    } else if (plan.style !== 'differential') {
      this.#requests = new Requests(random, server.truth, plan.style, valueBytes);
    }
  }

  /** Sends about 60 requests. */
  async runPart(): Promise<void> {
    const random = this.#random;
    const requests = this.#requests;
    if (requests === undefined) {
      const baseRevision = await this.#server.catchUp();
      for (const step of keysProgram(new Dice(random.below(2 ** 31))).filter((each) => 'call' in each)) {
        await this.#server.send({ ...step, as: this.#drawUser() }, baseRevision);
        await this.#makeTrouble();
      }
      return;
    }
    for (let step = 0; step < 50; step += 1) {
      await Promise.all(
        requests.drawRacers().map((racer) => this.#server.send({ ...racer, as: this.#drawUser() })),
      );
      await this.#server.catchUp();
      await this.#makeTrouble();
    }
    await this.#server.send({
      call: 'compact',
      request: { revision: random.below(this.#server.truth.revision) },
    });
  }

  #drawUser(): string {
    return this.#random.chance(this.#rootPercent)
      ? 'root'
      : this.#random.pick(['app', 'app', 'app', 'nobody']);
  }

  async #makeTrouble(): Promise<void> {
    const random = this.#random;
    const { trouble } = this.#plan;
    if (trouble === 'auth' && random.chance(10)) {
      await (random.chance(30) ? this.#server.toggleAuth() : this.#changePermission());
    } else if (trouble === 'alarms' && random.chance(6)) {
      const { ACTIVATE, DEACTIVATE } = AlarmRequest_AlarmAction;
      const request = {
        action: random.chance(25) ? ACTIVATE : DEACTIVATE,
        memberID: random.pick([7, 8]),
        alarm: AlarmType.NOSPACE,
      };
      await this.#server.send({ call: 'alarm', request });
    } else if (trouble === 'quota' && random.chance(2)) {
      await this.#server.reclaim();
    }
  }

  #changePermission(): Promise<void> {
    const key = this.#random.pick([...directories, 'd/']);
    const range = { key, rangeEnd: endOf(key) };
    const permType = this.#random.pick([
      Permission_Type.READWRITE,
      Permission_Type.READWRITE,
      Permission_Type.WRITE,
    ]);
    return this.#server.send(
      this.#random.chance(70)
        ? { call: 'roleGrantPermission', request: { name: 'app', perm: { ...range, permType } } }
        : { call: 'roleRevokePermission', request: { role: 'app', ...range } },
    );
  }
}
