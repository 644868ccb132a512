import type { CallOptions } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import type {
  Order,
  OwnMember,
  OwnMembers,
  ProcessState,
} from '../../../../source/local/cluster/own-members.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';

const nextStates: Readonly<Partial<Record<Order['type'], ProcessState>>> = {
  start: 'running',
  restart: 'running',
  resume: 'running',
  stop: 'stopped',
  kill: 'killed',
  pause: 'paused',
};

/**
 * The demo cluster with processes that do what they are told. A member that does not run is silent, and the first one
 * that runs leads in place of a leader that is gone.
 */
export class OwnCluster implements OwnMembers {
  readonly isTemporary = true;
  readonly client = new FakeClient(demoCluster).up();
  readonly orders: Order[] = [];
  readonly #states = new Map<string, ProcessState>(demoCluster.members.map(({ name }) => [name, 'running']));
  readonly #cuts = new Set<string>();
  readonly #listeners = new Set<() => void>();
  #leader = 'm2';
  #term = demoCluster.term;

  constructor() {
    const { range } = this.client.kv;
    Object.assign(this.client.kv, {
      range: async (...[request, options]: Parameters<typeof range>) => {
        if (request.serializable !== true && !this.#hasQuorum()) {
          throw new EtcdError('timeout', 'No response came within 5 s.', '', '');
        }
        return range(request, options);
      },
    });
    const { status } = this.client.maintenance;
    Object.assign(this.client.maintenance, {
      status: async (options?: CallOptions) => {
        const asked = demoCluster.members.find(({ endpoint }) => endpoint === options?.endpoint);
        if (asked !== undefined && !this.#runs(asked.name)) {
          throw new EtcdError('unreachable', `${asked.name} refused the connection.`, 'refused', '');
        }
        const leader = demoCluster.members.find(({ name }) => name === this.#leader)?.id ?? 0n;
        return { ...(await status(options)), leader, raftTerm: this.#term };
      },
    });
  }

  list(): readonly OwnMember[] {
    return [...this.#states].map(([name, state]) => {
      const others = [...this.#states.keys()].filter((other) =>
        this.#cuts.has([name, other].toSorted().join()),
      );
      return { name, state, cutFrom: others };
    });
  }

  follow(listener: () => void): void {
    this.#listeners.add(listener);
  }

  async carryOut(order: Order): Promise<void> {
    this.orders.push(order);
    if ('name' in order) {
      this.#states.set(order.name, nextStates[order.type] ?? 'running');
    } else if ('one' in order) {
      const pair = [order.one, order.other].toSorted().join();
      if (order.type === 'cut') {
        this.#cuts.add(pair);
      } else {
        this.#cuts.delete(pair);
      }
    } else if (order.type === 'bring-back') {
      this.#cuts.clear();
      for (const name of this.#states.keys()) {
        this.#states.set(name, 'running');
      }
    }
    const first = [...this.#states.keys()].find((name) => this.#runs(name)) ?? '';
    if (!this.#hasQuorum()) {
      this.#leader = '';
    } else if (!this.#runs(this.#leader)) {
      this.#leader = first;
      this.#term += 1;
    }
    for (const listener of this.#listeners) {
      listener();
    }
  }

  #hasQuorum(): boolean {
    return [...this.#states.values()].filter((state) => state === 'running').length >= 2;
  }

  #runs(name: string): boolean {
    return this.#states.get(name) === 'running';
  }
}
