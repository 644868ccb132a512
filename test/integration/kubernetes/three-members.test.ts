import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test } from 'node:test';
import { startNodeCluster } from '../../support/etcd/node-cluster.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes, kubernetesBinary, startApiServer } from '../../support/kubernetes/api-server.js';

const perBatch = 10;

/** A list of config maps. Each says in its data which one it is. */
function batchOf(number: number): string {
  const items = Array.from({ length: perBatch }, (_, at) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `note-${number}-${at}`, namespace: 'shop' },
    data: { text: `${number}/${at}` },
  }));
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

interface ConfigMaps {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly data: { readonly text: string };
  }[];
}

test('an API server on three members loses no object and no event while each member is killed in turn', async (t) => {
  if (!haveKubernetes(t)) {
    return;
  }
  const cluster = await startNodeCluster(3);
  t.after(() => cluster.stop());
  const endpoints = cluster.members.map(({ address }) => `http://${address}`).join();
  const api = await startApiServer(endpoints);
  t.after(() => api.stop());
  await api.kubectl(['create', 'namespace', 'shop']);

  const watching = spawn(
    kubernetesBinary('kubectl'),
    [`--kubeconfig=${api.kubeconfig}`, ...['get', 'configmaps', '-n', 'shop', '--watch', '-o', 'name']],
    { env: { PATH: process.env['PATH'], HOME: api.directory }, stdio: ['ignore', 'pipe', 'inherit'] },
  );
  t.after(() => watching.kill('SIGKILL'));
  let events = '';
  watching.stdout.setEncoding('utf8').on('data', (text: string) => {
    events += text;
  });

  let isOver = false;
  const acknowledged: number[] = [];
  const writing = (async () => {
    for (let number = 0; !isOver; number += 1) {
      // An apply that failed in the middle is repeated, as operators do.
      await eventually(`batch ${number} is applied`, () =>
        api.kubectl(['apply', '-f', '-'], batchOf(number)).then(
          () => true,
          () => false,
        ),
      );
      acknowledged.push(number);
    }
  })();
  const waitForBatches = (more: number) => {
    const wanted = acknowledged.length + more;
    return eventually('the API server continues', async () => acknowledged.length >= wanted);
  };
  for (const member of cluster.members) {
    await waitForBatches(2);
    await member.end('SIGKILL');
    await waitForBatches(2);
    await member.start();
  }
  await waitForBatches(2);
  isOver = true;
  await writing;

  const { items } = JSON.parse(
    await api.kubectl(['get', 'configmaps', '-n', 'shop', '-o', 'json']),
  ) as ConfigMaps;
  const texts = new Map(items.map(({ metadata, data }) => [metadata.name, data.text]));
  const names = acknowledged.flatMap((number) =>
    Array.from({ length: perBatch }, (_, at) => `note-${number}-${at}`),
  );
  t.diagnostic(`${names.length} objects`);
  for (const name of names) {
    assert.equal(texts.get(name), name.slice('note-'.length).replace('-', '/'), name);
  }
  const listSeen = () => events.match(/note-\d+-\d+/gu) ?? [];
  await eventually('the watch has each object', async () => {
    const seen = new Set(listSeen());
    return names.every((name) => seen.has(name));
  });
  // Nothing is written twice, so each object has one event.
  assert.equal(listSeen().length, names.length);
});
