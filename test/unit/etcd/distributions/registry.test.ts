import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import { listStartCommands, listStopCommands } from '../../../../source/etcd/distributions/printed-steps.js';
import { distributionOf, supervisorOf } from '../../../../source/etcd/distributions/registry.js';
import { openHost } from '../../../../source/host/host-files.js';
import { formatForRoot } from '../../../../source/messages/command-text.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { readKubernetesHost } from '../../../../source/triage/collect/kubernetes/host/read-host.js';
import { showProgram } from '../../../../source/triage/rules/steps/host-commands.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';

async function createHost(t: TestContext, files: Record<string, string>) {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write(files);
  return openHost({ ETCDSCOPE_ROOT: tree.root });
}

const settings = 'listen-client-urls: http://192.0.2.1:2379\n';

test('a settings file has steps only if the host has a unit', async (t) => {
  const listSteps = async (files: Record<string, string>) => {
    const etcd = await findMember(await createHost(t, { '/etc/etcd/etcd.conf.yml': settings, ...files }));
    assert.ok(etcd);
    return [...listStopCommands(etcd), ...listStartCommands(etcd, 'down')].map((each) => formatForRoot(each));
  };
  assert.deepEqual(await listSteps({}), []);
  for (const directory of ['/etc/systemd/system', '/run/systemd/generator.late']) {
    const steps = await listSteps({ [`${directory}/etcd.service`]: '[Service]\nExecStart=/opt/start\n' });
    assert.equal(steps[0], 'systemctl stop etcd');
  }
});

test('all commands for k3s name the unit that the host has', async (t) => {
  const host = await createHost(t, {
    '/etc/systemd/system/k3s-prod.service': '[Service]\nExecStart=/usr/local/bin/k3s server\n',
    '/var/lib/rancher/k3s/server/db/etcd/config': settings,
  });
  const etcd = (await findMember(host)) ?? assert.fail();
  const node = await readKubernetesHost(host);
  const typed = [...listStartCommands(etcd, 'running'), ...showProgram(node?.evidence, 'kube-apiserver')];
  assert.equal(typed.length, 4);
  for (const line of [
    ...typed.map((each) => formatForRoot(each)),
    ...Object.values(supervisorOf(etcd).commands),
    distributionOf(etcd.installation).renewal.command ?? '',
  ]) {
    assert.match(renderPlain(line), / k3s-prod\b/u);
  }
});

test('the control plane of RKE2 is read from its data-dir', async (t) => {
  const manifest = '/data/rke2/agent/pod-manifests/kube-apiserver.yaml';
  const host = await createHost(t, {
    '/etc/rancher/rke2/config.yaml': 'data-dir: /data/rke2\n',
    '/data/rke2/server/db/etcd/config': settings,
    [manifest]: 'spec: [',
  });
  const { evidence } = (await readKubernetesHost(host)) ?? assert.fail();
  assert.equal(evidence.isMaster, true);
  assert.deepEqual(
    evidence.staticPods.map(({ path }) => path),
    [manifest],
  );
});

test('the member decides between the files of two installations', async (t) => {
  const host = await createHost(t, {
    '/var/lib/rancher/rke2/agent/left-over': '',
    '/var/lib/rancher/k3s/server/db/etcd/config': settings,
  });
  assert.equal((await readKubernetesHost(host))?.evidence.kind, 'k3s');
});
