/** Types the undo commands and hints of plans, after other clients' changes and on other clusters. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { prepareAccessChange } from '../../../source/actions/access/prepare-access.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { bytes, connect, text } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: printed commands`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const [etcd, other] = await Promise.all([
      startEtcd({ version, flags: ['--quota-backend-bytes=3000000'] }),
      startEtcd({ version }),
    ]);
    t.after(etcd.stop);
    t.after(other.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const run = async (line: string, { endpoints } = etcd) => {
      const { stdout, stderr } = await runProgram([...line.split(' '), `--endpoints=${endpoints.join()}`], {
        env: { XDG_STATE_HOME: etcd.directory },
      });
      return stdout + stderr;
    };
    /** Returns the printed undo. */
    const change = async (line: string) => {
      const output = await run(`${line} --yes`);
      return `${/^ {4}etcdscope (.*) --endpoints=/mu.exec(output)?.[1] ?? assert.fail(output)} --yes`;
    };
    const put = (key: string, value: string) => client.kv.put({ key: bytes(key), value: bytes(value) });
    const read = async (key: string) =>
      (await client.kv.range({ key: bytes(key) })).kvs.map(({ value }) => text(value)).join();

    await t.test('the undo of a key refuses another cluster', async () => {
      const undo = await change('put /both mine');
      await other.etcdctl('put', '/both', 'mine');
      assert.match(await run(undo, other), /--allow-other-cluster/u);
    });

    await t.test('the undo of a key keeps a later write or deletion', async () => {
      for (const line of ['put /a mine', 'put /a again', 'del /a']) {
        const undo = await change(line);
        await put('/a', `after ${line}`);
        assert.match(await run(undo), /another client has changed it/u);
        assert.equal(await read('/a'), `after ${line}`);
      }
      const undo = await change('put /a mine');
      await etcd.etcdctl('del', '/a');
      assert.match(await run(undo), /another client has changed it/u);
      assert.equal(await read('/a'), '');
    });

    await t.test('several changes of a key are undone in reverse order', async () => {
      const undos = [await change('put /b 1'), await change('put /b 2'), await change('del /b')];
      for (const value of ['2', '1', '']) {
        const output = await run(undos.pop() ?? '');
        assert.equal(await read('/b'), value, output);
      }
    });

    await t.test('a dry run prints no undo', async () => {
      for (const line of ['put /c 1', 'role add dry', 'user add dry --no-password']) {
        assert.doesNotMatch(await run(`${line} --dry-run`), /^ {4}etcdscope /mu);
      }
    });

    await t.test('the undo of a user or role keeps later rights, and refuses another cluster', async () => {
      const lines = [
        'user add ann --no-password',
        'role add app',
        'user grant-role ann app',
        'role grant-permission app read /k',
        'role revoke-permission app /k',
        'role grant-permission app write /k',
      ];
      const undos: string[] = [];
      for (const line of lines) {
        undos.push(await change(line));
      }
      for (const index of [0, 1, 3, 4]) {
        assert.match(await run(undos[index] ?? ''), /changed again/u);
      }
      for (const undo of undos.toReversed()) {
        assert.match(await run(undo, other), /this command is for cluster/u);
        assert.match(await run(undo), /audit log: /u);
      }
      assert.deepEqual(
        [(await client.auth.userList()).users, (await client.auth.roleList()).roles],
        [[], []],
      );
    });

    await t.test('a user stays who gets a role while the prompt is open', async () => {
      await change('user add bob --no-password');
      const ports = { client, nowMs: Date.now, commandFlags: noCommandFlags, registryRoots: [] };
      const planned = await prepareAccessChange(ports, { kind: 'delete-user', user: 'bob' }, '', {
        rights: 'none',
      });
      const [step] = planned.kind === 'plan' ? planned.plan.steps : [];
      assert.equal(step?.kind, 'change-access');
      await client.auth.userGrantRole('bob', 'root');
      assert.equal((await step.perform()).outcome, 'failed');
      assert.deepEqual((await client.auth.userList()).users, ['bob']);
    });

    await t.test('a message names a key as it was typed, also behind sudo and with a login', async () => {
      const env = { SUDO_USER: 'operator', SUDO_COMMAND: '/usr/local/bin/etcdscope' };
      for (const key of ['/jobs/nightly:systemctl restart nginx', '/notes/run etcdscope triage daily']) {
        const line = ['get', key, `--endpoints=${etcd.endpoints.join()}`, '--user=app:unused'];
        const { stderr } = await runProgram(line, { env });
        assert.ok(stderr.includes(key), stderr);
      }
    });

    await t.test(
      'a hint names the cluster or file that it is about, also as the second side of a diff',
      async () => {
        const file = `${etcd.directory}/hints.db`;
        await etcd.etcdctl('snapshot', 'save', file);
        const ofFile = (await runProgram(['search', 'absent', '--file', file])).stderr;
        assert.ok(ofFile.includes(`--value TEXT --file=${file}`), ofFile);
        const endpoints = `--endpoints=${other.endpoints.join()}`;
        const ofCluster = await run('search absent', other);
        assert.ok(ofCluster.includes(`--value TEXT ${endpoints}`), ofCluster);
        await other.etcdctl('put', '/both', 'newer');
        await other.etcdctl('compact', '3');
        // Below this root there is no WAL, from which the compacted revision could be read.
        const line = ['diff', '/both', `--file=${file}`, '--live', '--to=2', endpoints];
        const ofDiff = (await runProgram(line, { env: { ETCDSCOPE_ROOT: etcd.directory } })).stderr;
        assert.ok(ofDiff.includes(`etcdscope history /both ${endpoints} shows`), ofDiff);
      },
    );

    await t.test('a plan and its hints name their cluster', async () => {
      await put('/big', 'x'.repeat(1_000_000));
      const id = (await client.maintenance.status()).header?.clusterId.toString(16);
      const copy = await run('cp /big /copy --dry-run');
      assert.match(copy, new RegExp(`^.*cluster 0*${id}`, 'u'));
      assert.match(
        copy,
        new RegExp(`etcdscope reclaim --snapshot \\S+ --endpoints=${etcd.endpoints.join()}`, 'u'),
      );
      assert.match(await run('user add bob --no-password'), /user passwd bob --endpoints=/u);
    });

    await t.test("the hint of a copy names its target, without the source's variables", async () => {
      await connect(t, { endpoints: other.endpoints }).kv.put({
        key: bytes('/large/a'),
        value: bytes('x'.repeat(1_400_000)),
      });
      const env = {
        ETCDCTL_ENDPOINTS: other.endpoints.join(),
        ETCDCTL_PASSWORD: 'x',
        XDG_STATE_HOME: etcd.directory,
      };
      const { stdout, stderr } = await runProgram(
        ['copy', '/large/', `--to=${etcd.endpoints.join()}`, '--dry-run'],
        { env },
      );
      const hint = `env -u ETCDCTL_PASSWORD etcdscope reclaim --snapshot \\S+ --endpoints=${etcd.endpoints.join()}`;
      assert.match(stdout + stderr, new RegExp(hint, 'u'));
    });
  });
}
