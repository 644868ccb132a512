import assert from 'node:assert/strict';
import { test } from 'node:test';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import {
  describeCgroupConflict,
  findKubeletFileCauses,
} from '../../../../../source/triage/collect/services/kubelet-files.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { tree } from '../../../../support/hosts/searching.js';

test('an imported file of containerd overrides the cgroup driver, and can disable the CRI', async (t) => {
  const dropIn = '/etc/containerd/conf.d/a.toml';
  const { root } = await tree(t, {
    '/var/lib/kubelet/config.yaml':
      'cgroupDriver: systemd\ncontainerRuntimeEndpoint: unix:///run/containerd/containerd.sock\n',
    '/etc/containerd/config.toml': 'imports = ["/etc/containerd/conf.d/*.toml"]\n  SystemdCgroup = false\n',
    [dropIn]: 'disabled_plugins = ["io.containerd.grpc.v1.cri"]\n  SystemdCgroup = true\n',
  });
  const host = machineHostFiles(root);
  assert.equal(await describeCgroupConflict(host), undefined);
  const [cause] = await findKubeletFileCauses(host, { nowMs: 0, isDown: false });
  assert.equal(cause?.id, 'runtime-without-cri');
  assert.ok(formatFacts(cause.evidence).includes(dropIn));
});
