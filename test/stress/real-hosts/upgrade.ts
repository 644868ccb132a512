/** Triage through real upgrades with kubeadm. CI does not run it. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startHosts } from '../../support/real-hosts/repair.js';
import { upgradeKind } from '../../support/real-hosts/upgrade.js';
import { UpgradePlay } from './play-upgrade.js';

async function startPlay(t: TestContext, masterCount: number): Promise<UpgradePlay | undefined> {
  const lab = await startHosts(t, masterCount, upgradeKind);
  if (lab === undefined) {
    return undefined;
  }
  await upgradeKind.createCluster(lab);
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-upgrade-'));
  t.diagnostic(`the outputs of triage are in ${directory}`);
  const play = new UpgradePlay(lab.hosts, directory);
  await play.expectHealthy();
  return play;
}

for (const [name, masterCount] of Object.entries({ 'one master': 1, 'three masters': 3 })) {
  test(`no step changes anything during the upgrade of ${name}`, async (t) => {
    const play = await startPlay(t, masterCount);
    await play?.upgradeAll();
    await play?.expectHealthy();
  });
}

test('an upgrade that fails and is interrupted is named, with its cause', async (t) => {
  await (await startPlay(t, 1))?.stopHalfWay();
});
