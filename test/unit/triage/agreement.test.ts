/** Triage, `recover` and `repair` must lead the same way from the same evidence. */

import assert from 'node:assert/strict';
import { recoveryLines } from '../../../source/actions/recovery/render-guide.js';
import { findMemberRemedy } from '../../../source/actions/repair/remedies/member.js';
import { findNewClusterRemedy } from '../../../source/actions/repair/remedies/new-cluster.js';
import { findServiceRemedy } from '../../../source/actions/repair/remedies/services.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { printGuide } from '../../support/printed-plans.js';
import {
  allDown,
  causeOf,
  diagnosisOf,
  quorumLost,
  withData,
  withEtcd,
  withHiddenVoter,
  withHost,
  withOtherCluster,
} from '../../support/repair/diagnoses.js';
import { silentMember, withStatus } from '../../support/triage/cluster-evidence.js';
import { diagnoseEvidence, printLines } from '../../support/triage/diagnosis.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
} from '../../support/triage/start-causes.js';
import { test } from '../../support/untimed-test.js';

type Variation = (evidence: ClusterEvidence) => ClusterEvidence;

const clusters: Record<string, ClusterEvidence> = {
  'others have a quorum': downWithQuorum,
  'only member': aloneAndDown,
  'all down': allDown,
  'only this member responds': quorumLost,
  'this member names a leader': {
    ...quorumLost,
    members: [withStatus(1, {}), silentMember(2), silentMember(3)],
  },
  'another member names a leader': {
    ...allDown,
    members: [silentMember(1), withStatus(2, {}), silentMember(3)],
  },
};
const members: Record<string, Variation> = {
  unexamined: (each) => each,
  stopped: (each) => withStartCause(each),
  damaged: (each) => withStartCause(each, staleDatabase),
  frozen: (each) => withStartCause(each, causeOf('process-frozen')),
  pending: (each) => withStartCause(each, causeOf('start-pending')),
  empty: (each) => withStartCause(withData(each, undefined)),
};
const hosts: Record<string, Variation> = {
  plain: (each) => each,
  firewall: withHiddenVoter,
  'second cluster': withOtherCluster,
  'hung disk': (each) => withHost(each, { hungDisk: causeOf('disk-hung') }),
  forced: (each) => withEtcd(each, { forceNewClusterIn: ['/etc/default/etcd'] }),
};

async function observe(name: string, evidence: ClusterEvidence) {
  const diagnosis = diagnoseEvidence(evidence);
  const context = diagnosisOf(evidence, { findings: diagnosis.findings });
  const finders = [findServiceRemedy, findMemberRemedy, findNewClusterRemedy];
  const results = await Promise.all(finders.map(async (find) => find(diagnosis.headline, context)));
  const result = results.find((each) => each !== undefined);
  const toText = (lines: readonly string[]) => lines.join(' ').replaceAll(/\s+/gu, ' ');
  return {
    name,
    remedy: result !== undefined && 'title' in result ? result.title : '',
    choices: result !== undefined && 'options' in result ? JSON.stringify(result.options) : '',
    triage: toText(printLines(diagnosis, { isAll: true })),
    recover: toText(recoveryLines(printGuide(evidence, noCommandFlags))),
  };
}

const states = await Promise.all(
  Object.entries(clusters).flatMap(([cluster, evidence]) =>
    Object.entries(members).flatMap(([member, varyMember]) =>
      Object.entries(hosts).map(([host, varyHost]) =>
        observe(`${cluster}, ${member}, ${host}`, varyHost(varyMember(evidence))),
      ),
    ),
  ),
);

function assertEach(isChosen: (state: (typeof states)[number]) => boolean, holds: typeof isChosen) {
  const chosen = states.filter(isChosen);
  assert.ok(chosen.length > 0);
  assert.deepEqual(
    chosen.filter((state) => !holds(state)).map(({ name }) => name),
    [],
  );
}

test('repair offers no new cluster while recover says to wait', () => {
  assertEach(
    ({ choices }) => /--new-cluster|--from/u.test(choices),
    ({ recover }) => !recover.includes('Do not recover anything yet'),
  );
});

test('a member that repair joins is joined by the steps of triage and recover too', () => {
  assertEach(
    ({ remedy }) => remedy.startsWith('Join'),
    ({ triage, recover }) => triage.includes('etcdscope rejoin') && recover.includes('etcdscope rejoin'),
  );
});

test('repair starts no member whose start triage or recover forbids', () => {
  assertEach(
    ({ remedy }) => remedy.startsWith('Start'),
    ({ triage, recover }) => !/do not start (?:m1|any member|this host)/iu.test(`${triage} ${recover}`),
  );
});
