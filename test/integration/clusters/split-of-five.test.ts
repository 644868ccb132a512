import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { assertKeys, followWay, put, startSaved, version } from './follow-way.js';

for (const [split, kept, key] of [
  ['m1 and m2 restored together', 'm3, m4 and m5', '/old'],
  ['m1 and m2 restored together', 'm1 and m2', '/new'],
  ['m1 and m2 each restored alone', 'm3, m4 and m5', '/old'],
  ['m1 restored and m2 down', 'm3, m4 and m5', '/old'],
] as const) {
  test(`with ${split} in a cluster of five, the printed steps keep ${kept}`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { hosts, m1, m2, m3, backup } = await startSaved(t, 5);
    const restored = split.endsWith('down') ? [m1] : [m1, m2];
    await m2.stop();
    for (const host of restored) {
      await host.wipe();
      await host.restore(backup, split.endsWith('alone') ? [host] : restored);
    }
    await Promise.all(restored.map(({ start }) => start()));
    await put(m1, '/new');
    await put(m3, '/old');
    await followWay(m3, hosts, `Keep ${kept};`);
    await assertKeys(hosts, ['/a', '/b', key]);
  });
}
