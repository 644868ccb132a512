import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs, { type StatsFs } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import type { TestContext } from 'node:test';
import { checkDisk } from '../../../../source/actions/rescue/host-checks.js';
import type { LocalMember } from '../../../../source/actions/rescue/local-member.js';
import { prepareRescue } from '../../../../source/actions/rescue/prepare-rescue.js';
import { startRun } from '../../../../source/base/current-run.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { test } from '../../../support/untimed-test.js';
import { assertRefusals } from '../plans/assert-refusals.js';
import { createPorts, localMemberOf } from './example-situations.js';

/** etcd's `SegmentSizeBytes`. */
const segmentBytes = 64_000_000;
const dataBytes = 5_000_000;

/** A host with an empty data directory. Each directory has a terabyte free, unless `freeBytes` names it. */
async function createHost(t: TestContext) {
  const { root, write, remove } = await createHostTree();
  t.after(remove);
  const [data, wal] = [`${root}/data`, `${root}/wal`];
  await Promise.all([data, wal].map((directory) => fs.promises.mkdir(directory)));
  const freeBytes = new Map<string, number>();
  const measure = (path: string) => {
    const free = freeBytes.get(path) ?? 1e12;
    return { type: 0, bsize: 1, blocks: 2e12, bfree: free, bavail: free, files: 0, ffree: 0 } as StatsFs;
  };
  t.mock.method(fs, 'statfsSync', measure);
  t.mock.method(fs.promises, 'statfs', async (path: string) => measure(path));
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  const ports = createPorts(root);
  const onHost = <T>(work: () => T): T => startRun({ environment: ports.environment }, work);
  const check = (change: Partial<LocalMember> = {}) =>
    onHost(() => checkDisk(localMemberOf({ directories: { data, wal: undefined }, ...change }), dataBytes));
  return { root, write, data, wal, freeBytes, ports, onHost, check };
}

test('new data needs space for the database and a WAL segment', async (t) => {
  const { data, freeBytes, check } = await createHost(t);
  assertRefusals(await check());
  freeBytes.set(data, dataBytes + segmentBytes - 1);
  assertRefusals(await check(), /\/data has 69.* free, and 69.* are needed/u);
});

test('a WAL on its own disk needs its segment there', async (t) => {
  const { data, wal, freeBytes, check } = await createHost(t);
  freeBytes.set(wal, segmentBytes - 1);
  assertRefusals(await check({ directories: { data, wal } }), /\/wal has .* are needed/u);
  assertRefusals(await check());
});

test('new data leaves a WAL segment free for another member that runs on the same disk', async (t) => {
  const { root, write, data, freeBytes, check } = await createHost(t);
  await write({
    '/proc/11/comm': 'etcd\n',
    '/proc/11/cmdline': `etcd\0--data-dir=${root}/events\0`,
    '/events/member/snap/db': '',
  });
  freeBytes.set(data, dataBytes + 2 * segmentBytes);
  assertRefusals(await check());
  freeBytes.set(data, dataBytes + 2 * segmentBytes - 1);
  assertRefusals(await check(), /\/data cannot be written.*64.* must stay free/u);
});

test('only root and the owner of the data may replace it', async (t) => {
  const { check } = await createHost(t);
  const ownership = { ...localMemberOf().ownership, uid: 998 };
  let uid = 1_000;
  t.mock.method(process as { getuid(): number }, 'getuid', () => uid);
  assertRefusals(await check({ ownership }), /belongs to etcd: .* as root/u);
  for (uid of [0, 998]) {
    assertRefusals(await check({ ownership }));
  }
});

test('a rescue with a trial of etcd needs space in the temporary directory', async (t) => {
  const { data, freeBytes, ports, onHost } = await createHost(t);
  // A member that runs gets a plan although its data is not read.
  // It responds unasked, because the probe for another rescue waits for a greeting, here without a timeout.
  const peer = createServer((socket) =>
    socket
      .on('error', () => {})
      .resume()
      .end('HTTP/1.0 404 Not Found\r\n\r\n'),
  ).listen(0, '127.0.0.1');
  t.after(() => peer.close());
  await once(peer, 'listening');
  const peerUrls = [`http://127.0.0.1:${(peer.address() as AddressInfo).port}`];
  const check = async (etcd: string | undefined) => {
    const request = { dataDirectory: data, name: 'm3', peerUrls, isDryRun: true, again: [], etcd };
    const planned = await onHost(() => prepareRescue(request, ports));
    assert.ok(planned.kind === 'plan', renderPlain(planned.kind === 'plan' ? '' : planned.reason));
    return planned.plan.checks;
  };
  assertRefusals(await check('etcd'));
  freeBytes.set(tmpdir(), segmentBytes).set(fs.realpathSync(tmpdir()), segmentBytes);
  assertRefusals(await check('etcd'), /set TMPDIR/u);
  assertRefusals(await check(undefined));
});
