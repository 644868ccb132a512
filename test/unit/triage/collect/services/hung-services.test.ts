import assert from 'node:assert/strict';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { findHungRuntime } from '../../../../../source/triage/collect/start/supervisor/kubelet.js';
import { adviseOnCause } from '../../../../../source/triage/rules/start/correction.js';
import { tree } from '../../../../support/hosts/searching.js';
import { test } from '../../../../support/untimed-test.js';

test('a lost socket of cri-dockerd is repaired with the unit that the host has', async (t) => {
  for (const [directory, unit] of [
    ['/lib', 'cri-docker'],
    ['/etc', 'cri-dockerd'],
  ]) {
    const { root } = await tree(t, {
      '/var/lib/kubelet/config.yaml': 'containerRuntimeEndpoint: unix:///run/cri-dockerd.sock\n',
      [`${directory}/systemd/system/${unit}.service`]: '[Service]\nExecStart=/usr/bin/cri-dockerd\n',
    });
    const cause = await findHungRuntime(machineHostFiles(root), 'docker');
    const advice = JSON.stringify(adviseOnCause(cause ?? assert.fail(), undefined));
    assert.ok(advice.includes(`["systemctl","restart","${unit}"]`), advice);
  }
});
