import assert from 'node:assert/strict';
import { test } from 'node:test';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { hasIgnoredNotifier } from '../../../../source/host/systemd/ignored-notifier.js';
import { tree } from '../../../support/hosts/searching.js';

test('systemd ignores an etcd that has its socket, and is in the unit without being its main process', async (t) => {
  const judge = async (mainPid: number, cgroup: string, environ: string) => {
    const { root } = await tree(t, {
      '/proc/8/stat': `8 (etcd) S 7${' 0'.repeat(48)}\n`,
      '/proc/8/cgroup': `0::/system.slice/${cgroup}\n`,
      '/proc/8/environ': environ,
    });
    return hasIgnoredNotifier(machineHostFiles(root), 'etcd', mainPid);
  };
  const socket = 'LANG=C\0NOTIFY_SOCKET=/run/systemd/notify\0';
  assert.equal(await judge(7, 'etcd.service', socket), true);
  assert.equal(await judge(8, 'etcd.service', socket), false);
  assert.equal(await judge(7, 'docker-1.scope', socket), false);
  assert.equal(await judge(7, 'etcd.service', 'LANG=C\0'), false, 'sudo drops the variable');
});
