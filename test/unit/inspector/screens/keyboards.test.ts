import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';

const open = () => ({ client: new FakeClient(demoCluster).up() });

const isFieldOpen = (screen: Screen): boolean => screen.frame.includes('typing in the text field');

/** Sends keys in one piece, and waits for their result: Ink waits a moment after an escape. */
async function packet(screen: Screen, keys: string, what: string, holds: () => boolean): Promise<void> {
  await screen.press(keys);
  await eventually(what, async () => {
    await screen.settle();
    return holds();
  });
}

describe('keys that arrive together', () => {
  test('are escape twice, which closes a field', () =>
    withScreen(open(), async (screen) => {
      await screen.press('/', 'x');
      assert.ok(isFieldOpen(screen));
      await packet(screen, '\x1b\x1b', 'the field is closed', () => !isFieldOpen(screen));
    }));

  test('are escape and the next key, as tmux sends them', () =>
    withScreen(open(), async (screen) => {
      await screen.press('/', 'x');
      await packet(screen, '\x1b4', 'the field is closed, and the members have the keys', () => {
        return !isFieldOpen(screen) && screen.inspector.runtime.getState().ui.focus === 'members';
      });
      await screen.press(':');
      await packet(screen, '\x1b\x1b[A', 'the palette is closed', () => !isFieldOpen(screen));
    }));

  test('are alt and a letter in a field, which move and delete by words', () =>
    withScreen(open(), async (screen) => {
      await screen.press('/', 'a/b', '\x1bb', '\x1b\x7f', 'o');
      assert.equal(screen.inspector.runtime.getState().keys.search?.text, 'ob');
    }));
});

describe('keyboards without Latin letters', () => {
  test('open fields with the same keys', () =>
    withScreen(open(), async (screen) => {
      for (const key of ['：', 'Ж', '／', '、', '.']) {
        await screen.press(key);
        assert.ok(isFieldOpen(screen), key);
        await screen.press('escape');
        assert.ok(!isFieldOpen(screen), key);
      }
    }));

  test('type their own letters into fields, and are told of where a letter does nothing', () =>
    withScreen(open(), async (screen) => {
      await screen.press('/', 'ж', '：');
      assert.equal(screen.inspector.runtime.getState().keys.search?.text, 'ж：');
      await screen.press('escape', 'ב');
      assert.match(screen.frame, /There is no shortcut ב: switch the keyboard to Latin letters/);
    }));
});
