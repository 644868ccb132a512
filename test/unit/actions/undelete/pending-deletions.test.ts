import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { undeleteCommand } from '../../../../source/commands/change/undelete/command.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { bytes, connect } from '../../../support/etcd/connect.js';
import { haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { runCommandWith } from '../../../support/program/run-command.js';

async function openStage(t: TestContext) {
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const { kv } = connect(t, { endpoints: etcd.endpoints });
  const home = await emptyFolder(t);
  return {
    put: (path: string, kind: string, metadata: object, rest: object = {}) =>
      kv.put({
        key: bytes(`/registry/${path}`),
        value: bytes(JSON.stringify({ apiVersion: 'v1', kind, metadata, ...rest })),
      }),
    del: (path: string) => kv.deleteRange({ key: bytes(`/registry/${path}`) }),
    undelete: (...argv: readonly string[]) =>
      runCommandWith({ XDG_STATE_HOME: home, ETCDSCOPE_ROOT: home }, undeleteCommand, etcd, ...argv),
  };
}

const markedBy = (finalizer: string) => ({
  deletionTimestamp: '2026-03-01T12:00:00Z',
  finalizers: [finalizer],
});

test('what still lives is protected, and a named object is not withheld silently', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { put, del, undelete } = await openStage(t);
  await put('namespaces/pay', 'Namespace', { name: 'pay' });

  await t.test('a claim and its volume: alive, Terminating, and gone', async () => {
    const [claim, volume] = ['persistentvolumeclaims/pay/data', 'persistentvolumes/disk'];
    const claimRef = { name: 'data', namespace: 'pay' };
    const putBoth = async (mark: object) => {
      await put(claim, 'PersistentVolumeClaim', { ...claimRef, ...mark }, { spec: { volumeName: 'disk' } });
      const spec = { persistentVolumeReclaimPolicy: 'Delete', claimRef };
      await put(volume, 'PersistentVolume', { name: 'disk', ...mark }, { spec });
    };
    await putBoth({});
    await assert.rejects(
      undelete(`/registry/${claim}`),
      /kube history persistentvolumeclaims\/data -n pay --endpoints=\S+$/u,
    );
    await putBoth(markedBy('acme.io/hold'));
    const advice = /is being deleted.*acme\.io\/hold.*kubectl patch pv disk .*"Retain"/su;
    await assert.rejects(undelete(`/registry/${claim}`), advice);
    await assert.rejects(undelete(`/registry/${volume}`), advice);
    assert.match((await undelete('-n', 'pay')).stderr, advice);
    await del(claim);
    await del(volume);
    assert.match((await undelete('-n', 'pay')).stdout, /kind: PersistentVolume\n.*volumeName: disk/su);
    assert.match((await undelete(`/registry/${volume}`)).stdout, /kind: PersistentVolume\n/u);
    const plan = await undelete('--prefix', '/registry/persistentvolume', '--keys', '--dry-run');
    assert.match(plan.stdout, /persistentvolumes\/disk/u);
    await assert.rejects(undelete(`/registry/${volume}`, '--keys', '--yes'), /would delete its storage/u);
  });

  await t.test('a finished pod needs --all', async () => {
    await put('pods/pay/once', 'Pod', { name: 'once', namespace: 'pay' }, { status: { phase: 'Succeeded' } });
    await del('pods/pay/once');
    await assert.rejects(undelete('/registry/pods/pay/once'), /add --all/u);
    assert.match((await undelete('/registry/pods/pay/once', '--all')).stdout, /kind: Pod/u);
  });

  await t.test(
    'the remaining objects of a CRD are saved and orphaned before their finalizers go',
    async () => {
      const definition = 'apiextensions.k8s.io/customresourcedefinitions/shops.acme.io';
      const names = { kind: 'Shop', plural: 'shops' };
      await put(
        definition,
        'CustomResourceDefinition',
        { name: 'shops.acme.io', ...markedBy('customresourcecleanup.apiextensions.k8s.io') },
        {
          apiVersion: 'apiextensions.k8s.io/v1',
          spec: { group: 'acme.io', names, versions: [{ name: 'v1', served: true }] },
        },
      );
      const putShop = (name: string, mark = {}) =>
        put(
          `acme.io/shops/pay/${name}`,
          'Shop',
          { name, namespace: 'pay', ...mark },
          { apiVersion: 'acme.io/v1' },
        );
      await putShop('main', markedBy('acme.io/hold'));
      await putShop('second');
      await del('acme.io/shops/pay/second');
      const steps = /pay\/main.*kubectl get shops.*main --cascade=orphan --wait=false && .*acme\.io\/hold/su;
      const { stderr } = await undelete('/registry/acme.io/shops/pay/second');
      assert.match(stderr, steps);
      assert.doesNotMatch(stderr, /kubectl apply/u);
      await assert.rejects(undelete(`/registry/${definition}`), steps);
      await assert.rejects(undelete('/registry/acme.io/shops/pay/main'), steps);
    },
  );
});
