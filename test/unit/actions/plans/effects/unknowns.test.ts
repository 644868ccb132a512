import assert from 'node:assert/strict';
import type { PlanStep } from '../../../../../source/actions/plans/plan.js';
import { renderPlain } from '../../../../../source/messages/render.js';
import type {
  ClusterEvidence,
  MemberEvidence,
} from '../../../../../source/triage/evidence/cluster/evidence.js';
import {
  clusterOf,
  memberOf,
  notRead,
  silentMember,
  withStatus,
} from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';
import { assertRefusals } from '../assert-refusals.js';
import { checkAsPlan, connectedMember, planMember, stepWith, writeOf } from './example-plans.js';

/** The ways in which a probe sees a healthy member. */
const listViews = (ordinal: number): readonly MemberEvidence[] => [
  memberOf(ordinal),
  withStatus(ordinal, { quota: { kind: 'not-reported' }, dbSizeInUse: undefined }),
  connectedMember(ordinal, 'not-asked'),
  connectedMember(ordinal, 'out-of-reach'),
  ...(['not-asked', 'out-of-reach', 'not-permitted', 'timeout'] as const).map((reason) =>
    silentMember(ordinal, reason),
  ),
];

const clusters: readonly ClusterEvidence[] = listViews(1)
  .flatMap((m1) => listViews(2).flatMap((m2) => listViews(3).map((m3) => [m1, m2, m3])))
  .flatMap((members) => [
    clusterOf(members),
    clusterOf(members, { membership: notRead('no list') }),
    clusterOf(members, { quorumRead: notRead('denied', 'not-permitted') }),
  ]);

const write = stepWith(writeOf({ storedBytes: 1e6 }));

const steps: readonly PlanStep[] = [
  write,
  stepWith({ kind: 'involves-all-members' }),
  { kind: 'defragment', member: planMember(2), pauseMs: 1 },
  { kind: 'move-leader', from: planMember(1), to: planMember(2) },
  { kind: 'disarm', alarm: 'NOSPACE', member: undefined },
  { kind: 'disarm', alarm: 'CORRUPT', member: undefined },
  { kind: 'remove-member', member: planMember(2) },
  { kind: 'update-member', member: planMember(2), peerUrls: [] },
  { kind: 'promote-member', member: planMember(2) },
  { kind: 'add-member', member: { name: 'm4', peerUrls: memberOf(4).peerUrls } },
];

const responds = ({ status }: MemberEvidence): boolean => status.known;
const runs = (member: MemberEvidence): boolean => responds(member) || member.contact !== undefined;
const hasQuota = ({ status }: MemberEvidence): boolean =>
  status.known && status.value.quota.kind === 'reported';

/** Each sentence that may pass, with the observations that prove it. m1 leads. A new sentence needs a row. */
const proofs: readonly (readonly [RegExp, (evidence: ClusterEvidence, name: string) => boolean])[] = [
  [/^a leader$|^no \w+ alarm$/u, ({ members }) => members.some(responds)],
  [/^linearizable reads work$/u, ({ quorumRead }) => quorumRead.known],
  [
    /^all voting members respond$|^no lag$/u,
    ({ membership, members }) => membership.known && members.every(responds),
  ],
  [
    /^the other members keep the quorum$|removing m2 leaves 2 of 2|^2 of 3 voters respond without m2/u,
    ({ membership, members }) =>
      membership.known && members.every((each) => each.name === 'm2' || runs(each)),
  ],
  [/^m2 has the whole log$/u, ({ members }) => members.slice(0, 2).every(responds)],
  [/^no other member is being added$|^m2 votes already$/u, ({ membership }) => membership.known],
  [
    /^m\d (?:uses|will use) .* of its quota$/u,
    ({ members }, name) => members.some((each) => each.name === name && hasQuota(each)),
  ],
];

test('no check passes for an observation that was not made', async () => {
  const used = new Set<RegExp>();
  for (const evidence of clusters) {
    for (const step of steps) {
      const checks = await checkAsPlan(step, { evidence });
      for (const text of checks.flatMap((each) => (each.result === 'passed' ? renderPlain(each.text) : []))) {
        const [pattern, isProven] = proofs.find(([each]) => each.test(text)) ?? assert.fail(text);
        assert.ok(isProven(evidence, text.slice(0, 2)), `${step.kind}: ${text}`);
        used.add(pattern);
      }
    }
  }
  assert.equal(used.size, proofs.length);
});

test('a write needs only one status and a linearizable read', async () => {
  for (const evidence of clusters.filter(
    ({ members, quorumRead }) => quorumRead.known && members.some(responds),
  )) {
    assertRefusals(await checkAsPlan(write, { evidence }));
  }
});
