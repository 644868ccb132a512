import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import stringWidth from 'string-width';
import { domainEvent } from '../../../../source/inspector/app/reduce.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, type Screen, withScreen } from '../../../support/inspector/harness.js';

const storedObject = (kind: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: 'a' } });

const onScreen = (use: (screen: Screen) => Promise<void>) => {
  const keys = { ...demoCluster.keys, '/registry/configmaps/default/settings': storedObject('ConfigMap') };
  return withScreen({ client: new FakeClient({ ...demoCluster, keys }).up() }, use);
};

async function run(screen: Screen, line: string): Promise<void> {
  await screen.type(`:${line}`);
  await screen.press('return');
}

/** Returns the selected row, without its count or revision. */
const selected = ({ lines }: Screen): string | undefined =>
  lines.map((line) => /│❯ *[▸▾]? *(\S+)/u.exec(line)?.[1]).find((name) => name !== undefined);

describe('going to places', () => {
  test('shows the objects of a kind by its name, its short name and with a namespace', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'po');
      assert.match(screen.frame, /Objects ─ pods in all namespaces/);
      await run(screen, 'pods default');
      assert.match(screen.frame, /Objects ─ pods in default/);
      await run(screen, 'cm');
      assert.match(screen.frame, /Objects ─ configmaps in default/);
      await run(screen, 'cm -A');
      assert.match(screen.frame, /Objects ─ configmaps in all namespaces/);
    });
  });

  test('finds kinds below any other root that is open, the one that the cursor is in', async () => {
    const kinds = { Namespace: 'namespaces/shop', Pod: 'pods/shop/web-1', ConfigMap: 'configmaps/shop/one' };
    const ofRoot = (root: string) =>
      Object.entries(kinds).map(([kind, path]) => [`${root}${path}`, storedObject(kind)] as const);
    const keys = Object.fromEntries([...ofRoot('/a/k8s/'), ...ofRoot('/registry/')]);
    const client = new FakeClient({ ...demoCluster, keys }).up();
    await withScreen({ client }, async (screen) => {
      await run(screen, 'pods');
      await screen.press('T');
      assert.match(screen.frame, /Keys ─ \/registry\/pods\/shop\//);
      await screen.press('home', 'right');
      await screen.advance(200);
      await screen.press('down', 'right');
      await screen.advance(200);
      await run(screen, 'pods shop');
      await screen.press('T');
      assert.match(screen.frame, /Keys ─ \/a\/k8s\/pods\/shop\//);
    });
  });

  test('says so where there is no registry', async () => {
    const client = new FakeClient({ ...demoCluster, keys: { '/app/a': '1' } }).up();
    await withScreen({ client }, async (screen) => {
      await run(screen, 'pods');
      assert.match(screen.frame, /No Kubernetes here/);
    });
  });

  test('says that a namespace has no objects, now or in the past', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'pods nope');
      assert.match(screen.frame, /There are no pods in nope\./);
      await run(screen, `at ${demoCluster.revision - 3}`);
      assert.match(screen.frame, /Objects ─ pods in nope ─ ▲ as of rev 29,253,464/);
      assert.match(screen.frame, /There are no pods in nope\./);
    });
  });

  test('goes back and forward through panes, tables, rows and the past', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'key /registry/pods/default/');
      await run(screen, 'pods default');
      await run(screen, 'cm');
      await screen.press('3');
      assert.match(screen.frame, /╭ Watch/);
      await screen.press('[');
      assert.match(screen.frame, /Objects ─ configmaps/);
      await screen.press('[');
      assert.match(screen.frame, /Objects ─ pods in default/);
      await screen.press('[');
      assert.match(screen.frame, /Keys ─ \/registry\/pods\/default\//);
      await screen.type('\x1b[1;3C');
      assert.match(screen.frame, /Objects ─ pods in default/);
      await screen.press(']', ']');
      assert.match(screen.frame, /╭ Watch/);
      await screen.press(']');
      assert.match(screen.frame, /There is no place to go forward to/);
    });
  });

  test('is a click on a part of the title, or on the cluster', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'key /registry/pods/default/');
      const row = screen.lines.findIndex((line) => line.includes('Keys ─ /registry/pods/default/'));
      const column = screen.lines[row]?.indexOf('registry') ?? 0;
      await screen.click(column, row);
      assert.equal(selected(screen), '/registry/');
      await screen.click(screen.lines[0]?.indexOf('prod-a') ?? 0, 0);
      assert.match(screen.frame, /╭ Clusters/);
    });
  });

  test('is a click on a name of wide characters, also in a title that is cut in its middle', async () => {
    const parts = ['設定', '店舗-東京', `長い名前${'名'.repeat(20)}`, '最後'];
    const bytes = Buffer.from(`/${parts.join('/')}/鍵`).toString('latin1');
    for (const [columns, isCut] of [
      [119, false],
      [60, true],
    ] as const) {
      const client = new FakeClient({ ...demoCluster, keys: { [bytes]: '1', '/a': '2' } }).up();
      await withScreen({ client, columns, rows: 24 }, async (screen) => {
        for (const _ of parts) {
          await screen.press('down', 'right');
        }
        await screen.press('down');
        const title = screen.lines[2] ?? '';
        assert.match(title, isCut ? /Keys ─ \/設定\/店舗.*….*\/最後\/ ─+╮$/ : /\/最後\/ ─+╮$/);
        const columnOf = (text: string): number => stringWidth(title.slice(0, title.indexOf(text)));
        // The last character of the name takes two cells. A click on either must work.
        for (const cell of [columnOf('最後') + 2, columnOf('最後') + 3]) {
          await screen.click(cell, 2);
          assert.equal(selected(screen), '最後/');
        }
        if (isCut) {
          await screen.click(columnOf('…'), 2);
          assert.equal(selected(screen), '最後/', 'what is not there leads nowhere');
        }
        await screen.click(columnOf('店舗') + 1, 2);
        assert.equal(selected(screen), '店舗-東京/');
      });
    }
  });

  test('is the past, and says so everywhere', async () => {
    for (const size of [
      { columns: 80, rows: 24 },
      { columns: 120, rows: 40 },
    ]) {
      const client = new FakeClient(demoCluster).up();
      await withScreen({ client, ...size }, async (screen) => {
        await run(screen, 'key /registry/configmaps/');
        await run(screen, `at ${demoCluster.revision - 3}`);
        const edge = { type: 'oldest-found', oldest: 28_900_112 } as const;
        screen.inspector.runtime.dispatch(domainEvent('time', edge));
        await screen.settle();
        assertGolden(screen, `past-${size.columns}x${size.rows}`);
        await screen.press('escape');
        assert.doesNotMatch(screen.frame, /PAST/);
      });
    }
  });
});
