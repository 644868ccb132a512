/** The timeline of a real etcd with client certificates, whose history is compacted. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type CertificateFiles, createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, type EtcdVersion, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { deploymentWith } from '../../support/history/scripted-history.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { runProgram } from '../../support/program/run-program.js';

const lease = '/registry/leases/kube-system/kube-scheduler';
const rates = '/registry/configmaps/billing/rates';
const object = (kind: string, more: object = {}): object => ({
  apiVersion: 'v1',
  kind,
  metadata: {},
  ...more,
});

async function setUp(t: TestContext, version: EtcdVersion) {
  const [authority, host] = await Promise.all([createAuthority(), createHostTree()]);
  t.after(authority.remove);
  t.after(host.remove);
  const issue = (commonName: string) => authority.issue({ commonName, hosts: loopbackHosts });
  const [server, master, ann] = [await issue('etcd'), await issue('node-master1'), await issue('ann')];
  const tls = { server, client: ann, authorityFile: authority.certificateFile, requireClient: true };
  const etcd = await startEtcd({ version, tls });
  t.after(etcd.stop);
  const connectAs = ({ certificate, key }: CertificateFiles) => {
    const pair = {
      ca: Buffer.from(authority.certificate),
      certificate: Buffer.from(certificate),
      key: Buffer.from(key),
    };
    const client = connect(t, {
      endpoints: etcd.endpoints,
      tls: { ...pair, serverName: undefined, skipVerify: false },
    });
    const put = async (name: string, value: object, leaseId = 0n): Promise<number> =>
      (await client.kv.put({ key: bytes(name), value: bytes(JSON.stringify(value)), lease: leaseId })).header
        ?.revision ?? 0;
    return { client, put };
  };
  const connection = {
    ETCDCTL_ENDPOINTS: etcd.endpoints.join(),
    ETCDCTL_CACERT: authority.certificateFile,
    ETCDCTL_CERT: ann.certificateFile,
    ETCDCTL_KEY: ann.keyFile,
  };
  const run = async (line: string, env: Readonly<Record<string, string>> = connection): Promise<string> => {
    const { stdout, stderr } = await runProgram(line.split(' '), { env: { HOME: host.root, ...env } });
    assert.notEqual(stdout, '', `${line}: ${stderr}`);
    return stdout;
  };
  const elsewhere = { ...connection, ETCDSCOPE_ROOT: host.root };
  return { etcd, apiServer: connectAs(master), ann: connectAs(ann), run, elsewhere };
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`tells an incident from the log of etcd ${version}, and each command leads on`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, apiServer, ann, run, elsewhere } = await setUp(t, version);
    const renew = () =>
      apiServer.put(lease, object('Lease', { spec: { renewTime: new Date().toISOString() } }));
    const pods = Array.from({ length: 25 }, (_, index) => `/registry/pods/shop/web-${index}`);
    await apiServer.put('/registry/namespaces/default', object('Namespace'));
    await apiServer.put('/registry/deployments/shop/web', deploymentWith('web:1.4', 1, Date.now() - 5_000));
    for (const key of pods) {
      await apiServer.put(key, object('Pod'));
      await renew();
    }
    const rollout = await apiServer.put(
      '/registry/deployments/shop/web',
      deploymentWith('web:1.5', 2, Date.now()),
    );
    await ann.put('/calico/ipam/v2/block', {});
    const { id } = await apiServer.client.lease.grant({ ttl: 600 });
    await apiServer.put('/registry/events/shop/one', object('Event'), id);
    await ann.client.lease.revoke(id);
    const direct = await ann.put(rates, object('ConfigMap'));
    for (const key of pods) {
      await apiServer.client.kv.deleteRange({ key: bytes(key) });
    }
    await apiServer.client.kv.compact({ revision: await renew() });
    await renew();
    await renew();

    const [story, json, history, watched, triage, plain, remote] = await Promise.all([
      run('timeline --since 1h'),
      run('timeline -w json'),
      run(`history ${rates}`),
      run(`watch /registry/ --rev ${rollout} --max-events 5`),
      run('kube triage --since 1h'),
      run('kube triage'),
      run('timeline -w json', elsewhere),
    ]);
    assert.match(story, /S {2}member \S+ started/u);
    assert.match(
      story,
      new RegExp(`R {2}rollout of deployment shop/web: 1.4 → 1.5, by kubectl-set, rev ${rollout}\n`, 'u'),
    );
    assert.match(
      story,
      new RegExp(`! {2}ann bypassed the API server: 1 put of ${rates}, rev ${direct}\n`, 'u'),
    );
    assert.match(story, /D {2}25 objects deleted in namespace shop/u);
    assert.match(story, /The API server writes as node-master1/u);
    assert.match(history, /bypassed the API server, by ann: created/u);
    assert.deepEqual(
      watched
        .split('\n')
        .filter((line) => line.includes('bypassed the API server'))
        .map((line) => /by .*/u.exec(line)?.[0]),
      [`by ann  rev ${direct}`],
    );
    assert.match(triage, /▲ ann wrote to the registry directly/u);
    assert.doesNotMatch(plain, /bypassed the API server/u);
    const reference = new JsonReference();
    reference.validate('timeline', JSON.parse(json));
    reference.validate('timeline', JSON.parse(remote));
    assert.deepEqual([...reference.violations], []);
    assert.match(remote, /"source": "cluster".*"changes": 2,.*"severity": "unknown"/su);

    const commands = [...new Set(story.match(/(?<=^ +etcdscope ).*/gmu))];
    const outputs = await Promise.all(commands.map((command) => run(command)));
    assert.match(outputs.join(), /web:1\.5.*by ann.*web-24/su);

    await etcd.terminate();
    const ofFile = await run(`timeline --file ${join(etcd.directory, 'm1')}`, {});
    assert.match(ofFile, /R {2}rollout.*! {2}ann bypassed.*D {2}25 objects/su);
  });
}
