import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, startMs, withScreen } from '../../../support/inspector/harness.js';

describe('the notices', () => {
  test('can be read again with their times, the newest first, whole', async () => {
    for (const [columns, rows] of [
      [80, 24],
      [120, 40],
    ] as const) {
      const client = new FakeClient(demoCluster).up();
      await withScreen({ client, columns, rows }, async (screen) => {
        await screen.press('!');
        assert.match(screen.frame, /No notices yet/);
        await screen.press('escape');
        client.down(startMs);
        await screen.advance(12_000);
        client.up();
        await screen.settle();
        await screen.press('2');
        const before = screen.frame;
        await screen.press('e', '!');
        assertGolden(screen, `notices-${columns}x${rows}`);
        const said = screen.lines.filter((line) => /10:42:\d\d {2}[✔▲✖] /.test(line));
        assert.deepEqual(
          said.map((line) => /[✔▲✖]/.exec(line)?.[0]),
          ['▲', '✔', '✔', '✔', '✔', '✖', '✖', '✖', '✖'],
        );
        await screen.press('!');
        assert.equal(screen.frame, before);
      });
    }
  });

  test('cover no row of any pane, so that the last write before an outage stays visible', async () => {
    for (const [columns, rows] of [
      [40, 10],
      [80, 24],
    ] as const) {
      const client = new FakeClient(demoCluster).up();
      await withScreen({ client, columns, rows }, async (screen) => {
        for (let count = 30; count >= 0; count -= 1) {
          client.write(`/left-${count}`, 'x', startMs);
        }
        client.down(startMs);
        await screen.advance(12_000);
        for (const pane of '12463') {
          await screen.press(pane);
          const first = screen.lines.findIndex((line, at) => at > 4 && line.startsWith(' ✖ '));
          assert.match(screen.lines[first - 1] ?? '', /^╰/u, screen.frame);
        }
        assert.match(screen.frame, /\/left-0/u);
      });
    }
  });

  test('do not repeat a finding in the panes that list it', async () => {
    const client = new FakeClient(demoCluster).up();
    await withScreen({ client }, async (screen) => {
      client.down(startMs);
      await screen.advance(12_000);
      const listNotices = () => screen.lines.filter((line) => line.startsWith(' ✖ '));
      for (const pane of '05') {
        await screen.press(pane);
        assert.match(screen.frame, /│.*✖ .*no member responds/u);
        assert.deepEqual(listNotices(), []);
      }
      await screen.press('1');
      assert.equal(listNotices().length, 2);
    });
  });

  test('never lie over the field that is typed into', async () => {
    for (const [columns, rows] of [
      [40, 10],
      [80, 24],
      [120, 40],
    ] as const) {
      const client = new FakeClient(demoCluster).up();
      await withScreen({ client, columns, rows }, async (screen) => {
        client.down(startMs);
        await screen.advance(12_000);
        const critical = () => screen.lines.filter((line) => line.startsWith(' ✖ '));
        for (const pane of ['1', '3']) {
          await screen.press(pane);
          const told = critical();
          assert.ok(told.length > 0);
          await screen.press('/');
          await screen.type('typed');
          assert.match(screen.frame, /\/ typed▏/, `pane ${pane} at ${columns}×${rows}`);
          assert.deepEqual(critical(), told);
          await screen.press('escape');
        }
      });
    }
  });

  test('show nothing raw of what a server said', async () => {
    await withScreen({ client: new FakeClient(demoCluster).up() }, async (screen) => {
      const text = 'no \x1b]0;pwned\x07 space \u202eleft';
      screen.inspector.runtime.dispatch({ to: 'ui', event: { type: 'notify', tone: 'critical', text } });
      await screen.press('!');
      assert.match(screen.frame, /no \\x1b\]0;pwned\\x07 space/);
      assert.doesNotMatch(screen.frame, /\u202e/);
    });
  });
});
