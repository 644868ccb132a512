import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { createWal } from '../../../../node-core/formats/wal/open.js';
import { realDisk } from '../../../../node-core/ports/real-disk.js';
import { Metadata } from '../../../../proto/generated/etcdserverpb.js';
import { fingerprintData } from '../../../../source/actions/rescue/data-in-use.js';
import { findLocalMember } from '../../../../source/actions/rescue/local-member.js';
import { createDataStep } from '../../../../source/actions/rescue/replace-data.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { test } from '../../../support/untimed-test.js';

test('the id file of Bitnami’s start script gets the new id, and the old file is kept', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({ '/data/member_id': 'abc\n' });
  const data = `${tree.root}/data`;
  const options = { dataDirectory: data, peerUrls: ['http://m1:2380'] };
  const member = await findLocalMember(machineHostFiles(tree.root), undefined, options);
  const step = createDataStep({
    member,
    keptName: 'old',
    checked: { fingerprint: fingerprintData(member.directories) },
    ...{ source: '', details: {}, effects: [], afterSwap: async () => undefined },
    async build(staged) {
      await mkdir(`${staged.data}/member`, { recursive: true });
      const ids = Metadata.encode({ nodeID: 0xdefn, clusterID: 1n });
      await (await createWal(realDisk, `${staged.data}/member/wal`, ids)).close();
      return 'built';
    },
  });
  assert.equal(step.kept?.hasIdFile, true);
  assert.deepEqual(await step.perform(t.signal, () => undefined), { outcome: 'done', message: 'built' });
  const files = ['member_id', 'old/member_id'].map((name) => readFile(`${data}/${name}`, 'utf8'));
  assert.deepEqual(await Promise.all(files), ['def\n', 'abc\n']);
});
