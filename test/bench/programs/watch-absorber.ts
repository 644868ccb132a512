/**
 * Receives a flood of changes for some seconds, and prints the cost as one line of JSON.
 *
 *   watch-absorber ENDPOINT SECONDS raw|log [FILTER]
 *
 * `raw` counts the events of a plain watch. `log` runs the inspector's log with its ticks, filter and view,
 * without a terminal, and with the inspector's limit for the heap.
 */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import { boundHeap } from '../../../source/base/heap-bounds.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import type { Services } from '../../../source/inspector/effects/services.js';
import { runWatchEffect } from '../../../source/inspector/watch/effects/run.js';
import { reduceWatch } from '../../../source/inspector/watch/reduce.js';
import { initialWatch, type WatchEffect, type WatchEvent } from '../../../source/inspector/watch/state.js';
import { watchPane } from '../../../source/inspector/watch/view/pane.js';
import type { Absorbed } from '../watch-absorb.js';

const [endpoint = '', seconds = '', mode = '', filter = ''] = process.argv.slice(2);
const client = createEtcdClient(localConnection(endpoint), systemEnvironment);

function countRaw(client: EtcdClient): () => Pick<Absorbed, 'events' | 'behind'> {
  let events = 0;
  client.watch({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), prevKv: true }, (message) => {
    if (message.kind === 'events') {
      events += message.events.length;
    }
  });
  return () => ({ events, behind: 0 });
}

function countLogged(client: EtcdClient): () => Pick<Absorbed, 'events' | 'behind'> {
  const services: Services = {
    client,
    signal: new AbortController().signal,
    environment: {},
    nowMs: Date.now,
    after(delayMs, callback) {
      const timer = setTimeout(callback, delayMs);
      return () => clearTimeout(timer);
    },
  };
  let state = initialWatch;
  const run = (effect: WatchEffect): void => runWatchEffect(effect, services, dispatch);
  function dispatch(event: WatchEvent): void {
    const { state: next, effects } = reduceWatch(state, event);
    state = next;
    watchPane.view(state, { columns: 118, rows: 36 }, { nowMs: Date.now() });
    effects.forEach(run);
  }
  dispatch({ type: 'watch-resized', rows: 36, columns: 118 });
  run({ type: 'open-watch', prefix: '', since: undefined });
  if (filter !== '') {
    dispatch({ type: 'filter-typed', text: filter });
    dispatch({ type: 'filter-entered' });
  }
  setInterval(() => dispatch({ type: 'second-passed', nowMs: Date.now() }), 1_000);
  return () => ({ events: state.log?.changes ?? 0, behind: state.incrementalFilter?.behind ?? 0 });
}

if (mode === 'log') {
  boundHeap();
}
const count = mode === 'raw' ? countRaw(client) : countLogged(client);
// In this time the log fills its window, and the compiler optimizes the code.
await pause(3_000);
globalThis.gc?.();
const delay = monitorEventLoopDelay({ resolution: 1 });
const before = { ...count(), cpu: process.cpuUsage(), rss: process.memoryUsage.rss(), ms: performance.now() };
delay.enable();
await pause(Number(seconds) * 1_000);
delay.disable();
const cpu = process.cpuUsage(before.cpu);
const { events, behind } = count();
const result: Absorbed = {
  events: events - before.events,
  behind,
  seconds: (performance.now() - before.ms) / 1_000,
  cpuSeconds: (cpu.user + cpu.system) / 1e6,
  grownBytes: process.memoryUsage.rss() - before.rss,
  delayP99Ms: delay.percentile(99) / 1e6,
};
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exit(0);
