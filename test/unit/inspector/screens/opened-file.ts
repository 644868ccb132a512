import type { Salvage } from '../../../../node-core/offline/open/salvage.js';
import { FileReading } from '../../../../source/commands/local/file-reading.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { createLazyClient } from '../../../../source/etcd/client/lazy-client.js';
import { judgeSalvage } from '../../../../source/local/salvage/findings.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { startMs } from '../../../support/inspector/harness.js';

/** A file of which 43 % are read. Calls of its client wait for `finish`. */
export function beginReading() {
  const file = new FileReading(() => startMs);
  file.setProgress('reading', 0.43);
  file.setFacts({ revision: 1_200, members: [{ name: 'master-1', peerUrls: [] }] });
  const opened = Promise.withResolvers<EtcdClient>();
  const connection = { endpoints: ['/backup.db'], commandTimeoutMs: 5_000, socketPath: '/etcd.sock' };
  const client = createLazyClient(connection, () => opened.promise, Date.now);
  const finish = (revision: number, salvage?: Salvage): void => {
    const members = [{ name: 'master-1', peerUrls: ['https://10.0.0.1:2380'] }];
    const contents = { revision, firstRevision: 1, writtenMs: startMs, members, replayed: 0, uncertain: 0 };
    file.finish({ ...contents, salvage }, { revision, time: undefined }, salvage && judgeSalvage(salvage));
    opened.resolve(new FakeClient({ ...demoCluster, revision, keys: { '/app/one': '1' } }).up());
  };
  return { options: { client, file, contextName: 'backup.db', source: 'file' }, file, finish };
}
