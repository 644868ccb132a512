/** `lease`, `user`, `role` and `auth` on a real etcd. etcdctl and etcd's own refusals judge the results. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { isAccessField } from '../../../scripts/docs/json/access.js';
import { prepareAccessChange } from '../../../source/actions/access/prepare-access.js';
import { parseArguments } from '../../../source/commands/parse.js';
import { findCommand } from '../../../source/commands/registry.js';
import { connectionFlags } from '../../../source/commands/shared/connection-flags.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { JsonReference } from '../../support/program/json-reference.js';

function createShell(etcd: RunningEtcd) {
  const reference = new JsonReference();
  const start = (line: string, input = '') => {
    const [name = '', ...rest] = `${line} --endpoints=${etcd.endpoints[0]} --command-timeout=30s`.split(' ');
    const stop = new AbortController();
    const stdout = new PassThrough();
    const said = { text: '' };
    stdout.setEncoding('utf8').on('data', (text: string) => {
      said.text += text;
    });
    const io = {
      stdin: new PassThrough().end(input),
      stdout,
      stderr: new PassThrough().resume(),
      env: { HOME: etcd.directory, XDG_STATE_HOME: etcd.directory },
      signal: stop.signal,
      now: Date.now,
    };
    const ended = findCommand(name)
      ?.load()
      .then((command) =>
        command.run({ ...parseArguments(rest, [...command.flags, ...connectionFlags]), rest, io }),
      );
    return { said, stop, ended: Promise.resolve(ended).then(() => said.text) };
  };
  const run = (line: string, input?: string) => start(line, input).ended;
  const json = async (shape: string, line: string) => {
    const value = JSON.parse(await run(`${line} -w json`));
    reference.validate(shape, value);
    return value;
  };
  return { etcd, reference, start, run, json };
}

type Shell = ReturnType<typeof createShell>;

const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', namespace: 'shop' } });

async function testLeases(t: TestContext, { etcd, run, json, start }: Shell): Promise<void> {
  const grant = async (ttl: string): Promise<string> =>
    (await json('Result', `lease grant ${ttl} --yes`)).steps[0].lease;

  await t.test(
    'a lease is granted, listed, renewed, and revoked with the keys that its plan names',
    async () => {
      const id = await grant('10m');
      assert.match(await etcd.etcdctl('lease', 'timetolive', id), /TTL\(600s\)/u);
      await etcd.etcdctl('put', '/jobs/b', '1', `--lease=${id}`);
      await etcd.etcdctl('put', '/jobs/a\x1b', '1', `--lease=${id}`);
      await grant('600');
      for (const line of ['lease timetolive', 'put a b --lease']) {
        await assert.rejects(run(`${line} 1516766081733625979`), /decimal, the id is 150ca2b71518087b/u);
      }
      const { leases, total, complete } = await json('lease list', 'lease list --limit 1');
      assert.deepEqual(
        [leases.length, leases[0].lease, leases[0].keyCount, total, complete],
        [1, id, 2, 2, false],
      );
      const { keys } = await json('Lease', `lease timetolive ${id} --keys`);
      assert.deepEqual(keys, [{ key: '/jobs/a\x1b' }, { key: '/jobs/b' }]);
      assert.match(
        await run(`lease keep-alive ${id} --once --yes -w fields`),
        /^"ClusterID".*"TTL" : 600\n$/su,
      );
      assert.match(await run(`lease revoke ${id} --dry-run`), /2 keys:\n +\/jobs\/a\\\S+\n +\/jobs\/b\n/u);
      await run(`lease revoke ${id} --yes`);
      assert.equal(await etcd.etcdctl('get', '/jobs/', '--prefix'), '');
      await assert.rejects(run(`lease timetolive ${id}`), /has expired, was revoked or never existed/u);
    },
  );

  await t.test('keep-alive renews until the lease is gone', async () => {
    const id = await grant('3');
    const { said, ended } = start(`lease keep-alive ${id} --yes -w json`);
    const failed = assert.rejects(ended, /was revoked/u);
    await eventually('a second renewal', async () => said.text.split('\n').length > 2);
    await etcd.etcdctl('lease', 'revoke', id);
    await failed;
  });

  await t.test('a lease with an object of Kubernetes is revoked only past the API server', async () => {
    const id = await grant('600');
    await etcd.etcdctl('put', '/k8s/pods/shop/a', pod, `--lease=${id}`);
    await etcd.etcdctl('put', '/registry/pods/shop/a', pod, `--lease=${id}`);
    await assert.rejects(run(`lease revoke ${id} --yes`), /Kubernetes manages .*--bypass-kubernetes/u);
    assert.match(
      await run(`lease revoke ${id} --yes --bypass-kubernetes`),
      /▲ this bypasses the API server/u,
    );
  });
}

async function testStalePlan(t: TestContext, { etcd }: Shell): Promise<void> {
  await t.test('a lease that has got another key since the plan is not revoked', async () => {
    const client = connect(t, { endpoints: etcd.endpoints });
    const { id } = await client.lease.grant({ ttl: 600 });
    const ports = { client, nowMs: Date.now, commandFlags: noCommandFlags, registryRoots: [] };
    const planned = await prepareAccessChange(ports, { kind: 'revoke-lease', id, bypasses: false }, 'test');
    const [step] = planned.kind === 'plan' ? planned.plan.steps : [];
    assert.equal(step?.kind, 'change-access');
    await client.kv.put({ key: bytes('/late'), lease: id });
    assert.equal((await step.perform()).outcome, 'failed');
    assert.match(await etcd.etcdctl('get', '/late'), /late/u);
  });
}

async function testEnabling(t: TestContext, { etcd, run, json }: Shell): Promise<void> {
  await t.test('authentication stays off while the operator could not log in', async () => {
    await assert.rejects(run('auth enable --yes'), /there is no user root/u);
    await run('user add root --no-password --yes');
    await assert.rejects(run('auth enable --yes --user root:x'), /root has no password/u);
    await run('user delete root --yes');
    await run('user add root --interactive=false --yes', '\ufeffhunter2 ü\r\nmore\n');
    await run('user add ann:hunter3 --yes');
    await assert.rejects(run('auth enable --yes'), /you gave no login/u);
    await assert.rejects(run('auth enable --yes --user ann:hunter3'), /ann is no user with the role root/u);
    await assert.rejects(run('auth enable --yes --user root:hunter2'), /not the password of root/u);
    assert.deepEqual(await json('auth status', 'auth status'), { enabled: false });
    await etcd.etcdctl('get', 'a', '--user=root:hunter2 ü');
    await run('user passwd root --yes', 'hunter1');
  });

  await t.test(
    'turning it on spares an API server unless it is bypassed, and gives root its role',
    async () => {
      const namespace = JSON.stringify({
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name: 'default' },
      });
      await etcd.etcdctl('put', '/registry/namespaces/default', namespace);
      await assert.rejects(
        run('auth enable --yes --user root:hunter1'),
        /no user that may read and write every key.*only with TLS and --client-cert-auth/u,
      );
      await etcd.etcdctl('get', '/registry/namespaces/default');
      assert.match(
        await run('auth enable --yes --user root:hunter1 --bypass-kubernetes'),
        /▲ Kubernetes' API server would be locked out/u,
      );
      await assert.rejects(etcd.etcdctl('get', 'a'), /user name is empty/u);
      assert.match(await etcd.etcdctl('user', 'get', 'root', '--user=root:hunter1'), /Roles: root/u);
    },
  );
}

async function testRoles(t: TestContext, { etcd, run, json }: Shell): Promise<void> {
  const asRoot = (line: string) => run(`${line} --yes --user root:hunter1`);
  const putAsAnn = (key: string) => etcd.etcdctl('put', key, '1', '--user=ann:hunter3');

  await t.test('permissions apply as `user get` says', async () => {
    await asRoot('role add app');
    await asRoot('role grant-permission app read / --prefix');
    await asRoot('role grant-permission app write /a /c');
    await asRoot('role grant-permission app write /b /d');
    await asRoot('user grant-role ann app');
    const { read, write } = await json('User', 'user get ann --user ann:hunter3');
    assert.deepEqual(read, [{ from: '/', to: '0', isPrefix: true }]);
    assert.deepEqual(write, [{ from: '/a', to: '/d', isPrefix: false }]);
    await putAsAnn('/c');
    await assert.rejects(
      run('put other 1 --dry-run --user ann:hunter3'),
      /other may not be changed by this user/u,
    );
    await assert.rejects(
      run(`del /c --prefix --snapshot ${etcd.directory}/ann.db --yes --user ann:hunter3`),
      /only root may save a snapshot/u,
    );
    await assert.rejects(run('du --user ann:hunter3'), /Give du a PREFIX .* such as \/$/u);
    assert.match(await asRoot('role grant-permission app read /pub/* --dry-run'), /▲ \* is part of the key/u);
    assert.match(await asRoot('role grant-permission app read /pub/ --dry-run'), /▲ this is one key/u);
    assert.doesNotMatch(await asRoot('role grant-permission app read /pub/ --prefix --dry-run'), /▲/u);
    await assert.rejects(putAsAnn('/d'), /permission denied/u);
    await assert.rejects(
      asRoot('role revoke-permission app /b'),
      /it has: read \/…, write the keys from \/a/u,
    );
    await asRoot('role revoke-permission app /b /d');
    await assert.rejects(putAsAnn('/c'), /permission denied/u);
    assert.equal((await json('role list', 'role list --user root:hunter1')).roles[0].permissions.length, 2);
    assert.equal((await json('user list', 'user list --user root:hunter1')).users[1].isAdmin, true);
    assert.match(await asRoot('role delete app'), /Users with this role: ann\./u);
    await assert.rejects(putAsAnn('/a'), /permission denied/u);
  });

  await t.test('nobody removes their own rights, or those of root', async () => {
    const asAnn = (line: string) => run(`${line} --yes --user ann:hunter3`);
    await assert.rejects(asAnn('role add x'), /only a user with the role root/u);
    await run('user add cn:x --no-password --yes --user root --password hunter1');
    await etcd.etcdctl('user', 'get', 'cn:x', '--user=root:hunter1');
    await asRoot('user grant-role ann root');
    await assert.rejects(asAnn('user revoke-role ann root'), /lock yourself out/u);
    await assert.rejects(asAnn('user delete ann'), /lock yourself out/u);
    for (const line of ['user delete root', 'user revoke-role root root', 'role delete root']) {
      await assert.rejects(asAnn(line), /authentication needs/u);
    }
    await asRoot('user revoke-role ann root');
    await asRoot('auth disable');
    await etcd.etcdctl('get', 'a');
  });
}

for (const version of chooseVersions(['3.4', '3.6', '3.7'])) {
  test(`etcd ${version}: leases, users, roles and authentication`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, flags: ['--bcrypt-cost=4'] });
    t.after(etcd.stop);
    const shell = createShell(etcd);
    await testLeases(t, shell);
    await testStalePlan(t, shell);
    await testEnabling(t, shell);
    await testRoles(t, shell);

    const audit = await readFile(path.join(etcd.directory, 'etcdscope/audit.log'), 'utf8');
    assert.doesNotMatch(audit, /hunter/u);
    assert.match(audit, /"action":"change-password","outcome":"done","etcd_user":"root"/u);
    for (const line of audit.trimEnd().split('\n')) {
      shell.reference.validate('Audit log', JSON.parse(line));
    }
    assert.deepEqual([...shell.reference.violations], []);
    assert.deepEqual(shell.reference.listUnseen().filter(isAccessField), []);
  });
}
