import assert from 'node:assert/strict';
import { utimes, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../proto/generated/etcdserverpb.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';

/**
 * A table of states of a cluster, and the actions that are refused in each. Changes of the members have a table of their
 * own in `member-refusals.test.ts`. Other states need more than a table: users without rights (`users.test.ts`), a member
 * of another cluster (`foreign-member.test.ts`), one that is cut off (`triage/cut-off-member.ts`).
 */

type Refusals = Readonly<Record<string, RegExp>>;

const loadTest = 'check perf --duration 1s';
const reclaim = 'reclaim --keep 10 --no-snapshot';

async function runAction(endpoints: readonly string[], command: string, ...flags: readonly string[]) {
  return runProgram([...command.split(' '), ...flags, '--endpoints', endpoints.join()]);
}

async function expectRefusals(endpoints: readonly string[], refusals: Refusals): Promise<void> {
  for (const [command, why] of Object.entries(refusals)) {
    const { code, stdout, stderr } = await runAction(endpoints, command, '--yes');
    assert.notEqual(code, 0, `${command}\n${stdout}`);
    assert.match(stderr, why, command);
    assert.doesNotMatch(stderr, /^step 1/mu, `${command} has begun`);
  }
}

/** Useful actions must not be refused with the rest. */
async function expectPlans(endpoints: readonly string[], commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const { code, stderr } = await runAction(endpoints, command, '--dry-run');
    assert.equal(code, 0, `${command}\n${stderr}`);
  }
}

/** Writes revisions 2 to 201 of one key, which are worth dropping. */
async function writeHistory(t: TestContext, endpoints: readonly string[]): Promise<void> {
  const { kv } = connect(t, { endpoints });
  for (let count = 0; count < 200; count += 1) {
    await kv.put({ key: Buffer.from('/app/k'), value: Buffer.from(String(count)) });
  }
}

async function makeDirectory(t: TestContext): Promise<string> {
  const directory = await emptyFolder(t);
  return directory;
}

test('all members are healthy, but the request is wrong', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(etcd.stop);
  const { endpoints } = etcd;
  const other = await startEtcd({ version: '3.6' });
  t.after(other.stop);
  const directory = await makeDirectory(t);
  const file = (name: string): string => path.join(directory, name);
  const save = async (endpoint = '', name = ''): Promise<void> => {
    const { code, stderr } = await runAction([endpoint], `snapshot save ${file(name)}`);
    assert.equal(code, 0, stderr);
  };
  await other.etcdctl('put', 'a', '1');
  await save(other.endpoints[0], 'other.db');
  await other.stop();
  await writeFile(file('notes.db'), 'mine');
  await save(endpoints[0], 'old.db');
  await save(endpoints[0], 'short.db');
  await utimes(file('old.db'), new Date(), new Date(Date.now() - 2 * 3_600_000));
  await writeHistory(t, endpoints);
  await expectRefusals(endpoints, {
    'compact 9999': /revision 9,999 does not exist yet, the newest is 201/u,
    'defrag m9': /m9/u,
    [`reclaim --keep 10 --snapshot ${file('notes.db')}`]: /exists already and is not a complete snapshot/u,
    [`reclaim --keep 10 --snapshot ${file('other.db')}`]: /is a snapshot of another cluster/u,
    [`reclaim --keep 10 --snapshot ${file('old.db')}`]: /exists already and is 120m old/u,
    [`reclaim --keep 10 --snapshot ${file('short.db')}`]: /lacks history that is dropped/u,
    [`reclaim --keep 10 --snapshot ${file('none/x.db')}`]: /cannot take a snapshot/u,
    [`${loadTest} --prefix /app/`]: /1 key below \/app\/ already; give another --prefix/u,
    'put /app/k x --if-revision 2': /changed/u,
  });
  const needless = await runAction(endpoints, 'disarm', '--yes');
  assert.equal(needless.code, 0);
  assert.match(needless.stderr, /nothing was done/u);
  assert.match(await etcd.etcdctl('get', '/app/k', '--rev=2'), /^\/app\/k\n0\n/u, 'history was dropped');
});

test('the database is full', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3, flags: ['--quota-backend-bytes=2000000'] });
  t.after(etcd.stop);
  const value = 'x'.repeat(20_000);
  await assert.rejects(async () => {
    for (let count = 0; count < 200; count += 1) {
      await etcd.etcdctlWithInput(value, 'put', `/app/${count}`);
    }
  }, /database space exceeded/u);
  await expectRefusals(etcd.endpoints, {
    'put /app/new x': /NOSPACE/u,
    [loadTest]: /NOSPACE/u,
    disarm: /of its quota: /u,
  });
  await expectPlans(etcd.endpoints, ['del /app/1', 'compact 3', 'defrag', reclaim]);
});

test('a CORRUPT alarm is raised', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(etcd.stop);
  await writeHistory(t, etcd.endpoints);
  const { cluster, maintenance } = connect(t, { endpoints: etcd.endpoints });
  const [member] = (await cluster.memberList()).members;
  await maintenance.alarm({
    action: AlarmRequest_AlarmAction.ACTIVATE,
    alarm: AlarmType.CORRUPT,
    memberID: member?.id ?? 0n,
  });
  const why = /CORRUPT/u;
  await expectRefusals(etcd.endpoints, {
    'compact 2': why,
    defrag: why,
    [reclaim]: why,
    'put /app/k x': why,
    'del /app/k': why,
    [loadTest]: why,
  });
  await expectPlans(etcd.endpoints, ['disarm CORRUPT']);
  await etcd.kill(2);
  await expectRefusals(etcd.endpoints, { 'disarm CORRUPT': /m3 does not respond/u });
});

test('one of three members is lost, then two', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(etcd.stop);
  await writeHistory(t, etcd.endpoints);
  await etcd.kill(2);
  await eventually('the others have a leader', async () => {
    const { code } = await runAction(etcd.endpoints, 'get /app/k');
    return code === 0;
  });
  const why = /m3 does not respond/u;
  await expectRefusals(etcd.endpoints, { defrag: why, [reclaim]: why, [loadTest]: why });
  await expectPlans(etcd.endpoints, ['compact 2', 'put /app/k x', 'del /app/k']);

  await etcd.kill(1);
  const lost = /no leader|no linearizable read|quorum/u;
  await expectRefusals(etcd.endpoints, {
    'compact 2': lost,
    defrag: lost,
    [reclaim]: lost,
    'put /app/k x': lost,
    'del /app/k': lost,
    [loadTest]: lost,
  });
});
