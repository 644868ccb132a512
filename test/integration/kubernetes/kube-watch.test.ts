import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { clientOf } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import {
  crashingStatus,
  deployment,
  readyStatus,
  replica,
  type StoredValue,
  stamp,
  storeObject,
  stuckRollout,
  template,
} from '../../support/kubernetes/workloads.js';
import { startProxy } from '../../support/network/tcp-proxy.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';
import { openTerminal } from '../../support/program/terminal.js';

test('kube watch', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const [endpoint = ''] = etcd.endpoints;
  const client = clientOf(endpoint);
  t.after(() => client.close());
  const put = async ({ key, value }: StoredValue): Promise<number> =>
    (await client.kv.put({ key: Buffer.from(key), value })).header?.revision ?? 0;
  const nowMs = Date.now();
  // The other Deployment's name begins like that of web, and its changes come first.
  const others = [deployment('web2', 'web2:1', 1), replica('web2-a1-x', nowMs, readyStatus(nowMs))];
  const namespace = {
    key: '/registry/namespaces/shop',
    value: encodeObject('v1', 'Namespace', { metadata: { name: 'shop' } }),
  };
  for (const each of [namespace, ...others, ...stuckRollout(nowMs)]) {
    await put(each);
  }
  const run = (line: string) => runProgram([...line.split(' '), '--endpoints', endpoint]);

  await t.test('shows the pods of all namespaces, or those that are selected', async () => {
    const all = await run('kube watch pods --once');
    assert.equal(all.code, 0);
    assert.match(all.stdout, /✖ shop\/web {2}1\.4\.2 → 1\.5\.0 {2}by kubectl-set .*OOMKilled, exit 137/su);
    assert.match(
      (await run('kube watch pods -n shop -l app=web2 --once')).stdout,
      /^[^\n]*shop\/web2 [^\n]*\n$/u,
    );
    assert.match((await run('kube watch deploy/web -n other --once')).stderr, /nothing matches/u);
  });

  await t.test('logs a workload with its ReplicaSets and pods, and no others', async () => {
    const { stdout } = await run('kube watch deploy/web --rev 1 --max-events 6 -w json');
    const names = stdout
      .trimEnd()
      .split('\n')
      .flatMap((line) => JSON.parse(line).name ?? []);
    assert.deepEqual(names, [
      'web',
      'web-5c8b',
      'web-7d9f',
      'web-5c8b-aaaa',
      'web-7d9f-x2k4',
      'web-7d9f-p8qq',
    ]);
  });

  await t.test('replays a pod that fails and recovers, as a view and as a log', async () => {
    const name = 'cart-c3-x';
    const putAt = (agoMs: number, status: typeof healthy) =>
      put(
        storeObject(
          'Pod',
          name,
          0,
          { managedFields: [{ manager: 'kubelet', time: stamp(nowMs - agoMs) }] },
          { ...template('cart:1'), status },
        ),
      );
    const healthy = readyStatus(0);
    const start = await putAt(90_000, healthy);
    await putAt(60_000, crashingStatus(nowMs - 60_000));
    await putAt(30_000, healthy);
    const read = async (flags: string) => {
      const { code, stdout } = await run(
        `kube watch pods --unhealthy --field-selector metadata.name=${name} --since ${start} -o json ${flags}`,
      );
      assert.equal(code, 0);
      return stdout
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line))
        .filter((record) => record.replayed);
    };
    assert.deepEqual(
      (await read('--once')).map(({ time, pods: [pod] }) => [
        stamp(Date.parse(time)),
        pod.name,
        pod.stage,
        pod.leftSelection,
      ]),
      [
        [stamp(nowMs - 60_000), name, 'running', undefined],
        [stamp(nowMs - 30_000), name, 'ready', true],
      ],
    );
    assert.deepEqual(
      (await read('--max-events 2')).map(({ kv, leftSelection }) => [kv.modRevision, leftSelection]),
      [
        [start + 1, undefined],
        [start + 2, true],
      ],
    );
  });

  await t.test('is suggested by watch for the name of a kind', async () => {
    const watch = startProgram(['watch', 'deploy/web', '--endpoints', endpoint]);
    await watch.see('etcdscope kube watch deploy/web', 'stderr');
    watch.signal('SIGINT');
    await watch.finished;
  });

  await t.test('takes the whole name of a pod for that pod alone, also on a terminal', async (st) => {
    const pods = ['db-1', 'db-10'].map((name) =>
      storeObject('Pod', name, 0, {}, { status: crashingStatus(nowMs) }),
    );
    await Promise.all(pods.map(put));
    st.after(() => Promise.all(pods.map(({ key }) => client.kv.deleteRange({ key: Buffer.from(key) }))));
    for (const flags of [[], ['-n', 'shop']]) {
      const shell = openTerminal(['tail', 'pods', 'db-1', ...flags, '--endpoints', endpoint], {
        columns: 120,
        rows: 24,
      });
      st.after(() => shell.kill());
      assert.doesNotMatch(await shell.see(/db-1 +CrashLoopBackOff/u), /db-10/u);
    }
  });

  await t.test('begins with the last changes on a terminal, and lists each change once', async (st) => {
    const pods = Array.from({ length: 16 }, (_, at) => storeObject('Pod', `seam${at}`, nowMs, {}, {}));
    const gone = storeObject('Pod', 'seamgone', nowMs, {}, {});
    st.after(() => Promise.all(pods.map(({ key }) => client.kv.deleteRange({ key: Buffer.from(key) }))));
    await put(gone);
    await client.kv.deleteRange({ key: Buffer.from(gone.key) });
    const shell = openTerminal(['tail', 'pods', 'seam', '--endpoints', endpoint], { columns: 120, rows: 70 });
    st.after(() => shell.kill());
    // The last pod is created after the start, and the others before, during or after the first read.
    for (const pod of pods) {
      await (pod === pods.at(-1) ? shell.see(/Changes ─ since/u) : sleep(100));
      await put(pod);
    }
    const screen = await shell.see(/\+ shop\/seam15 /u);
    assert.deepEqual(
      [...screen.matchAll(/([+−]) shop\/seam(\w+) /gu)].map(([, sign, name]) => `${sign}${name}`),
      ['+gone', '−gone', ...pods.map((_, at) => `+${at}`)],
    );
  });

  await t.test('is what tail pods runs in a pipe, unless the command can mean keys', async (st) => {
    const start = (line: string) => {
      const program = startProgram([...line.split(' '), '--endpoints', endpoint]);
      st.after(async () => {
        program.signal('SIGINT');
        await program.finished;
      });
      return program;
    };
    const followKey = async (line: string, key: string) => {
      const program = start(`${line} --max-events 1`);
      await program.see('following from revision', 'stderr');
      await put({ key, value: Buffer.from('1') });
      assert.match((await program.finished).stdout, new RegExp(`[+~] ${key} `, 'u'), line);
    };
    const remove = (key: string) => client.kv.deleteRange({ key: Buffer.from(key) });
    await start('tail pods').see('OOMKilled');
    await followKey('tail jobs', 'jobs/1');
    await put({ key: 'queue', value: Buffer.from('0') });
    await followKey('tail pods web', 'queue');
    await followKey('tail pods --prefix', 'pods/1');
    await followKey('tail pods', 'pods/2');
    await Promise.all(['jobs/1', 'queue', 'pods/1', 'pods/2'].map(remove));
    assert.match((await run('tail pods --rev 1 --max-events 1')).stdout, /\+ pods\/1 /u);
  });

  await t.test('takes a part of a name only on a terminal, and leaves out what is excluded', async (st) => {
    assert.match(
      (await run('kube watch pods 7d9f --once')).stderr,
      /named exactly "7d9f".*nothing matches/su,
    );
    assert.doesNotMatch((await run('kube watch pods web-7d9f-x2k4 --once')).stderr, /named exactly/u);
    assert.doesNotMatch(
      (await run('kube watch pods --exclude web2 --exclude cart --once')).stdout,
      /web2|cart/u,
    );
    const { stdout } = await run('kube watch pods --exclude web2,5c8b --rev 1 --max-events 1');
    assert.match(stdout, /^[^\n]*web-7d9f-x2k4[^\n]*\n$/u);
    for (const words of [
      ['tail', 'pods', '7d9f', '-n', 'shop'],
      ['watch', 'pods', '7d9f', '-A'],
    ]) {
      const shell = openTerminal([...words, '--endpoints', endpoint], { columns: 120, rows: 24 });
      st.after(() => shell.kill());
      assert.doesNotMatch(await shell.see(/STATUS.*p8qq +CrashLoopBackOff.*x2k4/su), /web2|aaaa/u);
    }
  });

  await t.test('waits for an etcd that cannot be reached at first', async (st) => {
    const proxy = await startProxy(endpoint);
    st.after(proxy.stop);
    await proxy.cut();
    const tail = startProgram(['kube', 'watch', 'pods', '--endpoints', proxy.endpoint]);
    await tail.see('Retrying', 'stderr');
    await proxy.restore();
    await tail.see('OOMKilled');
    tail.signal('SIGINT');
    await tail.finished;
  });

  await t.test('reports a cut and a compaction, and catches up', async (cutting) => {
    const proxy = await startProxy(endpoint);
    cutting.after(proxy.stop);
    const tail = startProgram(['kube', 'watch', 'deploy/web', '-o', 'json', '--endpoints', proxy.endpoint]);
    await tail.see('"newReady":1');
    await proxy.cut();
    await tail.see('"interrupted"');
    const healed = replica('web-7d9f-p8qq', nowMs, readyStatus(nowMs));
    await put(healed);
    await client.kv.compact({ revision: await put(healed) });
    await proxy.restore();
    await tail.see('"reread"');
    await tail.see('"newReady":2');
    tail.signal('SIGINT');
    await tail.finished;
  });
});
