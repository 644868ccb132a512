import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { describeValue } from '../../../source/kubernetes/codec/describe.js';
import { textAt } from '../../../source/kubernetes/codec/tree.js';
import { EtcdObjects } from '../../../source/kubernetes/objects/etcd-objects.js';
import { apiVersionOf, type ObjectKind } from '../../../source/kubernetes/objects/kind.js';
import type { ObjectChange, ObjectPage } from '../../../source/kubernetes/objects/object-source.js';
import { readCatalog } from '../../../source/kubernetes/objects/read-catalog.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes, startApiServer } from '../../support/kubernetes/api-server.js';

const widgets = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.acme.io}
spec:
  group: acme.io
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, shortNames: [wd], categories: [all]}
  versions:
  - {name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
  - {name: v1, served: true, storage: false, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`;

async function collectPages(pages: AsyncIterable<ObjectPage>): Promise<readonly ObjectPage[]> {
  const all: ObjectPage[] = [];
  for await (const page of pages) {
    all.push(page);
  }
  return all;
}

test('the catalog and the objects are those of a real API server', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const api = await startApiServer(endpoint, ['--runtime-config=api/all=true']);
  t.after(() => api.stop());
  const client = createEtcdClient(localConnection(endpoint), systemEnvironment);
  t.after(() => client.close());
  await api.kubectl(['apply', '-f', '-'], widgets);
  const source = new EtcdObjects(client, '/registry/');

  await t.test('every kind that kubectl lists is known by the same names', async () => {
    const lines = (await api.kubectl(['api-resources', '--verbs=list', '--no-headers'])).trim().split('\n');
    const catalog = await readCatalog(source);
    for (const line of lines.filter((each) => !each.startsWith('componentstatuses'))) {
      const words = line.trim().split(/\s+/u);
      const [plural = '', shortNames = ''] = words;
      const [apiVersion = '', isNamespaced = '', kind = ''] = words.slice(-3);
      const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
      const found = catalog.findServed(group, plural);
      // This API server is older than the newest one that the catalog knows.
      const version =
        found?.earlierVersions?.find((each) => apiVersion.endsWith(`/${each}`)) ?? found?.version ?? '';
      const listed = found && [apiVersionOf({ group, version }), String(found.isNamespaced), found.kind];
      assert.deepEqual(listed, [apiVersion, isNamespaced, kind], line);
      assert.equal(found?.shortNames.join(','), words.length > 4 ? shortNames : '', line);
    }
    assert.equal(catalog.find('wd')?.kind, 'Widget');
    assert.equal(catalog.find('ev')?.group, '');
  });

  const findKind = async (name: string): Promise<ObjectKind> => {
    const kind = (await readCatalog(source)).find(name);
    assert.ok(kind, name);
    return kind;
  };

  await t.test('pages hold every object once, and a name or a namespace narrows them', async () => {
    const maps = Array.from({ length: 120 }, (_, index) => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: `map-${String(index).padStart(3, '0')}` },
      data: { text: 'x'.repeat(index) },
    }));
    await api.kubectl(['create', 'namespace', 'shop']);
    await api.kubectl(
      ['apply', '-n', 'shop', '-f', '-'],
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items: maps }),
    );
    const kind = await findKind('cm');
    const pages = await collectPages(source.readPages({ kind, namespace: 'shop' }));
    assert.deepEqual(
      pages.flatMap(({ objects }) => objects.map(({ name }) => name)),
      maps.map(({ metadata }) => metadata.name),
    );
    assert.ok(pages.length > 1);
    assert.ok(pages.every(({ total, revision }) => total === 120 && revision === pages[0]?.revision));
    assert.equal(await source.count({ kind, namespace: 'shop' }), 120);
    const [one] = await collectPages(source.readPages({ kind, namespace: 'shop', name: 'map-007' }));
    const served = JSON.parse(await api.kubectl(['-n', 'shop', 'get', 'cm', 'map-007', '-o', 'json']));
    assert.equal(one?.objects.length, 1);
    assert.equal(String(one?.objects[0]?.revision), served.metadata.resourceVersion);
  });

  await t.test('a watch tells of changes after a revision, with the object before', async (watching) => {
    const kind = await findKind('widgets');
    const revision = (await collectPages(source.readPages({ kind }))).at(-1)?.revision ?? 0;
    const widget = (size: string) =>
      JSON.stringify({ apiVersion: 'acme.io/v1', kind: 'Widget', metadata: { name: 'one' }, size });
    await api.kubectl(['apply', '-f', '-'], widget('small'));
    const changes: ObjectChange[] = [];
    const ending = new AbortController();
    watching.after(() => ending.abort());
    source.watch(
      { kind },
      revision,
      (message) => {
        if (message.kind === 'changes') {
          changes.push(...message.changes);
        }
      },
      ending.signal,
    );
    await api.kubectl(['apply', '-f', '-'], widget('large'));
    await api.kubectl(['delete', 'widget', 'one']);
    await eventually('the deletion is told', () => changes.at(-1)?.kind === 'deleted');
    const sizeOf = (value: Uint8Array | undefined): string => {
      const described = value && describeValue(value);
      return described?.kind === 'object' ? textAt(described.tree, 'size') : '';
    };
    assert.deepEqual(
      changes.map((change) => [
        change.kind,
        change.kind === 'written' ? sizeOf(change.object.value) : '',
        sizeOf(change.previous?.value),
      ]),
      [
        ['written', 'small', ''],
        ['written', 'large', 'small'],
        ['deleted', '', 'large'],
      ],
    );
  });
});
