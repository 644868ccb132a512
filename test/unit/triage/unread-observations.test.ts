/** Silence is no evidence: an observation that was not read proves no link, and raises no alarm. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import type { LinkId } from '../../../source/triage/result/links.js';
import { isProblem } from '../../../source/triage/result/severity.js';
import { buildEtcdChain, judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';
import {
  clusterOf,
  hostOf,
  memberId,
  notRead,
  observed,
  probedAtMs,
  withMetrics,
} from '../../support/triage/cluster-evidence.js';
import {
  type EvidenceChange,
  type FlatEvidence,
  flatten,
  hostIn,
  type MemberHost,
  withLocal,
} from '../../support/triage/local.js';
import { rowOf } from '../../support/triage/peer-table.js';
import { aloneAndDown } from '../../support/triage/start-causes.js';

function buildHealthyMaster(size: number): ClusterEvidence {
  const ordinals = Array.from({ length: size }, (_, index) => index + 1);
  const members = ordinals.map((ordinal) => withMetrics(ordinal, size === 1 ? { roundTrips: {} } : {}));
  const disk = {
    directory: '/var/lib/etcd',
    holds: 'both',
    device: 1,
    freeBytes: 9e10,
    reservedBytes: 0,
    inodes: undefined,
  } as const;
  const log = { failedRuns: [], restarts: undefined, slowRequests: undefined };
  return clusterOf(members, {
    hostFiles: observed('read' as const),
    host: {
      ...hostOf(),
      disks: observed([disk]),
      absentMounts: observed([]),
      newerData: observed([]),
      leftOver: observed(undefined),
      repair: observed(undefined),
      clock: observed({ nowMs: probedAtMs, writes: [] }),
    },
    hostLog: { ...observed(log), readAtMs: probedAtMs },
    hostChecks: {
      services: observed({ running: ['etcd.service'], causes: [] }),
      setup: { causes: [], unchecked: [] },
      peers: size === 1 ? undefined : { rows: members.slice(1).map((member) => rowOf(member)) },
    },
    memberReads: ordinals.map((ordinal) => ({ id: memberId(ordinal), result: observed({}) })),
    split: { rivals: [], readAtMs: probedAtMs },
  });
}

type Change = (evidence: FlatEvidence, reason: string) => EvidenceChange;

const inHost =
  (field: keyof MemberHost): Change =>
  ({ host }, reason) => ({ host: host && { ...host, [field]: notRead(reason) } });

const inChecks =
  (change: (reason: string) => object): Change =>
  ({ hostChecks }, reason) => ({ hostChecks: hostChecks && { ...hostChecks, ...change(reason) } });

/** A request to a member that times out is a fault of that member. So these requests were not sent. */
const notSent = (reason: string) => notRead(reason, 'not-asked');

const unread = {
  files: (_, reason) => ({
    hostFiles: notRead(reason),
    host: undefined,
    hostChecks: undefined,
    hostLog: undefined,
  }),
  services: inChecks((reason) => ({ services: notRead(reason) })),
  disks: inHost('disks'),
  mounts: inHost('absentMounts'),
  clock: inHost('clock'),
  journal: inHost('repair'),
  newerData: inHost('newerData'),
  leftOver: inHost('leftOver'),
  log: (_, reason) => ({ hostLog: { ...notRead(reason), readAtMs: probedAtMs } }),
  setup: inChecks((reason) => ({ setup: { causes: [], unchecked: [reason] } })),
  paths: inChecks(() => ({ peers: undefined })),
  metrics: ({ members }, reason) => ({
    members: members.map((each) => ({ ...each, metrics: notRead(reason) })),
  }),
  memberList: (_, reason) => ({ membership: notSent(reason), knownFrom: [] }),
  split: (_, reason) => ({ split: { rivals: [], unfinished: reason, readAtMs: probedAtMs } }),
  quorumRead: (_, reason) => ({ quorumRead: notSent(reason) }),
  memberRead: ({ memberReads = [] }, reason) => ({
    memberReads: memberReads.map((each, index) =>
      index === memberReads.length - 1 ? { ...each, result: notSent(reason) } : each,
    ),
  }),
} satisfies Record<string, Change>;

type Name = keyof typeof unread;
const names = Object.keys(unread) as Name[];

/** From docs/reference/findings.md#the-chain. A link needs one observation of each inner list. */
const needs: Partial<Record<LinkId, readonly (readonly Name[])[]>> = {
  host: [['files'], ['services'], ['disks'], ['mounts'], ['log'], ['clock'], ['journal']],
  member: [['files'], ['setup']],
  peers: [['memberList'], ['paths', 'metrics'], ['files', 'metrics']],
  membership: [['files'], ['memberList'], ['split'], ['log']],
  consensus: [['quorumRead'], ['memberRead']],
};

function judgeWithout(size: number, missing: readonly Name[]) {
  let evidence = buildHealthyMaster(size);
  for (const name of missing) {
    evidence = withLocal({ ...evidence, ...unread[name](flatten(evidence), `${name} was late`) });
  }
  const findings = judgeCluster(evidence);
  const problems = findings.filter(({ severity }) => isProblem(severity)).map(({ code }) => code);
  return { problems, chain: buildEtcdChain(evidence, findings) };
}

function checkWithout(size: number, missing: readonly Name[], context = ''): void {
  const { problems, chain } = judgeWithout(size, missing);
  const wronglyProven = chain
    .filter(({ state }) => state === 'proven')
    .filter(({ id }) => needs[id]?.some((choices) => choices.every((name) => missing.includes(name))))
    .map(({ id }) => id);
  assert.deepEqual(
    [wronglyProven, problems],
    [[], []],
    `${context}without ${missing}: proven ${wronglyProven}; problems ${problems}`,
  );
}

for (const size of [1, 3]) {
  test(`complete evidence proves every link: ${size} of ${size} members`, () => {
    const { problems, chain } = judgeWithout(size, []);
    assert.deepEqual(
      [chain.map(({ state }) => state), problems],
      [['proven', 'proven', size === 1 ? 'not-applicable' : 'proven', 'proven', 'proven'], []],
    );
  });

  test(`one unread observation proves no link that needs it: ${size} of ${size} members`, () => {
    for (const name of names) {
      checkWithout(size, [name]);
    }
  });

  test(`random sets of unread observations prove no link that needs them: ${size} of ${size} members`, () => {
    const seed = testSeed();
    const random = seededRandom(seed);
    for (let round = 0; round < 200; round += 1) {
      const percent = random.pick([15, 40, 70]);
      checkWithout(
        size,
        names.filter(() => random.chance(percent)),
        `TEST_SEED=${seed}: `,
      );
    }
  });
}

test('an unchecked link gives the reason of its observation', () => {
  for (const id of ['host', 'member', 'membership'] as const) {
    for (const name of needs[id]?.flat() ?? []) {
      const link = judgeWithout(3, [name]).chain.find((each) => each.id === id);
      assert.ok(link?.detail.includes(`${name} was late`), `${id} without ${name}: ${link?.detail}`);
    }
  }
});

test('an inactive unit is a known state, but proves nothing about an etcd that runs without it', () => {
  const services = observed({ running: [], inactiveUnit: 'etcd.service', causes: [] });
  const running = withLocal({ ...buildHealthyMaster(1), hostChecks: { services } });
  const host = { ...hostOf(), ...hostIn(running), ...hostIn(aloneAndDown) };
  const stopped = withLocal({ ...running, members: aloneAndDown.members, host });
  const states = [stopped, running].map((each) => buildEtcdChain(each, judgeCluster(each))[0]?.state);
  assert.deepEqual(states, ['proven', 'unchecked']);
});
