import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { findCommand } from '../../../source/commands/registry.js';
import { EtcdObjects } from '../../../source/kubernetes/objects/etcd-objects.js';
import { serveApi } from '../../../source/kubernetes/serve/serve.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { haveKubernetes, runKubectl, startApiServer } from '../../support/kubernetes/api-server.js';
import { runCommand } from '../../support/program/run-command.js';
import { openK9s } from './look-with-k9s.js';

const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.acme.io}
spec:
  group: acme.io
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`;

const pem = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  .privateKey.export({ type: 'pkcs8', format: 'pem' })
  .toString();
const keyPart = pem.split('\n')[2] ?? '';

const secret = { apiVersion: 'v1', kind: 'Secret' };
const widget = { apiVersion: 'acme.io/v1', kind: 'Widget' };
const objects = {
  'secrets/login': { ...secret, stringData: { password: 'hunter2' } },
  'secrets/blank': { ...secret, stringData: { password: '' } },
  'configmaps/text': { apiVersion: 'v1', kind: 'ConfigMap', data: { key: pem } },
  'configmaps/bytes': { apiVersion: 'v1', kind: 'ConfigMap', binaryData: { key: btoa(pem) } },
  'pods/web': {
    apiVersion: 'v1',
    kind: 'Pod',
    spec: { containers: [{ name: 'web', image: 'web', env: [{ name: 'TLS', value: pem }] }] },
  },
  'widgets/key': { ...widget, spec: { key: pem } },
  'widgets/nested': { ...widget, spec: { manifests: [{ ...secret, stringData: { password: 'hunter2' } }] } },
};

test('an API server refuses every masked object, and kubectl and k9s still read it', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const real = await startApiServer(etcd.endpoints[0] ?? '');
  t.after(() => real.stop());
  await real.kubectl(['apply', '-f', '-'], definition);
  await real.kubectl(['wait', '--for=condition=Established', 'crd/widgets.acme.io']);
  const items = Object.entries(objects).map(([path, object]) => ({
    ...object,
    metadata: { name: path.split('/')[1], namespace: 'default' },
  }));
  await real.kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const source = new EtcdObjects(connect(t, { endpoints: etcd.endpoints }), '/registry/');
  const api = await serveApi({ source, version: 'v1.34.3', showsSecrets: false, nowMs: Date.now }, 0);
  t.after(() => api.close());
  const home = await emptyFolder(t);
  const kubeconfig = join(home, 'config');
  await writeFile(kubeconfig, api.kubeconfig);
  const ask = (...words: readonly string[]) => runKubectl({ kubeconfig, home }, words);
  const say = async (name: string, ...argv: readonly string[]): Promise<string> =>
    (await runCommand((await findCommand(name)?.load()) ?? assert.fail(), etcd, ...argv)).stdout;
  const kinds = 'secrets,configmaps,pods,widgets';
  const readStored = () => real.kubectl(['get', kinds, '-o', 'json']);
  const stored = await readStored();

  const outputs = {
    'kube serve': () => ask('get', kinds, '-o', 'yaml'),
    'kube get -o yaml': () => say('kube', 'get', kinds, '-o', 'yaml'),
    'kube get -o json': () => say('kube', 'get', kinds, '-o', 'json'),
    'get -w yaml': async () => {
      const directories = ['secrets', 'configmaps', 'pods', 'acme.io/widgets'];
      const read = (directory: string) =>
        say('get', `/registry/${directory}/default/`, '--prefix', '-w', 'yaml');
      return (await Promise.all(directories.map(read))).join('---\n');
    },
  };
  const changes = [['apply'], ['apply', '--server-side', '--force-conflicts'], ['replace'], ['create']];
  for (const [name, print] of Object.entries(outputs)) {
    await t.test(name, async () => {
      // People remove the version of an object before they copy it.
      const text = (await print()).replaceAll(/(?<=resourceVersion"?: )"\d+"/gu, '""');
      assert.ok(
        !text.includes(keyPart) && !text.includes('hunter2') && !text.includes(btoa('hunter2')),
        text,
      );
      for (const words of changes) {
        const change = real.kubectl([...words, '--validate=false', '-f', '-'], text);
        await assert.rejects(change, /Invalid value: "\(masked\)"/u);
        assert.equal(await readStored(), stored, words.join(' '));
      }
      const elsewhere = text.replaceAll(/(?<=namespace"?: "?)default/gu, 'kube-public');
      await assert.rejects(real.kubectl(['create', '--validate=false', '-f', '-'], elsewhere));
      assert.equal(await real.kubectl(['get', kinds, '-n', 'kube-public', '-o', 'name']), '');
    });
  }
  await t.test('a served Secret is refused without its annotations too', async () => {
    const served = JSON.parse(await ask('get', 'secret', 'login', '-o', 'json'));
    const copy = JSON.stringify({ ...served, metadata: { name: 'copy' } });
    await assert.rejects(real.kubectl(['create', '-f', '-'], copy), /Invalid value: "\(masked\)"/u);
  });
  await t.test('kubectl and k9s read the served objects', async (k9sTest) => {
    assert.match(await ask('get', 'secret', 'login'), /login +Opaque +1 /u);
    assert.match(await ask('describe', kinds), /password: +7 bytes/u);
    const k9s = await openK9s(k9sTest, { kubeconfig, home }, 'default');
    await k9s.see(/pods\(default\)\[1\].*web/su);
    k9s.type(':secrets\r');
    await k9s.see(/secrets\(default\)\[2\].*login/su);
    k9s.type('y');
    await k9s.see(/YAML\(default\/blank\).*\(masked\)/su);
  });
});
