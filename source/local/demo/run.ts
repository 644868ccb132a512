/** Writes the demo into a local cluster, and keeps it changing. */

import type { EtcdClient } from '../../etcd/client/api.js';
import { initialEntries, podEntry } from './objects.js';
import { type DemoChange, type DemoState, initialPods, nextTick } from './simulation.js';

const tickMs = 1_000;
/** Lifetime of the lease, which expires soon after the demo ends. */
const leaseTtlSeconds = 15;
const renewEveryTicks = 5;

export interface Demo {
  readonly state: DemoState;
  /** The lease of `/locks/leader-election/scheduler`, which the demo renews. */
  readonly leaseId: bigint;
}

/** A key that only the demo has. */
const demoMark = '/config/motd';

/** Returns whether the demo can be written without harm: nothing is there, or the demo of an earlier time. */
export async function hasRoomForDemo(client: EtcdClient): Promise<boolean> {
  const everything = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
  const [any, mark] = await Promise.all([
    client.kv.range({ ...everything, limit: 1, keysOnly: true }),
    client.kv.range({ key: Buffer.from(demoMark) }),
  ]);
  const text = Buffer.from(mark.kvs[0]?.value ?? []).toString();
  return any.kvs.length === 0 || text.startsWith('This is the demo cluster of etcdscope.');
}

/** Writes the demo registry. */
export async function fillDemo(client: EtcdClient, nowMs: number): Promise<Demo> {
  const state = initialPods(nowMs);
  const entries = [...initialEntries(nowMs), ...state.pods.map(podEntry)];
  for (const { key, value } of entries) {
    await client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
  }
  const lease = await client.lease.grant({ ttl: leaseTtlSeconds });
  await client.kv.put({
    key: Buffer.from('/locks/leader-election/scheduler'),
    value: Buffer.from('n1'),
    lease: lease.id,
  });
  return { state, leaseId: lease.id };
}

/**
 * Keeps a few keys changing until `signal` fires. Failed writes are ignored, because users try things out on
 * the demo and may make it read-only for a while.
 */
export async function runDemo(
  client: EtcdClient,
  demo: Demo,
  signal: AbortSignal,
  now: () => number,
): Promise<void> {
  let { state } = demo;
  while (await pause(signal)) {
    const { state: next, changes } = nextTick(state, now());
    state = next;
    if (state.ticks % renewEveryTicks === 0) {
      await client.lease.keepAliveOnce(demo.leaseId, { signal }).catch(() => undefined);
    }
    for (const change of changes) {
      await write(client, change, signal).catch(() => undefined);
    }
  }
}

function write(client: EtcdClient, change: DemoChange, signal: AbortSignal): Promise<unknown> {
  return 'put' in change
    ? client.kv.put({ key: Buffer.from(change.put.key), value: Buffer.from(change.put.value) }, { signal })
    : client.kv.deleteRange({ key: Buffer.from(change.remove) }, { signal });
}

/** @returns false once the signal has fired. */
function pause(signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve(!signal.aborted);
    };
    const timer = setTimeout(done, signal.aborted ? 0 : tickMs);
    signal.addEventListener('abort', done);
  });
}
