/** Real etcd fails if `check upgrade` says that something stops its version. Otherwise etcd starts. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { describe, type TestContext, test } from 'node:test';
import { editDatabase } from '../../../node-core/formats/bbolt/edit.js';
import { crc32c } from '../../../node-core/formats/checksum/crc32c.js';
import { realDisk } from '../../../node-core/ports/real-disk.js';
import { Snapshot } from '../../../proto/generated/raftpb.js';
import * as snappb from '../../../proto/generated/snappb.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { saveMemberBuckets } from '../../support/etcd/old-member-buckets.js';
import { createUpgradedHost } from '../../support/hosts/upgraded-host.js';

const haveAll = (t: TestContext): boolean =>
  (['3.4', '3.5', '3.6', '3.7'] as const).every((each) => haveEtcd(t, each));

type Host = Awaited<ReturnType<typeof createUpgradedHost>>;

async function listStops(host: Host, version: string): Promise<readonly string[]> {
  const { code, stops } = await host.judge('check', 'upgrade', version);
  assert.equal(code === 2, stops.length > 0);
  return stops.map((finding) => finding.code);
}

/** A crash between the file of a snapshot and its record in the WAL leaves such a file. */
async function addOrphanSnapshot(directory: string): Promise<void> {
  const name = (await readdir(directory)).find((each) => each.endsWith('.snap')) ?? '';
  const { data: store, metadata } = Snapshot.decode(
    snappb.Snapshot.decode(await readFile(`${directory}/${name}`)).data,
  );
  assert.ok(metadata);
  const data = Snapshot.encode({ data: store, metadata: { ...metadata, index: 0xff } });
  const orphan = `${directory}/00000000000000ff-00000000000000ff.snap`;
  await writeFile(orphan, snappb.Snapshot.encode({ crc: crc32c(data), data }));
}

describe('check upgrade', { concurrency: 2 }, () => {
  test('flags and values that are gone stop etcd, and variables only lose their effect', async (t) => {
    if (!haveAll(t)) {
      return;
    }
    const host = await createUpgradedHost(t);
    await host.restart('3.4', ['--logger=capnslog']);
    assert.ok((await listStops(host, '3.6')).includes('upgrade-skips-version'));
    assert.deepEqual(await listStops(host, '3.5'), ['upgrade-setting-refused']);
    assert.match(await host.tryVersion('3.5'), /capnslog is removed/u);
    await host.restart('3.5', ['--discovery-fallback=proxy']);
    await host.finishUpgrade('3.5');
    assert.deepEqual(await listStops(host, '3.6'), ['upgrade-setting-refused']);
    assert.match(await host.tryVersion('3.6'), /v2 proxy is deprecated/u);

    await host.restart('3.6', ['--experimental-initial-corrupt-check=true']);
    await host.finishUpgrade('3.6');
    const [flag] = (await host.judge('check', 'upgrade', '3.7')).stops;
    assert.equal(
      flag?.evidence,
      '--experimental-initial-corrupt-check in /etc/systemd/system/etcd.service:3',
    );
    assert.match(await host.tryVersion('3.7'), /ended with 2/u);
    const successor = /with (--feature-gates=\w+=true)/u.exec(flag.next)?.[1] ?? '';
    await host.configure([successor], { ETCD_EXPERIMENTAL_MEMORY_MLOCK: 'true' });
    const { code, findings } = await host.judge('check', 'upgrade', '3.7');
    assert.equal(code, 1);
    assert.match(findings[0]?.next ?? '', /replace ETCD_EXPERIMENTAL_MEMORY_MLOCK with ETCD_MEMORY_MLOCK/u);
    assert.equal(await host.tryVersion('3.7'), 'starts');
  });

  test('v2 data stops 3.6 from the WAL and from the snapshot, until the remedy is followed', async (t) => {
    if (!haveAll(t)) {
      return;
    }
    const host = await createUpgradedHost(t);
    const askV2 = (method: string) => fetch(`${host.client}/v2/keys/flannel?value=secret`, { method });
    const askEtcdutl = () =>
      spawnSync(findEtcd('3.5')?.etcdutl ?? '', ['check', 'v2store', `--data-dir=${host.dataDirectory}`])
        .status;
    await host.restart('3.5', ['--enable-v2']);
    await fetch(`${host.client}/health`);
    await host.configure([]);
    assert.deepEqual(await listStops(host, '3.6'), ['upgrade-v2-requests']);
    assert.match(await host.tryVersion('3.6'), /v2ToV3Request|disallowed v2 WAL/u);

    await host.restart('3.5', ['--enable-v2']);
    await askV2('PUT');
    await host.restart('3.5', ['--snapshot-count=1']);
    const { stops } = await host.judge('check', 'upgrade', '3.6');
    assert.match(
      stops.map(({ evidence }) => evidence).join(),
      /^the newest Raft snapshot in \/data has \/flannel$/u,
    );
    assert.match(await host.tryVersion('3.6'), /custom content in v2store/u);
    assert.notEqual(askEtcdutl(), 0);

    await host.restart('3.5', ['--enable-v2']);
    await askV2('DELETE');
    await host.restart('3.5', ['--snapshot-count=1']);
    assert.deepEqual(await listStops(host, '3.6'), []);
    assert.equal(await host.tryVersion('3.6'), 'starts');
    assert.equal(askEtcdutl(), 0);
  });

  test('members that a restore by 3.4 left are found on 3.5, and removed on 3.6 without a crash', async (t) => {
    if (!haveAll(t)) {
      return;
    }
    const host = await createUpgradedHost(t);
    await host.restart('3.4');
    await host.etcdctl('3.4', 'snapshot', 'save', `${host.root}/s.db`);
    await host.stop();
    await rm(host.dataDirectory, { recursive: true });
    const restore = [`--data-dir=${host.dataDirectory}`, '--initial-cluster-token=again', ...host.identity];
    await host.etcdctl('3.4', 'snapshot', 'restore', `${host.root}/s.db`, ...restore);
    await host.restart('3.4');
    await host.finishUpgrade('3.4');
    await host.stop();
    const restoreLeftOver = await saveMemberBuckets(`${host.dataDirectory}/member/snap/db`);
    await host.restart('3.5');
    await host.finishUpgrade('3.5');
    assert.deepEqual(await listStops(host, '3.6'), [], 'etcd 3.5.26 and later repair the database');

    // An older 3.5 leaves these buckets as they were.
    await host.stop();
    await restoreLeftOver();
    assert.deepEqual(await listStops(host, '3.6'), ['upgrade-left-over-members']);

    const readAdvice = async () =>
      (await host.judge('triage')).findings.find(({ rule }) => rule === 'left-over-members');
    await host.restart('3.6');
    assert.equal((await host.etcdctl('3.6', 'member', 'list')).trim().split('\n').length, 2);
    const early = await readAdvice();
    assert.match(early?.next ?? '', /do not remove them yet.*Restart m1, then/u);
    const id = /\(([\da-f]+)\)/u.exec(early?.evidence ?? '')?.[1] ?? '';
    assert.match((await host.scope('member', 'remove', id, '--yes')).stderr, /would crash/u);
    await host.restart('3.6');
    assert.match(
      (await readAdvice())?.commands.join() ?? '',
      new RegExp(`^etcdscope member remove ${id}`, 'u'),
    );
    assert.equal((await host.scope('member', 'remove', id, '--yes')).code, 0);
    assert.equal((await host.etcdctl('3.6', 'member', 'list')).trim().split('\n').length, 1);
  });

  test('a voter that the database lacks stops 3.6, also next to a snapshot that the WAL lacks', async (t) => {
    if (!haveAll(t)) {
      return;
    }
    const host = await createUpgradedHost(t);
    await host.restart('3.5', ['--snapshot-count=1']);
    await host.finishUpgrade('3.5');
    await host.stop();
    await addOrphanSnapshot(`${host.dataDirectory}/member/snap`);
    const file = await realDisk.open(`${host.dataDirectory}/member/snap/db`, 'read-write');
    await editDatabase(file, { replaced: new Map([['members', []]]) }).finally(() => file.close());
    assert.deepEqual(await listStops(host, '3.6'), ['upgrade-members-missing']);
    assert.notEqual(await host.tryVersion('3.6'), 'starts');
  });
});
