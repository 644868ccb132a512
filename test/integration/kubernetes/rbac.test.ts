import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { request } from 'node:https';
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
import { haveKubernetes, runKubectl, startApiServer } from '../../support/kubernetes/api-server.js';
import { testSeed } from '../../support/seeded-random.js';
import { createQuestions, createRoles, type Question } from './random-roles.js';

const seed = testSeed();
const questionCount = Number(process.env['ETCDSCOPE_QUESTIONS'] ?? 200);

interface Server {
  readonly url: string;
  readonly token: string;
}

const tokenOf = (kubeconfig: string): string => /"token": ?"([^"]+)"/u.exec(kubeconfig)?.[1] ?? '';

/** Returns what a client learns from the response: the decision, the rules, or the message of a refusal. */
function ask({ url, token }: Server, { user, groups, path, body }: Question): Promise<unknown> {
  const headers = {
    Authorization: `Bearer ${token}`,
    'Content-Type': 'application/json',
    'Impersonate-User': user,
    'Impersonate-Group': [...groups],
  };
  const options = { method: body === undefined ? 'GET' : 'POST', headers, rejectUnauthorized: false };
  return new Promise((resolve, reject) => {
    request(url + path, options, (response) => {
      response.toArray().then((chunks) => resolve(summarize(response.statusCode, chunks.join(''))), reject);
    })
      .on('error', reject)
      .end(body === undefined ? undefined : JSON.stringify(body));
  });
}

function summarize(code: number | undefined, text: string): unknown {
  if (code === 403) {
    // An API server names missing roles in the order of a map.
    return String(JSON.parse(text).message).replace(/: RBAC: .*/u, ': RBAC');
  }
  if (code !== 201) {
    return code;
  }
  const { allowed, resourceRules, nonResourceRules } = JSON.parse(text).status;
  const rules: readonly Record<string, string[]>[] = [...(resourceRules ?? []), ...(nonResourceRules ?? [])];
  const fields = ['verbs', 'apiGroups', 'resources', 'resourceNames', 'nonResourceURLs'];
  return allowed ?? rules.map((rule) => JSON.stringify(fields.map((field) => rule[field] ?? []))).toSorted();
}

test(`kube serve authorizes --as like the API server (TEST_SEED=${seed})`, async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const real = await startApiServer(endpoint);
  t.after(() => real.stop());
  await real.kubectl(['create', '--validate=false', '-f', '-'], JSON.stringify(createRoles(seed)));
  const client = createEtcdClient(localConnection(endpoint), systemEnvironment);
  t.after(() => client.close());
  const source = new EtcdObjects(client, '/registry/');
  const api = await serveApi({ source, version: 'v1.34.3', showsSecrets: false, nowMs: Date.now }, 0);
  t.after(() => api.close());
  const home = await emptyFolder(t);
  const kubeconfig = join(home, 'config');
  await writeFile(kubeconfig, api.kubeconfig);
  const kubectl = (line: string) => runKubectl({ kubeconfig, home }, line.split(' '));
  const judge = {
    url: real.url,
    token: tokenOf(await real.kubectl(['config', 'view', '--raw', '-o', 'json'])),
  };
  await eventually('the authorizer knows the last binding', () =>
    real.kubectl('auth can-i get pods -n a --as last'.split(' ')).then(Boolean, () => false),
  );

  await t.test('random reviews and reads', async () => {
    const decisions = new Set<unknown>();
    for (const question of createQuestions(seed, questionCount)) {
      const [expected, actual] = await Promise.all([
        ask(judge, question),
        ask({ url: api.url, token: tokenOf(api.kubeconfig) }, question),
      ]);
      assert.deepEqual(actual, expected, JSON.stringify(question));
      decisions.add(expected);
    }
    assert.ok([true, false].every((each) => decisions.has(each)));
  });
  await t.test('kubectl prints the same', async () => {
    for (const line of ['auth can-i get pods -n a --as last', 'auth can-i --list -n a --as last']) {
      assert.equal(await kubectl(line), await real.kubectl(line.split(' ')));
    }
    await assert.rejects(kubectl('auth can-i get secrets -n a --as last'), /only the RBAC roles.*Webhook/u);
    await assert.rejects(
      kubectl('get secrets -n a --as last'),
      /User "last" cannot list resource "secrets"/u,
    );
  });
  await t.test('it refuses where the stored roles prove no denial', async () => {
    const asNode = '--as system:node:one --as-group system:nodes';
    await assert.rejects(kubectl(`auth can-i get leases -n none ${asNode}`), /cannot tell.*Node authorizer/u);
    await real.stop();
    await etcd.etcdctl('put', '/registry/rolebindings/a/sealed', 'k8s:enc:aescbc:v1:lost:0123456789abcdef');
    assert.equal(await kubectl('auth can-i get pods -n a --as last'), 'yes\n');
    await assert.rejects(
      kubectl('auth can-i get secrets -n a --as last'),
      /cannot tell.*1 RBAC object could not be read/u,
    );
  });
});
