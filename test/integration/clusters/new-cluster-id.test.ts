/** Another cluster id appears at the endpoints of an inspector or a stream that keeps running. */

import assert from 'node:assert/strict';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { startGrpcProxy } from '../../support/etcd/start-proxy.js';
import { startProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';

const version = '3.6';
const warning = 'another cluster responds';

async function start(t: TestContext, members: number): Promise<RunningEtcd> {
  const etcd = await startEtcd({ version, members });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/earlier', '1');
  return etcd;
}

function stream(t: TestContext, endpoints: string, ...args: readonly string[]) {
  const program = startProgram([...args, '--endpoints', endpoints]);
  t.after(() => program.signal('SIGKILL'));
  return program;
}

/** Replaces a cluster of one by a cluster with another id. Returns a function that brings the first cluster back. */
async function replace(etcd: RunningEtcd): Promise<() => Promise<void>> {
  const [data, kept] = [join(etcd.directory, 'm1'), join(etcd.directory, 'kept')];
  await etcd.terminate();
  await rename(data, kept);
  await etcd.restart(['--initial-cluster-token=another']);
  await etcd.etcdctl('put', '/foreign', '1');
  return async () => {
    await etcd.kill();
    await etcd.removeData(0);
    await rename(kept, data);
    await etcd.restart();
  };
}

test('each stream warns on stderr, prints nothing of the other cluster, and continues with its own', async (t) => {
  if (!haveEtcd(t, version)) {
    return;
  }
  const [etcd, target] = [await start(t, 1), await start(t, 1)];
  const pod = { kind: 'Pod', apiVersion: 'v1', metadata: { name: 'web', namespace: 'shop' } };
  await etcd.etcdctl('put', '/registry/pods/shop/web', JSON.stringify(pod));
  const lease = /lease (\w+)/u.exec(await etcd.etcdctl('lease', 'grant', '600'))?.[1] ?? '';
  const run = (line: string) => stream(t, etcd.endpoints.join(), ...line.split(' '));
  const streams = [];
  for (const [line, begun] of [
    ['watch / --prefix --rev 2 --json', 'earlier'],
    ['ctl watch / --prefix --rev 2', 'earlier'],
    ['kube watch pods', 'shop'],
    ['kube get pods -A -w', 'shop'],
    [`lease keep-alive ${lease} --yes`, 'is renewed'],
    [`copy /earlier --to ${target.endpoints.join()} --to-prefix /copied --yes`, 'ollow'],
  ] as const) {
    const program = run(line);
    await program.see(begun);
    streams.push(program);
  }
  const bringBack = await replace(etcd);
  for (const program of streams) {
    await program.see(warning, 'stderr');
  }
  await bringBack();
  await etcd.etcdctl('put', '/later', '1');
  for (const watch of streams.slice(0, 2)) {
    await watch.see('responds again', 'stderr');
    await watch.see('/later');
    assert.doesNotMatch(watch.stdout(), /foreign|warning/u);
  }
});

test('a stream behind a gRPC proxy warns too', async (t) => {
  if (!haveEtcd(t, version)) {
    return;
  }
  const etcd = await start(t, 1);
  const proxy = await startGrpcProxy(version, etcd.endpoints);
  t.after(() => proxy.end('SIGKILL'));
  const watch = stream(t, proxy.endpoint, 'watch', '/', '--prefix', '--rev', '2');
  await watch.see('earlier');
  await replace(etcd);
  await watch.see(warning, 'stderr');
});

test('a member that was down at the start is reported when it returns as another cluster', async (t) => {
  if (!haveEtcd(t, version)) {
    return;
  }
  const etcd = await start(t, 3);
  await etcd.terminate(0);
  const watch = stream(t, etcd.endpoints.join(), 'watch', '/', '--prefix', '--rev', '2');
  await watch.see('earlier');
  await etcd.secede(0);
  await watch.see('stays with the other members', 'stderr');
});

test('the inspector offers a cluster of one member that has replaced three members', async (t) => {
  if (!haveEtcd(t, version)) {
    return;
  }
  const etcd = await start(t, 3);
  const shell = await openShell(t, ['--endpoints', etcd.endpoints.join(), '--write']);
  await shell.see(/3\/3 members.* RW /u);
  shell.type('5');
  await etcd.secede(0);
  assert.match(await shell.see('m1 runs as'), / RW /u, 'the two other members still serve');
  await etcd.kill(2);
  assert.doesNotMatch(await shell.see(/ RO .*cluster-replaced/su), /quorum|no response/u);
  shell.type('\x0e');
  await shell.see(/1\/1 member.* RO /u);
});
