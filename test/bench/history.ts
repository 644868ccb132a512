import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findEtcd } from '../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../support/etcd/etcd-process.js';
import { freePorts } from '../support/network/free-ports.js';
import { bundle } from '../support/program/bundle.js';
import { openTerminal } from '../support/program/terminal.js';
import type { Bench, BenchRow } from './bench.js';
import { buildProgram } from './support/build-program.js';
import { writeDataDirectory } from './support/history/data-directory.js';
import { measureRun, type Usage } from './support/measure-run.js';
import { median } from './support/statistics.js';

const rounds = 3;
const fullBytes = 320e6;
/** A second log of so many times the size shows how the time grows. */
const factor = Number(process.env['ETCDSCOPE_BENCH_LOG_FACTOR'] ?? 1);
const peerName = 'plain read';

export const history: Bench = {
  name: 'history',
  summary:
    "the past from a control plane's log of 320 MB, compared with a plain read that verifies its checksums",
  async run(report) {
    const full = await measureLog(fullBytes, rounds);
    const peer = median(full.peer.map(({ seconds }) => seconds));
    const row = (what: string, ours: number, limit: number): BenchRow => ({
      what,
      ours,
      peer,
      peerName,
      unit: 's',
      better: 'less',
      limit,
    });
    const wholeSeconds = median(full.whole.map(({ seconds }) => seconds));
    report({ ...row('inspector, from ":at 10m" to its tree', median(full.at), 1), note: 'aim 0.5 s' });
    report({
      ...row('inspector, from ":since 10m" to its changes', median(full.since), 1),
      note: 'aim 0.5 s',
    });
    report({ ...row('get at the oldest revision, start to end', wholeSeconds, 6), note: 'aim 3 s' });
    report({
      ...row('its memory at the highest', median(full.whole.map((usage) => usage.residentMegabytes)), 500),
      peer: median(full.peer.map((usage) => usage.residentMegabytes)),
      unit: 'MB',
      note: 'aim 250 MB',
    });
    if (factor > 1) {
      const { whole, peer: peers } = await measureLog(factor * fullBytes, 1);
      const [{ seconds = 0, residentMegabytes = 0 } = {}] = whole;
      report({
        ...row(`the same with ${factor} times the log`, seconds, factor * wholeSeconds),
        peer: peers[0]?.seconds ?? 0,
        note: `${Math.round(residentMegabytes)} MB`,
      });
    }
  },
};

/** Runs etcd on a generated data directory. etcdscope finds the log by itself. */
async function measureLog(bytes: number, count: number) {
  const binary = findEtcd('3.6')?.etcd;
  if (binary === undefined) {
    throw new Error('there is no etcd 3.6');
  }
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-bench-'));
  try {
    const { firstRevision } = await writeDataDirectory(directory, bytes);
    const reader = await buildProgram('read-log.ts', directory);
    const [client, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    const etcd = await spawnEtcd(binary, [
      `--data-dir=${directory}`,
      '--max-wals=0',
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
    ]);
    try {
      const [endpoints, env] = [`--endpoints=${client}`, { HOME: directory }];
      const get = [bundle, 'get', '/registry/leases/kube-system/kube-scheduler', endpoints];
      const results = {
        at: [] as number[],
        since: [] as number[],
        whole: [] as Usage[],
        peer: [] as Usage[],
      };
      for (let round = 0; round < count; round += 1) {
        const command = process.execPath;
        results.peer.push(await measureRun({ command, args: [reader, join(directory, 'member', 'wal')] }));
        results.whole.push(
          await measureRun({ command, args: [...get, `--rev=${firstRevision + 100}`], env }),
        );
        results.at.push(await timeCommand(endpoints, env, 'at 10m', /from this host's log|log files since/u));
        results.since.push(await timeCommand(endpoints, env, 'since 10m', /PUT/u));
      }
      return results;
    } finally {
      await etcd.end('SIGKILL');
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Returns the seconds from Enter until the screen shows the result, in an inspector that has not read the log. */
async function timeCommand(
  endpoints: string,
  env: Readonly<Record<string, string>>,
  command: string,
  result: RegExp,
): Promise<number> {
  const terminal = openTerminal([endpoints], { env, columns: 160 });
  try {
    await terminal.see(/2,000 pods/u);
    terminal.type(`:${command}`);
    await terminal.see(command);
    const startMs = performance.now();
    terminal.type('\r');
    await terminal.see(result);
    return (performance.now() - startMs) / 1_000;
  } finally {
    terminal.kill('SIGTERM');
    await terminal.exited;
  }
}
