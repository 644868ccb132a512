/** The files that a new certificate touches, and what it keeps of the old certificate. */

import assert from 'node:assert/strict';
import type { X509Certificate } from 'node:crypto';
import { realpath, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { planCallerCopy } from '../../../../source/actions/repair/remedies/kubeadm/caller-kubeconfig.js';
import type { Credential } from '../../../../source/actions/repair/remedies/kubeadm/credentials.js';
import {
  endPod,
  findDependentPods,
} from '../../../../source/actions/repair/remedies/kubeadm/dependent-pods.js';
import {
  addLinkTargets,
  listIssueSteps,
} from '../../../../source/actions/repair/remedies/kubeadm/issue-steps.js';
import {
  readKubeadmMinor,
  readProfile,
} from '../../../../source/actions/repair/remedies/kubeadm/profiles.js';
import { planSignings } from '../../../../source/actions/repair/remedies/openssl/signing-steps.js';
import { listKubeadmCredentials, readCredential } from '../../../../source/host/credentials/inventory.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { HostReader } from '../../../../source/host/host-reader.js';
import { hostCommand } from '../../../../source/messages/typed-command.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { diagnosisOf, filesOf, healthy, manifests } from '../../../support/repair/diagnoses.js';
import { expire, expiring, formatPod, pki, valid } from '../../../support/repair/master-files.js';
import { outlineSteps } from '../../../support/repair/outline.js';
import { dayMs } from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { test } from '../../../support/untimed-test.js';

const adminPath = '/etc/kubernetes/admin.conf';
const after = (days: number) => ({ ...healthy, probedAtMs: Date.now() + days * dayMs });

async function readNamed(name: string, files = valid): Promise<Credential> {
  const definition = listKubeadmCredentials(pki).find((each) => each.name === name) ?? assert.fail();
  return { ...(await readCredential(new HostReader(filesOf(files)), definition)), state: 'expired' };
}

test('a kubeconfig of the caller that still works is replaced only together with its original', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  const [admin, text, path] = [await readNamed('admin'), valid[adminPath] ?? '', '/home/op/.kube/config'];
  const plan = async (content: string, original: Credential, replaced = [original]) => {
    await tree.write({ [adminPath]: text, [path]: content });
    const given = { host: machineHostFiles(tree.root), environment: { HOME: '/home/op' } };
    const { steps, afterwards } = await planCallerCopy([original], replaced, diagnosisOf(after(0), given));
    return [...steps.map(({ changes }) => `overwrite ${changes}`), ...afterwards.map(() => 'advise')].join();
  };
  assert.equal(await plan(text, admin), `overwrite ${path}`);
  assert.equal(await plan(text, admin, []), '');
  assert.equal(await plan(text, { ...admin, state: 'broken' }), '');
  assert.equal(
    await plan(text, await readNamed('admin', { ...valid, ...expire('admin') })),
    '',
    'another certificate',
  );
  const expiredAuthority = Buffer.from(expire('apiserver')[`${pki}/apiserver.crt`] ?? '').toString('base64');
  assert.equal(
    await plan(text.replace(/(?<=authority-data: )[^}]+/u, expiredAuthority), admin, []),
    `overwrite ${path}`,
  );
  assert.equal(await plan(text.replace('10.0.0.1', 'tunnel'), admin), 'advise');
  assert.equal(await plan(text.replace('server:', 'proxy-url: "http://proxy", server:'), admin), 'advise');
  await rm(tree.root + path);
  await symlink('../../../etc/kubernetes/admin.conf', tree.root + path);
  assert.equal(await plan(text, admin), '', 'a link to admin.conf');
});

test('the target of a link is kept too, because a write goes through the link', async (t) => {
  const folder = await realpath(await emptyFolder(t));
  const [target, link, missing] = [`${folder}/target`, `${folder}/link`, `${folder}/missing`];
  await writeFile(target, '');
  await symlink(target, link);
  const onMachine = diagnosisOf(healthy, { host: machineHostFiles('/') });
  assert.deepEqual(await addLinkTargets([link, missing], onMachine), [link, missing, target]);
  assert.deepEqual(await addLinkTargets([target], onMachine), [target]);
  assert.deepEqual(await addLinkTargets([link], diagnosisOf(healthy)), [link]);
});

test('kubeadm is asked for its version only on this machine, and counts as new otherwise', async (t) => {
  const folder = await emptyFolder(t);
  await writeFile(`${folder}/kubeadm`, '#!/bin/sh\necho v1.28.3\n', { mode: 0o755 });
  const environment = { PATH: folder };
  assert.equal(
    await readKubeadmMinor(diagnosisOf(healthy, { host: machineHostFiles('/'), environment })),
    28,
  );
  assert.equal(await readKubeadmMinor(diagnosisOf(healthy, { environment })), Infinity);
});

test('files with different lifetimes get their own configuration, and two files are renewed one by one', async () => {
  const [server, peer] = [await readNamed('etcd-server'), await readNamed('etcd-peer')];
  const short = await readNamed('apiserver', { ...valid, ...expiring });
  const list = (renewed: readonly Credential[]) =>
    listIssueSteps({ regenerated: [], renewed, all: renewed, settings: undefined }, diagnosisOf(healthy));
  const renew = (name: string) => `kubeadm certs renew ${name}`;
  assert.deepEqual(outlineSteps(await list([server, peer])), [
    'sh',
    renew('etcd-server'),
    renew('etcd-peer'),
  ]);
  const steps = await list([server, { ...short, authority: server.authority }]);
  assert.deepEqual(outlineSteps(steps), ['sh', renew('etcd-server'), 'sh', renew('apiserver')]);
  assert.ok(steps[0]?.command.words.includes('certificateValidityPeriod: "9600h"'));
});

test('the time of the file shows the lifetime if kubeadm has given the certificate the start date of its CA', async (t) => {
  const root = await emptyFolder(t);
  await writeFile(`${root}/a.crt`, '');
  const startMs = Date.UTC(2020, 0, 1);
  const dateOf = (days: number) => new Date(startMs + days * dayMs);
  const readDays = async (endDay: number, writtenDay: number, authorityDay = 0) => {
    await utimes(`${root}/a.crt`, dateOf(writtenDay), dateOf(writtenDay));
    const publicKey = { asymmetricKeyType: 'rsa', asymmetricKeyDetails: { modulusLength: 4096 } };
    const certificate = {
      validFrom: dateOf(0).toUTCString(),
      validTo: dateOf(endDay).toUTCString(),
      publicKey,
    } as X509Certificate;
    const authorities = [{ validFrom: dateOf(authorityDay).toUTCString() } as X509Certificate];
    const { keyType, lifetimeMs } = await readProfile(
      { path: '/a.crt', authorities },
      certificate,
      diagnosisOf(healthy, { host: machineHostFiles(root) }),
    );
    assert.equal(keyType, 'RSA-4096');
    return lifetimeMs / dayMs;
  };
  assert.equal(await readDays(1_000.3, 270.3), 730);
  assert.equal(await readDays(1_000.3, 990), 365, 'the file was copied later');
  assert.equal(await readDays(1_000, 270), 1_000);
  assert.equal(await readDays(1_000.3, 270.3, -5), 1_000);
});

test('a pod is ended for a changed file unless it is etcd, or another step restarts it', async () => {
  const pods = Object.fromEntries(
    ['etcd', 'kube-scheduler', 'agent'].map((name) => [
      `${manifests}/${name}.yaml`,
      formatPod(name, [name], adminPath),
    ]),
  );
  const variables = formatPod('exporter', ['exporter'], '/etc/kubernetes').replace(
    '"command"',
    `"env":[{"name":"KUBECONFIG","value":"${adminPath}"}],"command"`,
  );
  const host = filesOf({ ...pods, [`${manifests}/exporter.yaml`]: variables });
  const found = await findDependentPods(
    [{ text: '', command: hostCommand('true'), changes: [adminPath] }],
    ['kube-scheduler'],
    diagnosisOf(healthy, { host }),
  );
  assert.deepEqual(
    found.map(({ id }) => id),
    ['kube-system/agent', 'kube-system/exporter'],
  );
});

test("the processes of a pod are found through the kubelet's podLogsDir", async () => {
  for (const [setting, root] of [
    ['', '/var/log/pods'],
    ['podLogsDir: /data/pod_logs/\n', '/data/pod_logs'],
  ]) {
    const host = filesOf({
      [`${manifests}/kube-vip.yaml`]: formatPod('kube-vip', ['kube-vip'], adminPath),
      '/var/lib/kubelet/config.yaml': `kind: KubeletConfiguration\n${setting}`,
    });
    const steps = [{ text: '', command: hostCommand('true'), changes: [adminPath] }];
    const [pod = assert.fail()] = await findDependentPods(steps, [], diagnosisOf(healthy, { host }));
    assert.equal(endPod(pod, 'm1').command.words.at(-1), `${root}/kube-system_kube-vip-m1`);
  }
});

const client = `${pki}/apiserver-etcd-client.crt`;

async function sign(
  files: Readonly<Record<string, string>>,
  etcd: ClusterEvidence = after(0),
  managed: readonly string[] = [],
) {
  const host = filesOf({ ...valid, ...files });
  const signings = await planSignings(
    managed,
    diagnosisOf(withLocal({ ...etcd, host: undefined }), { host }),
  );
  return signings.map(({ step, programs }) => [step.changes, programs]);
}

test('openssl signs a due client certificate, unless kubeadm manages it, it has a chain, or its CA has expired', async () => {
  const files = expire('apiserver-etcd-client');
  const signed = [[[client], ['kube-apiserver']]];
  assert.deepEqual(await sign(files), signed);
  assert.deepEqual(await sign({}, after(299)), signed);
  assert.deepEqual(await sign({}), []);
  assert.deepEqual(await sign(files, after(0), [client]), []);
  assert.deepEqual(
    await sign({ ...files, [client]: `${files[client]}\n${valid[`${pki}/etcd/ca.crt`]}` }),
    [],
  );
  assert.deepEqual(await sign(files, after(2_000)), []);
});

test('openssl signs the certificate of the operator if its key is known, and restarts no program for it', async () => {
  const path = `${pki}/etcd/peer.crt`;
  const finding = (key: string | undefined) =>
    ({ ...after(0), certificateFiles: { certificates: [{ path, key }] } }) as unknown as ClusterEvidence;
  assert.deepEqual(await sign(expire('etcd/peer'), finding(`${pki}/etcd/peer.key`)), [[[path], []]]);
  assert.deepEqual(await sign(expire('etcd/peer'), finding(undefined)), []);
});

test('openssl never signs a CA again, even if a program uses it as its certificate', async () => {
  const authority = {
    [client]: valid[`${pki}/etcd/ca.crt`] ?? '',
    [`${pki}/apiserver-etcd-client.key`]: valid[`${pki}/etcd/ca.key`] ?? '',
  };
  assert.deepEqual(await sign(authority, after(999)), []);
});
