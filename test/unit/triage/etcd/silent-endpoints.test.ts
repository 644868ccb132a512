/** A port forward that has ended must not lead to steps for the etcd of the host where it was opened. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { toEndpointMember } from '../../../../source/triage/collect/cluster/member-list.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { printGuide } from '../../../support/printed-plans.js';
import { clusterOf, hostOf, notRead, silentMember } from '../../../support/triage/cluster-evidence.js';
import type { MemberHost } from '../../../support/triage/local.js';

const master = {
  ...hostOf({ clientUrls: ['https://127.0.0.1:2379', 'https://10.0.0.241:2379'] }),
  isSource: false,
};

function advise(endpoint: string, host: MemberHost | undefined) {
  const failure = notRead('refused', 'unreachable');
  const member = { ...silentMember(1), ...toEndpointMember(endpoint), endpoint };
  const evidence = clusterOf([member], {
    clusterId: undefined,
    knownFrom: [],
    membership: failure,
    quorumRead: failure,
    ...(host && { host }),
  });
  const finding = judgeCluster(evidence).find(({ code }) => code === 'no-member-responds');
  assert.ok(finding);
  return {
    triage: nextText(finding, noCommandFlags),
    recover: recoveryLines(printGuide(evidence, noCommandFlags)).join('\n'),
  };
}

const forHosts = /rescue|rejoin|repair|systemctl|crictl/u;

test('on a master, a dead local port gets no step for a host', () => {
  for (const text of Object.values(advise('http://127.0.0.1:12379', master))) {
    assert.match(text, /nothing responds at http:\/\/127.0.0.1:12379.*port forward/isu);
    assert.doesNotMatch(text, forHosts);
  }
});

test('on a master, a dead address of another host gets no rescue', () => {
  assert.doesNotMatch(advise('https://10.96.0.7:2379', master).recover, forHosts);
});

test('without a known member, the steps for hosts follow the advice to open the forward again', () => {
  const { triage, recover } = advise('http://127.0.0.1:12379', undefined);
  assert.match(triage, /port forward.*systemctl status/su);
  assert.match(recover, /port forward.*node’s own etcd.*rescue BACKUP/su);
});

test('the default port may be a forward too, so the rescue gets its warning', () => {
  const { triage, recover } = advise('http://127.0.0.1:2379', undefined);
  assert.doesNotMatch(triage, /port forward|rescue|rejoin/u);
  assert.match(recover, /port forward.*node’s own etcd.*rescue BACKUP/su);
});

test("an endpoint that may be this host's member, or a plain remote host, is no tunnel", () => {
  for (const [endpoint, host] of [
    ['https://127.0.0.1:2379', master],
    ['https://localhost:2379', master],
    ['https://10.0.0.241:2379', master],
    ['https://10.0.0.242:2379', undefined],
  ] as const) {
    const { triage, recover } = advise(endpoint, host);
    assert.doesNotMatch(triage + recover, /port forward/u, endpoint);
    assert.match(recover, /rescue/u, endpoint);
  }
});
