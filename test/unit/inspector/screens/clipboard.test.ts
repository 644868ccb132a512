import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  copySelection,
  explainNothingToCopy,
} from '../../../../source/inspector/app/input/copy-selection.js';
import type { AppState } from '../../../../source/inspector/app/reduce.js';
import { formatRefusal } from '../../../../source/inspector/keymap/refusal.js';
import { noNatures, prepareContent } from '../../../../source/keyspace/values/content.js';
import type { ValueFormat } from '../../../../source/keyspace/values/document.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { encodeObject } from '../../../support/kubernetes/encode-object.js';

const open = (columns = 80, rows = 24) => ({ client: new FakeClient(demoCluster).up(), columns, rows });

async function showValue(screen: Screen, key: string): Promise<void> {
  await screen.type(`:key ${key}`);
  await screen.press('return', '2');
  await eventually(`the value of ${key} is read`, async () => {
    await screen.settle();
    return screen.inspector.runtime.getState().value.live.content.kind === 'present';
  });
}

/** Returns the state with another value shown. */
function withValue({ value, ...others }: AppState, bytes: Uint8Array, format?: ValueFormat): AppState {
  const stored = { value: bytes, createRevision: 1, modRevision: 1, version: 1, lease: 0n };
  const content = prepareContent('/a', stored, format, noNatures);
  return { ...others, value: { ...value, live: { ...value.live, content } } };
}

describe('the clipboard', () => {
  test('gets the selected key, and what is shown of one that is no text', async () => {
    await withScreen(open(), async (screen) => {
      await screen.press('c', 'down', 'down', 'c');
      assert.deepEqual(screen.terminal.clipboard, ['/config/', 'weird\\x1b[31m\\xff']);
      assert.match(screen.frame, /✔ Copied the key as shown/);
    });
  });

  test('gets the value in the format that is shown', async () => {
    await withScreen(open(), async (screen) => {
      await showValue(screen, '/config/limits');
      await screen.press('c', 'f', 'c', 'f', 'c');
      assert.deepEqual(
        screen.terminal.clipboard.map((text) => text.trimEnd()),
        ['{\n  "rate": 200,\n  "burst": 50\n}', 'burst: 50\nrate: 200', '{"rate":200,"burst":50}'],
      );
      assert.match(screen.frame, /✔ Copied the value/);
    });
  });

  test('never gets half a value, nor control characters', async () => {
    await withScreen(open(), async (screen) => {
      await showValue(screen, '/config/limits');
      const state = screen.inspector.runtime.getState();
      const large = withValue(state, new Uint8Array(80_000).fill(0x61));
      assert.match(formatRefusal(explainNothingToCopy(large) ?? ''), /terminals accept at most/);
      assert.deepEqual(
        copySelection(large).map(({ event }) => event.type),
        ['notify'],
      );
      const binary = withValue(state, new Uint8Array(60_000).fill(0x1b));
      assert.match(
        formatRefusal(explainNothingToCopy(binary) ?? ''),
        /terminals accept at most/,
        'hex is longer',
      );
      const settings = encodeObject('v1', 'ConfigMap', { metadata: { name: 'pay' }, data: { rps: 'many' } });
      for (const [bytes, format, text] of [
        [Uint8Array.of(0x1b, 0x5d), undefined, '1b5d'],
        [Uint8Array.of(0x1b, 0x5d), 'base64', 'G10='],
        [Buffer.from('a\tb\u202e\r\n'), undefined, 'a\tb\\u{202e}\r\n'],
        [
          settings,
          undefined,
          'apiVersion: v1\ndata:\n  rps: many\nkind: ConfigMap\nmetadata:\n  name: pay\n',
        ],
      ] as const) {
        const [copied] = copySelection(withValue(state, bytes, format));
        assert.deepEqual(copied, { to: 'ui', event: { type: 'copy', text } });
      }
    });
  });

  test('gets nothing where there is nothing to copy, and that is said', async () => {
    await withScreen(open(), async (screen) => {
      await screen.press('6', 'c');
      assert.match(screen.frame, /▲ Nothing is selected that can be copied/);
      await screen.press('2', 'c');
      assert.match(screen.frame, /▲ There is no value to copy/);
      assert.deepEqual(screen.terminal.clipboard, []);
    });
  });
});

describe('the clipboard beyond tmux', () => {
  test('gets it by the terminal, and the setting that this needs is named', async () => {
    // TERM as it is after an SSH login from within tmux.
    const environment = { TERM: 'tmux-256color' };
    await withScreen({ ...open(), environment }, async (screen) => {
      await screen.press('c');
      assert.deepEqual(screen.terminal.clipboard, ['/config/']);
      assert.match(screen.frame, /Copied, if tmux allows it. To allow it, run: tmux set -s set-clipboard on/);
    });
  });
});

describe('the title of the window', () => {
  test('says which cluster and whether it is healthy, and is given back', async () => {
    const stop = () => {};
    const client = new FakeClient(demoCluster).up();
    let terminal: Screen['terminal'] | undefined;
    await withScreen({ client, stop, contextName: 'prod\x1b]0;x\x07' }, async (screen) => {
      terminal = screen.terminal;
      assert.equal(terminal.title, '● prod\\x1b]0;x\\x07 – etcdscope');
      await screen.press('ctrl+z');
      assert.equal(terminal.title, '● prod\\x1b]0;x\\x07 – etcdscope');
      client.down(screen.clock.nowMs());
      await screen.settle();
      assert.match(terminal.title, /^✖ /);
    });
    assert.equal(terminal?.title, 'bash');
  });
});
