import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { changeLocal, findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import type { PeerResponse, PeerRow } from '../../../../source/triage/evidence/peers/evidence.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { observed, probedAtMs } from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence, printLines } from '../../../support/triage/diagnosis.js';
import { withChangedFiles } from '../../../support/triage/example-clusters.js';
import { memberResponse, rowOf } from '../../../support/triage/peer-table.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const file = { path: '/etc/etcd/peer-ca.crt', changedAtMs: probedAtMs - 60_000 };
const withPeerCa = withChangedFiles({ authorities: { server: undefined, peer: file } });
const unchanged = withChangedFiles({ authorities: { server: undefined, peer: undefined } });

function addRow(evidence: ClusterEvidence, response: PeerResponse, more: Partial<PeerRow>): ClusterEvidence {
  const services = observed({ running: [], causes: [] });
  const peers = { rows: [rowOf(2, response, more), rowOf(3)] };
  return changeLocal(evidence, { checks: { services, ...findLocal(evidence)?.checks, peers } });
}

const listProblems = (evidence: ClusterEvidence): readonly string[] =>
  diagnoseEvidence(evidence).findings.flatMap(({ severity, code }) => (isProblem(severity) ? code : []));

const refusalBy = (by: 'this-host' | 'peer') => ({ by, reason: 'authority' }) as const;
const failedHandshake = (by: 'this-host' | 'peer'): PeerResponse => ({
  kind: 'tls-fails',
  refusal: refusalBy(by),
  detail: 'unknown CA',
});
const failedCalls = {
  hasConnection: false,
  dialError: { line: 'x509: certificate signed by unknown authority', refusal: refusalBy('this-host') },
};

test('a CA file that is newer than the process is a remark with the file, the restart and the quorum', () => {
  assert.deepEqual(listProblems(withPeerCa), []);
  const text = printLines(diagnoseEvidence(withPeerCa)).join(' ').replaceAll(/\s+/gu, ' ');
  assert.match(text, /• \/etc\/etcd\/peer-ca\.crt .*quorum holds now without m1.*systemctl restart etcd/u);
});

test('the newer CA file is the cause only if etcd refuses a peer that the file accepts', () => {
  assert.deepEqual(listProblems(addRow(withPeerCa, memberResponse, failedCalls)), ['ca-file-not-loaded']);
  assert.deepEqual(listProblems(addRow(unchanged, memberResponse, failedCalls)), ['peer-dial-fails']);
  assert.deepEqual(listProblems(addRow(withPeerCa, failedHandshake('this-host'), failedCalls)), [
    'peer-certificate-refused',
  ]);
});

test('on the host of the refused member, the first step is about a CA file that the peer has not loaded', () => {
  const { headline } = diagnoseEvidence(addRow(unchanged, failedHandshake('peer'), { hasConnection: false }));
  assert.match(stepsText(headline?.next), /^if .* has not loaded it: on the host of m2/u);
});

test('a member that has only its old connection to a peer cannot be restarted, and no restart is advised', () => {
  for (const by of ['this-host', 'peer'] as const) {
    const evidence = addRow(withPeerCa, failedHandshake(by), { hasConnection: true });
    assert.deepEqual(listProblems(evidence), ['restart-would-fail']);
    assert.ok(diagnoseEvidence(evidence).findings.every(({ code }) => code !== 'restart-pending'));
  }
});

test('an endpoint from edited files is not dead while the member serves at its earlier URL', () => {
  const deadEndpoints = [{ endpoint: 'https://10.0.0.241:2479', message: 'refused' }];
  const edited = [
    { flag: 'listen-client-urls', running: 'https://10.0.0.241:2379', configured: 'https://10.0.0.241:2479' },
  ];
  assert.deepEqual(listProblems({ ...withChangedFiles({ settings: [file], edited }), deadEndpoints }), []);
  assert.deepEqual(listProblems({ ...unchanged, deadEndpoints }), ['dead-endpoint']);
});
