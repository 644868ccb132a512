import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findCertificateRemedy } from '../../../../source/actions/repair/remedies/certificates.js';
import { listReplacements } from '../../../../source/actions/repair/remedies/moves/sed-steps.js';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { certificateFilesRule } from '../../../../source/triage/rules/configuration/certificate-files.js';
import { reportUnknown, toFinding } from '../../../../source/triage/rules/rule.js';
import { type CertificateFiles, createAuthority } from '../../../support/etcd/certificates.js';
import { createHostTree, kubeadmManifest, kubeadmUrls } from '../../../support/hosts/host-tree.js';
import { clusterOf, hostOf, membersOf } from '../../../support/triage/cluster-evidence.js';
import { hostIn, type MemberHost, withLocal } from '../../../support/triage/local.js';
import { aloneAndDown, withStartCause } from '../../../support/triage/start-causes.js';

const pki = '/etc/kubernetes/pki';
const dayMs = 86_400_000;
const past = { validFrom: new Date(Date.now() - 400 * dayMs), validTo: new Date(Date.now() - dayMs) };
const callerPath = '/home/op/.kube/config';

/** A master with etcd's files, admin.conf and kubelet.conf, all of them valid. */
async function createMaster(t: TestContext) {
  const [tree, ofEtcd, ofCluster] = await Promise.all([
    createHostTree(),
    createAuthority('etcd-ca'),
    createAuthority('kubernetes'),
  ]);
  t.after(() => Promise.all([tree.remove(), ofEtcd.remove(), ofCluster.remove()]));
  const encode = (text: string) => Buffer.from(text).toString('base64');
  const formatKubeconfig = ({ certificate, key }: CertificateFiles, moreUsers = '') => `clusters:
- {name: c, cluster: {server: "https://10.0.0.1:6443", certificate-authority-data: ${encode(ofCluster.certificate)}}}
contexts:
- {name: x, context: {cluster: c, user: u}}
users:
- {name: u, user: {client-certificate-data: "${encode(certificate)}", client-key-data: "${encode(key)}"}}
${moreUsers}`;
  await tree.write({
    '/etc/kubernetes/manifests/etcd.yaml': kubeadmManifest([
      ...kubeadmUrls,
      '--name=m1',
      '--initial-advertise-peer-urls=https://10.0.0.1:2380',
    ]),
    '/etc/kubernetes/controller-manager.conf': '',
    '/etc/kubernetes/admin.conf': formatKubeconfig(await ofCluster.issue({ commonName: 'kubernetes-admin' })),
    '/etc/kubernetes/kubelet.conf': formatKubeconfig(await ofCluster.issue({ commonName: 'system:node:m1' })),
    [`${pki}/ca.crt`]: ofCluster.certificate,
    [`${pki}/ca.key`]: ofCluster.key,
    [`${pki}/etcd/ca.crt`]: ofEtcd.certificate,
    [`${pki}/etcd/ca.key`]: ofEtcd.key,
  });
  const issue = async (name: string, dates = {}, authority = ofEtcd) =>
    tree.writePair(
      `${pki}/etcd/${name}`,
      await authority.issue({ commonName: 'm1', hosts: ['10.0.0.1', 'etcd.example'], ...dates }),
    );
  await Promise.all(['server', 'peer', 'healthcheck-client'].map((name) => issue(name)));

  /** Returns the commands of the steps, or the reason of a refusal. */
  const ask = async (evidence = clusterOf(membersOf(1), { host: hostOf() }), nowMs = Date.now()) => {
    const host = machineHostFiles(tree.root);
    const ofHost = { ...hostIn(evidence), etcd: await findMember(host) } as MemberHost;
    const finding = toFinding(certificateFilesRule, {
      ...reportUnknown('', ''),
      code: 'certificate-file-expired',
    });
    const answer = await findCertificateRemedy(finding, {
      etcd: withLocal({ ...evidence, host: ofHost, probedAtMs: nowMs }),
      kubernetes: undefined,
      findings: [finding],
      choices: { isNewCluster: false, backup: undefined, joinUrl: undefined },
      host,
      environment: { HOME: '/home/op' },
      directory: '',
    });
    return answer !== undefined && 'reason' in answer
      ? { refused: answer.options.flatMap(({ commands }) => commands.map(({ words }) => words.join(' '))) }
      : answer?.steps.map(({ command }) => command.words.join(' '));
  };
  return { tree, ofEtcd, ofCluster, formatKubeconfig, issue, ask };
}

test('only the expired certificate is renewed, and a member that runs is not restarted', async (t) => {
  const { issue, ask } = await createMaster(t);
  assert.equal(await ask(), undefined);
  await issue('peer', past);
  const steps = await ask();
  assert.ok(Array.isArray(steps));
  assert.deepEqual(steps.slice(1), [
    'kubeadm certs renew etcd-peer --config=/etc/kubernetes/regenerate.yaml',
  ]);
});

test('a certificate with the wrong key is regenerated with its old SANs', async (t) => {
  const { tree, ofEtcd, ask } = await createMaster(t);
  await tree.write({ [`${pki}/etcd/server.key`]: (await ofEtcd.issue({ commonName: 'other' })).key });
  const steps = await ask();
  assert.ok(Array.isArray(steps));
  assert.match(steps[0] ?? '', /"serverCertSANs":\["10\.0\.0\.1","etcd\.example"\]/u);
  assert.match(
    steps.join('\n'),
    /^mv .*server\.crt\.old\nmv .*server\.key\.old\nkubeadm init phase certs etcd-server /mu,
  );
});

test('a valid certificate is regenerated only if a cause blames it, whatever the evidence quotes', async (t) => {
  const { ask } = await createMaster(t);
  const askWith = (path: string | undefined) => {
    const evidence = `${pki}/etcd/server.crt`;
    const cause = {
      id: 'certificate-names',
      concerns: 'configuration',
      title: '',
      evidence,
      path,
    } as const;
    const start = { causes: [cause], unchecked: [], lastRun: undefined, isThorough: true, examinedAtMs: 0 };
    return ask(withLocal({ ...clusterOf(membersOf(1), { host: hostOf() }), start }));
  };
  assert.equal(await askWith(undefined), undefined);
  const steps = await askWith(`${pki}/etcd/peer.crt`);
  assert.ok(Array.isArray(steps));
  assert.deepEqual(
    steps.filter((step) => step.startsWith('kubeadm')),
    ['kubeadm init phase certs etcd-peer --config=/etc/kubernetes/regenerate.yaml'],
  );
});

test('nothing is signed without the key of the CA, by a replaced CA, or in place of a foreign certificate', async (t) => {
  const { tree, ofEtcd, ofCluster, issue, ask } = await createMaster(t);
  const refusal = { refused: ['repair'] };
  await issue('peer', past);
  await rm(join(tree.root, pki, 'etcd/ca.key'));
  assert.deepEqual(await ask(), refusal);
  await tree.write({ [`${pki}/etcd/ca.key`]: ofCluster.key });
  assert.deepEqual(await ask(), refusal);
  await tree.write({ [`${pki}/etcd/ca.crt`]: ofCluster.certificate });
  assert.deepEqual(await ask(), refusal);
  await tree.write({ [`${pki}/etcd/ca.crt`]: ofEtcd.certificate, [`${pki}/etcd/ca.key`]: ofEtcd.key });
  await issue('peer', past, ofCluster);
  assert.deepEqual(await ask(), refusal);
});

test('an expired CA is refused, with the commands that sign it again with its key', async (t) => {
  const { ask } = await createMaster(t);
  const answer = await ask(undefined, Date.now() + 2000 * dayMs);
  assert.ok(answer !== undefined && 'refused' in answer);
  for (const key of [`${pki}/ca.key`, `${pki}/etcd/ca.key`]) {
    assert.ok(
      answer.refused.some((line) => line.startsWith('openssl x509') && line.includes(`-signkey ${key}`)),
    );
  }
});

test('a new certificate does not let the kubelet start a member without its data', async (t) => {
  const { issue, ask } = await createMaster(t);
  await issue('server', past);
  const host = { ...hostIn(aloneAndDown), stored: { known: true, value: undefined } } as MemberHost;
  const answer = await ask(withStartCause(withLocal({ ...aloneAndDown, host })));
  assert.ok(answer !== undefined && 'refused' in answer);
  assert.match(answer.refused[0] ?? '', /^mv \S*manifests\/etcd\.yaml /u);
});

test('the kubeconfig of the caller is overwritten only if it is a copy of admin.conf', async (t) => {
  const { tree, ofEtcd, ofCluster, formatKubeconfig, ask } = await createMaster(t);
  const admin = { commonName: 'kubernetes-admin', ...past };
  const askWith = (text: string) => tree.write({ [callerPath]: text }).then(() => ask());
  const old = await ofCluster.issue(admin);
  assert.deepEqual(await askWith(formatKubeconfig(old)), [`cp /etc/kubernetes/admin.conf ${callerPath}`]);
  assert.deepEqual(await askWith(formatKubeconfig(old, '- {name: staging, user: {token: x}}')), {
    refused: [],
  });
  assert.equal(
    await askWith(formatKubeconfig(await ofCluster.issue({ ...admin, commonName: 'alice' }))),
    undefined,
  );
  assert.equal(await askWith(formatKubeconfig(await ofEtcd.issue(admin))), undefined);
});

test('a static pod restarts only if it uses a replaced file', async (t) => {
  const { tree, ofCluster, formatKubeconfig, ask } = await createMaster(t);
  const formatPod = (name: string, outside: string, inside: string, argument: string) => `kind: Pod
metadata: {name: ${name}, namespace: kube-system}
spec:
  containers: [{name: c, image: ${name}, args: ["${argument}"], volumeMounts: [{name: v, mountPath: ${inside}}]}]
  volumes: [{name: v, hostPath: {path: ${outside}}}]`;
  const [admin, manifests] = ['/etc/kubernetes/admin.conf', '/etc/kubernetes/manifests'];
  await tree.write({
    [admin]: formatKubeconfig(await ofCluster.issue({ commonName: 'kubernetes-admin', ...past })),
    [`${manifests}/a.yaml`]: formatPod('kube-vip', admin, admin, 'manager'),
    [`${manifests}/b.yaml`]: formatPod('user', '/etc/kubernetes/', '/k', '--kubeconfig=/k/admin.conf'),
    [`${manifests}/c.yaml`]: formatPod('bystander', '/etc/kubernetes', '/k', '--ca=/k/pki/ca.crt'),
  });
  const steps = await ask();
  assert.ok(Array.isArray(steps));
  assert.deepEqual(
    steps.flatMap((line) => / sh \/var\/log\/pods\/kube-system_(\S+)-m1$/u.exec(line)?.[1] ?? []),
    ['kube-vip', 'user'],
  );
});

test('sed replaces an address, and no longer address that contains it', () => {
  const moves = new Map([
    ['10.0.0.1', '10.0.0.51'],
    ['fd00::1', 'fd00::51'],
  ]);
  const others = '10.0.0.11 110.0.0.1 10x0y0z1 fd00::1:2 fd00::1a afd00::1';
  const input = `https://10.0.0.1:2379,https://[fd00::1]:2379 --node-ip=10.0.0.1,FD00::1\n${others}\n`;
  assert.equal(
    execFileSync('sed', listReplacements(moves), { input, encoding: 'utf8' }),
    `https://10.0.0.51:2379,https://[fd00::51]:2379 --node-ip=10.0.0.51,fd00::51\n${others}\n`,
  );
});
