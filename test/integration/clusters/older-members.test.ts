import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DowngradeRequest_DowngradeAction as Action } from '../../../proto/generated/etcdserverpb.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { start } from '../../support/triage/advice.js';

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
