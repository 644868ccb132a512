import { execFileSync } from 'node:child_process';
import { findEtcd } from '../support/etcd/etcd-binaries.js';
import { bundle } from '../support/program/bundle.js';
import { plainEnvironment } from '../support/program/terminal.js';
import type { Bench } from './bench.js';
import { startRealEtcd } from './support/real-etcd.js';
import { median } from './support/statistics.js';

const rounds = 25;

/** A script pays for the start with every line. */
export const ctlGet: Bench = {
  name: 'ctl-get',
  summary: 'time from the start of ctl get on a real etcd to its exit',
  async run(report) {
    const etcd = await startRealEtcd('3.6');
    try {
      await etcd.etcdctl('put', 'key', 'value');
      const get = ['--endpoints', etcd.endpoints.join(), 'get', 'key'];
      const programs = [
        [process.execPath, bundle, 'ctl', ...get],
        [process.execPath, '-e', '0'],
        [findEtcd(etcd.version)?.etcdctl ?? 'etcdctl', ...get],
      ];
      // The first round fills the page cache, and does not count.
      const times = Array.from({ length: rounds + 1 }, () => programs.map(measure)).slice(1);
      const [ours = 0, node = 0, etcdctl = 0] = programs.map((_, index) =>
        median(times.map((round) => round[index] ?? 0)),
      );
      const row = { what: 'get of one key', ours, unit: 'ms', better: 'less' } as const;
      report({ ...row, peer: node, peerName: 'bare Node' });
      report({ ...row, peer: etcdctl, peerName: 'etcdctl' });
    } finally {
      await etcd.stop();
    }
  },
};

function measure([program = '', ...args]: readonly string[]): number {
  const startedMs = performance.now();
  execFileSync(program, args, { env: plainEnvironment() });
  return performance.now() - startedMs;
}
