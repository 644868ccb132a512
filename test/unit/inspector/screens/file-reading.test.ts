import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Salvage } from '../../../../node-core/offline/open/salvage.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { FileReading } from '../../../../source/commands/local/file-reading.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { createLazyClient } from '../../../../source/etcd/client/lazy-client.js';
import { judgeSalvage } from '../../../../source/local/salvage/findings.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, startMs, withScreen } from '../../../support/inspector/harness.js';
import { exampleSalvage } from '../../../support/node-core/example-salvage.js';

/** A file of which 43 % are read. Calls of its client wait for `finish`. */
function beginReading() {
  const file = new FileReading(() => startMs);
  file.setProgress('reading', 0.43);
  file.setFacts({ revision: 1_200, members: [{ name: 'master-1', peerUrls: [] }] });
  const opened = Promise.withResolvers<EtcdClient>();
  const connection = { endpoints: ['/backup.db'], commandTimeoutMs: 5_000, socketPath: '/etcd.sock' };
  const client = createLazyClient(connection, () => opened.promise, Date.now);
  const finish = (revision: number, salvage?: Salvage): void => {
    const members = [{ name: 'master-1', peerUrls: ['https://10.0.0.1:2380'] }];
    const contents = { revision, firstRevision: 1, writtenMs: startMs, members, replayed: 0, uncertain: 0 };
    file.finish({ ...contents, salvage }, { revision, time: undefined }, salvage && judgeSalvage(salvage));
    opened.resolve(new FakeClient({ ...demoCluster, revision, keys: { '/app/one': '1' } }).up());
  };
  return { options: { client, file, contextName: 'backup.db', source: 'file' }, file, finish };
}

for (const size of [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
]) {
  test(`a file is on the screen while it is read, for however long: ${size.columns}×${size.rows}`, async () => {
    const { options, finish } = beginReading();
    await withScreen({ ...options, ...size }, async (screen) => {
      await screen.advance(120_000);
      assertGolden(screen, `file-reading-${size.columns}x${size.rows}`);
      await screen.press('4');
      assert.match(screen.frame, /had these members:[\s\S]*master-1/u);
      await screen.press('1');
      finish(1_200);
      await screen.settle();
      await screen.advance(1_000);
      assert.match(screen.frame, /■ FILE: rev 1,200, written 2026-11-21/u);
      assert.match(screen.frame, /▾ \/app\//u);
      assert.doesNotMatch(screen.frame, /reading|Keys are shown/u);
    });
  });
}

test('a salvage is marked, corrects the revision that was shown, and has its details in triage', async () => {
  const { options, finish } = beginReading();
  await withScreen({ ...options, columns: 80, rows: 24 }, async (screen) => {
    finish(900, exampleSalvage);
    await screen.settle();
    await screen.advance(1_000);
    assert.match(screen.frame, /▲ SALVAGED FILE: rev 900/u);
    assert.match(screen.frame, /see Triage \(key 5\)/u);
    await screen.press('5');
    assertGolden(screen, 'file-salvaged-80x24');
    await screen.resize(120, 40);
    assertGolden(screen, 'file-salvaged-120x40');
  });
});

test('a file that turns out to be unreadable ends the inspector, also if that was found before the screen opened', async () => {
  const expected = { interruption: { kind: 'file-unreadable', reason: 'it changes while it is read' } };
  const late = beginReading();
  await withScreen(late.options, async (screen) => {
    assert.equal(screen.ended, undefined);
    late.file.fail(new ExpectedError('it changes while it is read'));
    assert.deepEqual(screen.ended, expected);
  });
  const early = beginReading();
  early.file.fail(new ExpectedError('it changes while it is read'));
  await withScreen(early.options, async (screen) => assert.deepEqual(screen.ended, expected));
});
