/** Writes the demo into a local cluster, and keeps it changing. */

import { setTimeout } from 'node:timers/promises';
import { allKeys, prefixEnd, toBytes } from '../../base/bytes/byte-string.js';
import type { CallOptions, EtcdClient } from '../../etcd/client/api.js';
import { demoMark } from './objects/configuration.js';
import type { DemoEntry } from './objects/entry.js';
import type { Clock, DemoStep, DemoWrite, Script } from './script.js';
import { rolloutPrefixes, simulateCluster } from './simulation.js';
import { hasDemoUid, keyOf, readUserKeys, skipKeys } from './user-keys.js';

const retryMs = 1_000;
/** Lifetime of the lock's lease, which expires soon after the demo ends. */
const lockTtlSeconds = 15;
const lock: DemoEntry = { key: '/locks/leader-election/scheduler', value: 'node-1' };
const keepAliveMs = 5_000;
const readPrefixes = ['minions', 'namespaces', 'services', 'deployments', 'replicasets', 'pods'].map(
  (resource) => `/registry/${resource}/`,
);
const listMs = 500;
const roundsPerWave = 70;

export interface Demo {
  readonly scripts: readonly Script[];
  /** The lease of `/locks/leader-election/scheduler`, which the demo renews. */
  readonly leaseId: bigint;
}

/** Returns whether the demo can be written without harm: nothing is there, or the demo of an earlier time. */
export async function hasRoomForDemo(client: EtcdClient): Promise<boolean> {
  const [any, mark] = await Promise.all([
    client.kv.range({ ...allKeys, limit: 1, keysOnly: true }),
    client.kv.range({ key: Buffer.from(demoMark.key) }),
  ]);
  const text = Buffer.from(mark.kvs[0]?.value ?? []).toString();
  return any.kvs.length === 0 || text.startsWith(demoMark.text);
}

/** Writes the demo registry and its past, in place of the rollouts of an earlier demo. It skips the keys that have a user's value. */
export async function fillDemo(client: EtcdClient, now: Clock): Promise<Demo> {
  const { entries: all, past, scripts } = simulateCluster(now);
  const userKeys = await readUserKeys(client, [...all, lock]);
  const entries = [lock, ...all].filter(({ key }) => !userKeys.has(key));
  const isMark = ({ key }: DemoEntry): boolean => key === demoMark.key;
  const [{ id: leaseId }] = await Promise.all([
    client.lease.grant({ ttl: lockTtlSeconds }),
    // The mark comes first, so that an interrupted demo does not look like other data.
    ...entries.filter(isMark).map((mark) => putEntry(client, mark)),
    ...rolloutPrefixes.map((prefix) => removeOwnObjects(client, prefix)),
  ]);
  const putLock = () => client.kv.put({ key: toBytes(lock.key), value: toBytes(lock.value), lease: leaseId });
  const others = entries.filter((entry) => !isMark(entry));
  await Promise.all(others.map((entry) => (entry === lock ? putLock() : putEntry(client, entry))));
  await writePast(client, skipKeys(past, userKeys));
  return { scripts: scripts.map((script) => skipKeys(script, userKeys)), leaseId };
}

/** Each round trip syncs the WAL, so writes go out together until a key repeats. */
async function writePast(client: EtcdClient, past: Script): Promise<void> {
  const batch = new Map<string, DemoWrite>();
  const flush = async (): Promise<void> => {
    await Promise.all([...batch.values()].map((step) => write(client, step)));
    batch.clear();
  };
  for (const step of past) {
    if (!('waitMs' in step)) {
      const key = keyOf(step);
      if (batch.has(key)) {
        await flush();
      }
      batch.set(key, step);
    }
  }
  await flush();
}

const rangeOf = (prefix: string) => ({ key: toBytes(prefix), rangeEnd: toBytes(prefixEnd(prefix)) });

/** Users may have written there, too. */
async function removeOwnObjects(client: EtcdClient, prefix: string): Promise<void> {
  const { kvs } = await client.kv.range(rangeOf(prefix));
  const own = kvs.filter(({ key, value }) => hasDemoUid(key, value));
  await Promise.all(own.map(({ key }) => client.kv.deleteRange({ key })));
}

async function putEntry(
  client: EtcdClient,
  { key, value, ttlSeconds }: DemoEntry,
  options: CallOptions = {},
): Promise<void> {
  const lease = ttlSeconds === undefined ? 0n : (await client.lease.grant({ ttl: ttlSeconds }, options)).id;
  await client.kv.put({ key: Buffer.from(key), value: Buffer.from(value), lease }, options);
}

/** Keeps the demo changing until `signal` fires. */
export async function runDemo(client: EtcdClient, demo: Demo, signal: AbortSignal): Promise<void> {
  await Promise.all([
    keepLeaseAlive(client, demo.leaseId, signal),
    readLikeApiServer(client, signal),
    ...demo.scripts.map((script) => runScript(client, script, signal)),
  ]);
}

async function keepLeaseAlive(client: EtcdClient, id: bigint, signal: AbortSignal): Promise<void> {
  while (await pause(keepAliveMs, signal)) {
    await client.lease.keepAliveOnce(id, { signal }).catch(() => undefined);
  }
}

/** Watches each resource, and lists the resources in waves on all members, so that the graphs of the load have something to show. */
async function readLikeApiServer(client: EtcdClient, signal: AbortSignal): Promise<void> {
  const ranges = readPrefixes.map(rangeOf);
  for (const range of ranges) {
    client.watch({ ...range, signal }, () => {});
  }
  for (let round = 0; await pause(listMs, signal); round += 1) {
    const count = Math.round((ranges.length * (1 - Math.cos((2 * Math.PI * round) / roundsPerWave))) / 2);
    const endpoint = client.endpoints[round % client.endpoints.length] ?? '';
    await Promise.allSettled(
      ranges.slice(0, count).map((range) => client.kv.range(range, { endpoint, signal })),
    );
  }
}

/** A failed write is retried, as a controller does, because users break the demo's cluster for a while. */
async function runScript(client: EtcdClient, script: Script, signal: AbortSignal): Promise<void> {
  for (const step of script) {
    while (!signal.aborted && !(await takeStep(client, step, signal).catch(() => false))) {
      await pause(retryMs, signal);
    }
    if (signal.aborted) {
      return;
    }
  }
}

async function takeStep(client: EtcdClient, step: DemoStep, signal: AbortSignal): Promise<true> {
  await ('waitMs' in step ? pause(step.waitMs, signal) : write(client, step, { signal }));
  return true;
}

const write = (client: EtcdClient, step: DemoWrite, options: CallOptions = {}): Promise<unknown> =>
  'put' in step
    ? putEntry(client, step.put, options)
    : client.kv.deleteRange({ key: Buffer.from(step.remove) }, options);

/** @returns false once the signal has fired. */
const pause = (ms: number, signal: AbortSignal): Promise<boolean> =>
  setTimeout(ms, true, { signal }).catch(() => false);
