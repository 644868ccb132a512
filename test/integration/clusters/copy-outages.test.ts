/** After an outage of its source, a copy follows the deletions, and keeps the keys that the source has lost. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { connect } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { startProxy } from '../../support/network/tcp-proxy.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

const markKey = '/app/etcdscope-copy';
/** The fields of a progress key of 0.3.0. */
const releasedFields = ['what', 'cluster', 'prefixHex', 'revision', 'begun', 'sample', 'write'];
const restoreFlags = {
  restore: [],
  'bumped restore': ['--bump-revision=1000000', '--mark-compacted'],
  'restore with a new id': ['--initial-cluster-token=new'],
};
type Outage = 'cut' | 'restart' | 'rollback' | keyof typeof restoreFlags;

/** Copies 20 old keys and then `young`, which the source's backups lack. The copy is cut off during the outage. */
async function playOutage(t: TestContext, outage: Outage) {
  const [source, target] = await Promise.all([startEtcd({ version: '3.6' }), startEtcd({ version: '3.6' })]);
  const proxy = await startProxy(source.endpoints[0] ?? '');
  t.after(() => Promise.all([source.stop(), target.stop(), proxy.stop()]));
  const home = temporaryDirectory(t);
  const env = { HOME: home, XDG_STATE_HOME: home, XDG_CONFIG_HOME: home };
  const [data, image, snapshot] = [join(source.directory, 'm1'), join(home, 'image'), join(home, 'db')];
  const write = async (keys: readonly string[]) => {
    const { kv } = connect(t, { endpoints: source.endpoints });
    for (const key of keys) {
      await kv.put({ key: Buffer.from(key), value: Buffer.from('1') });
    }
  };
  const has = async (name: string) => (await target.etcdctl('get', `/app/${name}`)) !== '';
  await write(['/heartbeat', ...Array.from({ length: 20 }, (_, at) => `/app/old${at}`)]);
  await source.etcdctl('snapshot', 'save', snapshot);
  if (outage === 'rollback') {
    // Both starts from this image reach the same Raft term.
    await source.kill();
    await cp(data, image, { recursive: true });
    await source.restart();
  }
  const peerUrl = (await source.etcdctl('member', 'list')).split(', ')[3];
  const args = ['copy', '/app/', `--endpoints=${proxy.endpoint}`, `--to=${target.endpoints[0]}`, '--yes'];
  const running = startProgram(args, { env });
  t.after(() => running.signal('SIGKILL'));
  await running.see('following /app/');
  await write(['/app/young']);
  await eventually('the copy', () => has('young'));
  running.signal('SIGSTOP');
  await proxy.cut();
  await proxy.restore();
  if (outage !== 'cut') {
    await source.kill();
    if (outage === 'rollback') {
      await source.removeData(0);
      await cp(image, data, { recursive: true });
    } else if (outage !== 'restart') {
      await source.removeData(0);
      await promisify(execFile)(findEtcd('3.6')?.etcdutl ?? '', [
        ...['snapshot', 'restore', snapshot, '--name=m1', `--data-dir=${data}`, ...restoreFlags[outage]],
        ...[`--initial-cluster=m1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
      ]);
    }
    await source.restart();
  }
  // These writes pass the mark's revision, and a compaction hides which revisions they had.
  await write(Array.from({ length: 5 }, () => '/heartbeat'));
  const resume = (...flags: readonly string[]) =>
    runProgram([...args, '--once', '--replace', ...flags], { env });
  return {
    source,
    target,
    has,
    resume,
    compact: async () => {
      const { header } = JSON.parse(await source.etcdctl('put', '/heartbeat', '1', '-w', 'json'));
      await source.etcdctl('compact', '--physical', String(header.revision));
    },
    /** Returns the result of the copy, once it has copied a later write or has given up. */
    finish: async (mode: 'running' | 'resumed' | 'released') => {
      await write(['/app/last']);
      if (mode === 'running') {
        let hasEnded = false;
        const finished = running.finished.finally(() => {
          hasEnded = true;
        });
        running.signal('SIGCONT');
        await eventually('the comparison', async () => hasEnded || has('last'));
        await write(['/app/followed']);
        await eventually('the watch', async () => hasEnded || has('followed'));
        running.signal('SIGINT');
        return finished;
      }
      running.signal('SIGKILL');
      if (mode === 'released') {
        const mark = JSON.parse(await target.etcdctl('get', markKey, '--print-value-only'));
        await target.etcdctl('put', markKey, JSON.stringify(mark, releasedFields));
      }
      return resume();
    },
  };
}

for (const mode of ['running', 'resumed', 'released'] as const) {
  for (const isCompacted of [false, true]) {
    const copyName = mode === 'released' ? 'a resumed copy of 0.3.0' : `a ${mode} copy`;
    const compaction = `${isCompacted ? 'with' : 'without'} a compaction`;
    for (const outage of ['cut', 'restart'] as const) {
      test(`${copyName} follows a deletion after a ${outage}, ${compaction}`, async (t) => {
        if (!haveEtcd(t, '3.6')) {
          return;
        }
        const { source, compact, finish, has } = await playOutage(t, outage);
        const name = !isCompacted || (outage === 'cut' && mode !== 'released') ? 'young' : 'old5';
        await source.etcdctl('del', `/app/${name}`);
        if (isCompacted) {
          await compact();
        }
        const { code, stdout, stderr } = await finish(mode);
        assert.equal(code, 0, stdout + stderr);
        assert.equal(await has(name), false);
      });
    }
    // A running copy does not connect to another cluster id, and waits for its source.
    const newId = mode === 'running' ? [] : (['restore with a new id'] as const);
    for (const outage of ['rollback', 'restore', 'bumped restore', ...newId] as const) {
      test(`${copyName} keeps a key that a ${outage} has lost, ${compaction}`, async (t) => {
        if (!haveEtcd(t, '3.6')) {
          return;
        }
        const { compact, finish, resume, has } = await playOutage(t, outage);
        if (isCompacted) {
          await compact();
        }
        for (const { code, stdout, stderr } of [await finish(mode), await resume()]) {
          assert.ok(code === 1 || code === 3, stdout + stderr);
          assert.match(
            stdout + stderr,
            code === 1 ? /young is gone from the source/u : /restored|another cluster/u,
          );
        }
        assert.equal(await has('young'), true);
      });
    }
  }
}

test('a copy keeps only the key in doubt, and its advice deletes that key', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { source, target, compact, finish, resume, has } = await playOutage(t, 'restart');
  await source.etcdctl('del', '/app/young');
  await source.etcdctl('del', '/app/old5');
  await compact();
  assert.match((await resume('--dry-run')).stdout, /DELETES 1 key.*keeps 1 key/su);
  const { code, stdout } = await finish('running');
  assert.equal(code, 1);
  assert.match(stdout, /delete \/app\/etcdscope-copy on the target, and copy again with --replace/u);
  assert.doesNotMatch(stdout, /Another client/u);
  assert.deepEqual([await has('old5'), await has('young'), await has('followed')], [false, true, true]);
  await target.etcdctl('del', markKey);
  assert.equal((await resume()).code, 0);
  assert.equal(await has('young'), false);
});
