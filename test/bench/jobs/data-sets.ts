import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { seededRandom } from '../../support/seeded-random.js';
import { createPods, put } from '../kube-get.js';

export interface Shape {
  /** Number of directories between the prefix and a key. */
  readonly depth: number;
  /** The mean. Values have half to one and a half times this size. */
  readonly valueBytes: number;
  readonly nameLength: number;
  /** Number of leases, which every other key shares. */
  readonly leases: number;
}

/** Seed 1 gives a flat directory of values of 200 bytes, without leases. */
export function chooseShape(seed: number): Shape {
  const { pick } = seededRandom(seed);
  return {
    depth: pick([4, 0]),
    valueBytes: pick([200, 30, 600]),
    nameLength: pick([6, 12, 80]),
    leases: pick([1_000, 10, 0]),
  };
}

/** The contents of one cluster, which all its jobs share. */
export interface DataSet {
  /** The benchmark's size divided by this is the number of items. */
  readonly divisor: number;
  readonly item: string;
  /** What runs next to the cluster, or is wrong with it. */
  readonly needs?: 'target' | 'api-server' | 'member-down';
  fill(client: EtcdClient, count: number, shape: Shape): Promise<void>;
}

export const manyKeys: DataSet = { divisor: 1, item: 'keys', fill: fillKeys };
export const keysInOutage: DataSet = { divisor: 100, item: 'keys', needs: 'member-down', fill: fillKeys };
export const keysToMirror: DataSet = { divisor: 10, item: 'keys', needs: 'target', fill: fillKeys };

/** Each key has its own lease, as in a service registry. */
export const leasedKeys: DataSet = {
  divisor: 10,
  item: 'leases',
  async fill(client, count, shape) {
    await grantLeases(client, count);
    await putAll(client, count, (index) => ({ ...createKey(index, shape), lease: BigInt(index + 1) }));
  },
};

export const versions: DataSet = {
  divisor: 20,
  item: 'versions',
  fill: (client, count, shape) =>
    repeat(count, 64, (index) => client.kv.put({ ...createKey(index, shape), key: Buffer.from('/hot') })),
};

export const largeValues: DataSet = {
  divisor: 1_000,
  item: 'values of 1 MB',
  fill: (client, count, shape) =>
    repeat(count, 4, (index) => client.kv.put({ ...createKey(index, shape), value: Buffer.alloc(1e6, 'v') })),
};

export const pods: DataSet = {
  divisor: 20,
  item: 'pods',
  needs: 'api-server',
  fill: (client, count) => put(client, createPods(0, count)),
};

/** The last revision writes some keys again, so that `diff` finds them. */
async function fillKeys(client: EtcdClient, count: number, shape: Shape): Promise<void> {
  await grantLeases(client, shape.leases);
  const create = (index: number) => ({
    ...createKey(index, shape),
    lease: shape.leases > 0 && index % 2 === 0 ? BigInt(((index / 2) % shape.leases) + 1) : 0n,
  });
  await putAll(client, count, create);
  await putAll(client, Math.min(putsInTxn, count), (index) => ({
    ...create(index),
    value: Buffer.from('changed'),
  }));
}

/** One key of 2,000 has `needle` in its name, and another one has `marker` in its value. */
function createKey(index: number, { depth, valueBytes, nameLength }: Shape) {
  const directories = Array.from({ length: depth }, (_, level) => `d${(index >> (3 * level)) % 8}/`).join('');
  const name = `${String(index).padStart(nameLength, '0')}${index % 2_000 === 500 ? '-needle' : ''}`;
  const start = `{"id":${index},"text":"${index % 2_000 === 700 ? 'marker' : ''}`;
  const length = valueBytes / 2 + ((index * 7_919) % valueBytes);
  return {
    key: Buffer.from(`/data/${directories}${name}`),
    value: Buffer.from(`${start.padEnd(length - 2, 'lorem ipsum ')}"}`),
  };
}

const grantLeases = (client: EtcdClient, count: number): Promise<void> =>
  repeat(count, 64, (index) => client.lease.grant({ id: BigInt(index + 1), ttl: 86_400 }));

const putsInTxn = 100;

function putAll(client: EtcdClient, count: number, create: (index: number) => Partial<PutRequest>) {
  return repeat(Math.ceil(count / putsInTxn), 8, (batch) => {
    const first = batch * putsInTxn;
    const success = Array.from({ length: Math.min(putsInTxn, count - first) }, (_, at) =>
      RequestOp.create({ requestPut: PutRequest.create(create(first + at)) }),
    );
    return client.kv.txn({ success });
  });
}

async function repeat(count: number, atOnce: number, send: (index: number) => Promise<unknown>) {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) {
      await send(next++);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
}
