import assert from 'node:assert/strict';
import { test } from 'node:test';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, startMs, withScreen } from '../../../support/inspector/harness.js';
import { silence, troubledCluster } from '../../../support/inspector/troubled-cluster.js';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
] as const;

for (const size of sizes) {
  const name = `${size.columns}x${size.rows}`;

  test(`triage at ${name}: healthy`, async () => {
    const client = new FakeClient(demoCluster).up();
    await withScreen({ client, ...size }, async (screen) => {
      await screen.press('5');
      await screen.advance(3_000);
      assertGolden(screen, `triage-well-${name}`);
    });
  });

  test(`triage at ${name}: worst first, and further down`, async () => {
    const client = new FakeClient(troubledCluster(startMs)).up();
    silence(client, 'm3');
    await withScreen({ client, ...size }, async (screen) => {
      await screen.press('5');
      await screen.advance(3_000);
      assertGolden(screen, `triage-troubled-${name}`);
      await screen.press('return', 'down', 'down', 'return', 'end');
      assertGolden(screen, `triage-end-${name}`);
    });
  });
}

test('every line of a finding that is longer than the pane can be read', async () => {
  const client = new FakeClient(demoCluster).up();
  silence(client, 'm3');
  await withScreen({ client, columns: 60, rows: 15 }, async (screen) => {
    await screen.press('5');
    await screen.advance(3_000);
    const seen = new Set(screen.lines);
    for (let press = 0; press < 40 && !screen.frame.includes('❯●'); press++) {
      await screen.press('down');
      for (const line of screen.lines) {
        seen.add(line);
      }
    }
    assert.match(screen.frame, /❯●/, 'the cursor came to what is healthy');
    const text = [...seen].map((line) => line.replace(/[│❯]/gu, '').trim()).join(' ');
    for (const part of ['evidence', 'why', '→  On its host', 'etcdscope member replace']) {
      assert.ok(text.includes(part), `${part} is shown`);
    }
  });
});

test('the commands of a finding are copied whole, one a line', async () => {
  const client = new FakeClient(demoCluster).up();
  silence(client, 'm3');
  await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
    await screen.press('5');
    await screen.advance(3_000);
    await screen.press('c');
    const [copied = ''] = screen.terminal.clipboard;
    assert.match(copied, /^etcdscope member replace [0-9a-f]+( --\S+)*$/u);
    assert.match(screen.frame, /Copied/);
  });
});

test('the top line shows the worst finding whole, or as much as says what is wrong', async () => {
  const client = new FakeClient(demoCluster).up();
  silence(client, 'm3');
  for (const [columns, expected] of [
    [120, /m3 does not respond: the next failure stops the cluster /u],
    [60, /m3 does not respond /u],
  ] as const) {
    await withScreen({ client, columns, rows: 24 }, async (screen) => {
      await screen.advance(3_000);
      assert.match(screen.lines[0] ?? '', expected);
    });
  }
});
