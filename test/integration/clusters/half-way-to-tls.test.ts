import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { connect, failure } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { problemsIn, type TriageResult, triage } from '../../support/triage/run-triage.js';

/** m1 serves clients with TLS, and m2 and m3 without. */
async function startMixed(t: TestContext) {
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const etcd = await startEtcd({ version: '3.6', members: 3, auth: { rootPassword: 'hunter2' } });
  t.after(etcd.stop);
  const [first = '', plain = '', third = ''] = etcd.endpoints;
  const secure = first.replace('http:', 'https:');
  await etcd.terminate(0);
  await etcd.restartMember(0, [
    `--listen-client-urls=${first},${secure}`,
    `--advertise-client-urls=${secure}`,
    `--cert-file=${server.certificateFile}`,
    `--key-file=${server.keyFile}`,
  ]);
  await eventually('the new URL', async () => (await etcd.etcdctl('member', 'list')).includes(secure));
  return { etcd, authority, secure, plain, third };
}

const listUnknownMembers = ({ findings }: TriageResult): readonly string[] =>
  findings.flatMap(({ rule, severity, subject }) =>
    rule === 'member-answers' && severity === 'unknown' ? subject : [],
  );

test('half way to TLS, each member is asked with its own scheme, within the rule about passwords', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, authority, secure, plain, third } = await startMixed(t);
  const [login, ca] = ['--user=root:hunter2', `--cacert=${authority.certificateFile}`];
  const expectUnknown = async (subjects: readonly string[], endpoints: string[], ...flags: string[]) => {
    const result = await triage(endpoints, ['--command-timeout=30s', ...flags]);
    assert.deepEqual([listUnknownMembers(result), problemsIn(result)], [subjects, []]);
    assert.equal(result.findings.find(({ code }) => code === 'different-schemes')?.subject, 'm1');
  };

  await expectUnknown(['m1'], [plain], login);
  await expectUnknown([], [plain], login, ca);
  await expectUnknown(['m2 and m3'], [secure], login, ca);
  await expectUnknown([], [secure, plain, third], login, ca);

  const tls = {
    ca: Buffer.from(authority.certificate),
    certificate: undefined,
    key: undefined,
    serverName: undefined,
    skipVerify: false,
  };
  const client = connect(t, { endpoints: [secure], tls, user: { name: 'root', password: 'hunter2' } });
  assert.equal((await failure(client.maintenance.status({ endpoint: plain }))).kind, 'unencrypted');

  await etcd.etcdctl('auth', 'disable');
  await expectUnknown([], [secure], ca);
  await expectUnknown(['m2 and m3'], [secure], ca, '--insecure-transport=false');
});
