import assert from 'node:assert/strict';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { haveKubernetes, startApiServer } from '../../support/kubernetes/api-server.js';
import { openTerminal } from '../../support/program/terminal.js';

const name = 'cluster-node-tuning-operator-7f485b7dfd-6bnxf';

const pod = `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, namespace: default}
spec: {nodeName: node-a, containers: [{name: main, image: one}]}
`;

const crashed = JSON.stringify({
  status: {
    phase: 'Running',
    containerStatuses: [
      {
        name: 'main',
        image: 'one',
        imageID: 'one',
        ready: false,
        restartCount: 7,
        state: { waiting: { reason: 'CrashLoopBackOff' } },
      },
    ],
  },
});

/** The cells of the row that names the pod, without its age. */
const readRow = (text: string): readonly string[] => {
  const row = text.split('\n').find((line) => line.includes(name)) ?? '';
  return row.slice(row.indexOf(name)).trim().split(/ +/u).slice(0, 4);
};

test('a pod changes in a real API server, and its row follows, also when the server is gone', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  const api = await startApiServer(endpoint);
  t.after(() => api.stop());
  await api.kubectl(['create', '-f', '-'], pod);

  const shell = openTerminal(['--endpoints', endpoint], { columns: 120, rows: 24 });
  t.after(() => shell.kill());
  await shell.see(/\/registry\//u);
  shell.type(':pods default\r');
  await shell.see(/Objects ─ pods in default ─ live/u);
  const before = await shell.see(/0\/1 +Pending/u);
  assert.deepEqual(readRow(before), readRow(await api.kubectl(['get', 'pods'])));

  await api.kubectl(['patch', 'pod', name, '--subresource=status', '--type=merge', '-p', crashed]);
  const after = await shell.see(/❯✖ .*0\/1 +CrashLoopBackOff +7 .*•/u);
  assert.deepEqual(readRow(after), readRow(await api.kubectl(['get', 'pods'])));

  await api.stop();
  shell.type('d');
  await shell.see(/main +waits: CrashLoopBackOff; restarted 7 times/u);
});
