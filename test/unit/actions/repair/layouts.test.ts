/** Masters whose files are not at kubeadm's default paths. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFile, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { findCertificateRemedy } from '../../../../source/actions/repair/remedies/certificates.js';
import type { Remedy } from '../../../../source/actions/repair/remedy.js';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import { findCertificateDirectory } from '../../../../source/host/credentials/directory.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { HostReader } from '../../../../source/host/host-reader.js';
import { readApiAccess } from '../../../../source/triage/collect/kubernetes/host/api-server/access.js';
import { readKubernetesHost } from '../../../../source/triage/collect/kubernetes/host/read-host.js';
import { certificateFilesRule } from '../../../../source/triage/rules/configuration/certificate-files.js';
import { reportUnknown, toFinding } from '../../../../source/triage/rules/rule.js';
import { createAuthority } from '../../../support/etcd/certificates.js';
import { createHostTree, type HostTree } from '../../../support/hosts/host-tree.js';
import { clusterOf, hostOf, membersOf } from '../../../support/triage/cluster-evidence.js';
import type { MemberHost } from '../../../support/triage/local.js';

const dayMs = 86_400_000;
const past = { validFrom: new Date(Date.now() - 401 * dayMs), validTo: new Date(Date.now() - dayMs) };
const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const ssl = '/etc/ssl/etcd/ssl';

const formatApiServer = (flags: readonly string[]) =>
  JSON.stringify({
    kind: 'Pod',
    metadata: { name: 'kube-apiserver', namespace: 'kube-system' },
    spec: { containers: [{ name: 'kube-apiserver', command: ['kube-apiserver', ...flags] }] },
  });

async function createHost(t: TestContext) {
  const [tree, authority] = await Promise.all([createHostTree(), createAuthority('ca')]);
  t.after(() => Promise.all([tree.remove(), authority.remove()]));
  return { tree, authority, open: () => machineHostFiles(tree.root) };
}

async function plan({ root }: HostTree): Promise<Remedy | undefined> {
  const host = machineHostFiles(root);
  const ofHost = { ...hostOf(), etcd: await findMember(host) } as MemberHost;
  const finding = toFinding(certificateFilesRule, {
    ...reportUnknown('', ''),
    code: 'certificate-file-expired',
  });
  const answer = await findCertificateRemedy(finding, {
    etcd: { ...clusterOf(membersOf(1), { host: ofHost }), probedAtMs: Date.now() },
    kubernetes: undefined,
    findings: [finding],
    choices: noChoices,
    host,
    environment: {},
    directory: '',
  });
  return answer !== undefined && 'reason' in answer ? assert.fail(answer.reason) : answer;
}

for (const directory of ['/etc/kubernetes/ssl', '/var/lib/minikube/certs']) {
  test(`an expired certificate in ${directory} is reported, and kubeadm renews it there`, async (t) => {
    const { tree, authority, open } = await createHost(t);
    await tree.write({
      '/var/lib/kubelet/kubeadm-flags.env': '',
      '/etc/kubernetes/admin.conf': 'clusters: [{cluster: {server: "https://10.0.0.1:6443"}}]',
      '/etc/kubernetes/bootstrap-kubelet.conf': '',
      [`${directory}/ca.crt`]: authority.certificate,
      [`${directory}/ca.key`]: authority.key,
      [manifest]: formatApiServer([
        '--bind-address=::',
        `--client-ca-file=${directory}/ca.crt`,
        `--service-account-key-file=${directory}/sa.pub`,
        `--service-account-signing-key-file=${directory}/sa.key`,
        '--tls-cert-file=/etc/kubernetes/pki/apiserver.crt',
      ]),
    });
    await symlink(directory, join(tree.root, '/etc/kubernetes/pki'));
    await tree.writePair(
      `${directory}/apiserver`,
      await authority.issue({ commonName: 'kube-apiserver', ...past }),
    );

    const own = await readKubernetesHost(open());
    assert.ok(own?.evidence.certificates.some(({ path }) => path === `${directory}/apiserver.crt`));
    assert.equal(own?.evidence.node?.hasAuthorityKey, true);
    const access = await readApiAccess(new HostReader(open()), { kind: 'kubeadm' }, own?.apiServer);
    assert.equal(typeof access === 'string' ? access : access.address, '127.0.0.1', 'a host may lack IPv6');

    const [configure, renew, end] = (await plan(tree))?.steps ?? [];
    assert.ok(configure?.command.words.includes(`certificatesDir: "${directory}"`));
    assert.deepEqual(renew?.command.words.slice(0, 4), ['kubeadm', 'certs', 'renew', 'apiserver']);
    assert.deepEqual(renew?.changes, [`${directory}/apiserver.crt`, `${directory}/apiserver.key`]);
    assert.ok(end?.command.words.includes('kube-apiserver'));
  });
}

test('without manifests, the configuration of the kubelet has the directory of the certificates', async (t) => {
  const { tree, open } = await createHost(t);
  assert.equal(await findCertificateDirectory(open()), '/etc/kubernetes/pki');
  await tree.write({
    '/var/lib/kubelet/config.yaml': 'authentication: {x509: {clientCAFile: /certs/ca.crt}}',
  });
  assert.equal(await findCertificateDirectory(open()), '/certs');
});

async function createUnit(t: TestContext) {
  const { tree, authority } = await createHost(t);
  const member = await authority.issue({
    commonName: 'etcd-member-m1',
    hosts: ['m1', '10.0.0.1', '::1'],
    ...past,
  });
  await tree.write({
    '/etc/systemd/system/etcd.service':
      '[Service]\nEnvironmentFile=/etc/etcd.env\nExecStart=/usr/local/bin/etcd\n',
    '/etc/etcd.env': ['ETCD', 'ETCD_PEER']
      .map(
        (at) =>
          `${at}_CERT_FILE=${ssl}/m1.pem\n${at}_KEY_FILE=${ssl}/m1.key\n${at}_TRUSTED_CA_FILE=${ssl}/ca.pem\n`,
      )
      .join(''),
    [`${ssl}/ca.pem`]: authority.certificate,
    [`${ssl}/ca-key.pem`]: authority.key,
    [`${ssl}/m1.pem`]: member.certificate,
    [`${ssl}/m1.key`]: member.key,
  });
  return { tree, authority, member };
}

test('openssl signs a certificate that kubeadm does not manage, and only its dates change', async (t) => {
  const { tree, authority, member } = await createUnit(t);
  const [step, ...others] = (await plan(tree))?.steps ?? [];
  assert.deepEqual([step?.changes, others], [[`${ssl}/m1.pem`], []]);
  const [program = '', ...words] =
    step?.command.words.map((word) => word.replace(ssl, tree.root + ssl)) ?? [];
  const read = () => readFile(join(tree.root, ssl, 'm1.pem'), 'utf8');
  const withoutKey = words.map((word) => word.replace('ca-key', 'none'));
  assert.throws(() => execFileSync(program, withoutKey, { stdio: 'pipe' }));
  assert.equal(await read(), member.certificate, 'a failure leaves the file alone');

  execFileSync(program, words, { stdio: 'pipe' });
  const [old, fresh] = [new X509Certificate(member.certificate), new X509Certificate(await read())];
  assert.ok(fresh.verify(new X509Certificate(authority.certificate).publicKey));
  assert.ok(fresh.publicKey.equals(old.publicKey));
  for (const field of ['subject', 'issuer', 'subjectAltName', 'keyUsage', 'ca'] as const) {
    assert.deepEqual(fresh[field], old[field]);
  }
  assert.equal(fresh.validToDate.getTime() - fresh.validFromDate.getTime(), 400 * dayMs);
  assert.equal(await plan(tree), undefined);
});

test('nothing is signed for another CA, for another key, over a key, or without the key of the CA', async (t) => {
  const { tree, authority, member } = await createUnit(t);
  const { authority: other } = await createHost(t);
  const foreign = await other.issue({ commonName: 'etcd-member-m1', ...past });
  for (const [certificate, key, ofAuthority] of [
    [foreign.certificate, foreign.key, authority.key],
    [member.certificate, foreign.key, authority.key],
    [member.certificate + member.key, member.key, authority.key],
    [member.certificate, member.key, other.key],
  ] as const) {
    await tree.write({
      [`${ssl}/m1.pem`]: certificate,
      [`${ssl}/m1.key`]: key,
      [`${ssl}/ca-key.pem`]: ofAuthority,
    });
    assert.equal(await plan(tree), undefined);
  }
  await rm(join(tree.root, ssl, 'ca-key.pem'));
  assert.equal(await plan(tree), undefined);
});
