/** Runs the command that `undelete --save` prints against a real API server, its controllers and Helm. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { undeleteCommand } from '../../../source/commands/change/undelete/command.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { haveKubernetes, kubernetesBinary, startApiServer } from '../../support/kubernetes/api-server.js';
import { startControllers } from '../../support/kubernetes/component.js';
import { haveHelm, installReleases, runHelm } from '../../support/kubernetes/helm.js';
import { runCommandWith } from '../../support/program/run-command.js';
import { shopDefinition } from './shop-definition.js';

const storage = (name: string): string => `
{apiVersion: v1, kind: PersistentVolume, metadata: {name: ${name}}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Retain, hostPath: {path: /tmp/${name}}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: ${name}}, spec: {accessModes: [ReadWriteOnce], volumeName: ${name}, resources: {requests: {storage: 1Gi}}}}
---`;

test('the printed command brings back what belongs together', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6') || !haveHelm(t)) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const api = await startApiServer(etcd.endpoints[0] ?? '');
  t.after(() => api.stop());
  t.after(startControllers(api, ['--pvclaimbinder-sync-period=1s']));
  const { kubeconfig, directory: home } = api;
  const kubectl = (line: string, input?: string) => api.kubectl(line.split(' '), input);
  const helm = (line: string) => runHelm({ kubeconfig, home }, `${line} -n apps`);
  const restore = async (...argv: readonly string[]): Promise<void> => {
    const file = join(await mkdtemp(join(home, 'saved-')), 'objects.yaml');
    const { stderr } = await runCommandWith(
      { XDG_STATE_HOME: home },
      undeleteCommand,
      etcd,
      ...argv,
      '--save',
      file,
    );
    t.diagnostic(stderr);
    const command = /create them again with: (.*)/u.exec(stderr)?.[1];
    assert.ok(command, stderr);
    const env = {
      HOME: home,
      KUBECONFIG: kubeconfig,
      PATH: `${dirname(kubernetesBinary('kubectl'))}:/usr/bin:/bin`,
    };
    await promisify(execFile)('sh', ['-c', command], { env });
  };
  await installReleases({ kubeconfig, home });
  // Each upgrade changes this field, which is a conflict unless Helm owns it.
  await writeFile(
    join(home, 'store', 'templates', 'revision.yaml'),
    '{apiVersion: v1, kind: ConfigMap, metadata: {name: revision}, data: {is: "{{ .Release.Revision }}"}}',
  );
  await helm('upgrade web ./store --reuse-values');

  for (const flag of ['', ' --keep-history']) {
    await t.test(`helm uninstall${flag}`, async () => {
      const before = await helm('history web -o json');
      await helm(`uninstall web${flag}`);
      await restore('-n', 'apps');
      assert.equal(await helm('history web -o json'), before);
      await helm(`upgrade web ./store --set password=new${flag.length}`);
    });
  }

  await t.test('a release whose record before the uninstall is lost', async () => {
    const labels = 'get secret -n apps -l name=web,status=uninstalling -o jsonpath={.items[0].metadata}';
    await kubectl('patch secret web -n apps -p {"metadata":{"finalizers":["acme.io/hold"]}}');
    const uninstalling = helm('uninstall web --wait');
    const { name, resourceVersion } = JSON.parse(
      await eventuallySucceeds('Helm waits', () => kubectl(labels)),
    );
    await etcd.etcdctl('compact', resourceVersion);
    await kubectl('patch secret web -n apps -p {"metadata":{"finalizers":null}}');
    await uninstalling;
    await restore(`/registry/secrets/apps/${name}`);
    assert.equal(JSON.parse(await helm('status web -o json')).info.status, 'deployed');
    await helm('upgrade web ./store --set password=newest');
  });

  await t.test('a namespace shows which of its objects were deleted earlier', async () => {
    await kubectl('create namespace team');
    await kubectl('-n team create rolebinding admin --clusterrole admin --user former');
    await kubectl('-n team delete rolebinding admin');
    await kubectl('-n team create configmap settings');
    await kubectl('-n team delete configmap settings');
    const undelete = (...argv: readonly string[]) =>
      runCommandWith({ XDG_STATE_HOME: home }, undeleteCommand, etcd, ...argv);
    const [settings, admin] = JSON.parse(
      (await undelete('-n', 'team', '--dry-run', '-w', 'json')).stdout,
    ).deleted;
    assert.ok(admin.deletedAt < settings.deletedAt && Date.parse(admin.earliest) <= Date.now());
    await assert.rejects(
      undelete('-n', 'team'),
      new RegExp(`team/admin\\):\n.* --incident=${admin.incident} `, 'u'),
    );
    const { stdout } = await undelete('-n', 'team', '--incident=all');
    assert.match(stdout, /^# deleted at rev [\d,]+, .*\d:\d\d.*\n(?:#.*\n)*apiVersion: rbac/mu);
    assert.doesNotMatch((await undelete(`--incident=${settings.incident}`)).stdout, /RoleBinding/u);
  });

  await t.test('a CRD, what its object owned, and volumes with the policy Retain', async () => {
    await kubectl('apply -f -', shopDefinition);
    const shop = `${storage('kept')}${storage('deleted')}\n{apiVersion: acme.io/v1, kind: Shop, metadata: {name: main}, size: 3}`;
    await eventuallySucceeds('the shop is there', () => kubectl('apply -f -', shop));
    const uid = await kubectl('get shop main -o jsonpath={.metadata.uid}');
    const owner = `{apiVersion: acme.io/v1, kind: Shop, name: main, uid: ${uid}, controller: true}`;
    await kubectl(
      'apply -f -',
      `{apiVersion: v1, kind: Secret, metadata: {name: owned, ownerReferences: [${owner}]}, data: {word: YQ==}}`,
    );
    const areBound = async () =>
      (await kubectl('get pvc -o jsonpath={.items[*].status.phase}{.items[*].spec.volumeName}')) ===
      'Bound Bounddeleted kept';
    await eventually('the claims are bound', areBound);
    await kubectl('delete crd/shops.acme.io secret/owned pvc/kept pvc/deleted pv/deleted --ignore-not-found');
    await restore('-n', 'default', '--incident=all');
    assert.equal(await kubectl('get shop main -o jsonpath={.size}'), '3');
    assert.equal(
      await kubectl('get secret owned -o jsonpath={.data.word}{.metadata.ownerReferences}'),
      'YQ==',
    );
    await eventually('the claims have their old volumes', areBound);
  });
});
