import assert from 'node:assert/strict';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { listIgnoredKeys } from '../../../../../source/etcd/distributions/ignored-keys.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { settingsFromConfiguration } from '../../../../../source/host/settings.js';
import { parseYaml } from '../../../../../source/host/yaml/read-yaml.js';
import { examineSetup } from '../../../../../source/triage/collect/configuration/examine-configuration.js';
import { blameIgnoredKeys } from '../../../../../source/triage/collect/start/examine-start.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { findDownMember } from '../../../../../source/triage/evidence/host/down-member.js';
import { describeKeyCorrection } from '../../../../../source/triage/rules/configuration/corrections/flags.js';
import { judgeCluster } from '../../../../../source/triage/rules/judge-etcd.js';
import type { HostTree } from '../../../../support/hosts/host-tree.js';
import { examineHost } from '../../../../support/hosts/service-host.js';
import { createYamlHost, directoryKeys } from '../../../../support/hosts/yaml-host.js';
import { withHostChecks } from '../../../../support/triage/example-clusters.js';
import {
  downWithQuorum,
  staleDatabase,
  withStartCause,
  wrongOwner,
} from '../../../../support/triage/start-causes.js';
import { test } from '../../../../support/untimed-test.js';

const examine = ({ root }: HostTree) => examineHost(machineHostFiles(root));

// The expectations follow the JSON tags in embed/config.go of each version.
test('each version ignores other keys, and the nearest real key is named', async () => {
  const cases: readonly (readonly [yaml: string, version: string | undefined, ...nearest: string[]])[] = [
    ['Data-Dir: a\ncors:\nlog-outputs: [stderr]', '3.4'],
    ['data_dir: a', undefined, 'data-dir'],
    ['ETCD_WAL_DIR: a', '3.8.0', 'wal-dir'],
    ['dataDir: a', '3.6', 'data-dir'],
    ['enable-v2: true', '3.5.21'],
    ['enable-v2: true', undefined],
    ['enable-v2: true', '3.6.0', 'none'],
    ['corrupt-check-time: 1', '3.5.21', 'experimental-corrupt-check-time'],
    ['experimental-corrupt-check-time: 1', '3.7.0', 'corrupt-check-time'],
    ['experimental-snapshot-catchup-entries: 1', '3.5.21', 'experimental-snapshot-catch-up-entries'],
    ['peer-cert-file: a', '3.6', 'peer-transport-security.cert-file'],
    ['client-crl-file: a', '3.6', 'none'],
    ['client-transport-security: {allowed-cn: [a], allowed-hostname: [a]}', '3.5.21'],
    ['client-transport-security: {allowed-cn: [a], skip-client-san-verification: true}', '3.7'],
    ['client-transport-security: {allowed-cn: [a]}', undefined],
    ['client-transport-security: {allowed_cn: [a]}', '3.6', 'client-transport-security.allowed-cn'],
    ['client-transport-security: {allowed-cn: a, allowed-hostname: a}', '3.4.23', 'none', 'none'],
    ['peer-transport-security: {allowed-cn: a}', '3.5.13', 'none'],
    ['peer-transport-security: {allowed-cn: a}', '3.5.14'],
    ['constructor: a', '3.6', 'none'],
    [
      'peer-transport-security: {peer-client-cert-auth: true}',
      '3.5',
      'peer-transport-security.client-cert-auth',
    ],
    ['peer-transport-security: {key_file: a}', '3.5', 'peer-transport-security.key-file'],
    ['peer-transport-security: {data-dir: a}', '3.5', 'data-dir'],
    ['peer_transport_security: {key-file: a}', '3.5', 'peer-transport-security'],
  ];
  for (const [yaml, version, ...expected] of cases) {
    const keys = await listIgnoredKeys(parseYaml(yaml), async () => version);
    const names = keys.map(({ nearest }) =>
      [nearest?.section ?? [], nearest?.key ?? 'none'].flat().join('.'),
    );
    assert.deepEqual(names, expected, yaml);
  }
});

test('a key counts in any case, but only at its own place', () => {
  const yaml =
    'name: a\nName: b\nWAL-dir: c\ncert-file: d\nclient-transport-security: {data-dir: e, Key-File: f}';
  assert.deepEqual(Object.fromEntries(settingsFromConfiguration(parseYaml(yaml))), {
    name: 'a',
    'wal-dir': 'c',
    'key-file': 'f',
  });
});

async function assertHidesData(host: HostTree, place: string): Promise<void> {
  const { causes } = await examine(host);
  const selected = findDownMember(
    withStartCause(downWithQuorum, ...causes, wrongOwner, staleDatabase),
  )?.causes;
  assert.deepEqual(
    selected?.map((cause) => [cause.id, 'leadsToData' in cause]),
    [['ignored-directory', true]],
    place,
  );
  assert.ok(formatFacts(selected?.[0]?.evidence).includes(place), formatFacts(selected?.[0]?.evidence));
}

test('a misspelt directory key is the only cause, so no data is replaced', async (t) => {
  for (const [real, typed, line] of [
    ['data-dir', 'data_dir', 1],
    ['data-dir', 'storage', 1],
    ['wal-dir', 'waldir', 2],
  ] as const) {
    await assertHidesData(
      await createYamlHost(t, directoryKeys.replace(real, typed)),
      `${typed} in /etc/etcd/etcd.yml:${line}`,
    );
  }
});

test('a comment, export or a misspelt variable in an environment file hides the data too', async (t) => {
  const host = await createYamlHost(t, '');
  for (const line of [
    'ETCD_DATA_DIR="/srv/etcd" # new disk',
    'ETCD_DATA_DIR=/srv/etcd # new disk\r',
    'export ETCD_DATA_DIR=/srv/etcd',
    'ETCD_DATADIR=/srv/etcd',
  ]) {
    await host.write({
      '/etc/systemd/system/etcd.service':
        '[Service]\nEnvironmentFile=/etc/etcd.env\nExecStart=/usr/bin/etcd\n',
      '/etc/etcd.env': `ETCD_ADVERTISE_CLIENT_URLS=http://192.0.2.1:2379\n${line}\n`,
    });
    await assertHidesData(host, '/etc/etcd.env:2');
  }
});

test('a byte-order mark hides the first variable from systemd, and so the data', async (t) => {
  const host = await createYamlHost(t, '');
  await host.write({
    '/etc/systemd/system/etcd.service': '[Service]\nEnvironmentFile=/etc/etcd.env\nExecStart=/usr/bin/etcd\n',
    '/etc/etcd.env': '\uFEFFETCD_DATA_DIR=/srv/etcd\r\nETCD_ADVERTISE_CLIENT_URLS=http://192.0.2.1:2379\r\n',
  });
  await assertHidesData(host, '/etc/etcd.env:1');
});

test('a member that has always used the default directory gets only a remark, and two WALs get no start', async (t) => {
  const host = await createYamlHost(t, 'data-dir: /srv/etcd\nwal_dir: /mnt/wal');
  await host.write({ '/srv/etcd/member/wal/0.wal': '' });
  const { causes, remarks } = await examine(host);
  assert.deepEqual([causes, remarks?.length], [[], 1]);
  await host.write({ '/mnt/wal/0.wal': '' });
  assert.deepEqual(
    (await examine(host)).causes.map((cause) => [cause.id, 'leadsToData' in cause]),
    [['ignored-directory', false]],
  );
});

test('only the key that explains a failure becomes its cause, and no value is shown', async (t) => {
  const yaml = `${directoryKeys}\nheartbeat-interval: 500\nelection_timeout: 5000\nauth_token: secret`;
  const found = await examine(await createYamlHost(t, yaml));
  const blamed = blameIgnoredKeys([...found.causes, staleDatabase], found.remarks);
  assert.deepEqual(
    blamed.causes.map(({ id }) => id),
    ['ignored-key', 'stale-database'],
  );
  assert.match(formatFacts(blamed.causes[0]?.evidence), /^election_timeout in \S+:4/u);
  assert.deepEqual(
    blamed.remarks?.map(({ evidence }) => formatFacts(evidence)),
    ['auth_token in /etc/etcd/etcd.yml:5'],
  );
  assert.doesNotMatch(JSON.stringify(blamed), /secret/u);
});

test('a member that serves only on localhost because of a key has a fault', async (t) => {
  const files = machineHostFiles(
    (await createYamlHost(t, `${directoryKeys}\nlisten-client-url: http://192.0.2.1:2379`)).root,
  );
  const etcd = await findMember(files);
  assert.ok(etcd);
  const { causes } = await examineSetup(files, etcd, { provenUrls: [], outdatedPeerUrls: [] }, 0);
  assert.deepEqual(
    causes.map(({ id }) => id),
    ['ignored-key'],
  );
});

test('an ignored listen key is a cause only while the unit runs', async (t) => {
  const host = await createYamlHost(t, `${directoryKeys}\nlisten-client-url: http://192.0.2.1:2379`);
  assert.deepEqual((await examine(host)).causes, []);
  await host.write({ '/run/systemd/units/invocation:etcd.service': '' });
  assert.deepEqual(
    (await examine(host)).causes.map(({ id }) => id),
    ['ignored-key'],
  );
});

test('a misspelt key-file explains a certificate without a key', async (t) => {
  const tls =
    'listen-peer-urls: https://192.0.2.1:2380\npeer-transport-security:\n  cert-file: /a\n  keyfile: /b';
  const { causes, remarks } = await examine(await createYamlHost(t, `${directoryKeys}\n${tls}`));
  assert.deepEqual(
    blameIgnoredKeys(causes, remarks).causes.map(({ id }) => id),
    ['ignored-key'],
  );
});

test('the removal of a protection is never advised', async (t) => {
  const yaml =
    'client-crl-file: a\npeer-transport-security: {peer-client-cert-auth: true, client-cert-auth: false}';
  const { remarks = [] } = await examine(await createYamlHost(t, `${directoryKeys}\n${yaml}`));
  const tooNew = parseYaml('tls-min-version: TLS1.3\npeer-transport-security: {allowed-cn: a}');
  const advice = [
    ...remarks.map(({ advice }) => advice.next),
    ...(await listIgnoredKeys(tooNew, async () => '3.4.23')).map(describeKeyCorrection),
  ];
  assert.equal(advice.length, 4);
  assert.doesNotMatch(advice.join(), /remove/u);
});

test('the remark names the ignored keys, and a key about TLS is not left out for others', async (t) => {
  const others = [1, 2, 3, 4, 5].map((ordinal) => `site${ordinal}: a\n`).join('');
  const yaml = `${directoryKeys}\n${others}peer-transport-security: {peer-trusted-ca-file: a}`;
  const findings = judgeCluster(withHostChecks({ setup: await examine(await createYamlHost(t, yaml)) }));
  const remark = findings.find(({ code }) => code === 'config-keys-ignored');
  assert.match(remark?.title ?? '', / peer-trusted-ca-file, site1, .* 1 more$/u);
});
