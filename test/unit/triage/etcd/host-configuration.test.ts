import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { clusterOf, hostOf, membersOf, withStatus } from '../../../support/triage/cluster-evidence.js';
import type { MemberHost } from '../../../support/triage/local.js';

const judge = (size: number, host: Partial<MemberHost>) =>
  judgeCluster(clusterOf(membersOf(size), { host: { ...hostOf(), ...host } })).find(
    ({ rule }) => rule === 'host-configuration',
  );

const configure = (settings: Record<string, string>) =>
  hostOf({ settings: new Map(Object.entries(settings)) });

test('missing members are a warning only if a restore has removed them', () => {
  const awaitedMembers = membersOf(3).slice(1);
  assert.deepEqual(
    [1, 2, 3].map((size) => judge(size, { awaitedMembers })?.severity),
    ['warning', 'warning', undefined],
  );
  assert.equal(judge(1, { membersBeforeRescue: membersOf(3) })?.severity, 'ok');
  const pairs = membersOf(3).map(({ name, peerUrls }) => `${name}=${peerUrls[0]}`);
  assert.equal(judge(1, configure({ 'initial-cluster': pairs.join() })), undefined);
});

test('a clear-text port is a remark only next to a port that needs a certificate', () => {
  const listenAt = (urls: string, authority = '/ca.pem') =>
    judge(3, configure({ 'listen-client-urls': urls, 'trusted-ca-file': authority }));
  const [secure, local] = ['https://10.0.0.1:2379', 'http://127.0.0.1:2379'];
  const remark = listenAt(`${secure},${local}`);
  assert.deepEqual([remark?.code, remark?.severity], ['clear-text-client-url', 'ok']);
  assert.match(remark?.why ?? '', /this host/u);
  assert.match(listenAt(`${secure},http://0.0.0.0:4001`)?.why ?? '', /anybody/u);
  assert.equal(listenAt(secure) ?? listenAt(local) ?? listenAt(`${secure},${local}`, ''), undefined);
});

test('the JSON gateway is off by its setting, or by the default of a configuration file in etcd 3.4', () => {
  for (const [version, form, value, severity] of [
    ['3.6.5', 'flag', 'false', 'ok'],
    ['3.4.23', 'key', undefined, 'ok'],
    ['3.4.23', 'key', 'yes', undefined],
    ['3.4.23', 'flag', undefined, undefined],
    ['3.5.0', 'key', undefined, undefined],
  ] as const) {
    const host = hostOf({
      settings: new Map(value && [['enable-grpc-gateway', value]]),
      settingPlace: { form, exceptions: [], isLaunched: true },
    });
    const findings = judgeCluster(clusterOf([withStatus(1, { version })], { host }));
    assert.equal(
      findings.find(({ code }) => code === 'json-gateway-off')?.severity,
      severity,
      `${version} ${form}`,
    );
  }
});
