import { setTimeout as pause } from 'node:timers/promises';
import { eventually, eventuallySucceeds } from '../../../support/eventually.js';
import type { RestClient } from '../../../support/kubernetes/rest-client.js';
import type { SeededRandom } from '../../../support/seeded-random.js';

interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly nodeName?: string };
  readonly status: { readonly phase: string };
}

interface Deployment {
  readonly metadata: { readonly generation: number };
  readonly status: Readonly<Record<string, number | undefined>>;
}

const replicas = 3;
const kubeletPeriodMs = 200;
const deployments = (namespace: string) => `/apis/apps/v1/namespaces/${namespace}/deployments`;
const template = (image: string) => ({
  metadata: { labels: { app: 'web' } },
  spec: { containers: [{ name: 'web', image }] },
});

/** Users and a kubelet of a cluster. A random change may fail, as it does during an election or an alarm. */
export class Workload {
  readonly #api: RestClient;
  readonly #random: SeededRandom;
  readonly #objects: string[] = [];
  #count = 0;

  constructor(api: RestClient, random: SeededRandom) {
    this.#api = api;
    this.#random = random;
  }

  /** Creates a node, and lets the pods on it start and end until the returned function is called. */
  async startKubelet(): Promise<() => Promise<void>> {
    const room = { cpu: '8', memory: '32Gi', pods: '110' };
    const status = { capacity: room, allocatable: room, conditions: [{ type: 'Ready', status: 'True' }] };
    await this.#create('/api/v1/nodes', 'node-1', { status });
    await this.#patch('/api/v1/nodes/node-1', { spec: { taints: null } });
    let isStopped = false;
    const running = (async () => {
      while (!isStopped) {
        await this.#syncPods().catch(() => undefined);
        await pause(kubeletPeriodMs);
      }
    })();
    return () => {
      isStopped = true;
      return running;
    };
  }

  /** Creates a namespace with a deployment, and with objects that are never written again. */
  async createApplication(namespace: string): Promise<void> {
    const core = `/api/v1/namespaces/${namespace}`;
    await this.#create('/api/v1/namespaces', namespace, {});
    await this.#create(`${core}/services`, 'web', {
      spec: { selector: { app: 'web' }, ports: [{ port: 80 }] },
    });
    await this.#create(deployments(namespace), 'web', {
      spec: {
        replicas,
        selector: { matchLabels: { app: 'web' } },
        template: template('registry.example/web:0'),
      },
    });
    await this.createSettings(namespace, 'early');
  }

  async createSettings(namespace: string, name: string): Promise<void> {
    const core = `/api/v1/namespaces/${namespace}`;
    await this.#create(`${core}/configmaps`, name, { data: { colour: `blue-${name}` } });
    await this.#create(`${core}/secrets`, name, { stringData: { password: `password-${name}` } });
  }

  beginRollout(namespace: string): Promise<void> {
    this.#count += 1;
    const spec = { template: template(`registry.example/web:${this.#count}`) };
    return this.#patch(`${deployments(namespace)}/web`, { spec });
  }

  async awaitRollout(namespace: string): Promise<void> {
    await eventually(`the rollout in ${namespace} ends`, async () => {
      const web = await this.#api
        .send<Deployment>('GET', `${deployments(namespace)}/web`)
        .catch(() => undefined);
      const counts = ['replicas', 'updatedReplicas', 'readyReplicas'].map((name) => web?.status[name]);
      const isCurrent = web?.status['observedGeneration'] === web?.metadata.generation;
      return (
        (isCurrent && counts.every((count) => count === replicas)) || pause(kubeletPeriodMs, false as const)
      );
    });
  }

  async deleteNamespace(namespace: string): Promise<void> {
    await eventuallySucceeds('the deletion', () =>
      this.#api.send('DELETE', `/api/v1/namespaces/${namespace}`),
    );
  }

  /** Makes random changes in the namespace `default`. */
  async churn(steps: number): Promise<void> {
    for (let step = 0; step < steps; step += 1) {
      await this.#change().catch(() => undefined);
    }
  }

  async #change(): Promise<unknown> {
    this.#count += 1;
    const draw = this.#objects.length < 5 ? 0 : this.#random.below(10);
    const at = this.#random.below(this.#objects.length);
    if (draw < 4) {
      return this.#createRandomObject(`object-${this.#count}`);
    }
    // Requests that are sent together race for the key, and the API server's transactions for all but one fail.
    const racers = Array.from({ length: this.#random.pick([1, 1, 3]) }, (_, racer) => racer);
    const [path = ''] = draw < 8 ? this.#objects.slice(at) : this.#objects.splice(at, 1);
    return Promise.allSettled(
      racers.map((racer) =>
        draw >= 8 && racer !== 1
          ? this.#api.send('DELETE', path)
          : this.#api.send('PATCH', path, {
              metadata: { annotations: { [`racer-${racer}`]: `${this.#count}` } },
            }),
      ),
    );
  }

  async #createRandomObject(name: string): Promise<void> {
    const filler = `${name} `.repeat(this.#random.chance(5) ? 900 : 5);
    const [resource, fields] = this.#random.pick([
      ['configmaps', { data: { filler } }],
      ['secrets', { stringData: { filler } }],
      ['events', { involvedObject: { kind: 'Pod', namespace: 'default', name }, message: filler }],
    ] as const);
    const path = `/api/v1/namespaces/default/${resource}`;
    const send = () => this.#api.send('POST', path, { metadata: { name }, ...fields });
    await Promise.any(this.#random.chance(20) ? [send(), send()] : [send()]);
    this.#objects.push(`${path}/${name}`);
  }

  async #syncPods(): Promise<void> {
    const { items } = await this.#api.send<{ items: Pod[] }>('GET', '/api/v1/pods?resourceVersion=0');
    for (const { metadata, spec, status } of items) {
      const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
      if (metadata.deletionTimestamp !== undefined) {
        await this.#api.send('DELETE', path, { gracePeriodSeconds: 0 });
      } else if (spec.nodeName !== undefined && status.phase !== 'Running') {
        const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: new Date().toISOString() }];
        await this.#api.send('PATCH', `${path}/status`, { status: { phase: 'Running', conditions } });
      }
    }
  }

  async #create(path: string, name: string, fields: object): Promise<void> {
    await eventuallySucceeds(`${path}/${name} is created`, () =>
      this.#api
        .send('POST', path, { metadata: { name }, ...fields })
        .catch(() => this.#api.send('GET', `${path}/${name}`)),
    );
  }

  async #patch(path: string, patch: object): Promise<void> {
    await eventuallySucceeds(`${path} is changed`, () => this.#api.send('PATCH', path, patch));
  }
}
