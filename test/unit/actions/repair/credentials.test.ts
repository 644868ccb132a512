/** The certificates of a complete master, whose files are in memory. */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { findCertificateRemedy } from '../../../../source/actions/repair/remedies/certificates.js';
import type { Credential } from '../../../../source/actions/repair/remedies/kubeadm/credentials.js';
import {
  formatProfile,
  limitProfile,
  readProfiles,
} from '../../../../source/actions/repair/remedies/kubeadm/profiles.js';
import type { RemedyContext } from '../../../../source/actions/repair/remedy.js';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import type { KubeconfigEvidence } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import {
  allDown,
  causeOf,
  choosing,
  diagnosisOf,
  filesOf,
  healthy,
  healthyAlone,
  manifests,
  masterOf,
  problemOf,
  quorumLost,
  withData,
  withEtcd,
  withHost,
} from '../../../support/repair/diagnoses.js';
import {
  expire,
  expiring,
  foreign,
  formatPod,
  pki,
  shortLived,
  valid,
} from '../../../support/repair/master-files.js';
import {
  classify,
  listAfterwards,
  listEffects,
  listOptions,
  outline,
  toRefusal,
  toRemedy,
} from '../../../support/repair/outline.js';
import { dayMs } from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { aloneAndDown, withStartCause } from '../../../support/triage/start-causes.js';
import { test } from '../../../support/untimed-test.js';

type Files = Readonly<Record<string, string | undefined>>;

const expiredFinding = problemOf('certificate-file-expired', { group: 'TLS' });
const [admin, kubelet] = ['/etc/kubernetes/admin.conf', '/etc/kubernetes/kubelet.conf'];
const restartKubelet = 'systemctl restart kubelet';
const untilReady = `${restartKubelet}, until api-server-ready`;

interface Scene extends Partial<RemedyContext> {
  readonly finding?: Finding;
  /** Changes the evidence after this host's member was read from the files. */
  readonly change?: (evidence: ClusterEvidence) => ClusterEvidence;
}

/** @param files undefined removes a file */
async function ask(
  files: Files,
  { finding = expiredFinding, etcd = healthyAlone, change = (each) => each, ...given }: Scene = {},
) {
  const host = filesOf(
    Object.fromEntries(
      Object.entries({ ...valid, ...files }).flatMap(([path, text]) =>
        text === undefined ? [] : [[path, text]],
      ),
    ),
  );
  const evidence = change(withHost({ ...etcd, probedAtMs: Date.now() }, { etcd: await findMember(host) }));
  return findCertificateRemedy(finding, diagnosisOf(evidence, { host, kubernetes: masterOf(), ...given }));
}

const readConfiguration = (answer: Awaited<ReturnType<typeof ask>>) =>
  toRemedy(answer).steps[0]?.command.words.slice(4).join('\n') ?? '';

test('certificates answer only the findings that they can end, and no choice of data', async () => {
  const files = expire('etcd/peer');
  for (const finding of [
    problemOf('key-mismatch'),
    problemOf('api-server-etcd-tls'),
    problemOf('member-tls-failed'),
    problemOf('kubelet-kubeconfig'),
  ]) {
    assert.equal(classify(await ask(files, { finding })), 'remedy', finding.code);
  }
  for (const finding of [
    problemOf('nospace-alarm'),
    problemOf('certificate-not-yet-valid', { group: 'TLS' }),
  ]) {
    assert.equal(await ask(files, { finding }), undefined, finding.code);
  }
  assert.equal(await ask(files, choosing({ backup: '/b.db' })), undefined);
  assert.equal(await findCertificateRemedy(undefined, diagnosisOf(healthy)), undefined);
  assert.equal(await ask({}), undefined);
});

test('a CA without its key hides the start of a stopped kubelet only if the kubelet is locked out', async () => {
  const files = { ...expire('apiserver'), [`${pki}/ca.key`]: undefined };
  const finding = problemOf('host-kubelet-down');
  assert.match(toRefusal(await ask(files)).reason, /ca\.key is not on this host/u);
  for (const [id, expected] of [
    ['kubelet-down', undefined],
    ['kubelet-certificate', 'refusal'],
    ['kubelet-kubeconfig', 'refusal'],
  ] as const) {
    assert.equal(
      classify(await ask(files, { finding, kubernetes: masterOf({ downServices: [causeOf(id)] }) })),
      expected,
      id,
    );
  }
});

test('nothing is signed with a lost CA, a foreign key, or a CA that has not signed half of the files', async () => {
  const files = expire('apiserver');
  for (const change of [
    { [`${pki}/ca.crt`]: undefined, [`${pki}/ca.key`]: undefined },
    { [`${pki}/ca.key`]: valid[`${pki}/etcd/ca.key`] },
  ]) {
    assert.match(toRefusal(await ask({ ...files, ...change })).reason, /key of one CA/u);
  }
  const one = { ...expire('etcd/peer'), ...foreign('etcd/server') };
  assert.equal(classify(await ask(one)), 'remedy');
  assert.match(toRefusal(await ask({ ...one, ...foreign('etcd/healthcheck-client') })).reason, /wrong CA/u);
  const withoutKey = { [`${pki}/ca.key`]: undefined };
  const later = (evidence: ClusterEvidence) => ({ ...evidence, probedAtMs: Date.now() + 2_000 * dayMs });
  assert.deepEqual(listOptions(await ask(withoutKey, { change: later })), ['repair']);
});

test('a renewal restarts the program that loads the file, and is advised for the other masters', async () => {
  const remedy = toRemedy(await ask(expire('apiserver'), { etcd: healthy }));
  assert.deepEqual(outline(remedy), [
    'sh',
    'kubeadm certs renew apiserver',
    'pkill kube-apiserver',
    untilReady,
  ]);
  assert.match(remedy.title, /1 certificate with kubeadm$/u);
  assert.deepEqual(
    [listAfterwards(remedy), remedy.cautions, listEffects(remedy).includes('starts-member')],
    [['etcdscope repair'], [], false],
  );
  assert.doesNotMatch(readConfiguration(remedy), /certSANs/u);
  assert.deepEqual(listAfterwards(await ask(expire('apiserver'))), []);
  assert.deepEqual(
    listAfterwards(await ask(expire('apiserver'), { etcd: { ...healthyAlone, knownFrom: [] } })),
    ['etcdscope repair'],
  );
  assert.equal(outline(await ask(expiring))[1], 'kubeadm certs renew apiserver');
  assert.equal(await ask(shortLived), undefined);
});

test('a renewal waits for the API server only if etcd can serve', async () => {
  const findLast = async (scene: Scene) => outline(await ask(expire('apiserver'), scene)).at(-1);
  assert.equal(await findLast({ etcd: quorumLost }), restartKubelet);
  assert.equal(await findLast({ etcd: aloneAndDown }), untilReady);
  assert.equal(
    await findLast({ change: (each) => withEtcd(each, { parkedManifest: '/tmp/etcd.yaml' }) }),
    restartKubelet,
  );
});

test('a member that is down starts with its new certificate, unless it runs or is parked', async () => {
  const files = expire('etcd/server');
  const remedy = toRemedy(await ask(files, { etcd: aloneAndDown }));
  assert.deepEqual(outline(remedy).slice(2), ['pkill kube-apiserver', untilReady]);
  assert.deepEqual(remedy.steps[2]?.effects, [{ kind: 'restarts-api-server' }, { kind: 'starts-member' }]);
  assert.deepEqual(outline(await ask(files, { etcd: aloneAndDown, kubernetes: undefined })).slice(2), [
    `${restartKubelet}, until member-serves`,
  ]);
  const etcd = withData(aloneAndDown, undefined);
  for (const change of [
    (each: ClusterEvidence) => withHost(each, { isListening: true }),
    (each: ClusterEvidence) => withEtcd(each, { parkedManifest: '/tmp/etcd.yaml' }),
  ]) {
    assert.ok(!listEffects(await ask(files, { etcd, change })).includes('starts-member'));
  }
  const forced = (each: ClusterEvidence) => withEtcd(each, { forceNewClusterIn: ['etcd.yaml'] });
  assert.equal(listOptions(await ask(files, { etcd: aloneAndDown, change: forced })).at(-1), 'repair');
  assert.equal(
    classify(await ask(expire('admin'), { etcd, kubernetes: undefined })),
    'remedy',
    'nothing restarts',
  );
});

test('a stopped unit is started after openssl has signed its certificate', async () => {
  const unit = {
    ...expire('etcd/server'),
    [`${manifests}/etcd.yaml`]: undefined,
    '/etc/systemd/system/etcd.service':
      '[Service]\nEnvironmentFile=/etc/default/etcd\nExecStart=/usr/bin/etcd\n',
    '/etc/default/etcd': `ETCD_DATA_DIR=/var/lib/etcd\nETCD_CERT_FILE=${pki}/etcd/server.crt\nETCD_KEY_FILE=${pki}/etcd/server.key\nETCD_TRUSTED_CA_FILE=${pki}/etcd/ca.crt\n`,
  };
  const remedy = toRemedy(await ask(unit, { etcd: allDown, kubernetes: undefined }));
  assert.deepEqual(outline(remedy), [
    'sh',
    'systemctl reset-failed etcd',
    'systemctl restart --no-block etcd',
  ]);
  assert.match(remedy.title, /1 certificate with openssl$/u);
  assert.deepEqual(
    [listAfterwards(remedy), listEffects(remedy)],
    [['etcdscope repair'], ['runs-program', 'writes-certificates']],
  );
  assert.deepEqual(
    outline(await ask(unit, { etcd: withHost(allDown, { isListening: true }), kubernetes: undefined })),
    ['sh'],
  );
  const api = { program: 'kube-apiserver', unit: 'kube-apiserver', files: [], state: 'active' } as const;
  const units = [{ ...api, isDisabled: false, needsReload: false }];
  assert.deepEqual(
    outline(await ask(unit, { etcd: allDown, kubernetes: masterOf({}, { kind: 'service', units }) })).slice(
      1,
    ),
    ['systemctl reset-failed etcd', 'systemctl restart --no-block etcd'],
    'a master with units has no kubelet to restart',
  );
});

test('the repair waits for admin.conf only if this host provides its endpoint', async () => {
  const staticPods = [{ program: 'kube-apiserver', path: '', state: { kind: 'there' } }] as const;
  const missing = [
    { ...staticPods[0], state: { kind: 'missing', copies: [] } },
    { ...staticPods[0], program: 'etcd' },
  ] as const;
  const waits = async (files: Files, scene: Scene = {}) =>
    outline(await ask(files, { kubernetes: masterOf({}, { staticPods }), ...scene }))
      .at(-1)
      ?.endsWith('admin-accepted');
  const at = (server: string) => ({ [admin]: expire('admin')[admin]?.replace('10.0.0.1:6443', server) });
  const withPod = (name: string, program: string) => ({
    ...at('10.0.0.9:6443'),
    [`${manifests}/vip.yaml`]: formatPod(name, [program], admin),
  });
  assert.equal(outline(await ask(expire('admin')))[1], 'kubeadm certs renew admin.conf');
  assert.deepEqual(
    [
      await waits(expire('admin')),
      await waits(withPod('kube-vip', 'sh')),
      await waits(withPod('vip', 'kube-vip')),
    ],
    [true, true, true],
  );
  for (const files of [
    at('10.0.0.9:6443'),
    at('10.0.0.1:8443'),
    withPod('other', 'sh'),
    expire('apiserver'),
  ]) {
    assert.equal(await waits(files), false);
  }
  assert.equal(await waits(expire('admin'), { etcd: quorumLost }), false);
  assert.equal(await waits(expire('admin'), { kubernetes: masterOf({}, { staticPods: missing }) }), false);
  assert.deepEqual(outline(await ask(withPod('other', 'sh'))).slice(2), ['sh', untilReady]);
});

test('an expired kubelet.conf is regenerated, and rotation resumes once the cluster works', async () => {
  const pair = 'kubelet-client-current.pem';
  const files = { ...expire('kubelet'), [`/var/lib/kubelet/pki/${pair}`]: '' };
  const rotating = { ...files, '/var/lib/kubelet/config.yaml': 'rotateCertificates: true' };
  const generate = [
    'sh',
    'mv --backup=numbered kubelet.conf kubelet.conf.old',
    `mv --backup=numbered ${pair} ${pair}.old`,
    'kubeadm init phase kubeconfig kubelet',
  ];
  const finalize = 'kubeadm init phase kubelet-finalize all';
  assert.deepEqual(outline(await ask(files)), [...generate, untilReady]);
  const remedy = toRemedy(await ask(rotating, { etcd: healthy }));
  assert.deepEqual(outline(remedy), [
    ...generate,
    untilReady,
    'systemctl start kubelet, until file-exists',
    finalize,
  ]);
  assert.deepEqual([remedy.steps[3]?.changes, listAfterwards(remedy), remedy.cautions], [[kubelet], [], []]);
  const waiting = await ask(rotating, { etcd: quorumLost });
  assert.deepEqual([outline(waiting), listAfterwards(waiting)], [[...generate, restartKubelet], [finalize]]);
  assert.deepEqual(toRemedy(await ask(files, { etcd: quorumLost })).afterwards, []);
  assert.ok(
    !outline(await ask({ ...rotating, [kubelet]: valid[kubelet], [`${pki}/apiserver.key`]: '' })).includes(
      finalize,
    ),
  );
});

test('a new certificate of the API server has its old names, and a caution if they are lost', async () => {
  const remedy = toRemedy(await ask({ [`${pki}/apiserver.key`]: undefined }));
  assert.deepEqual(outline(remedy).slice(1, 3), [
    'mv --backup=numbered apiserver.crt apiserver.crt.old',
    'kubeadm init phase certs apiserver',
  ]);
  for (const field of [
    '"name":"node1"',
    '"advertiseAddress":"10.0.0.1"',
    'controlPlaneEndpoint: "10.0.0.1:6443"',
    '"dnsDomain":"example.local"',
    '"certSANs":["10.0.0.1","api.example"]',
    '"peerCertSANs":["10.0.0.1","10.1.0.1"]',
  ]) {
    assert.ok(readConfiguration(remedy).includes(field), field);
  }
  assert.deepEqual(remedy.cautions, []);
  for (const files of [
    { [`${pki}/apiserver.crt`]: undefined },
    { ...foreign('apiserver'), [`${pki}/apiserver.key`]: '' },
  ]) {
    const lost = toRemedy(await ask(files));
    assert.equal(lost.cautions?.length, 1);
    assert.match(readConfiguration(lost), /"certSANs":\[\]/u);
  }
});

test('nothing is generated without the name and the address of the node', async () => {
  const files = {
    [`${manifests}/etcd.yaml`]: undefined,
    [`${manifests}/kube-apiserver.yaml`]: undefined,
    '/var/lib/kubelet/kubeadm-flags.env': '',
    '/etc/kubernetes/controller-manager.conf': '',
  };
  assert.deepEqual(listOptions(await ask({ ...files, [admin]: '' })), ['triage --kubernetes']);
  assert.equal(classify(await ask({ ...files, ...expire('admin') })), 'remedy');
});

test('all files are renewed at once only if kubeadm would overwrite no valid file', async () => {
  const all = expire(
    'etcd/server',
    'etcd/peer',
    'etcd/healthcheck-client',
    'apiserver',
    'apiserver-etcd-client',
    'admin',
  );
  const listRenewals = async (files: Files) =>
    outline(await ask(files)).filter((line) => line.includes(' renew '));
  assert.deepEqual(await listRenewals(all), ['kubeadm certs renew all']);
  assert.equal((await listRenewals({ ...all, [admin]: valid[admin] })).length, 5);
  assert.equal((await listRenewals({ ...all, '/etc/kubernetes/scheduler.conf': valid[admin] })).length, 6);
});

test('an unusual kubeconfig is replaced only if the API server has rejected it', async () => {
  const rejecting = (outcome: KubeconfigEvidence['outcome']) => ({
    kubernetes: masterOf({
      kubeconfigs: [{ user: 'admin', path: admin, server: '', identity: '', outcome, detail: '' }],
    }),
  });
  const otherAuthority = Buffer.from(valid[`${pki}/etcd/ca.crt`] ?? '').toString('base64');
  const untrusting = { [admin]: valid[admin]?.replace(/(?<=authority-data: )[^}]+/u, otherAuthority) };
  for (const files of [foreign('admin'), { [admin]: valid[kubelet] }, untrusting]) {
    assert.equal(await ask(files, rejecting('unreachable')), undefined);
    assert.equal(
      outline(await ask(files, rejecting('unauthenticated'))).at(-1),
      'kubeadm init phase kubeconfig admin',
    );
  }
  assert.equal(await ask({}, rejecting('forbidden')), undefined);
  const keyFaults = [{ program: '', path: `${pki}/apiserver.crt`, problem: '', flags: [] }];
  assert.equal(classify(await ask(foreign('apiserver'), { kubernetes: masterOf({ keyFaults }) })), 'remedy');
  assert.equal(
    await ask({ [admin]: 'clusters: [{cluster: {server: "https://10.0.0.1:6443"}}]' }),
    undefined,
    'a token',
  );
});

test('a valid file is replaced if a check of etcd rejects more than its dates', async () => {
  const path = `${pki}/etcd/peer.crt`;
  for (const id of ['certificate-expired', 'unknown-flag'] as const) {
    assert.equal(await ask({}, { etcd: withStartCause(healthyAlone, causeOf(id, { path })) }), undefined);
  }
  const setup = { causes: [causeOf('certificate-names', { path })], unchecked: [] };
  const hostChecks = { services: { known: true, value: { running: [], causes: [] } }, setup } as const;
  assert.equal(
    outline(await ask({}, { etcd: withLocal({ ...healthyAlone, hostChecks }) })).at(-1),
    'kubeadm init phase certs etcd-peer',
  );
});

const yearMs = 365 * dayMs;

test('a certificate keeps its key type and lifetime, and a lost certificate takes both from its siblings', async () => {
  const credentialOf = (name: string, authority: string, pem?: string, isSigned = true) =>
    ({
      name,
      authority,
      authorities: [],
      isSigned,
      certificate: pem && new X509Certificate(pem),
    }) as unknown as Credential;
  const [long, short] = [valid[`${pki}/apiserver.crt`], expiring[`${pki}/apiserver.crt`]];
  const all = [
    credentialOf('a', 'ca', short),
    credentialOf('b', 'etcd', long),
    credentialOf('c', 'etcd', long),
    credentialOf('kubelet', 'proxy', short),
    credentialOf('foreign', 'proxy', short, false),
  ];
  const find = await readProfiles(all, diagnosisOf(healthy));
  assert.deepEqual(find(all[1] ?? assert.fail()), { keyType: 'ECDSA-P256', lifetimeMs: 400 * dayMs });
  assert.equal(find(credentialOf('lost', 'ca')).lifetimeMs, 30 * dayMs);
  assert.equal(find(credentialOf('lost', 'proxy')).lifetimeMs, 400 * dayMs);
  assert.deepEqual((await readProfiles([], diagnosisOf(healthy)))(credentialOf('lost', 'ca')), {
    keyType: 'RSA-2048',
    lifetimeMs: yearMs,
  });
});

test('each version of kubeadm gets the nearest profile that it can issue', () => {
  const limit = (keyType: string, version: number) =>
    limitProfile({ keyType, lifetimeMs: 2 * yearMs }, version);
  assert.deepEqual(limit('RSA-4096', 31), { keyType: 'RSA-4096', lifetimeMs: 2 * yearMs });
  assert.deepEqual(limit('RSA-4096', 30), { keyType: 'RSA-2048', lifetimeMs: yearMs });
  assert.deepEqual(
    [17, 33, 34].map((version) => limit('ECDSA-P384', version).keyType),
    ['RSA-2048', 'ECDSA-P256', 'ECDSA-P384'],
  );
  const format = (keyType: string, years: number, version: number) =>
    JSON.stringify(formatProfile({ keyType, lifetimeMs: years * yearMs }, version));
  assert.deepEqual([format('RSA-2048', 1, 30), format('RSA-2048', 1, 31)], ['{}', '{}']);
  assert.equal(format('ECDSA-P256', 1, 30), '{"featureGates":{"PublicKeysECDSA":true}}');
  assert.equal(
    format('RSA-3072', 2, 31),
    '{"encryptionAlgorithm":"RSA-3072","certificateValidityPeriod":"17520h"}',
  );
});

test('a file that no program loads is left alone, and a kubeconfig without a server is regenerated', async () => {
  const manifest = `${manifests}/etcd.yaml`;
  assert.equal(
    await ask({ ...expire('etcd/peer'), [manifest]: valid[manifest]?.replaceAll('/peer.', '/own.') }),
    undefined,
  );
  const withoutServer = {
    [admin]: valid[admin]?.replace(/server: "[^"]+", /u, ''),
    '/var/lib/kubelet/pki/kubelet-client-current.pem': '',
  };
  assert.deepEqual(outline(await ask(withoutServer)).slice(1), [
    'mv --backup=numbered admin.conf admin.conf.old',
    'kubeadm init phase kubeconfig admin',
  ]);
});

test('a lost certificate does not count as a proof of the CA', async () => {
  const lost = { [`${pki}/etcd/peer.crt`]: undefined, [`${pki}/etcd/healthcheck-client.crt`]: undefined };
  assert.match(toRefusal(await ask({ ...lost, ...foreign('etcd/server') })).reason, /wrong CA/u);
});
