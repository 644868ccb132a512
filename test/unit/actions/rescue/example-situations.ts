import type { ClusterMember } from '../../../../node-core/formats/membership/member-json.js';
import type { DataStep } from '../../../../source/actions/plans/plan.js';
import type { LocalMember } from '../../../../source/actions/rescue/local-member.js';
import type { PlanFacts } from '../../../../source/actions/rescue/plan-facts.js';
import type { ProbedMember } from '../../../../source/actions/rescue/probe-members.js';
import type { RescuePorts, Situation } from '../../../../source/actions/rescue/situation.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { clusterId, memberId, memberOf } from '../../../support/triage/cluster-evidence.js';

function storedMemberOf(ordinal: number): ClusterMember {
  const { name, peerUrls, clientUrls } = memberOf(ordinal);
  return { id: memberId(ordinal), name, peerUrls, clientUrls, isLearner: false };
}

export const stored = {
  clusterId,
  memberId: memberId(3),
  members: [1, 2, 3].map(storedMemberOf),
  revision: 500,
};

/** m3 of a cluster of three. Its data belongs to the user that runs the test. */
export const localMemberOf = (change: Partial<LocalMember> = {}): LocalMember => ({
  name: 'm3',
  peerUrls: memberOf(3).peerUrls,
  directories: { data: '/var/lib/etcd', wal: undefined },
  ownership: { uid: process.getuid?.() ?? 0, gid: 0, user: 'etcd', directoryMode: 0o700, fileMode: 0o600 },
  etcd: undefined,
  stored,
  damage: undefined,
  ...change,
});

export const probedMemberOf = (ordinal: number, change: Partial<ProbedMember> = {}): ProbedMember => ({
  label: `m${ordinal}`,
  member: storedMemberOf(ordinal),
  port: 'closed',
  hasLeader: false,
  ...change,
});

/** All three members are stopped. */
export const situationOf = (change: Partial<Situation> = {}): Situation => ({
  member: localMemberOf(),
  own: probedMemberOf(3),
  others: [probedMemberOf(1), probedMemberOf(2)],
  isInUse: false,
  ...change,
});

export const planFacts: PlanFacts = {
  situation: situationOf(),
  keptName: 'before',
  diskChecks: [],
  isDryRun: false,
  again: [],
};

export const dataStep: DataStep = {
  kind: 'replace-data',
  signature: '',
  effects: [{ kind: 'changes-host' }],
  details: {},
  perform: () => Promise.reject(new Error('the step must not run')),
};

/** The ports of a host whose files are below `root`, and whose client knows no member. */
export function createPorts(root: string): RescuePorts {
  const client = new FakeClient({ ...demoCluster, members: [] });
  client.down(0);
  return {
    client,
    readHost: undefined,
    environment: { ETCDSCOPE_ROOT: root, HOME: root, XDG_STATE_HOME: `${root}/state` },
    signal: new AbortController().signal,
    onProgress: () => undefined,
    nowMs: () => 0,
  };
}
