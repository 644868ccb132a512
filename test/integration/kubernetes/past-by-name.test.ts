import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes, startApiServer } from '../../support/kubernetes/api-server.js';
import { testKey, writeConfiguration } from '../../support/kubernetes/encryption.js';
import { runProgram } from '../../support/program/run-program.js';
import { backUp, createMemberHost } from '../backups/member-host.js';
import { compactAll } from '../backups/writes.js';

const manifests = `
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {color: green}}
---
{apiVersion: v1, kind: Secret, metadata: {name: password, namespace: shop}, stringData: {word: correct-horse}}
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{port: 80}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.acme.io}
spec:
  group: acme.io
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, shortNames: [wd]}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`;

const widget =
  '{apiVersion: acme.io/v1, kind: Widget, metadata: {name: one, namespace: shop}, spec: {size: S}}';

/** Each change overwrites a field and adds another field. */
const patches = {
  'cm/settings': { metadata: { labels: { added: 'yes' } }, data: { color: 'red', extra: '1' } },
  'secret/password': { stringData: { word: 'wrong', extra: '1' } },
  'svc/web': { spec: { type: 'NodePort', selector: { app: 'other' } } },
  'deploy/web': {
    spec: { template: { spec: { containers: [{ name: 'web', image: 'web:2', args: ['--added'] }] } } },
  },
  'wd/one': { spec: { size: 'XL', extra: 1 } },
};

test("kubectl's names lead to the past of an object, and back to it, after a compaction", async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  const keys = await writeConfiguration(join(host.root, 'keys.json'), { secrets: [testKey('aescbc')] });
  const api = await startApiServer(host.endpoint, [keys]);
  t.after(() => api.stop());
  const kubectl = (line: string, input?: string) => api.kubectl([...line.split(' '), '-n', 'shop'], input);
  const run = (line: string) => host.run(...line.split(' '), keys);
  /** Runs the pipeline that a command has suggested. */
  const runSuggested = async (stderr: string): Promise<void> => {
    const [, own = '', other = ''] =
      /^ {2}ETCDSCOPE_ROOT=\S+ etcdscope (.*) \| kubectl (.*)$/mu.exec(stderr) ?? [];
    const printed = await host.run(...own.split(' '));
    assert.equal(printed.code, 0, stderr + printed.stderr);
    await api.kubectl(other.split(' '), printed.stdout);
  };
  const readContents = async (name: string) => {
    const { metadata, data, spec } = JSON.parse(await kubectl(`get ${name} -o json`));
    return { uid: metadata.uid, labels: metadata.labels, data, spec };
  };

  const startMs = Date.now() - 1_000;
  await kubectl('apply -f -', `${manifests}---\n{apiVersion: v1, kind: Node, metadata: {name: cp1}}`);
  await eventually('widgets are served', () => kubectl('apply -f -', widget).then(Boolean, () => false));
  const backup = await backUp(host, client, 'backup.db');
  const before = new Map<string, unknown>();
  for (const [name, patch] of Object.entries(patches)) {
    before.set(name, await readContents(name));
    await kubectl(`patch ${name} --type=merge -p ${JSON.stringify(patch)}`);
  }
  await kubectl('patch deploy/web --subresource=status --type=merge -p {"status":{"observedGeneration":2}}');
  await kubectl('delete node/cp1');
  const endMs = Date.now();
  await compactAll(client);

  await t.test('history has times, and diff skips status updates and managedFields', async () => {
    const { revisions } = JSON.parse((await run('kube history deployments.apps web -n shop -w json')).stdout);
    assert.equal(revisions.length, 3);
    for (const { writtenAfter } of revisions) {
      assert.ok(startMs <= Date.parse(writtenAfter) && Date.parse(writtenAfter) <= endMs, writtenAfter);
    }
    const diff = await run('kube diff deploy/web -n shop');
    assert.equal(diff.code, 1, diff.stderr);
    assert.match(diff.stdout, /"web:1" → "web:2"/u);
    assert.doesNotMatch(diff.stdout, /managedFields|observedGeneration/u);
    assert.match((await run('kube diff deploy/web -n shop --show-managed-fields')).stdout, /managedFields/u);
    assert.doesNotMatch((await run('kube diff node/cp1')).stdout, /managedFields/u);
    assert.match((await run('kube history deploy/web')).stderr, /add -n shop/u);
  });

  await t.test('a wrong path gets the right path', async () => {
    const { stdout, stderr } = await run('history /registry/nodes/cp1');
    assert.doesNotMatch(stdout, /complete/u);
    assert.match(stderr, /did you mean \/registry\/minions\/cp1\?/u);
    for (const [line, meant] of [
      ['del wd/one --dry-run', '/registry/acme.io/widgets/shop/one?'],
      ['history deploy/web', 'etcdscope kube history deploy/web'],
    ] as const) {
      const { stderr: hint } = await host.run(...line.split(' '));
      assert.ok(hint.includes(meant), `${line}: ${hint}`);
    }
    assert.doesNotMatch((await run('history /registry/minions/cp1')).stderr, /did you mean/u);
  });

  await t.test('the command that history prints restores the earlier state', async () => {
    const withheld = await run('kube rollback secret/password -n shop');
    assert.deepEqual([withheld.code, withheld.stdout], [1, '']);
    for (const name of Object.keys(patches)) {
      await runSuggested((await run(`kube history ${name} -n shop`)).stderr);
      assert.deepEqual(await readContents(name), before.get(name), name);
    }
    await kubectl('apply -f -', manifests);
    assert.deepEqual(await readContents('deploy/web'), before.get('deploy/web'));
  });

  await t.test('the history of a mirror pod names its manifest, and no command of kubectl', async () => {
    const metadata = '{name: proxy-cp1, annotations: {kubernetes.io/config.mirror: a}}';
    await kubectl(
      'create -f -',
      `{apiVersion: v1, kind: Pod, metadata: ${metadata}, spec: {nodeName: cp1, containers: [{name: a, image: a}]}}`,
    );
    await kubectl('set image pod/proxy-cp1 a=b');
    for (const action of ['history', 'rollback']) {
      const { stdout, stderr } = await run(`kube ${action} pod/proxy-cp1 -n shop`);
      assert.match(stderr, /on cp1, usually \/etc\/kubernetes\/manifests\/proxy\.yaml/u);
      assert.doesNotMatch(stdout + stderr, /kubectl replace|kind: Pod/u);
    }
  });

  await t.test('a backup has the earlier state too, and an immutable object is refused', async () => {
    const patchSettings = (patch: object) => kubectl(`patch cm/settings -p ${JSON.stringify(patch)}`);
    await patchSettings({ data: { color: 'blue' } });
    await kubectl('replace -f -', (await run(`kube rollback cm/settings -n shop --file ${backup}`)).stdout);
    assert.deepEqual(await readContents('cm/settings'), before.get('cm/settings'));
    await patchSettings({ data: { color: 'black' }, immutable: true });
    const refused = await run('kube rollback cm/settings -n shop');
    assert.deepEqual([refused.code, refused.stdout], [1, '']);
    assert.match(refused.stderr, /data\.color.*kube undelete cm\/settings -n shop --rev \d+/u);
  });

  await t.test('watch dates the changes that etcd still has', async () => {
    const revision = await kubectl('get cm/settings -o jsonpath={.metadata.resourceVersion}');
    const { stdout } = await run(`watch /registry/configmaps/shop/ --rev ${revision} --max-events 1 -w json`);
    assert.ok(
      Date.parse(JSON.parse(stdout.trim().split('\n').at(-1) ?? '').writtenAfter) <= Date.now(),
      stdout,
    );
  });

  await t.test('deleted objects are found by name, also without their definition', async () => {
    await runSuggested((await run('kube history node/cp1')).stderr);
    assert.equal(await kubectl('get nodes -o name'), 'node/cp1\n');
    await kubectl('delete crd/widgets.acme.io');
    await compactAll(client);
    const env = { ...host.env, SUDO_USER: 'ann', SUDO_UID: '1000', SUDO_GID: '1000' };
    const history = await runProgram(['kube', 'history', 'wd', 'one', '-n', 'shop'], { env });
    assert.match(history.stdout, /deleted/u, history.stderr);
    assert.match(
      history.stderr,
      /^ {2}sudo .* kube undelete widgets\.acme\.io\/one -n shop \| kubectl apply -f -$/mu,
    );
    assert.match((await run('kube undelete wd/one -n shop')).stdout, /^kind: Widget$/mu);
    await kubectl('delete svc/web');
    // The definition and the Service were two incidents.
    const mixed = await run('kube undelete ns/shop');
    assert.deepEqual([mixed.code, mixed.stdout], [1, '']);
    assert.match(mixed.stderr, /--incident=all/u);
    assert.match((await run('kube undelete ns/shop --incident=all')).stdout, /^kind: Service$/mu);
  });
});
