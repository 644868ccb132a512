import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { describeCluster, selectStatus } from '../../../../source/inspector/app/screen/status-rows.js';
import { assertGolden, withScreen } from '../../../support/inspector/harness.js';
import { exampleSalvage } from '../../../support/node-core/example-salvage.js';
import { beginReading } from './opened-file.js';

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

test('a screen reader hears of no leader or responding members in a file', async () => {
  const { options, finish } = beginReading();
  await withScreen(options, async (screen) => {
    finish(1_200);
    await screen.settle();
    await screen.advance(1_000);
    const spoken = describeCluster(selectStatus(screen.inspector.runtime.getState()));
    assert.match(spoken, /FILE: rev 1,200/u);
    assert.doesNotMatch(spoken, /member|leader/u);
  });
});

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
