import type { RunningApiServer } from '../../support/kubernetes/api-server.js';
import { RestClient } from '../../support/kubernetes/rest-client.js';
import { seededRandom } from '../../support/seeded-random.js';
import { base64, type RealEtcd } from './real-etcd.js';

const namespaces = ['shop', 'billing', 'monitoring'];

/** Creates, changes and deletes objects through an API server, and writes what Kubernetes does not to etcd itself. */
export class Workload {
  readonly #random = seededRandom(24);
  readonly #api: RestClient;
  /** The paths of the objects that exist. */
  readonly #objects: string[] = [];
  #count = 0;

  constructor(server: RunningApiServer) {
    this.#api = new RestClient(server);
  }

  async createNamespaces(): Promise<void> {
    for (const name of namespaces) {
      await this.#api.send('POST', '/api/v1/namespaces', { metadata: { name } });
    }
  }

  async changeObjects(steps: number): Promise<void> {
    for (let step = 0; step < steps; step += 1) {
      this.#count += 1;
      const draw = this.#objects.length < 10 ? 0 : this.#random.below(10);
      // Most changes go to recent objects, so that others stay at rest, as in a real cluster.
      const at = this.#objects.length - 1 - this.#random.below(1 + this.#random.below(this.#objects.length));
      if (draw < 4) {
        await this.#create();
      } else if (draw < 8) {
        const annotations = { step: String(this.#count) };
        await this.#api.send('PATCH', this.#objects[at] ?? '', { metadata: { annotations } });
      } else {
        await this.#api.send('DELETE', this.#objects.splice(at, 1)[0] ?? '', {});
      }
    }
  }

  /** Adds a user with a role, a lease that stays, one that is revoked, and transactions of several keys. */
  async writeDirectly(etcd: RealEtcd): Promise<void> {
    const name = `app-${this.#count}`;
    const key = (last: string) => base64(`/${name}/${last}`);
    await etcd.call('auth/role/add', { name });
    await etcd.call('auth/role/grant', { name, perm: { permType: 2, key: key(''), range_end: key('~') } });
    await etcd.call('auth/user/add', { name, password: 'of a test' });
    await etcd.call('auth/user/grant', { user: name, role: name });
    const put = (last: string, lease?: string) => ({
      request_put: { key: key(last), value: key(last), lease },
    });
    const kept = (await etcd.call('lease/grant', { TTL: 86_400 })).ID;
    const revoked = (await etcd.call('lease/grant', { TTL: 86_400 })).ID;
    await etcd.call('kv/txn', { success: [put('a', kept), put('b', revoked), put('c', revoked)] });
    await etcd.call('kv/txn', { success: [put('d'), put('e'), put('f')] });
    await etcd.call('kv/txn', failingPut(key('a'), key('lost')));
    await etcd.call('lease/revoke', { ID: revoked });
    await etcd.call('kv/deleterange', { key: key('d'), range_end: key('f') });
  }

  close(): void {
    this.#api.close();
  }

  async #create(): Promise<void> {
    const namespace = this.#random.pick(namespaces);
    const name = `object-${this.#count}`;
    // Some values need overflow pages.
    const filler = `${name} `.repeat(this.#random.chance(8) ? 900 : 20);
    const [group, resource, fields] = this.#random.pick([
      ['api/v1', 'configmaps', { data: { filler } }],
      ['api/v1', 'secrets', { stringData: { filler } }],
      ['api/v1', 'pods', { spec: { containers: [{ name: 'main', image: 'registry.example/shop:1' }] } }],
      ['api/v1', 'events', { involvedObject: { kind: 'Pod', namespace, name }, message: filler }],
      ['apis/coordination.k8s.io/v1', 'leases', { spec: { holderIdentity: name } }],
    ] as const);
    const path = `/${group}/namespaces/${namespace}/${resource}`;
    await this.#api.send('POST', path, { metadata: { name }, ...fields });
    this.#objects.push(`${path}/${name}`);
  }
}

/** A transaction that loses a race. It is in the log, and changes nothing. */
export const failingPut = (key: string, value: string): object => ({
  compare: [{ key, target: 'MOD', result: 'EQUAL', mod_revision: 1 }],
  success: [{ request_put: { key, value } }],
});

/** Compacts as an API server does: it notes the revision in a key first. */
export async function compact(etcd: RealEtcd, revision: number): Promise<void> {
  const key = base64('compact_rev_key');
  const version = (await etcd.call('kv/range', { key })).kvs?.[0]?.version ?? 0;
  await etcd.call('kv/txn', {
    compare: [{ key, target: 'VERSION', result: 'EQUAL', version }],
    success: [{ request_put: { key, value: base64(String(revision)) } }],
    failure: [{ request_range: { key } }],
  });
  await etcd.call('kv/compaction', { revision, physical: true });
}
