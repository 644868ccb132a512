import assert from 'node:assert/strict';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { readFileFacts } from '../../../../../source/triage/collect/start/file-facts.js';
import type { StartCause } from '../../../../../source/triage/evidence/start/cause.js';
import { checkWitnesses } from '../../../../../source/triage/evidence/start/witness.js';
import { createHostTree } from '../../../../support/hosts/host-tree.js';
import { test } from '../../../../support/untimed-test.js';

test('a flag that was removed right after the last failed start makes that failure outdated', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  const failedAtMs = Date.now() - 500;
  await tree.write({
    '/etc/systemd/system/etcd.service':
      '[Service]\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd --advertise-client-urls=http://192.0.2.1:2379\n',
  });
  const host = machineHostFiles(tree.root);
  const etcd = await findMember(host);
  assert.ok(etcd !== undefined);
  const isOutdated = async (atMs: number) => {
    const line = 'flag provided but not defined: -enable-v2';
    const witness = { requires: ['same-settings', 'flag-is-set'], line, atMs } as const;
    const cause: StartCause = {
      id: 'unknown-flag',
      title: '',
      evidence: line,
      concerns: 'unknown',
      witness,
    };
    const { checks } = await readFileFacts(host, etcd, [cause], Date.now() + 60_000);
    return checkWitnesses([cause], checks).dismissed.map((each) => each.isOutdated === true);
  };
  assert.deepEqual(await isOutdated(failedAtMs), [true]);
  assert.deepEqual(await isOutdated(Date.now() + 10_000), [false]);
});
