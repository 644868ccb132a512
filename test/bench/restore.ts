import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findEtcd } from '../support/etcd/etcd-binaries.js';
import { bundle } from '../support/program/bundle.js';
import type { Bench } from './bench.js';
import { snapshotKeys, snapshotValueBytes, writeLargeSnapshot } from './support/large-snapshot.js';
import { measureRun, type Usage } from './support/measure-run.js';
import { median } from './support/statistics.js';

const rounds = 3;

export const restore: Bench = {
  name: 'restore',
  summary: `snapshot restore of ${snapshotKeys.toLocaleString('en')} keys of ${snapshotValueBytes} bytes, compared with etcdutl`,
  async run(report) {
    const etcdutl = findEtcd('3.6')?.etcdutl;
    if (etcdutl === undefined) {
      throw new Error('there is no etcdutl 3.6');
    }
    const directory = await mkdtemp(join(tmpdir(), 'etcdscope-bench-'));
    try {
      const snapshot = join(directory, 'snapshot.db');
      await writeLargeSnapshot(snapshot);
      const restored = join(directory, 'restored');
      const args = ['snapshot', 'restore', snapshot, '--data-dir', restored];
      const used = { ours: [] as Usage[], peer: [] as Usage[] };
      for (let round = 0; round < rounds; round += 1) {
        used.ours.push(await measureRun({ command: process.execPath, args: [bundle, ...args] }));
        await rm(restored, { recursive: true });
        used.peer.push(await measureRun({ command: etcdutl, args }));
        await rm(restored, { recursive: true });
      }
      const row = (what: string, unit: string, value: (usage: Usage) => number) =>
        report({
          what,
          ours: median(used.ours.map(value)),
          peer: median(used.peer.map(value)),
          peerName: 'etcdutl',
          unit,
          better: 'less',
        });
      row('time', 's', (usage) => usage.seconds);
      row('CPU time', 's', (usage) => usage.cpuSeconds);
      row('memory at its highest', 'MB', (usage) => usage.residentMegabytes);
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
};
