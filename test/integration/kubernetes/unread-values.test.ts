/** No command claims more than it has read. */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { EtcdObjects } from '../../../source/kubernetes/objects/etcd-objects.js';
import { serveApi } from '../../../source/kubernetes/serve/serve.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { haveKubernetes, runKubectl } from '../../support/kubernetes/api-server.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

type Keys = Readonly<Record<string, string | Buffer>>;

async function startWith(t: TestContext, keys: Keys) {
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const client = createEtcdClient(localConnection(endpoint), systemEnvironment);
  t.after(() => client.close());
  const home = await emptyFolder(t);
  const put = async (more: Keys) => {
    for (const [key, value] of Object.entries(more)) {
      await client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
    }
  };
  await put(keys);
  const run = async (line: string, code: number): Promise<string> => {
    const ended = await runProgram([...line.split(' '), `--endpoints=${endpoint}`], { env: { HOME: home } });
    assert.equal(ended.code, code, `${line}: ${ended.stdout}${ended.stderr}`);
    return ended.stdout + ended.stderr;
  };
  return { client, home, put, run };
}

const sealed = 'k8s:enc:aescbc:v1:lost:0123456789abcdef0123456789abcdef';
const metadata = (name: string) => ({ name, namespace: 'shop', uid: name, labels: { app: name } });
const namespace = {
  '/registry/namespaces/shop': encodeObject('v1', 'Namespace', { metadata: { name: 'shop' } }),
};

const version = (name: string, storage: boolean, field: string) => ({
  name,
  served: true,
  storage,
  additionalPrinterColumns: [
    { name: 'Size', type: 'string', jsonPath: `.spec.${field}` },
    { name: `Only-${name}`, type: 'string', jsonPath: '.spec.color' },
  ],
});
const definition = JSON.stringify({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.acme.io' },
  spec: {
    group: 'acme.io',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    conversion: { strategy: 'Webhook' },
    versions: [
      version('v1beta1', false, 'oldSize'),
      version('v1', true, 'size'),
      version('v2', false, 'newSize'),
    ],
  },
});
const widget = (apiVersion: string, name: string, spec: object): string =>
  JSON.stringify({ apiVersion, kind: 'Widget', metadata: metadata(name), spec });

const cluster: Keys = {
  ...namespace,
  '/registry/configmaps/shop/plain': encodeObject('v1', 'ConfigMap', { metadata: metadata('plain') }),
  '/registry/configmaps/shop/sealed': sealed,
  '/registry/configmaps/shop/torn': encodeObject('v1', 'ConfigMap', { metadata: metadata('torn') }).subarray(
    0,
    30,
  ),
  '/registry/events/shop/plain.1': sealed,
  '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.acme.io': definition,
  '/registry/acme.io/widgets/shop/new': widget('acme.io/v1', 'new', { size: 'XL', color: 'red' }),
  '/registry/acme.io/widgets/shop/old': widget('acme.io/v1beta1', 'old', { oldSize: 'S', color: 'blue' }),
  '/registry/horizontalpodautoscalers/shop/web': encodeObject('autoscaling/v1', 'HorizontalPodAutoscaler', {
    metadata: metadata('web'),
    spec: { maxReplicas: 3, targetCPUUtilizationPercentage: 80 },
  }),
  '/registry/cronjobs/shop/report': encodeObject('batch/v1beta1', 'CronJob', {
    metadata: metadata('report'),
  }),
};

test('values that cannot be read or converted', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { client, home, put, run } = await startWith(t, cluster);
  await t.test('a selector counts them, unless the key decides', async () => {
    const said = await run('kube get cm -n shop -l app=web', 2);
    assert.match(said, /2 objects could not be read: encrypted .*key lost.*damaged/u);
    assert.doesNotMatch(said, /No resources/u);
    assert.match(await run('kube get cm -n shop --field-selector metadata.name=web', 0), /No resources/u);
  });
  await t.test('a document without its fields is no success', async () => {
    assert.match(await run('kube get cm sealed -n shop -o yaml', 2), /encrypted/u);
  });
  await t.test('describe does not say that there are no events', async () => {
    assert.match(await run('kube describe cm plain -n shop', 2), /Events:\n {2}1 event could not be read/u);
  });
  await t.test('search, damaged and a filter of watch count them', async () => {
    assert.match(await run('search configmaps --value needle', 2), /2 values could not be read: encrypted/u);
    assert.match(await run('damaged /registry/events/', 2), /1 value could not be read: encrypted/u);
    const watch = 'watch /registry/ --rev 2 --filter widgets --max-events 1';
    assert.match(await run(watch, 0), /may hide matches, because \d changes? could not be read/u);
  });
  await t.test('objects keep the version of their fields', async () => {
    const table = await run('kube get widgets -n shop', 0);
    assert.match(table, /ONLY-V1\nnew +XL +red\nold +S +<unconverted>\n/u);
    assert.match(table, /shown as stored, in acme\.io\/v1: only their conversion webhook/u);
    const versions = await run('kube get widgets,hpa,cj -n shop -o custom-columns=V:.apiVersion', 0);
    assert.match(versions, /acme\.io\/v1\nacme\.io\/v1beta1\nautoscaling\/v1\nbatch\/v1\n/u);
    assert.match(await run('kube get hpa -n shop', 0), /<unconverted>/u);
    assert.match(await run('kube get widgets.v2.acme.io', 1), /cannot convert/u);
  });
  await t.test('kubectl is told through kube serve', async (served) => {
    if (!haveKubernetes(served)) {
      return;
    }
    const source = new EtcdObjects(client, '/registry/');
    const api = await serveApi({ source, version: 'v1.34.3', showsSecrets: false, nowMs: Date.now }, 0);
    served.after(() => api.close());
    const kubeconfig = join(home, 'config');
    await writeFile(kubeconfig, api.kubeconfig);
    const kubectl = (line: string) => runKubectl({ kubeconfig, home }, line.split(' '));
    await assert.rejects(kubectl('get cm -n shop -l app=web'), /InternalError.*2 objects could not be read/u);
    assert.equal(await kubectl('get cm -n shop -l app=plain -o name'), 'configmap/plain\n');
    await assert.rejects(
      kubectl('get cm -n shop -l app=plain --warnings-as-errors'),
      /Warning: More may match/u,
    );
    await assert.rejects(kubectl('get widgets -n shop --warnings-as-errors'), /Warning: .*shown as stored/u);
    await assert.rejects(kubectl('get --raw /readyz --warnings-as-errors'), /no API server was checked/u);
    assert.equal(
      await kubectl('get widgets,hpa -n shop -o jsonpath={.items[*].apiVersion}'),
      'acme.io/v1 acme.io/v1beta1 autoscaling/v1',
    );
  });
  await t.test('a kind whose definition cannot be read is not called unknown to the cluster', async () => {
    await put({ '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.acme.io': sealed });
    assert.match(await run('kube get widgets', 1), /1 CustomResourceDefinition could not be read/u);
  });
});

test("an application's keys below /registry/", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { client, put, run } = await startWith(t, {
    '/registry/services/web/10.0.0.1': '{"port":80}',
    '/registry/com.acme.orders/providers/10.0.0.2': 'up',
    '/registry/lines/log': '{"a":1}\n{"a":2}\n',
    '/registry/jobs/nightly': 'done',
    '/registry/namespaces/team': 'ann',
  });
  await t.test("are not Kubernetes' without an API server", async () => {
    assert.match(await run('damaged', 0), /no damaged value/u);
    assert.doesNotMatch(await run('du --exact --yes', 0), /damaged/u);
    await run('put /registry/jobs/nightly running --yes', 0);
    assert.match(await run('kube get jobs', 1), /no Kubernetes objects were found/u);
  });
  await t.test('nor next to one, whose own directories stay protected', async () => {
    await client.kv.deleteRange({ key: Buffer.from('/registry/namespaces/team') });
    await put({
      ...cluster,
      '/registry/configmaps/shop/torn': '',
      '/registry/acme.io/widgets/shop/new': 'x',
    });
    const named = (await run('damaged', 1))
      .match(/^\/registry\/.*/gmu)
      ?.filter((key) => !/sealed|plain\.1|web$|report$/u.test(key));
    assert.deepEqual(named, [
      '/registry/acme.io/widgets/shop/new',
      '/registry/configmaps/shop/torn',
      '/registry/jobs/nightly',
    ]);
    await run('del /registry/services/web/10.0.0.1 --yes', 0);
    await put({ '/registry/novelties/one': encodeObject('v1', 'ConfigMap', {}) });
    for (const key of ['pods/shop/new', 'acme.io/widgets/shop/other', 'novelties/two']) {
      assert.match(await run(`put /registry/${key} x --yes`, 1), /Kubernetes manages this key/u);
    }
  });
});

test('top marks every table of an outage, not only the first', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const top = startProgram(['top', '-w', 'json', '--interval', '1s', `--endpoints=${etcd.endpoints.join()}`]);
  t.after(() => top.signal('SIGKILL'));
  await top.see('"rows"');
  await etcd.stop();
  await top.see('"interrupted":true');
  // The end of a marked table, and the beginning of the next one.
  await top.see('"interrupted":true,"rows":[]}\n{');
  top.signal('SIGINT');
  const tables = (await top.finished).stdout.trimEnd().split('\n');
  assert.match(tables.at(-1) ?? '', /"interrupted":true/u);
});
