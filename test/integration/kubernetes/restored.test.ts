import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { EtcdObjects } from '../../../source/kubernetes/objects/etcd-objects.js';
import { ApiHandler } from '../../../source/kubernetes/serve/handler.js';
import { clientOf } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import { crashingStatus, replica } from '../../support/kubernetes/workloads.js';
import { startProgram } from '../../support/program/run-program.js';

interface PodList {
  readonly metadata: { readonly resourceVersion: string };
  readonly items: readonly { readonly metadata: { readonly name: string } }[];
}

test('the followers of pods report a restore, and continue in the new history', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const [endpoint = ''] = etcd.endpoints;
  const client = clientOf(endpoint);
  t.after(() => client.close());
  const crash = (name: string) => {
    const { key, value } = replica(name, Date.now(), crashingStatus(Date.now()));
    return client.kv.put({ key: Buffer.from(key), value });
  };
  const value = encodeObject('v1', 'Namespace', { metadata: { name: 'shop' } });
  await client.kv.put({ key: Buffer.from('/registry/namespaces/shop'), value });
  await crash('kept-a1-x');
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-restored-'));
  t.after(() => rm(directory, { recursive: true }));
  const snapshot = join(directory, 'snapshot.db');
  await etcd.etcdctl('snapshot', 'save', snapshot);
  await crash('lost-a1-x');

  const source = new EtcdObjects(client, '/registry/');
  const handler = new ApiHandler({
    source,
    showsSecrets: false,
    token: 't',
    version: 'v1.34.0',
    nowMs: Date.now,
  });
  const server = createServer((request, response) => void handler.handle(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    handler.close();
    server.close().closeAllConnections();
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/v1/pods`;
  const get = (query: string) => fetch(url + query, { headers: { authorization: 'Bearer t' } });
  const list = async () => (await (await get('')).json()) as PodList;
  const watch = ({ metadata }: PodList) => get(`?watch=1&resourceVersion=${metadata.resourceVersion}`);
  const readEvent = async ({ body }: Response) =>
    String(Buffer.from((await body?.getReader().read())?.value));
  const start = (line: string) => {
    const program = startProgram([...line.split(' '), '--endpoints', endpoint]);
    t.after(async () => {
      program.signal('SIGINT');
      await program.finished;
    });
    return program;
  };
  const programs = [start('tail pods'), start('kube get pods -A -w')] as const;
  await Promise.all(programs.map((each) => each.see('lost-a1-x')));
  const before = await list();
  const open = await watch(before);

  await etcd.restore(snapshot);
  await Promise.all(programs.map((each) => each.see('went back from 4 to 3', 'stderr')));
  await programs[0].see('gone');
  assert.match(await open.text(), /"ERROR".*went back from 4 to 3.*"code":410/u);
  const after = await list();
  assert.deepEqual(
    after.items.map(({ metadata }) => metadata.name),
    ['kept-a1-x'],
  );

  // Revision 4 exists again.
  await crash('new-a1-x');
  await Promise.all(programs.map((each) => each.see('new-a1-x')));
  assert.match(await readEvent(await watch(after)), /"ADDED".*new-a1-x/u);
  assert.match(await readEvent(await watch(before)), /"code":410/u);
});
