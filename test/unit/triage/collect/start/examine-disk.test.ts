import assert from 'node:assert/strict';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { examineDisk } from '../../../../../source/triage/collect/start/examine-disk.js';
import { tree } from '../../../../support/hosts/searching.js';
import { test } from '../../../../support/untimed-test.js';

test('a disk with room is no cause, and one that cannot be read is unchecked', async (t) => {
  const examine = async (files: Readonly<Record<string, string>>) => {
    const unit =
      '[Service]\nExecStart=/usr/bin/etcd --data-dir=/srv/etcd --listen-client-urls=http://10.0.0.1:2379\n';
    const host = machineHostFiles(
      (await tree(t, { '/etc/systemd/system/etcd.service': unit, ...files })).root,
    );
    const etcd = await findMember(host);
    assert.ok(etcd);
    return examineDisk(host, etcd);
  };
  assert.deepEqual(await examine({ '/srv/etcd/member/snap/db': '' }), { causes: [], unchecked: [] });
  assert.match((await examine({ '/srv': 'a file' })).unchecked.join(), /of \/srv\/etcd failed: ENOTDIR/u);
});
