import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { EtcdObjects } from '../../../source/kubernetes/objects/etcd-objects.js';
import { serveApi } from '../../../source/kubernetes/serve/serve.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import {
  haveKubernetes,
  kubernetesBinary,
  runKubectl,
  startApiServer,
} from '../../support/kubernetes/api-server.js';
import { openK9s } from './look-with-k9s.js';

const shop = `
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.acme.io}
spec:
  group: acme.io
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, shortNames: [wd], categories: [all]}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns: [{name: Size, type: string, jsonPath: .spec.size}]
    schema:
      openAPIV3Schema:
        type: object
        description: A widget.
        properties: {spec: {type: object, properties: {size: {type: string, description: How large.}}}}
`;

const objects = `
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Node, metadata: {name: node-a}, status: {conditions: [{type: Ready, status: 'True'}]}}
- {apiVersion: acme.io/v1, kind: Widget, metadata: {name: one, namespace: shop}, spec: {size: XL}}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web, namespace: shop, labels: {app: web}}
  spec:
    replicas: 2
    selector: {matchLabels: {app: web}}
    template:
      metadata: {labels: {app: web}}
      spec: {containers: [{name: web, image: 'registry.example/web:1.4.2'}]}
- apiVersion: v1
  kind: Pod
  metadata: {name: web-1, namespace: shop, labels: {app: web}}
  spec: {nodeName: node-a, containers: [{name: web, image: 'registry.example/web:1.4.2'}]}
- apiVersion: v1
  kind: Pod
  metadata: {name: tool, namespace: shop, labels: {app: tool}}
  spec: {containers: [{name: tool, image: busybox}]}
- {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, stringData: {password: hunter22}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {mode: dark}}
- apiVersion: v1
  kind: Event
  metadata: {name: tool.1, namespace: shop}
  involvedObject: {apiVersion: v1, kind: Pod, name: tool, namespace: shop}
  reason: FailedScheduling
  message: no node fits
  type: Warning
  source: {component: scheduler}
  firstTimestamp: '2026-01-02T03:04:05Z'
  lastTimestamp: '2026-01-02T03:04:05Z'
  count: 3
`;

/** Both servers are asked for the same; ages are told at different moments. */
const commands = [
  'get pods -A',
  'get pods -A -o wide',
  'get pods -n shop -l app=web',
  'get pods -n shop -l app!=web --show-labels',
  'get pods -n shop --field-selector spec.nodeName=node-a -o name',
  'get pod web-1 -n shop -o yaml',
  'get pods -n shop -o jsonpath={.items[*].metadata.name}',
  'get pods -n shop --sort-by=.metadata.name',
  'get pods -n shop -o custom-columns=NAME:.metadata.name,NODE:.spec.nodeName',
  'get deployments,configmaps -n shop',
  'get all -n shop',
  'get wd -n shop',
  'get widgets.v1.acme.io one -n shop -o json',
  'get crd widgets.acme.io -o yaml',
  'get ns',
  'get events -n shop',
  'get events.events.k8s.io -n shop -o json',
  'get events.events.k8s.io -n shop -o wide',
  'get events.events.k8s.io -n shop --field-selector regarding.name=tool',
  'events -n shop',
  'describe pod tool -n shop',
  'describe deployment web -n shop',
  'describe ns shop',
  'get clusterroles',
  'get rolebindings -A -o wide',
  'get priorityclasses',
  'get flowschemas --sort-by=.metadata.name',
  'explain widgets.spec',
  'wait --for=jsonpath={.spec.size}=XL wd/one -n shop',
  'auth can-i list pods',
  'get pod nobody -n shop',
  'get pods -n nowhere',
] as const;

const withoutAges = (text: string): string =>
  text.replaceAll(/\b(?:\d+[ydhms]){1,2}\b/gu, 'AGE').replaceAll(/ +/gu, ' ');

test('kubectl prints the same from etcd as from the API server, and continues when that is dead', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const real = await startApiServer(endpoint);
  t.after(() => real.stop());
  await real.kubectl(['apply', '-f', '-'], shop);
  await real.kubectl(['wait', '--for=condition=Established', 'crd/widgets.acme.io']);
  await real.kubectl(['create', '-f', '-'], objects);
  const client = createEtcdClient(localConnection(endpoint), systemEnvironment);
  t.after(() => client.close());
  const home = await emptyFolder(t);
  const source = new EtcdObjects(client, '/registry/');
  const api = await serveApi({ source, version: 'v1.34.3', showsSecrets: false, nowMs: Date.now }, 0);
  t.after(() => api.close());
  const kubeconfig = join(home, 'config');
  await writeFile(kubeconfig, api.kubeconfig);
  const ask = (line: string) =>
    runKubectl({ kubeconfig, home }, line.split(' ')).catch((error: unknown) => String(error));
  const expected = new Map<string, string>();
  for (const line of commands) {
    expected.set(line, await real.kubectl(line.split(' ')).catch((error: unknown) => String(error)));
  }
  for (const line of commands) {
    await t.test(line, async () => {
      assert.equal(withoutAges(await ask(line)), withoutAges(expected.get(line) ?? ''));
    });
  }
  await t.test('Secrets are masked, and keep their sizes', async () => {
    assert.match(await ask('get secret login -n shop -o yaml'), /password: KioqKioqKio=/u);
    assert.match(await ask('describe secret login -n shop'), /password: +8 bytes/u);
  });
  await t.test('what would change something is refused with a sentence', async () => {
    assert.match(await ask('delete pod tool -n shop'), /reads from etcd and changes nothing/u);
    assert.match(
      await ask('scale deployment web -n shop --replicas=1'),
      /reads from etcd and changes nothing/u,
    );
    await assert.rejects(runKubectl({ kubeconfig, home }, ['auth', 'can-i', 'delete', 'pods']));
    // `kubectl edit` looks for the same schemas before it sends a change.
    const changed =
      '{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {mode: light}}';
    for (const manifest of [changed, `{apiVersion: v1, kind: List, items: [${changed}]}`]) {
      await assert.rejects(
        runKubectl({ kubeconfig, home }, ['apply', '-f', '-'], manifest),
        /reads from etcd and changes nothing/u,
      );
    }
  });
  await t.test('what only a node can do is refused with the command for it', async () => {
    assert.match(
      await ask('exec tool -n shop -- sh'),
      /on the node of the pod, use crictl ps and crictl exec/u,
    );
    assert.match(await ask('logs tool -n shop'), /run crictl ps and crictl logs there/u);
    assert.match(await ask('explain pods'), /an API server explains them/u);
  });
  await t.test('a watch shows changes', async () => {
    const isRunning = '--for=jsonpath={.status.phase}=Running';
    const watching = ask(`wait ${isRunning} pod/tool -n shop --timeout=60s`);
    const status = JSON.stringify({ status: { phase: 'Running' } });
    await real.kubectl(['patch', 'pod', 'tool', '-n', 'shop', '--subresource=status', '-p', status]);
    assert.match(await watching, /pod\/tool condition met/u);
  });
  await t.test('it prints the same without the API server', async () => {
    const lines = [
      'get pods -A -o wide',
      'get pod tool -n shop -o yaml',
      'describe pod tool -n shop',
      'describe deployment web -n shop',
      'events -n shop',
      'get wd -n shop',
      'get ns',
    ];
    const answers = new Map<string, string>();
    for (const line of lines) {
      answers.set(line, await real.kubectl(line.split(' ')));
    }
    await real.stop();
    for (const [line, answer] of answers) {
      assert.equal(withoutAges(await ask(line)), withoutAges(answer), line);
    }
  });
  await t.test('k9s shows pods, nodes, events and custom objects without the API server', async (k9sTest) => {
    const k9s = await openK9s(k9sTest, { kubeconfig, home }, 'shop');
    await k9s.see(/pods\(shop\)\[2\].*tool.*web-1/su);
    k9s.type('d');
    await k9s.see(/Describe\(shop\/tool\).*busybox/su);
    k9s.type('\x1b');
    await k9s.unsee('Describe(');
    k9s.type('y');
    await k9s.see(/YAML\(shop\/tool\).*kind: Pod/su);
    k9s.type('\x1b');
    await k9s.unsee('YAML(');
    k9s.type('l');
    await k9s.see('logs are on the node and not in etcd: run crictl ps and crictl logs there');
    k9s.type('\x1b');
    await k9s.unsee('Logs(');
    k9s.type('\x0b');
    await k9s.see('access denied');
    for (const [view, row] of [
      ['widgets', /one +XL/u],
      ['events', /FailedScheduling.*no node fits/su],
      ['nodes', /node-a +Ready/u],
    ] as const) {
      k9s.type(`:${view}\r`);
      await k9s.see(row);
    }
  });
  await t.test('get -w prints a change that reaches etcd without the API server', async (watchTest) => {
    const env = { HOME: home, KUBECONFIG: kubeconfig };
    const watching = spawn(kubernetesBinary('kubectl'), ['get', 'pods', '-n', 'shop', '-w'], { env });
    watchTest.after(() => watching.kill('SIGKILL'));
    let printed = '';
    watching.stdout.setEncoding('utf8').on('data', (text: string) => {
      printed += text;
    });
    const rowsOf = (name: string): number => printed.split('\n').filter((row) => row.startsWith(name)).length;
    await eventually('all pods are printed', () => rowsOf('tool ') === 1 && rowsOf('web-1 ') === 1);
    await client.kv.deleteRange({ key: Buffer.from('/registry/pods/shop/tool') });
    await eventually('the deleted pod is printed again', () => rowsOf('tool ') === 2);
    assert.equal(rowsOf('web-1 '), 1);
  });
  await t.test('nobody reads without the token', async () => {
    const other = join(home, 'other');
    await writeFile(other, api.kubeconfig.replace(/"token": "[^"]+"/u, '"token": "guess"'));
    const refusal = await runKubectl({ kubeconfig: other, home }, ['get', 'ns']).catch(String);
    assert.match(refusal, /kube serve|logged in|Unauthorized/u);
  });
});
