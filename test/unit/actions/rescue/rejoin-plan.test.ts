import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRescuedClusterId } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { planRejoin, type RejoinFacts } from '../../../../source/actions/rescue/rejoin-plan.js';
import { renderPlain } from '../../../../source/messages/render.js';
import {
  clusterOf,
  hostOf,
  memberOf,
  membersOf,
  silentMember,
} from '../../../support/triage/cluster-evidence.js';
import { assertRefusals } from '../plans/assert-refusals.js';
import { dataStep, localMemberOf, planFacts, situationOf } from './example-situations.js';

const relation = { otherCluster: undefined, divergence: undefined, isUnproven: false, hasKnownMember: true };

/** The cluster of m1 and m2 has removed m3, which still has older data. */
const facts: RejoinFacts = {
  ...planFacts,
  evidence: clusterOf(membersOf(2)),
  clusterData: { revision: 600, keys: 100 },
  ownData: { revision: 500, keys: 100 },
  damage: undefined,
  relation,
  allowsIntactData: false,
  allowsOtherCluster: false,
  acceptsLoss: false,
};

const plan = (change: Partial<RejoinFacts>) => planRejoin({ ...facts, ...change }, dataStep);
const check = (change: Partial<RejoinFacts>) => plan(change).checks;

test('a listed member with intact data is not rejoined, unless the operator insists', () => {
  const evidence = clusterOf([...membersOf(2), silentMember(3)]);
  assertRefusals(check({ evidence }), /m3 .* needs no rejoin/u);
  assert.ok(plan({ evidence }).steps.every(({ kind }) => kind !== 'remove-member'));
  assertRefusals(check({ evidence, damage: 'the WAL is cut' }));
  assertRefusals(check({ evidence, allowsIntactData: true }));
  assertRefusals(check({ evidence, acceptsLoss: true }));
});

test('the undo names the learner by its peer URL, because it has no id yet', () => {
  const [peerUrl] = facts.situation.member.peerUrls;
  assert.ok(renderPlain(plan({}).undo).endsWith(`etcdscope member remove ${peerUrl}`));
});

test('data that was not read is not called intact', () => {
  const inUse = (port: 'open' | 'closed') => ({
    evidence: clusterOf([...membersOf(2), silentMember(3)]),
    ownData: undefined,
    situation: { ...facts.situation, isInUse: true, own: { ...facts.situation.own, port } },
  });
  assertRefusals(check(inUse('closed')), /is started again and again: stop it first/u);
  assertRefusals(check({ ...inUse('closed'), isDryRun: true }));
  // The dry run guards the printed stop, and a member with an open peer port may be voting.
  assertRefusals(check({ ...inUse('open'), isDryRun: true }), /runs, so its data was not checked/u);
});

test('no flag rejoins a member that responds in the cluster', () => {
  const evidence = clusterOf(membersOf(3));
  assertRefusals(check({ evidence, allowsIntactData: true, acceptsLoss: true }), /needs no rejoin/u);
});

test('a rejoin is refused while another voter is down, because etcd would not add the member', () => {
  assertRefusals(check({ evidence: clusterOf([...membersOf(2), memberOf(4)]) }));
  const refusals = check({ evidence: clusterOf([...membersOf(2), silentMember(4)]) });
  assertRefusals(refusals, /adds no member while m4 is down/u);
});

test('a rejoin is refused while etcd uses the data', () => {
  assertRefusals(check({ situation: situationOf({ isInUse: true }) }), /m3 runs on this host/u);
});

test('a member with force-new-cluster is not rejoined', () => {
  const withSetting = (forceNewClusterIn?: readonly string[]) => {
    const { etcd } = hostOf(forceNewClusterIn && { forceNewClusterIn });
    return check({ situation: situationOf({ member: localMemberOf({ etcd }) }) });
  };
  assertRefusals(withSetting(['/etc/default/etcd']), /force-new-cluster/u);
  assertRefusals(withSetting());
});

test('data that the cluster may lack is given up only with --accept-loss', () => {
  const rescuedAt = (revision: number) =>
    clusterOf(membersOf(2), { clusterId: createRescuedClusterId(revision, 7) });
  const cases: readonly (readonly [RegExp, Partial<RejoinFacts>, Partial<RejoinFacts>])[] = [
    [/revision 601.* more than the cluster/u, { ownData: { revision: 601 } }, { ownData: { revision: 600 } }],
    [
      /201 keys.* more than the cluster/u,
      { ownData: { revision: 500, keys: 201 } },
      { ownData: { revision: 500, keys: 200 } },
    ],
    [/up to revision 499, .* up to 500/u, { evidence: rescuedAt(499) }, { evidence: rescuedAt(500) }],
    [/cluster lacks \(they differ\)/u, { relation: { ...relation, divergence: 'they differ' } }, {}],
    [/none of this member's sampled writes/u, { relation: { ...relation, isUnproven: true } }, {}],
  ];
  for (const [loss, refused, passed] of cases) {
    assertRefusals(check(refused), new RegExp(`${loss.source}.*--accept-loss`, 'u'));
    assertRefusals(check({ ...refused, acceptsLoss: true }));
    assertRefusals(check(passed));
  }
});

test('a member joins another cluster with --allow-other-cluster, and one on its own peers also with --accept-loss', () => {
  const onPeers = { ...relation, otherCluster: 'is of another cluster' };
  const elsewhere = { ...onPeers, hasKnownMember: false };
  const refusal = /m3 is of another cluster.*--allow-other-cluster/u;
  assertRefusals(check({ relation: onPeers }), refusal);
  assertRefusals(check({ relation: onPeers, acceptsLoss: true }));
  assertRefusals(check({ relation: elsewhere, acceptsLoss: true }), refusal);
  assertRefusals(check({ relation: elsewhere, allowsOtherCluster: true }));
});
