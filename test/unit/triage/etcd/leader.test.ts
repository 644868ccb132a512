import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ProbeFailureReason } from '../../../../source/host/probe-result.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { clusterOf, memberOf, notRead, silentMember } from '../../../support/triage/cluster-evidence.js';

function judgeLeader(status: ProbeFailureReason, read: ProbeFailureReason) {
  const evidence = clusterOf([silentMember(1, status), memberOf(2), memberOf(3)], {
    quorumRead: notRead('no read', read),
  });
  return judgeCluster(evidence).find(({ rule }) => rule === 'leader')?.severity;
}

test('a read that needs a login casts no doubt on a leader behind a tunnel', () => {
  assert.equal(judgeLeader('out-of-reach', 'not-permitted'), 'ok');
  assert.equal(judgeLeader('out-of-reach', 'timeout'), 'unknown');
  assert.equal(judgeLeader('unreachable', 'not-permitted'), 'unknown');
});
