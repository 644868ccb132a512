import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isTyping } from '../../../../source/inspector/app/input/keyboard.js';
import { findPendingView } from '../../../../source/inspector/app/input/pending-view.js';
import { listPaneShortcuts } from '../../../../source/inspector/app/input/shortcuts.js';
import { findDialogHost } from '../../../../source/inspector/app/layout/dialogs.js';
import { paneKey } from '../../../../source/inspector/app/layout/tabs.js';
import { type AppState, resetApp } from '../../../../source/inspector/app/reduce.js';
import { paneIds } from '../../../../source/inspector/state/intent.js';
import { eventually } from '../../../support/eventually.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, type ScreenOptions, withScreen } from '../../../support/inspector/harness.js';
import { captureState, pressKeys } from '../app/sessions.js';
import { objectsCluster } from '../objects/objects-cluster.js';

/** The focused pane, and everything that covers it or is about to. */
const describeView = (state: AppState): string =>
  [
    state.ui.focus,
    state.ui.reader?.page,
    findDialogHost(state),
    findPendingView(state)?.progress,
    isTyping(state) && 'typing',
    state.ui.moment && 'past',
  ]
    .filter(Boolean)
    .join(', ');

const capture = (firstPane: string, ...lines: readonly string[]): Promise<AppState> =>
  captureState(
    objectsCluster.keys as Record<string, string>,
    { writable: true, environment: { ETCDSCOPE_FIRST_PANE: firstPane } },
    ...lines,
  );

describe('escape', () => {
  for (const firstPane of ['overview', 'keys']) {
    test(`leads from every pane and whatever a shortcut opens there to ${firstPane}, and never quits`, async () => {
      const table = await capture(firstPane, ':pods /8s7mn\r');
      const starts = [
        ...paneIds.map((pane) => pressKeys(table, paneKey(pane)).state),
        await capture(firstPane, '7', 'd'),
        await capture(firstPane, '7', 'h', '\r'),
        await capture(firstPane, ':tail\r', '\r'),
        await capture(firstPane, `:at ${objectsCluster.revision - 3}\r`, '4'),
      ];
      for (const start of starts) {
        const bindings = listPaneShortcuts(start);
        for (const key of bindings
          .flatMap(({ keys }) => keys.slice(0, 1))
          .filter((name) => name !== 'q' && name !== 'ctrl+c')) {
          const { state } = pressKeys(start, key, ...Array.from({ length: 10 }, () => 'escape'));
          assert.equal(describeView(state), firstPane, `${key} in ${describeView(start)}`);
          assert.equal(state.ui.isQuitting, false);
        }
      }
    });
  }

  test('returns through the panes in the order of their visits, without circles', async () => {
    let { state } = pressKeys(await capture('overview'), '1', '5', '4', '5', '6');
    for (const expected of ['triage', 'keys', 'overview', 'overview']) {
      ({ state } = pressKeys(state, 'escape'));
      assert.equal(state.ui.focus, expected);
    }
  });

  test('goes back while a hint or a notice is shown', () =>
    withScreen({ client: new FakeClient(objectsCluster).up(), notes: ['A note.'] }, async (screen) => {
      const { runtime } = screen.inspector;
      await screen.press('1', '4', '6', '[', ']', ']');
      assert.match(screen.frame, /no place to go forward to[\s\S]*A note\./u);
      await screen.press('escape');
      assert.equal(runtime.getState().ui.focus, 'members');
      assert.doesNotMatch(screen.frame, /no place to go|A note/u);
    }));

  test('still ends at the first pane after a switch to another cluster', async () => {
    const state = resetApp(await capture('overview', '7', 'v'));
    assert.equal(state.ui.focus, 'keys');
    assert.equal(pressKeys(state, 'escape').state.ui.focus, 'overview');
  });
});

/** Runs `act` while etcd holds back its responses to reads. */
type WhileSlow = (act: () => Promise<void>) => Promise<void>;

function withSlowReads(
  options: Partial<ScreenOptions>,
  use: (screen: Screen, whileSlow: WhileSlow) => Promise<void>,
): Promise<void> {
  const client = new FakeClient(objectsCluster).up();
  const { range, txn } = client.kv;
  let responding = Promise.resolve();
  client.kv.range = (...request) => responding.then(() => range(...request));
  client.kv.txn = (...request) => responding.then(() => txn(...request));
  return withScreen({ client, ...options }, (screen) =>
    use(screen, async (act) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      responding = promise;
      await act();
      resolve();
      await screen.advance(300);
    }),
  );
}

const pod = 'web-6d4b75cb6d-8s7mn';

describe('a view that waits for a slow read', () => {
  for (const [name, way, key, opened] of [
    ['the logs of a pod', [':pods /8s7mn\r'], 'l', /╭ logs of shop/u],
    ['the logs of a workload', [':deploy\r'], 'l', /╭ logs of deployment/u],
    ['a description', [':deploy\r'], 'd', /╭ deployment shop\/web/u],
    ['the pods of a workload', [':deploy\r'], '\r', /Objects ─ pods of/u],
    ['a table by its name', ['5'], ':nodes node-a\r', /Objects ─ nodes/u],
    ['the owner of a value', [':pods /8s7mn\r', 'v'], 'o', /Value ─ replicasets/u],
  ] as const) {
    test(`shows progress, and opens only if the user has stayed: ${name}`, async (t) => {
      const host = await createHostTree();
      t.after(host.remove);
      await host.write({ [`/var/log/pods/shop_${pod}_uid-of-${pod}/main/0.log`]: '' });
      await withSlowReads({ environment: { ETCDSCOPE_ROOT: host.root } }, async (screen, whileSlow) => {
        const walk = async (): Promise<void> => {
          for (const line of way) {
            await screen.type(line);
          }
        };
        const request = async (): Promise<void> => {
          await screen.type(key);
          assert.match(screen.frame, /… +esc cancel\n$/u);
        };
        const view = (): string => describeView(screen.inspector.runtime.getState());
        await walk();
        const origin = view();
        for (const [leave, expected] of [
          [() => screen.press('escape'), origin],
          [() => screen.press('?'), `${origin}, help`],
          [() => screen.press('4'), 'members'],
          [() => screen.click(screen.lines[1]?.indexOf('Members') ?? 0, 1), 'members'],
        ] as const) {
          await whileSlow(async () => {
            await request();
            await leave();
          });
          assert.equal(view(), expected);
          assert.doesNotMatch(screen.frame, opened);
          await screen.press('4');
          await walk();
        }
        await whileSlow(async () => {
          await request();
          await screen.press('down');
        });
        await eventually(name, async () => {
          await screen.advance(300);
          return opened.test(screen.frame);
        });
        assert.doesNotMatch(screen.frame, /esc cancel/u);
      });
    });
  }

  test('the late first rows of a table do not replace a value that was opened meanwhile', () =>
    withSlowReads({}, async (screen, whileSlow) => {
      await screen.type(':key /registry/minions/node-a\r');
      await screen.type(':pods\r');
      await whileSlow(() => screen.press('n', '1', 'v'));
      assert.match(screen.frame, /Value ─ \S+ node-a/u);
    }));
});
