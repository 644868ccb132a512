/** A remedy that lacks an input names it. The printed signing is typed into a shell with the real openssl. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { chooseRemedy } from '../../../../source/actions/repair/choose-remedy.js';
import { explainMissingInput } from '../../../../source/actions/repair/missing-input.js';
import type { RemedyContext } from '../../../../source/actions/repair/remedy.js';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import { formatForRoot } from '../../../../source/messages/command-text.js';
import type { TypedCommand } from '../../../../source/messages/typed-command.js';
import { examineAuthority } from '../../../../source/triage/collect/configuration/certificates/acceptance.js';
import { readMember } from '../../../../source/triage/collect/configuration/member.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import { adviseOnConfiguration } from '../../../../source/triage/rules/configuration/corrections.js';
import { type CertificateRequest, createAuthority } from '../../../support/etcd/certificates.js';
import {
  causeOf,
  choosing,
  diagnosisOf,
  filesOf,
  healthy,
  healthyAlone,
  masterOf,
  problemOf,
  withEtcd,
  withHost,
} from '../../../support/repair/diagnoses.js';
import { toRefusal, toRemedy } from '../../../support/repair/outline.js';
import { dayMs } from '../../../support/triage/cluster-evidence.js';
import { type EvidenceChange, withLocal } from '../../../support/triage/local.js';
import { test } from '../../../support/untimed-test.js';

async function choose(context: RemedyContext) {
  return explainMissingInput(await chooseRemedy(context), context);
}

const expired = problemOf('certificate-file-expired', { rule: 'certificate-files', link: 'member' });
const misnamed = problemOf('certificate-names', { cause: 'certificate-names', link: 'member' });

/** A member whose TLS files are on the disk, and whose CA has its key in another directory. */
async function createHost(t: TestContext, request: Partial<CertificateRequest>) {
  const authority = await createAuthority();
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-signing-'));
  t.after(() => Promise.all([authority.remove(), rmSync(directory, { recursive: true })]));
  const { certificate, key } = await authority.issue({ commonName: 'm1', hosts: ['10.0.0.1'], ...request });
  const [path = '', keyPath = '', caPath = ''] = ['etcd.pem', 'etcd-key.pem', 'ca.pem'].map((name) =>
    join(directory, name),
  );
  const tls = { [path]: certificate, [keyPath]: key, [caPath]: authority.certificate };
  const authorityKey = join(authority.directory, 'kept-elsewhere');
  for (const [file, text] of Object.entries({ ...tls, [authorityKey]: authority.key })) {
    writeFileSync(file, text, { mode: 0o640 });
  }
  const flags = [
    '--name=m1 --data-dir=/var/lib/etcd --advertise-client-urls=https://10.0.0.1:2379',
    '--listen-client-urls=https://0.0.0.0:2379,https://127.0.0.1:2381',
    `--cert-file=${path} --key-file=${keyPath} --trusted-ca-file=${caPath}`,
  ];
  const files: Readonly<Record<string, string>> = {
    ...tls,
    '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd ${flags.join(' ')}\n`,
  };
  const ask = async (findings: readonly Finding[], more = {}, change: EvidenceChange = {}) => {
    const host = filesOf({ ...files, ...more });
    const evidence = withHost(withLocal({ ...healthyAlone, probedAtMs: Date.now(), ...change }), {
      etcd: await findMember(host),
    });
    return choose(diagnosisOf(evidence, { host, findings }));
  };
  /** Returns the exit code of the last command. */
  const type = (commands: readonly TypedCommand[], signingKey = authorityKey) =>
    commands
      .filter(({ program }) => program !== 'etcdscope')
      .map((each) => formatForRoot(each).replace('CA_KEY', signingKey))
      .map((line) => spawnSync('sh', ['-c', line], { cwd: authority.directory }).status)
      .at(-1);
  const read = (file = path) => new X509Certificate(readFileSync(file));
  return { authority, directory, path, keyPath, caPath, files, ask, type, read };
}

const yesterday = new Date(Date.now() - dayMs);

test('the printed signing renews a certificate, and changes nothing with the wrong key', async (t) => {
  const { ask, type, read, path, keyPath, caPath } = await createHost(t, { validTo: yesterday });
  const before = read();
  const { reason, options } = toRefusal((await ask([expired])).proposal);
  assert.ok(reason.includes(`the key of the CA ${caPath}`), reason);
  const commands = options.flatMap((each) => each.commands);

  assert.notEqual(type(commands, keyPath), 0);
  assert.equal(read().fingerprint256, before.fingerprint256);

  assert.equal(type(commands), 0);
  const after = read();
  assert.ok(Date.parse(after.validTo) > Date.now() + 300 * dayMs && after.verify(read(caPath).publicKey));
  assert.ok(after.publicKey.equals(before.publicKey));
  assert.deepEqual(
    [after.subject, after.subjectAltName, after.keyUsage, statSync(path).mode & 0o777],
    [before.subject, before.subjectAltName, before.keyUsage, 0o640],
  );
  assert.equal(read(`${path}.old`).fingerprint256, before.fingerprint256);
});

test('a certificate that triage blames gets the addresses of its URLs, and keeps its names', async (t) => {
  const { ask, type, read, path, directory, authority } = await createHost(t, { hosts: ['etcd.example'] });
  const blame = (blamed: string | undefined) =>
    ({
      installations: [{ checks: { setup: { causes: [causeOf('certificate-names', { path: blamed })] } } }],
    }) as unknown as ClusterEvidence;
  assert.equal((await ask([misnamed], {}, blame(undefined))).proposal, undefined, 'a log blames a peer');

  const { options } = toRefusal((await ask([misnamed], {}, blame(path))).proposal);
  assert.equal(type(options.flatMap(({ commands }) => commands)), 0);
  const names = 'DNS:etcd.example, IP Address:10.0.0.1, IP Address:127.0.0.1';
  assert.equal(read().subjectAltName, names);

  const key = join(directory, 'root.key');
  const [step] = toRemedy((await ask([misnamed], { [key]: authority.key }, blame(path))).proposal).steps;
  assert.ok(step?.command.words.includes(key), 'repair finds the key under any name');
  assert.equal(step?.command.words.at(-1), 'subjectAltName=DNS:etcd.example,IP:10.0.0.1,IP:127.0.0.1');
});

test('a signing that the key would not make possible says why, and keeps the steps of the finding', async (t) => {
  const { ask, files, path, keyPath, caPath, authority } = await createHost(t, { validTo: yesterday });
  for (const [change, pattern] of [
    [{ [path]: `${files[path]}\n${authority.certificate}` }, /chain/u],
    [{ [keyPath]: authority.key }, /etcd-key\.pem does not hold its key/u],
    [{ [caPath]: '' }, /issuer/u],
  ] as const) {
    const { reason, options } = toRefusal((await ask([expired], change)).proposal);
    assert.match(reason, pattern);
    assert.deepEqual(options, []);
  }
});

test('a missing key hides neither the remedy nor the outage of another finding', async (t) => {
  const { ask } = await createHost(t, { validTo: new Date(Date.now() + 20 * dayMs) });
  const expiring = problemOf('certificate-file-expiring', {
    rule: 'certificate-files',
    severity: 'warning',
    link: undefined,
  });
  assert.equal((await ask([expiring])).finding, expiring);
  const alarm = problemOf('stale-nospace-alarm', { severity: 'warning', link: undefined });
  assert.match(toRemedy((await ask([expiring, alarm])).proposal).title, /NOSPACE/u);
  for (const other of [
    problemOf('member-tls-failed', { severity: 'warning', link: 'consensus' }),
    problemOf('served-certificate-expired', { rule: 'certificates', subject: 'm2', link: 'consensus' }),
  ]) {
    assert.deepEqual(await ask([other, expiring]), { finding: other, proposal: undefined });
  }
});

test('an expired CA is signed again elsewhere, and installed only if the key was its own', async (t) => {
  const { files, type, read, path, keyPath, caPath } = await createHost(t, {});
  const [host, before] = [filesOf(files), read(caPath)];
  const member = await readMember(
    host,
    (await findMember(host)) ?? assert.fail(),
    Date.parse(before.validTo) + dayMs,
  );
  const details = await examineAuthority(member, { path: caPath, certificates: [before] }, path);
  const { commands = [] } = adviseOnConfiguration(details, member.etcd);

  assert.notEqual(type(commands, keyPath), 0);
  assert.equal(read(caPath).fingerprint256, before.fingerprint256);

  assert.equal(type(commands), 0);
  const after = read(caPath);
  assert.ok(after.ca && after.publicKey.equals(before.publicKey));
  assert.ok(Date.parse(after.validTo) > Date.now() + 3_600 * dayMs);
});

test('a manifest without a copy, and an unknown data directory, are named', async () => {
  const staticPods = [
    { program: 'kube-scheduler', path: '', state: { kind: 'missing', copies: [] } },
  ] as const;
  const findings = [problemOf('manifest-missing', { link: 'controllers' })];
  const ofManifest = await choose(
    diagnosisOf(healthy, { findings, kubernetes: masterOf({}, { staticPods }) }),
  );
  assert.match(toRefusal(ofManifest.proposal).reason, /no copy of the manifest of kube-scheduler/u);

  const unknown = withEtcd(healthyAlone, { dataDirectory: undefined });
  const ofRestore = await choose(diagnosisOf(unknown, choosing({ backup: '/b.db' })));
  assert.match(toRefusal(ofRestore.proposal).reason, /data directory/u);
});
