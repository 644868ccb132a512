/** The parts of a move to a new address that need no network interface. `address.test.ts` has the whole remedy. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { findAddressRemedy } from '../../../../source/actions/repair/remedies/address.js';
import { planFileUpdates } from '../../../../source/actions/repair/remedies/moves/file-updates.js';
import { findPeerMoves, moveUrls } from '../../../../source/actions/repair/remedies/moves/find-moves.js';
import { replaceData } from '../../../../source/actions/repair/remedies/moves/replace-data.js';
import type { Choices, RemedyContext } from '../../../../source/actions/repair/remedy.js';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import type { HostEtcd } from '../../../../source/etcd/distributions/installation.js';
import { findParkingPath } from '../../../../source/host/manifests/directory.js';
import { hostCommand } from '../../../../source/messages/typed-command.js';
import { readMember } from '../../../../source/triage/collect/configuration/member.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import { hostWith } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  causeOf,
  choosing,
  diagnosisOf,
  filesOf,
  healthy,
  healthyAlone,
  manifests,
  masterOf,
  peerUrlOf,
  problemOf,
  staticPod,
  withData,
  withEtcd,
  withHost,
} from '../../../support/repair/diagnoses.js';
import { expire, formatPod, pki, valid } from '../../../support/repair/master-files.js';
import { classify, listOptions, outline, toRefusal, toRemedy } from '../../../support/repair/outline.js';
import { notRead, observed } from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { aloneAndDown, downWithQuorum, withStartCause } from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';
import { test } from '../../../support/untimed-test.js';

const moves = new Map([['10.0.0.1', '10.0.0.51']]);
const configured = (cluster: string, evidence = healthy) =>
  withEtcd(evidence, { settings: new Map([['initial-cluster', cluster]]) });
const listMoves = async (etcd: ClusterEvidence, change = {}) => [
  ...(await findPeerMoves(diagnosisOf(etcd, change))),
];
const oldSecond = 'm2=https://10.0.0.2:2380';

test('only the URLs with a lost address change', () => {
  assert.deepEqual(moveUrls(['https://10.0.0.1:2380', 'https://10.0.0.11:2380', ''], moves), [
    'https://10.0.0.51:2380',
    'https://10.0.0.11:2380',
    '',
  ]);
});

test('another member has moved if the cluster lists its name with a new address, and nobody has its old address', async () => {
  const expected = [['10.0.0.2', '10.0.0.242']];
  assert.deepEqual(await listMoves(configured(oldSecond)), expected);
  assert.deepEqual(
    await listMoves(withData(healthy, { members: [{ name: 'm2', peerUrls: ['https://10.0.0.2:2380'] }] })),
    expected,
  );
  for (const cluster of [
    `m2=${peerUrlOf(3)}`,
    'm2=https://m2.example:2380',
    'm4=https://10.0.0.4:2380',
    'm1=https://10.0.0.1:2380',
  ]) {
    assert.deepEqual(await listMoves(configured(cluster)), [], cluster);
  }
  assert.deepEqual(await listMoves({ ...configured(oldSecond), membership: notRead('late') }), []);
  const unnamed = {
    ...healthy,
    members: healthy.members.map((each) => (each.name === 'm2' ? { ...each, name: '' } : each)),
  };
  assert.deepEqual(
    await listMoves(withData(unnamed, { members: [{ name: '', peerUrls: ['https://10.0.0.2:2380'] }] })),
    [],
  );
});

test('with --join, the member list of that cluster has the new addresses', async (t) => {
  const members = [{ id: 2, name: 'm2', peerURLs: ['https://10.0.0.52:2380'] }];
  const server = createServer((_, response) =>
    response.setHeader('X-Etcd-Cluster-ID', 'a').end(JSON.stringify(members)),
  ).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const joinUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  assert.deepEqual(await listMoves(configured(oldSecond), choosing({ joinUrl })), [
    ['10.0.0.2', '10.0.0.52'],
  ]);
});

test('a master that has kept its address points its kubeconfigs to the master that has moved', async () => {
  const server = 'server: https://10.0.0.2:6443';
  const paths = ['/etc/kubernetes/kubelet.conf', '/root/.kube/config'];
  const host = hostWith(Object.fromEntries([...paths, '/etc/hosts'].map((path) => [path, server])));
  const etcd = withHost(
    withData(healthy, { members: [{ name: 'm2', peerUrls: ['https://10.0.0.2:2380'] }] }),
    { etcd: undefined },
  );
  const remedy = toRemedy(
    await findAddressRemedy(
      problemOf('api-server-address-unreachable'),
      diagnosisOf(etcd, { host, kubernetes: masterOf(), environment: { HOME: '/root' } }),
    ),
  );
  assert.deepEqual(outline(remedy), ['sed', 'systemctl restart kubelet, until api-server-ready']);
  assert.deepEqual(remedy.steps[0]?.changes?.toSorted(), paths);
});

/** Returns the edits as a remedy. */
async function move(
  files: Readonly<Record<string, string>>,
  change: Partial<RemedyContext> = {},
  parked: Partial<HostEtcd> = {},
) {
  const host = filesOf(files);
  const own = { ...((await findMember(host)) ?? assert.fail()), ...parked };
  const etcd = withHost({ ...aloneAndDown, probedAtMs: Date.now() }, { etcd: own });
  const answer = await planFileUpdates(
    await readMember(host, own, etcd.probedAtMs),
    moves,
    diagnosisOf(etcd, { host, kubernetes: masterOf(), ...change }),
  );
  return 'reason' in answer ? answer : { ...answer, title: '' };
}

test('certificates with the old address are generated for the new address, and pods that load an edited file end', async () => {
  const files = {
    ...valid,
    ...expire('apiserver'),
    [`${manifests}/vip.yaml`]: formatPod('vip', ['sh'], '/etc/kubernetes/admin.conf'),
  };
  const remedy = toRemedy(await move(files));
  assert.deepEqual(
    outline(remedy).filter((line) => line.startsWith('kubeadm')),
    ['kubeadm init phase certs etcd-peer', 'kubeadm init phase certs apiserver'],
  );
  const configuration = remedy.steps[0]?.command.words.join() ?? '';
  assert.ok(
    configuration.includes('"certSANs":["10.0.0.51","api.example"]') && !configuration.includes('10.0.0.1'),
  );
  assert.equal(remedy.steps.filter(({ effects }) => effects?.[0]?.kind === 'ends-pod').length, 1);
  assert.deepEqual(remedy.afterwards, []);
  assert.equal(classify(await move({ ...valid, [`${pki}/ca.key`]: '' })), 'refusal');
});

const unit = {
  '/etc/systemd/system/etcd.service':
    '[Service]\nEnvironmentFile=/etc/default/etcd\nExecStart=/usr/bin/etcd\n',
  '/etc/default/etcd': 'ETCD_DATA_DIR=/var/lib/etcd\nETCD_LISTEN_CLIENT_URLS=http://10.0.0.1:2379\n',
};
const certificate = valid[`${pki}/etcd/peer.crt`] ?? '';

test('a unit is reloaded after its edit, and files of others are left to the operator', async () => {
  const others = {
    '/etc/kubernetes/admin.conf': 'server: https://10.0.0.1:6443',
    [`${pki}/other.crt`]: certificate,
    '/etc/kubernetes/regenerate.yaml': '10.0.0.1',
  };
  const remedy = toRemedy(await move({ ...unit, ...others }, { kubernetes: undefined }));
  assert.deepEqual(
    [outline(remedy), remedy.steps[0]?.changes],
    [['sed', 'systemctl daemon-reload'], ['/etc/default/etcd']],
  );
  assert.match(stepsText(remedy.afterwards?.[0]?.text), /in \S+admin\.conf and \S+other\.crt$/u);
  const ownCertificate = {
    '/etc/default/etcd': `${unit['/etc/default/etcd']}ETCD_PEER_CERT_FILE=/ssl/m1.pem\n`,
    '/ssl/m1.pem': certificate,
  };
  assert.match(toRefusal(await move(ownCertificate, { kubernetes: undefined })).reason, /m1\.pem/u);
});

test('the manifest of etcd is edited where it is parked, and a drop-in of the kubelet needs a reload', async () => {
  const pod = {
    [`${manifests}/etcd.yaml`]: formatPod('etcd', [
      'etcd',
      '--data-dir=/var/lib/etcd',
      '--listen-peer-urls=https://10.0.0.1:2380',
    ]),
  };
  const remedy = toRemedy(await move(pod, {}, { parkedManifest: '/tmp/etcd.yaml' }));
  assert.deepEqual([outline(remedy), remedy.steps[0]?.changes], [['sed'], ['/tmp/etcd.yaml']]);
  const dropIn = {
    '/etc/systemd/system/kubelet.service': '[Service]\nExecStart=/usr/bin/kubelet --node-ip=10.0.0.1\n',
  };
  assert.deepEqual(outline(await move({ ...pod, ...dropIn })), ['sed', 'systemctl daemon-reload']);
});

test('the manifest of a running etcd is edited where it will be parked, and other files of etcd stay in place', async () => {
  const pod = {
    [`${manifests}/etcd.yaml`]: formatPod(
      'etcd',
      ['etcd', '--config-file=/etc/etcd.conf', '--listen-peer-urls=https://10.0.0.1:2380'],
      '/etc/etcd.conf',
    ),
    '/etc/etcd.conf': 'data-dir: /var/lib/etcd\nlisten-peer-urls: https://10.0.0.1:2380\n',
  };
  const [step] = toRemedy(await move(pod)).steps;
  assert.deepEqual(step?.changes?.toSorted(), ['/etc/etcd.conf', findParkingPath(`${manifests}/etcd.yaml`)]);
});

const edit = { text: '', command: hostCommand('edit') };
const replace = (etcd: ClusterEvidence, choice: Partial<Choices>) =>
  replaceData(
    'Move',
    findLocal(etcd)?.etcd ?? assert.fail(),
    new Map([['10.0.0.241', '10.0.0.51']]),
    [edit],
    diagnosisOf(etcd, choosing(choice)),
  );

test('next to a quorum of other members, a host with a new address may only join', async () => {
  const backup = '/b.db';
  assert.deepEqual(listOptions(await replace(healthy, { backup })), ['repair']);
  assert.equal(classify(await replace(healthyAlone, { backup })), 'remedy');
  assert.deepEqual(outline(await replace(downWithQuorum, { joinUrl: peerUrlOf(2) })).slice(1, 3), [
    'edit',
    `rejoin ${peerUrlOf(2)} --accept-loss --initial-advertise-peer-urls=https://10.0.0.51:2380`,
  ]);
  assert.equal(await replace(withEtcd(aloneAndDown, { dataDirectory: undefined }), { backup }), undefined);
});

test('only the faults that the move corrects do not prevent new data', async () => {
  const choice = { isNewCluster: true };
  const [names, flag] = [causeOf('certificate-names'), causeOf('unknown-flag')];
  const pod = withEtcd(aloneAndDown, staticPod);
  const hostChecks = (...causes: (typeof flag)[]) => ({
    services: observed({ running: [], causes: [] }),
    setup: { causes, unchecked: [] },
  });
  assert.equal(
    classify(
      await replace(withLocal({ ...withStartCause(pod, names), hostChecks: hostChecks(names) }), choice),
    ),
    'remedy',
  );
  for (const evidence of [
    withStartCause(aloneAndDown, names),
    withStartCause(pod, flag),
    withLocal({ ...pod, hostChecks: hostChecks(flag) }),
  ]) {
    assert.equal(classify(await replace(evidence, choice)), 'refusal');
  }
});

test('the files of Kubernetes are edited only on a host of kubeadm', async () => {
  const [configuration, manifest] = ['/var/lib/kubelet/config.yaml', `${manifests}/kube-scheduler.yaml`];
  const files = {
    ...unit,
    [configuration]: 'address: 10.0.0.1',
    [manifest]: formatPod('kube-scheduler', ['kube-scheduler', '--bind-address=10.0.0.1']),
  };
  const listEdited = async (kind: 'kubeadm' | 'static-pod') => {
    const { steps } = toRemedy(await move(files, { kubernetes: masterOf({}, { kind }) }));
    return [configuration, manifest].map((path) => steps.some(({ changes }) => changes?.includes(path)));
  };
  assert.deepEqual(await listEdited('kubeadm'), [true, true]);
  assert.deepEqual(await listEdited('static-pod'), [false, false]);
});
