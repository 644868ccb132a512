import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { connect } from '../../support/etcd/connect.js';
import { etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { stepsText } from '../../support/triage/steps-text.js';

const dayMs = 86_400_000;

const problems = (evidence: ClusterEvidence) =>
  judgeCluster(evidence).filter(({ severity }) => severity === 'critical' || severity === 'warning');

for (const version of etcdVersions) {
  test(`etcd ${version}: members that run and cannot be asked are not blamed for being down`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const authority = await createAuthority();
    t.after(authority.remove);
    const issue = (days: number) =>
      authority.issue({
        commonName: 'srv',
        hosts: loopbackHosts,
        validFrom: new Date(Date.now() - 400 * dayMs),
        validTo: new Date(Date.now() + days * dayMs),
      });
    const [server, expired] = [await issue(300), await issue(-3)];
    const etcd = await startEtcd({
      version,
      members: 3,
      tls: { server, authorityFile: authority.certificateFile },
    });
    t.after(etcd.stop);
    const [m1 = ''] = etcd.endpoints;
    const ca = Buffer.from(authority.certificate);
    const tls = { ca, certificate: undefined, key: undefined, serverName: undefined, skipVerify: false };
    const look = (endpoints: readonly string[]) =>
      collectEvidence(connect(t, { endpoints, tls }), undefined, Date.now);

    await etcd.terminate(2);
    await etcd.restart([`--cert-file=${expired.certificateFile}`, `--key-file=${expired.keyFile}`]);
    const withExpired = await eventually('m3 is back', async () => {
      const evidence = await look(etcd.endpoints);
      return evidence.quorumRead.known && problems(evidence).length === 1 && evidence;
    });
    const [certificate] = problems(withExpired);
    assert.equal(certificate?.title, 'certificate of m3 expired 3d ago');
    assert.match(stepsText(certificate?.next), /renew/u);

    await etcd.terminate();
    await etcd.restart([`--advertise-client-urls=${m1}`]);
    const misled = await eventually('all have told their URL', async () => {
      const evidence = await look([m1]);
      const isTold = evidence.members.every(({ clientUrls }) => clientUrls[0] === m1);
      return evidence.quorumRead.known && isTold && evidence;
    });
    assert.deepEqual(
      problems(misled).map(({ code, subject }) => [code, subject]),
      [['loopback-client-url', 'm1, m2 and m3']],
    );
    assert.match(stepsText(problems(misled)[0]?.next), /--advertise-client-urls/u);
  });

  test(`etcd ${version}: a member of the initial cluster that has never started is down`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, members: 3 });
    t.after(etcd.stop);
    await etcd.kill();
    await Promise.all([0, 1, 2].map((member) => etcd.removeData(member)));
    await Promise.all([0, 1].map((member) => etcd.restartMember(member)));
    const client = connect(t, { endpoints: etcd.endpoints.slice(0, 1) });
    const found = await eventually('the missing peer connection is known', async () => {
      const evidence = await collectEvidence(client, undefined, Date.now);
      const hasContact = evidence.members.some(({ name, contact }) => name === 'm3' && contact !== undefined);
      return evidence.quorumRead.known && hasContact && problems(evidence);
    });
    assert.deepEqual(
      found.map(({ code, subject }) => [code, subject]),
      [['member-down', 'm3']],
    );
  });
}
