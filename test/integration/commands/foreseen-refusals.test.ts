import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkResponding } from '../../../source/actions/plans/plan-checks.js';
import { findCommand } from '../../../source/commands/registry.js';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { chooseVersions, etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runCommandWith } from '../../support/program/run-command.js';
import { clusterOf, memberOf } from '../../support/triage/cluster-evidence.js';

/** Returns all that a command says, also if it fails. */
async function say(endpoints: readonly string[], name: string, ...argv: string[]): Promise<string> {
  const command = await findCommand(name)?.load();
  assert.ok(command !== undefined);
  const state = await mkdtemp(join(tmpdir(), 'etcdscope-state-'));
  return runCommandWith({ XDG_STATE_HOME: state }, command, { endpoints }, ...argv)
    .then(({ code, stdout, stderr }) => `exit ${code}: ${stdout}${stderr}`, String)
    .finally(() => rm(state, { recursive: true }));
}

for (const version of chooseVersions(etcdVersions)) {
  test(`put --dry-run refuses what etcd ${version} would refuse, and writes nothing`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, flags: ['--max-request-bytes=50000'] });
    t.after(() => etcd.stop());
    const put = (...argv: string[]) => say(etcd.endpoints, 'put', 'k', ...argv);
    const [, lease = ''] = (await etcd.etcdctl('lease', 'grant', '600')).split(' ');
    assert.match(await put('v', '--dry-run', '--lease', lease), /^exit 0/u);
    assert.match(await put('v', '--dry-run', '--lease', 'abc'), /lease 0*abc does not exist/u);
    const [fitting, excessive] = ['x'.repeat(49_930), 'x'.repeat(49_970)];
    assert.match(await put(fitting, '--dry-run'), /^exit 0/u);
    assert.match(await put(excessive, '--dry-run'), /would exceed the member's --max-request-bytes/u);
    assert.equal(await etcd.etcdctl('get', 'k'), '');
    assert.match(await put(excessive, '--yes'), /would exceed the member's --max-request-bytes/u);
    assert.match(await put(fitting, '--yes'), /^exit 0/u);
  });
}

test('plans name TLS as the cause', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const authority = await createAuthority();
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const etcd = await startEtcd({
    version: '3.6',

    tls: { server, authorityFile: authority.certificateFile },
  });
  t.after(() => Promise.all([etcd.stop(), authority.remove()]));
  const first = etcd.endpoints.slice(0, 1);
  for (const [name, ...argv] of [['defrag'], ['check', 'perf'], ['compact', '1']] as const) {
    const said = await say(first, name, ...argv, '--dry-run');
    assert.match(said, /certificate/u, name);
    assert.doesNotMatch(said, /start them first|no member responds/u, name);
  }
});

test('a check names the cause for members that refuse this client, next to one that responds', () => {
  for (const reason of ['tls', 'not-permitted'] as const) {
    const refusing = (ordinal: number) =>
      memberOf(ordinal, { status: { known: false, why: { reason, message: `m${ordinal} says why.` } } });
    assert.deepEqual(checkResponding(clusterOf([memberOf(1), refusing(2), refusing(3)])), {
      result: 'failed',
      text: 'm2 says why',
    });
  }
});
