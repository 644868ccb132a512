import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { get } from 'node:https';
import { join } from 'node:path';
import { test } from 'node:test';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { builtInKinds } from '../../../source/kubernetes/objects/built-in-kinds.js';
import type { ObjectKind } from '../../../source/kubernetes/objects/kind.js';
import { listLifetimes } from '../../../source/kubernetes/objects/versions/lifetime.js';
import { ReadableTypes } from '../../../source/kubernetes/objects/versions/readable-types.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import {
  haveKubernetes,
  kubernetesBinary,
  type RunningApiServer,
  startApiServer,
} from '../../support/kubernetes/api-server.js';
import { encryptValue, testKey, writeConfiguration } from '../../support/kubernetes/encryption.js';
import { field, stored } from '../../support/kubernetes/wire-writer.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { typeCommand } from '../../support/program/type-command.js';
import { makeDirectory } from '../../support/triage/advice.js';

/** Returns the status of a GET. kubectl would take a process for each of some hundred requests. */
async function readStatus({ url, kubeconfig }: RunningApiServer, path: string): Promise<number | undefined> {
  const { token } = JSON.parse(await readFile(kubeconfig, 'utf8')).users[0].user;
  const options = { rejectUnauthorized: false, headers: { authorization: `Bearer ${token}` } };
  return new Promise((resolve, reject) => {
    get(url + path, options, (response) => resolve(response.resume().statusCode)).on('error', reject);
  });
}

/** The API server acts on some cluster-wide kinds itself, and does not survive an object without a spec there. */
const isHarmless = ({ isNamespaced, kind }: ObjectKind): boolean =>
  isNamespaced || /^(?:FlowSchema|DeviceClass|ResourceSlice|RuntimeClass|StorageClass|CSI)/u.test(kind);

/** Returns the list and the key for an object of this kind, and all versions in which it was ever stored. */
function placeRelic({ group, version, plural, kind, directory, isNamespaced }: ObjectKind) {
  const base = group === '' ? '/api' : `/apis/${group}`;
  return {
    kind,
    directory,
    list: `${base}/${version}/${plural}`,
    key: `/registry/${directory}${isNamespaced ? 'default/' : ''}relic`,
    // Both groups of events are stored as the core group.
    lifetimes: listLifetimes(kind).filter(({ apiVersion }) => !apiVersion.startsWith('events.')),
  };
}

const widgets = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.acme.io}
spec:
  group: acme.io
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`;

test('stored values are judged as a real API server reads them', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const home = await makeDirectory(t);
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const [oldKey, newKey] = [testKey('aescbc', 'key-2025-03-09T09:46:54Z'), testKey('aesgcm', 'new')];
  const keys = await writeConfiguration(join(home, 'keys.yaml'), { secrets: [newKey, oldKey, 'identity'] });
  const api = await startApiServer(endpoint, [keys, '--watch-cache=false']);
  t.after(() => api.stop());
  const client = createEtcdClient(localConnection(endpoint), systemEnvironment);
  t.after(() => client.close());
  const put = (key: string, value: string | Uint8Array) =>
    client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
  const environment = `export HOME='${home}' XDG_STATE_HOME='${home}' ETCDSCOPE_ROOT='${home}' KUBECONFIG='${api.kubeconfig}'`;
  const type = (line: string) =>
    typeCommand(`${environment}; kubectl() { '${kubernetesBinary('kubectl')}' "$@"; }; ${line}`, '3.6', home);
  const at = `--endpoints=${endpoint}`;

  await t.test('every version that built-in kinds ever had', async () => {
    const { minor } = JSON.parse(await api.kubectl(['get', '--raw', '/version']));
    const types = new ReadableTypes({ minor: Number(minor), isExact: true }, []);
    const compared: boolean[] = [];
    for (const { list, key, directory, kind, lifetimes } of builtInKinds.filter(isHarmless).map(placeRelic)) {
      const isServed = lifetimes.length > 1 && (await readStatus(api, list)) === 200;
      for (const { apiVersion } of isServed ? lifetimes : []) {
        await put(key, stored(apiVersion, kind, field(1, field(1, 'relic'))));
        const isRead = (await readStatus(api, list)) === 200;
        await client.kv.deleteRange({ key: Buffer.from(key) });
        assert.equal(
          types.findFault(directory, { apiVersion, kind }) === undefined,
          isRead,
          `${apiVersion} ${kind}`,
        );
        compared.push(isRead);
      }
    }
    assert.ok(compared.includes(true) && compared.includes(false));
  });

  await t.test('the remedy for a version that a definition lost keeps the object', async () => {
    await api.kubectl(['create', '-f', '-'], widgets);
    const metadata = { name: 'blue', namespace: 'default' };
    await put(
      '/registry/acme.io/widgets/default/blue',
      JSON.stringify({ apiVersion: 'acme.io/v1beta1', color: 'navy', kind: 'Widget', metadata }),
    );
    const path = '/apis/acme.io/v1/widgets';
    await eventually('the list fails', async () => (await readStatus(api, path)) === 500);
    const found = await type(`etcdscope damaged ${at} ${keys}; test $? -eq 1`);
    assert.match(found, /^\/registry\/acme.io\/widgets\/default\/blue\n {2}stored as acme.io\/v1beta1/u);
    await type(/etcdscope snapshot save .*/u.exec(found)?.[0] ?? 'false');
    await type(/kubectl patch .*/u.exec(found)?.[0] ?? 'false');
    await eventually('the list works', async () => (await readStatus(api, path)) === 200);
    assert.match(await api.kubectl(['get', '--raw', path]), /"color":"navy"/u);
  });

  await t.test(
    'an old key is needed until the objects are written again, and then by the backup',
    async () => {
      const key = '/registry/secrets/default/db';
      await put(
        key,
        encryptValue(
          oldKey,
          key,
          stored('v1', 'Secret', field(1, field(1, 'db'), field(3, 'default'), field(5, 'uid'))),
        ),
      );
      await mkdir(join(home, 'backups'));
      await type(`etcdscope snapshot save --dir backups ${at}`);
      const shell = `export ETCDCTL_ENDPOINTS=${endpoint};`;
      const before = await type(`${shell} etcdscope kube storage ${keys}`);
      // The command names the cluster that the variable chose, so it works in another shell.
      const save = /etcdscope snapshot save .*/u.exec(before)?.[0] ?? '';
      assert.ok(save.endsWith(` ${at}`), before);
      await type(save);
      assert.match(before, /key-2025-03-09T09:46:54Z \(aescbc\): no, 1 object needs it \(secrets\)/u);
      // A command is never wrapped, so its endpoints may run over.
      assert.deepEqual(
        before.split('\n').filter((line) => line.replace(` ${at}`, '').length > 80),
        [],
      );
      await type(/kubectl get secrets .*/u.exec(before)?.[0] ?? 'false');
      const after = JSON.parse(await type(`etcdscope kube storage -o json --backups backups ${at} ${keys}`));
      const reference = new JsonReference();
      reference.validate('kube storage', after);
      assert.deepEqual([...reference.violations], []);
      assert.deepEqual(
        after.keys.map(({ removable }: { removable: string }) => removable),
        ['no', 'keep-copy', 'yes'],
      );
      const newOnly = await writeConfiguration(join(home, 'new.yaml'), { secrets: [newKey] });
      const drill = await type(`etcdscope snapshot drill backups/*.db ${newOnly} || echo exit $?`);
      assert.match(drill, /✖ 1 of the secrets with key-2025.*\n.*Kubernetes cannot read it.*\nexit 2/u);
    },
  );
});
