import type { MemberEvidence } from '../../../../../source/triage/evidence/cluster/evidence.js';
import type { PeerResponse } from '../../../../../source/triage/evidence/peers/evidence.js';
import type { ReadHost } from '../../../../../source/triage/probe.js';
import {
  clusterOf,
  hostOf,
  memberOf,
  membersOf,
  silentMember,
} from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';
import { assertObjections } from './assert-checks.js';
import { checkAsStep, learnerOf, planMember } from './example-plans.js';

const update = (url: string) => ({ kind: 'update-member', member: planMember(2), peerUrls: [url] }) as const;
const [refused, plain] = [{ kind: 'refused' }, { kind: 'other-scheme', served: 'http' }] as const;

/** Updates m2. `answers` has the peer ports that do not answer as a member, by the number of their member. */
function check(members: readonly MemberEvidence[], responses: Readonly<Record<number, PeerResponse>>) {
  const askPeerUrls = async ([url]: readonly string[]) => [
    responses[members.findIndex(({ peerUrls }) => peerUrls[0] === url) + 1] ?? {
      kind: 'member',
      members: [],
    },
  ];
  const readHost = (async () => ({ askPeerUrls })) as unknown as ReadHost;
  return checkAsStep(update('https://192.0.2.2:2380'), { evidence: clusterOf(members), readHost });
}

test('a member is not updated while another running voter does not listen at its peer URL', async () => {
  const three = membersOf(3);
  assertObjections(await check(three, {}));
  assertObjections(await check(three, { 3: { kind: 'untested' } }));
  assertObjections(await check(three, { 3: refused }), [
    'failed',
    /m3 runs, but does not answer.*restart m3/u,
  ]);
  assertObjections(await check(three, { 1: plain }), ['failed', /m1 .*https.*serves http/u]);
});

test('a voter that is down prevents no update, unless its peer port shows that it runs', async () => {
  const five = [...membersOf(4), silentMember(5)];
  assertObjections(await check(five, { 5: refused }));
  assertObjections(await check(five, { 5: plain }), ['failed', /m5 .*serves http/u]);
});

test('a peer URL that does not work can always be corrected', async () => {
  assertObjections(await check(membersOf(3), { 2: plain, 3: plain }), ['caution', /not checked/u]);
  assertObjections(await check([memberOf(1), silentMember(2), memberOf(3)], { 2: refused, 3: plain }));
  assertObjections(await check([memberOf(1), learnerOf(2)], { 1: plain }));
});

test('an https peer URL names the members that may lack a CA', async () => {
  const members = membersOf(3).map((each) => ({
    ...each,
    peerUrls: each.peerUrls.map((url) => url.replace('https', 'http')),
  }));
  const checkOn = (url: string, settings?: Readonly<Record<string, string>>) => {
    const host =
      settings &&
      hostOf({ peerUrls: members[0]?.peerUrls ?? [], settings: new Map(Object.entries(settings)) });
    return checkAsStep(update(url), { evidence: clusterOf(members, { host }) });
  };
  const secure = 'https://192.0.2.2:2380';
  assertObjections(await checkOn('http://192.0.2.2:2380'));
  assertObjections(await checkOn(secure), ['caution', /^m1 and m3 .*CA\. First .*--peer-trusted-ca-file/u]);
  assertObjections(await checkOn(secure, {}), ['caution', /^m1 and m3 .*This host has no such CA/u]);
  assertObjections(await checkOn(secure, { 'peer-trusted-ca-file': '/ca.crt' }), ['caution', /^m3 /u]);
  assertObjections(await checkOn(secure, { 'peer-auto-tls': 'true' }), ['caution', /^m3 /u]);
});
