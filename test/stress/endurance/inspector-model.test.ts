import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { playSeed } from '../../support/inspector/model/play.js';
import { realServer } from '../../support/inspector/model/servers.js';
import { testSeed } from '../../support/seeded-random.js';

const versions = ['3.4', '3.5', '3.6', '3.7'] as const;
/** `TEST_SEED=N ETCDSCOPE_SEEDS=1` repeats one seed, on the same version. */
const count = Number(process.env['ETCDSCOPE_SEEDS'] ?? 12);

for (let seed = testSeed(); seed < testSeed() + count; seed += 1) {
  const version = versions[seed % versions.length] ?? versions[0];
  test(`the screen stays true through the faults of seed ${seed}, on etcd ${version}`, async (t) => {
    if (haveEtcd(t, version)) {
      t.diagnostic((await playSeed(realServer(version), seed)).join(', '));
    }
  });
}
