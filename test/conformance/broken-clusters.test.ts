import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type EtcdVersion, haveEtcd } from '../support/etcd/etcd-binaries.js';
import { makeDirectory, start, typeAdvice } from '../support/triage/advice.js';
import { adviseOnHosts } from '../support/triage/advice-on-hosts.js';
import { replaceCorruptMember } from '../support/triage/corrupt-member.js';
import { findCutOffMember } from '../support/triage/cut-off-member.js';
import { lookThroughProxy, lookThroughTunnel } from '../support/triage/detours.js';
import { joinMember } from '../support/triage/join-member.js';
import { disarmRemovedMember, loseThreeOfFive, removeReplacedMember } from '../support/triage/repairs.js';
import { waitBeforeDefragmenting } from '../support/triage/slow-member.js';
import { downgradeOneByOne, upgradeOneByOne } from '../support/triage/version-changes.js';

/** States of real clusters in which wrong advice costs data or the quorum. */

function testWith(
  versions: readonly EtcdVersion[],
  name: string,
  run: (t: TestContext, version: EtcdVersion) => Promise<void>,
): void {
  const [version = '3.6'] = versions;
  test(`etcd ${versions.join(' and ')}: ${name}`, async (t) => {
    if (versions.every((each) => haveEtcd(t, each))) {
      await run(t, version);
    }
  });
}

testWith(['3.7'], 'a member with an altered value is replaced as triage says', (t, version) =>
  replaceCorruptMember(t, version, false),
);

testWith(['3.4'], 'of a full cluster with an altered value, the difference is solved first', (t, version) =>
  replaceCorruptMember(t, version, true),
);

testWith(['3.6'], 'a removed member leaves its alarm, which is disarmed', disarmRemovedMember);

testWith(['3.7'], 'a member that was replaced already is only removed', removeReplacedMember);

testWith(['3.6'], 'three members that are down are one finding', loseThreeOfFive);

testWith(['3.4'], 'a member that its peers cannot reach does not count for the quorum', findCutOffMember);

testWith(['3.6'], 'members out of reach behind a tunnel are not taken for lost', lookThroughTunnel);

testWith(['3.6'], 'a gRPC proxy is not taken for a member', lookThroughProxy);

testWith(['3.6', '3.7'], 'an upgrade is named as one until it is finished', upgradeOneByOne);

testWith(['3.7', '3.6'], 'a downgrade is cancelled and finished as triage says', downgradeOneByOne);

testWith(['3.4'], 'defragmentation waits for a member that is behind', waitBeforeDefragmenting);

testWith(['3.6'], 'on each kind of host, triage names the commands that exist there', adviseOnHosts);

testWith(['3.6'], 'a learner does not keep the others from being defragmented', async (t, version) => {
  const etcd = await start(t, version, 1);
  const learner = await joinMember(t, etcd, 'm2', '--learner');
  const directory = await makeDirectory(t);
  const defragment = () =>
    typeAdvice(`etcdscope defrag --yes --endpoints=${etcd.endpoints.join()}`, version, directory);
  assert.match(await defragment(), /done/u);
  await learner.process.end('SIGKILL');
  assert.match(await defragment(), /done/u);
});
