import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HostEtcd } from '../../../../source/etcd/distributions/installation.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { MissedListener } from '../../../../source/triage/evidence/host/evidence.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { allDown, healthy, healthyAlone, withEtcd, withHost } from '../../../support/repair/diagnoses.js';
import { memberOf, observed, silentMember } from '../../../support/triage/cluster-evidence.js';

const endpoint = 'http://10.9.0.1:2379';
const configured = { urls: ['http://localhost:2379'], source: '--listen-client-urls', hasAddress: false };
const missed: MissedListener = {
  endpoint,
  address: { host: '10.9.0.1', port: 2379 },
  sockets: [{ host: '127.0.0.1', port: 2379 }],
  configured,
};
const unit = { installation: { kind: 'service', unit: 'etcd' }, name: undefined, peerUrls: [] } as const;

function advise(change: Partial<MissedListener> | undefined, etcd: Partial<HostEtcd> = {}): string {
  const members = [
    { ...silentMember(1), id: undefined, name: '', peerUrls: [], clientUrls: [endpoint], endpoint },
  ];
  const missedListener = observed(change && { ...missed, ...change });
  const evidence = withHost(withEtcd({ ...allDown, members }, { ...unit, ...etcd }), {
    isSource: false,
    missedListener,
  });
  const finding = judgeCluster(evidence).find(({ code }) => code === 'no-member-responds');
  return nextText(finding ?? assert.fail(), noCommandFlags);
}

test('the advice keeps the old listeners, and sets the advertised URL that etcd then requires', () => {
  const advice = advise({});
  assert.ok(
    advice.includes(
      `--listen-client-urls=http://localhost:2379,${endpoint} and --advertise-client-urls=${endpoint}`,
    ),
    advice,
  );
  assert.match(advice, /Without TLS.*daemon-reload.*restart --no-block etcd$/u);
  const settings = new Map([['advertise-client-urls', 'https://10.0.0.1:2379']]);
  const withTls = advise({ configured: { ...configured, urls: ['https://10.0.0.1:2379'] } }, { settings });
  assert.match(withTls, /,https:\/\/10\.9\.0\.1:2379\. .*SANs/u);
  assert.doesNotMatch(withTls, /advertise/u);
});

test('no setting is advised after an edit, for a loopback address, or under a distribution', () => {
  const edited = advise({ configured: { ...configured, hasAddress: true } });
  assert.match(edited, /restart --no-block etcd$/u);
  assert.doesNotMatch(edited, /listen-client-urls/u);
  for (const advice of [
    advise({ address: { host: '127.0.1.1', port: 2379 } }),
    advise({}, { installation: { kind: 'k0s' } }),
  ]) {
    assert.match(advice, /^[^;]*: etcdscope triage --endpoints=http:\/\/127\.0\.0\.1:2379$/u);
  }
});

test('another host is told to run triage with the refused address on the host of that address', () => {
  assert.ok(advise(undefined).includes(`triage --endpoints=${endpoint}`));
});

test('a dead endpoint among working endpoints gets the same explanation', () => {
  const evidence = withHost(
    { ...healthy, deadEndpoints: [{ endpoint, message: 'refused' }] },
    { missedListener: observed(missed) },
  );
  const finding = judgeCluster(evidence).find(({ code }) => code === 'dead-endpoint');
  assert.equal(finding?.severity, 'warning');
  assert.match(finding.title, /only on 127\.0\.0\.1:2379/u);
});

test("etcd's default listener is a remark, and a chosen listener is not", () => {
  const members = [{ ...memberOf(1), clientUrls: ['http://localhost:2379'] }];
  const judge = (settings: ReadonlyMap<string, string>) =>
    judgeCluster(withEtcd({ ...healthyAlone, members }, { settings })).find(
      ({ rule }) => rule === 'member-count',
    );
  const remark = judge(new Map());
  assert.deepEqual([remark?.severity, remark?.why !== ''], ['ok', true]);
  assert.equal(judge(new Map([['listen-client-urls', 'http://127.0.0.1:12379']]))?.why, '');
});
