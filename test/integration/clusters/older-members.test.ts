import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DowngradeRequest_DowngradeAction as Action } from '../../../proto/generated/etcdserverpb.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { rootUser } from '../../support/etcd/logins.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { start } from '../../support/triage/advice.js';

const appUser = { name: 'app', password: 'hush-of-app' };

async function enableAuth(etcd: Awaited<ReturnType<typeof start>>): Promise<void> {
  for (const { name, password } of [rootUser, appUser]) {
    await etcd.etcdctl('user', 'add', `${name}:${password}`);
  }
  await etcd.etcdctl('auth', 'enable');
}

test('a member of 3.5 gets no request that the members of 3.4 cannot apply', async (t) => {
  if (!haveEtcd(t, '3.4') || !haveEtcd(t, '3.5')) {
    return;
  }
  const etcd = await start(t, '3.4', 3);
  const [first = ''] = etcd.endpoints;
  const awaitVersion = (version: string) =>
    eventually(`the cluster version is ${version}`, async () =>
      (await (await fetch(`${first}/version`)).text()).includes(`"etcdcluster":"${version}`),
    );
  const upgrade = async (index: number) => {
    await etcd.terminate(index);
    await etcd.restart(undefined, '3.5');
    await eventuallySucceeds('all members serve', () => etcd.etcdctl('endpoint', 'health'));
  };
  await awaitVersion('3.4');
  await upgrade(0);
  const { auth, maintenance } = connect(t, { endpoints: [first] });
  const user = { name: 'ann', password: 'secret' };
  await assert.rejects(auth.status(), /would crash/u);
  await assert.rejects(maintenance.downgrade({ action: Action.ENABLE, version: '3.3' }), /would crash/u);
  await assert.rejects(auth.userAdd(user), /empty password/u);
  await assert.rejects(auth.userChangePassword(user), /empty password/u);
  await auth.userAdd({ name: 'bob', options: { noPassword: true } });

  await upgrade(1);
  await upgrade(2);
  await awaitVersion('3.5');
  assert.equal((await auth.status()).enabled, false);
  await auth.userAdd(user);
  await assert.rejects(maintenance.downgrade({ action: Action.ENABLE, version: '3.4' }), /neither version/u);
});

test('a caller without the role root cannot crash the members of 3.4', async (t) => {
  if (!haveEtcd(t, '3.4') || !haveEtcd(t, '3.5')) {
    return;
  }
  const etcd = await start(t, '3.4', 3);
  const [first = '', ...older] = etcd.endpoints;
  await eventually('the cluster version is 3.4', async () =>
    (await (await fetch(`${first}/version`)).text()).includes('"etcdcluster":"3.4'),
  );
  await enableAuth(etcd);
  await etcd.terminate(0);
  await etcd.restart(undefined, '3.5');
  const write = (endpoint: string) =>
    connect(t, { endpoints: [endpoint], user: rootUser }).kv.put({ key: Buffer.from('a') });
  await eventuallySucceeds('the upgraded member serves', () => write(first));

  for (const user of [appUser, undefined]) {
    await assert.rejects(connect(t, { endpoints: [first], user }).auth.status(), /would crash/u);
  }
  await Promise.all(older.map(write));
});

test('etcd 3.7 still tells every caller whether authentication is on', async (t) => {
  if (!haveEtcd(t, '3.7')) {
    return;
  }
  const etcd = await start(t, '3.7', 1);
  await enableAuth(etcd);
  for (const user of [appUser, undefined]) {
    assert.equal((await connect(t, { endpoints: etcd.endpoints, user }).auth.status()).enabled, true);
  }
});
