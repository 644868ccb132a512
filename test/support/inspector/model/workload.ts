import { bytes } from '../../etcd/connect.js';
import { encodeObject } from '../../kubernetes/encode-object.js';
import { crashingStatus, deployment, readyStatus, replica, replicaSet } from '../../kubernetes/workloads.js';
import type { SeededRandom } from '../../seeded-random.js';
import type { Entry, Store } from './store.js';

export const plainKeys = ['/app/db/host', '/app/db/port', '/app/db/user', '/app/flag', '/app/lock/owner'];
export const markKey = '/mark';
const apps = ['api', 'cart', 'web'];
const image = 'acme.io/app:1';

/** The other clients of the cluster. Its choices depend only on the seed, and no value occurs twice. */
export class Workload {
  readonly #store: Store;
  readonly #random: SeededRandom;
  #values = 0;
  #apps = 0;

  constructor(store: Store, random: SeededRandom) {
    this.#store = store;
    this.#random = random;
  }

  /** Gives every new store the same keys at the same revisions, as one installation script does. */
  async fill(): Promise<void> {
    const namespaces = ['default', 'kube-system', 'shop'].map((name) => ({
      key: `/registry/namespaces/${name}`,
      value: encodeObject('v1', 'Namespace', { metadata: { name } }),
    }));
    await this.#store.put([...namespaces, ...apps.map((app) => replicaSet(app, '7d9f', image, 1, 0))]);
    await this.#store.put(apps.flatMap((app) => this.#createApp(app, 'aaaa', true)));
    await this.write(...plainKeys, markKey);
    await this.#writeBulk(30);
  }

  write(...keys: readonly string[]): Promise<number> {
    return this.#store.put(keys.map((key) => this.#createEntry(key)));
  }

  /** Makes one random change, and returns its name. */
  async change(): Promise<string> {
    const { pick, below } = this.#random;
    const [key, app] = [pick(plainKeys), pick(apps)];
    const [name, run] = pick<readonly [string, () => Promise<unknown>]>([
      [`put ${key}`, () => this.write(key)],
      [`delete ${key}`, () => this.#store.delete(key)],
      [`lease ${key}`, () => this.#store.put([this.#createEntry(key)], 1)],
      ['put many', () => this.#writeBulk(20 + below(100))],
      ['delete many', () => this.#store.delete(pick(['/bulk/', '/bulk/', '/app/']))],
      [`roll out ${app}`, () => this.#rollOut(app, true)],
      [`crash ${app}`, () => this.#rollOut(app, false)],
    ]);
    await run();
    return name;
  }

  #writeBulk(count: number): Promise<number> {
    return this.write(...Array.from({ length: count }, (_, index) => `/bulk/${index}`));
  }

  async #rollOut(app: string, isReady: boolean): Promise<void> {
    const [old = '', next = ''] = this.#random.pick([
      ['aaaa', 'bbbb'],
      ['bbbb', 'aaaa'],
    ]);
    await this.#store.put(this.#createApp(app, next, isReady));
    await this.#store.delete(`/registry/pods/shop/${app}-7d9f-${old}`);
  }

  #createEntry(key: string): Entry {
    this.#values += 1;
    return { key, value: bytes(`value-${this.#values}.`) };
  }

  /** A Deployment with one pod. An API server never writes an unchanged object, which the lists would fold as a renewal. */
  #createApp(app: string, suffix: string, isReady: boolean): readonly Entry[] {
    this.#apps += 1;
    const metadata = { annotations: { write: String(this.#apps) } };
    const ready = Number(isReady);
    const status = { replicas: 1, updatedReplicas: 1, readyReplicas: ready, availableReplicas: ready };
    const podStatus = isReady ? readyStatus(0) : crashingStatus(0);
    return [
      { ...deployment(app, image, 1, metadata, status), isReady },
      { ...replica(`${app}-7d9f-${suffix}`, 0, podStatus, metadata), isReady },
    ];
  }
}
