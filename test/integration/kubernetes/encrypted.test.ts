import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes, runKubectl, startApiServer } from '../../support/kubernetes/api-server.js';
import { startKmsPlugin, testKey, writeConfiguration } from '../../support/kubernetes/encryption.js';
import { haveHelm, installReleases } from '../../support/kubernetes/helm.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';
import { askHelm, checkHelmReleases } from './helm-releases.js';

const definitions = `
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.acme.io}
spec:
  group: acme.io
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns: [{name: Size, type: string, jsonPath: .spec.size}]
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`;

const objects = `
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Secret, metadata: {name: stale, labels: {app: web}}, stringData: {password: hunter22}}
- {apiVersion: v1, kind: Secret, metadata: {name: rewritten}, stringData: {token: abc, user: ann}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, labels: {app: web}}, data: {mode: dark}}
- apiVersion: v1
  kind: Pod
  metadata: {name: web-1, labels: {app: web}}
  spec: {nodeName: node-a, containers: [{name: web, image: 'registry.example/web:1.4.2'}]}
`;

const widget = '{apiVersion: acme.io/v1, kind: Widget, metadata: {name: one}, spec: {size: XL}}';

const kinds = 'secrets,configmaps,widgets,pods';
const lines = [
  `get ${kinds} -n shop -o wide`,
  `get ${kinds} -n shop -o yaml`,
  `get ${kinds} -n shop -l app=web`,
  'get secrets -n shop --field-selector type=Opaque -o json',
].map((line) => line.split(' '));

const withoutAges = (text: string): string =>
  text.replace(/ +/gu, ' ').replace(/\b(?:\d+[ydhms])+\b/gu, 'AGE');

test('an encrypted cluster reads as kubectl shows it', async (t) => {
  if (!haveKubernetes(t) || !haveHelm(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const home = await emptyFolder(t);
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const plugin = await startKmsPlugin(join(home, 'kms.sock'));
  t.after(() => plugin.stop());
  const [oldKey, newKey] = [
    testKey('aescbc', 'aescbckey'),
    testKey('aescbc', 'aescbckey-2025-03-09T09:46:54Z'),
  ];
  const others = {
    configmaps: [testKey('aesgcm')],
    'widgets.acme.io': [testKey('secretbox')],
    '*.*': [plugin],
  };
  const configuration = join(home, 'keys.json');

  const first = await startApiServer(endpoint, [
    await writeConfiguration(configuration, { secrets: [oldKey], ...others }),
  ]);
  t.after(() => first.stop());
  await first.kubectl(['create', '-f', '-'], definitions);
  await first.kubectl(['create', '-n', 'shop', '-f', '-'], objects);
  await first.stop();

  const keys = await writeConfiguration(configuration, { secrets: [newKey, oldKey], ...others });
  const api = await startApiServer(endpoint, [keys]);
  t.after(() => api.stop());
  await eventually('widgets are served', () =>
    api.kubectl(['create', '-n', 'shop', '-f', '-'], widget).then(
      () => true,
      () => false,
    ),
  );
  await api.kubectl(
    ['replace', '-f', '-'],
    await api.kubectl('get secret rewritten -n shop -o json'.split(' ')),
  );
  const wanted = await Promise.all(lines.map(async (line) => withoutAges(await api.kubectl(line))));
  await installReleases({ kubeconfig: api.kubeconfig, home });
  const helmOutputs = await askHelm({ kubeconfig: api.kubeconfig, home });
  await api.stop();

  const backup = join(home, 'backup.db');
  await etcd.etcdctl('snapshot', 'save', backup);
  const live = `--endpoints=${endpoint}`;
  const run = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runProgram([...args, keys], { env: { HOME: home } });
    assert.equal(code, 0, `${args.join(' ')}: ${stderr}`);
    return stdout;
  };

  await t.test('the API server has used each provider', async () => {
    const prefixes = {
      'secrets/shop/stale': 'aescbc:v1:aescbckey:',
      'secrets/shop/rewritten': `aescbc:v1:${newKey.name}:`,
      'configmaps/shop/settings': 'aesgcm:v1:key1:',
      'acme.io/widgets/shop/one': 'secretbox:v1:key1:',
      'pods/shop/web-1': 'kms:v2:vault:',
    };
    for (const [key, prefix] of Object.entries(prefixes)) {
      const stored = await etcd.etcdctl('get', `/registry/${key}`, '--print-value-only');
      assert.ok(stored.startsWith(`k8s:enc:${prefix}`), key);
    }
  });

  for (const [name, source] of Object.entries({ live, 'from a backup': `--file=${backup}` })) {
    await t.test(name, async () => {
      const ours = await Promise.all(lines.map((line) => run('kube', ...line, '--show-secrets', source)));
      assert.deepEqual(ours.map(withoutAges), wanted);
    });
  }

  await t.test('the tail follows pods', async () => {
    assert.match(
      await run('kube', 'watch', 'pods', '--once', live),
      /shop pods without a workload .*1 pod: 1 (?:starting.*waits for node|waiting.*not started)/su,
    );
  });

  await t.test('through kube serve', async (each) => {
    const kubeconfig = join(home, 'kubeconfig');
    const server = startProgram(
      ['kube', 'serve', '--show-secrets', `--kubeconfig=${kubeconfig}`, live, keys],
      { env: { HOME: home } },
    );
    each.after(async () => {
      server.signal('SIGINT');
      await server.finished;
    });
    await server.see('export KUBECONFIG');
    const ours = await Promise.all(lines.map((line) => runKubectl({ kubeconfig, home }, line)));
    assert.deepEqual(ours.map(withoutAges), wanted);
  });

  await checkHelmReleases(t, { home, live, backup, keys }, helmOutputs);

  await t.test('the rewrite of a rotation reads as a re-encryption', async () => {
    const history = await run('history', '/registry/secrets/shop/rewritten', live);
    assert.ok(
      history.includes(`same content, re-encrypted: aescbc key aescbckey → aescbc key ${newKey.name}`),
      history,
    );
  });

  await t.test('no value is damaged, and all were checked', async () => {
    await run('damaged', '--yes', live);
  });
});
