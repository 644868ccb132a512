/** A copy whose source loses its data. The target then has the only copy, and must keep it. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { canFollow, readPosition } from '../../../source/actions/copy/source-position.js';
import { connect } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

/** Starts a copy of 20 keys. The source's snapshot has the first 15. */
async function startCopy(t: TestContext) {
  const [source, target] = await Promise.all([startEtcd({ version: '3.6' }), startEtcd({ version: '3.6' })]);
  t.after(source.stop);
  t.after(target.stop);
  const home = temporaryDirectory(t);
  const env = { HOME: home, XDG_STATE_HOME: home, XDG_CONFIG_HOME: home };
  const write = async (prefix: string, count: number) => {
    const { kv } = connect(t, { endpoints: source.endpoints });
    for (let at = 0; at < count; at += 1) {
      await kv.put({ key: Buffer.from(`${prefix}${at}`), value: Buffer.from('1') });
    }
  };
  const snapshot = join(home, 'snapshot.db');
  await write('/app/early', 15);
  await source.etcdctl('snapshot', 'save', snapshot);
  await write('/app/late', 5);
  const args = [
    'copy',
    '/app/',
    `--endpoints=${source.endpoints[0]}`,
    `--to=${target.endpoints[0]}`,
    '--yes',
  ];
  const running = startProgram(args, { env });
  t.after(() => running.signal('SIGKILL'));
  await running.see('following /app/');
  const peerUrl = (await source.etcdctl('member', 'list')).split(', ')[3];
  return {
    source,
    running,
    write,
    resume: (...flags: readonly string[]) => runProgram([...args, '--once', ...flags], { env }),
    countOnTarget: async () =>
      (await target.etcdctl('get', '/app/', '--prefix', '--keys-only')).match(/early|late/gu)?.length,
    /** The cluster id stays, because the peer URL does. */
    replaceSource: async (data: 'empty' | 'restored') => {
      await source.kill();
      await source.removeData(0);
      if (data === 'restored') {
        await promisify(execFile)(findEtcd('3.6')?.etcdutl ?? '', [
          ...['snapshot', 'restore', snapshot, '--name=m1', `--data-dir=${join(source.directory, 'm1')}`],
          ...[`--initial-cluster=m1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
          ...['--bump-revision=1000000', '--mark-compacted'],
        ]);
      }
      await source.restart();
    },
  };
}

test('a copy is not resumed from a source that came back empty, even once its revision has passed the mark', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const copy = await startCopy(t);
  copy.running.signal('SIGKILL');
  await copy.running.finished;
  await copy.source.etcdctl('del', '/app/late', '--prefix');
  const planned = await copy.resume('--dry-run');
  assert.equal(planned.code, 0, planned.stderr);
  assert.match(planned.stdout, /DELETES 5 keys/u);

  await copy.replaceSource('empty');
  for (const [prefix, count, reason] of [
    ['/app/early', 3, /went back from revision 21 to 4/u],
    ['/other', 30, /lacks 17 of the 20/u],
  ] as const) {
    await copy.write(prefix, count);
    for (const flags of [[], ['--replace']]) {
      const { code, stderr } = await copy.resume(...flags);
      assert.equal(code, 3);
      assert.match(stderr, reason);
    }
  }
  assert.equal(await copy.countOnTarget(), 20);
});

for (const data of ['empty', 'restored'] as const) {
  test(`a running copy ends when its source comes back ${data}`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const copy = await startCopy(t);
    await copy.replaceSource(data);
    const { code, stderr } = await copy.running.finished;
    assert.equal(code, 3);
    assert.match(stderr, /the source has lost data or was restored while the copy ran/u);
    const again = await copy.resume('--replace');
    assert.equal(again.code, 3);
    assert.match(again.stderr, data === 'empty' ? /went back/u : /5 keys of the target would be lost/u);
    assert.equal(await copy.countOnTarget(), 20);
  });
}

test('a running copy follows deletions that were compacted while it was paused', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const copy = await startCopy(t);
  copy.running.signal('SIGSTOP');
  await copy.source.kill();
  await copy.source.restart();
  await copy.source.etcdctl('del', '/app/late', '--prefix');
  await copy.write('/other', 2);
  await copy.source.etcdctl('compact', '--physical', '24');
  copy.running.signal('SIGCONT');
  await copy.running.see('5 written, 15 already equal');
  copy.running.signal('SIGINT');
  assert.equal((await copy.running.finished).code, 0);
  assert.equal(await copy.countOnTarget(), 15);
});

for (const isCompacted of [false, true]) {
  test(`a copy deletes nothing after its source's disk went back, ${isCompacted ? 'with' : 'without'} a compaction`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { source, running, write, resume, countOnTarget } = await startCopy(t);
    const [data, image] = [join(source.directory, 'm1'), temporaryDirectory(t)];
    await cp(data, image, { recursive: true });
    await write('/app/later', 2);
    await eventually('the copy', async () => (await countOnTarget()) === 22);
    running.signal('SIGSTOP');
    await source.kill();
    await source.removeData(0);
    await cp(image, data, { recursive: true });
    await source.restart();
    // The revision and the Raft index both pass what the copy has seen.
    await write('/other', 9);
    if (isCompacted) {
      await source.etcdctl('compact', '--physical', '30');
    }
    running.signal('SIGCONT');
    if (isCompacted) {
      await running.see('The target keeps 2 keys');
      running.signal('SIGINT');
    }
    const { code, stdout, stderr } = await running.finished;
    assert.equal(code, isCompacted ? 1 : 3);
    assert.match(
      isCompacted ? stdout : stderr,
      isCompacted ? /later0 is gone from the source/u : /was restored while/u,
    );
    assert.equal((await resume()).code, 3);
    assert.equal((await resume('--replace')).code, isCompacted ? 1 : 3);
    assert.equal(await countOnTarget(), 22);
  });
}

test('a busy cluster of three is never taken for a restored one', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4', members: 3 });
  t.after(etcd.stop);
  const source = { client: connect(t, { endpoints: etcd.endpoints }), prefix: '/app/' };
  const writing = etcd.endpoints.map(async (endpoint) => {
    const { kv } = connect(t, { endpoints: [endpoint] });
    for (let at = 0; at < 200; at += 1) {
      await kv.put({ key: Buffer.from('/app/key') });
    }
  });
  let earlier = await readPosition(source);
  while (earlier.revision <= 600) {
    const later = await readPosition(source);
    assert.ok(later.index !== undefined && canFollow(earlier, later), JSON.stringify({ earlier, later }));
    earlier = later;
  }
  await Promise.all(writing);
});
