import assert from 'node:assert/strict';
import { discover } from '../../../source/etcd/connect/discovery/discover.js';
import { findClockProblem } from '../../../source/triage/evidence/host/clock.js';
import { isRemark } from '../../../source/triage/result/finding.js';
import { isProblem } from '../../../source/triage/result/severity.js';
import { certificateFilesRule } from '../../../source/triage/rules/configuration/certificate-files.js';
import { hostCertificatesRule } from '../../../source/triage/rules/kubernetes/host/certificates.js';
import { runRule } from '../../../source/triage/rules/rule.js';
import { issue, type Shape } from '../../support/etcd/certificate-chains.js';
import { hostWith, lookAtFake } from '../../support/kubernetes/fake-kubernetes.js';
import { kubernetesWith } from '../../support/kubernetes/objects.js';
import { manifests } from '../../support/repair/diagnoses.js';
import { formatPod, pki } from '../../support/repair/master-files.js';
import { clusterOf, hostOf, membersOf } from '../../support/triage/cluster-evidence.js';
import { test } from '../../support/untimed-test.js';

type Files = Readonly<Record<string, string>>;

const past = { days: [-395, -30] } as const;
const ca = issue({ name: 'ca', isCa: true });
const retired = issue({ name: 'ca', isCa: true, ...past });

function pair(name: string, shape: Partial<Shape> = {}): Files {
  const { cert, key } = issue({ name, issuer: ca, hosts: ['127.0.0.1'], ...shape });
  return { [`${pki}/${name}.crt`]: cert, [`${pki}/${name}.key`]: key };
}

const etcdCommand = [
  '/usr/bin/etcd',
  '--listen-client-urls=https://127.0.0.1:2379',
  `--cert-file=${pki}/etcd/server.crt`,
  `--key-file=${pki}/etcd/server.key`,
  `--trusted-ca-file=${pki}/etcd/ca.crt`,
];
const apiServer = (serving: string, ...flags: readonly string[]): Files => ({
  [`${manifests}/kube-apiserver.yaml`]: formatPod('kube-apiserver', [
    'kube-apiserver',
    `--client-ca-file=${pki}/ca.crt`,
    `--tls-cert-file=${pki}/${serving}.crt`,
    ...flags,
  ]),
});
const ofEtcd = {
  [`${pki}/etcd/ca.crt`]: ca.cert,
  ...pair('etcd/server'),
  ...pair('etcd/healthcheck-client'),
};
const master = {
  '/var/lib/kubelet/kubeadm-flags.env': '',
  [`${manifests}/etcd.yaml`]: formatPod('etcd', etcdCommand),
  [`${pki}/ca.crt`]: ca.cert,
  [`${pki}/ca.key`]: ca.key,
  [`${pki}/etcd/ca.key`]: ca.key,
  ...apiServer('apiserver'),
  ...pair('apiserver'),
  ...ofEtcd,
};

/** Returns `remark` for each remark, and the code and the commands of each problem. */
async function judge(
  change: Readonly<Record<string, string | Buffer>>,
  base: Files = master,
): Promise<readonly string[]> {
  const [files, nowMs] = [{ ...base, ...change }, Date.now()];
  const found = await discover({
    host: hostWith(files),
    nowMs,
    clientIsGiven: false,
    authorityIsGiven: false,
  });
  const etcd = clusterOf(membersOf(0), {
    probedAtMs: nowMs,
    host: { ...hostOf(), etcd: found.etcd },
    certificateFiles: { ...found.files, readAtMs: nowMs },
  });
  const texts = Object.fromEntries(Object.entries(files).map(([path, content]) => [path, String(content)]));
  const kubernetes = await lookAtFake(kubernetesWith([], { files: texts, apiServers: [] }), nowMs);
  assert.equal(findClockProblem(etcd, kubernetes), undefined);
  return [...runRule(certificateFilesRule, etcd), ...runRule(hostCertificatesRule, kubernetes)]
    .filter((each) => isRemark(each) || isProblem(each.severity))
    .map((each) =>
      isRemark(each)
        ? 'remark'
        : [each.code, ...(each.commands ?? []).flatMap(({ words }) => words)].join(' '),
    );
}

for (const [leaf, bundle, code] of [
  ['etcd/server', `${pki}/etcd/ca.crt`, 'certificate-file'],
  ['apiserver', `${pki}/ca.crt`, 'kube-certificate'],
] as const) {
  test(`${leaf}: a short-lived certificate is due in the last tenth of its lifetime`, async () => {
    assert.deepEqual(await judge(pair(leaf, { days: [-17, 3] })), []);
    assert.match(
      String(await judge(pair(leaf, { days: [-19, 1] }))),
      new RegExp(`^${code}-expiring .*repair$`, 'u'),
    );
  });

  test(`${leaf}: only the CA that signs counts, and no restart is advised for it`, async () => {
    for (const text of [ca.cert + retired.cert, retired.cert + ca.cert]) {
      assert.deepEqual(await judge({ [bundle]: text }), ['remark']);
      assert.deepEqual(await judge({ [bundle]: text, ...pair(leaf, { issuer: retired }) }), [
        `${code}-expired`,
      ]);
    }
    const next = issue({ name: 'next', isCa: true, days: [30, 4_000] });
    assert.deepEqual(await judge({ [bundle]: next.cert + ca.cert }), []);
  });
}

test('an expired certificate of Kubernetes is a problem only if a configuration names it', async () => {
  const old = pair('developer', past);
  assert.deepEqual(await judge(old), ['remark']);
  assert.deepEqual(await judge({ ...pair('apiserver', past), ...pair('own'), ...apiServer('own') }), [
    'remark',
  ]);
  for (const naming of [
    apiServer('developer'),
    { ...apiServer('links/a'), [`${pki}/links/a.crt`]: old[`${pki}/developer.crt`] ?? '' },
    { '/var/lib/kubelet/config.yaml': `tlsCertFile: ${pki}/developer.crt` },
    {
      ...apiServer('apiserver', `--audit-webhook-config-file=${pki}/audit.yaml`),
      [`${pki}/audit.yaml`]: 'users: [{user: {client-certificate: developer.crt}}]',
    },
  ]) {
    assert.deepEqual(await judge({ ...old, ...naming }), ['kube-certificate-expired']);
  }
});

test("kubeadm's certificates count while the API server's manifest is unusable", async () => {
  const broken = { [`${manifests}/kube-apiserver.yaml`]: 'spec: [', ...pair('apiserver', past) };
  assert.match(String(await judge(broken)), /^kube-certificate-expired .*repair$/u);
});

test('a pair that no client is known to use need not work for clients', async () => {
  const unit = (line = '') => ({
    ...ofEtcd,
    '/etc/systemd/system/etcd.service': `[Service]\n${line}\nExecStart=${etcdCommand.join(' ')}\n`,
  });
  assert.deepEqual(await judge(pair('etcd/server', { usages: ['server'] }), unit()), []);
  assert.deepEqual(await judge(pair('etcd/client', { issuer: retired }), unit()), []);
  assert.deepEqual(await judge(pair('etcd/client', past), unit()), ['remark']);
  const naming = unit(`Environment=ETCDCTL_CERT=${pki}/etcd/client.crt ETCDCTL_KEY=${pki}/etcd/client.key`);
  assert.match(String(await judge(pair('etcd/client', past), naming)), /^certificate-file-expired/u);
  assert.deepEqual(await judge({ [`${pki}/etcd/server.key`]: ca.key }), ['certificate-file-unusable']);
});

test('a certificate that etcd refuses for its encoding is unusable, and line ends do not matter', async () => {
  const path = `${pki}/etcd/server.crt`;
  const files: Files = master;
  const pem = files[path] ?? '';
  for (const refused of [
    Buffer.from(`\uFEFF${pem}`, 'utf16le'),
    Buffer.from(pem, 'utf16le'),
    Buffer.from(`\uFEFF${pem}`),
  ]) {
    assert.deepEqual(await judge({ [path]: refused }), ['certificate-file-unusable']);
  }
  assert.deepEqual(await judge({ [path]: pem.replaceAll('\n', '\r\n') }), []);
});
