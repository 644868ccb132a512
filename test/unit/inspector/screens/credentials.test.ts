import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { rowText } from '../../../../source/base/text/rows.js';
import { spokenLines } from '../../../../source/inspector/app/screen/screen-reader.js';
import { describeChange } from '../../../../source/keyspace/watch/describe-change.js';
import { changeRow } from '../../../../source/keyspace/watch/rows/change-row.js';
import { eventually } from '../../../support/eventually.js';
import { change } from '../../../support/inspector/changes.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import {
  credentialNames,
  formats,
  plantCredential,
  plantedPart,
} from '../../../support/planted-credentials.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

/** Presses the keys, and checks the screen and the screen reader's text. */
async function visit(
  screen: Screen,
  keys: readonly string[],
  shown: RegExp,
  hidden = plantedPart,
): Promise<void> {
  await screen.press(...keys);
  await screen.advance(500);
  await screen.advance(500);
  assert.match(screen.frame, shown);
  assert.doesNotMatch(screen.frame + spokenLines(screen.inspector.runtime.getState()).join('\n'), hidden);
}

test('a past change says that its credential changed, and a command still gets the text', () => {
  const random = seededRandom(testSeed());
  for (const write of Object.values(formats)) {
    for (const encode of [(text: string) => Buffer.from(text), gzipSync]) {
      const name = random.pick(credentialNames);
      const create = () => encode(write('db1', name, plantCredential(random)));
      const [before, after] = [create(), create()];
      const rotation = {
        ...change('/a', 2),
        before,
        after,
        head: after,
        size: after.length,
        isReplayed: true,
      } as const;
      assert.match(rowText(changeRow(rotation, 300)), /changed/u);
      for (const isFleeting of [false, true]) {
        assert.doesNotMatch(rowText(changeRow(rotation, 300, { isFleeting })), plantedPart);
      }
      assert.match(describeChange(rotation)?.parts.join() ?? '', plantedPart);
    }
  }
});

test('no unopened screen shows a planted credential, and each shows its neighbour', async () => {
  const random = seededRandom(testSeed());
  const client = new FakeClient({ ...demoCluster, keys: { '/app/a': '1', '/other/a': '1' } }).up();
  await withScreen({ client, columns: 160, rows: 30 }, async (screen) => {
    for (const [at, write] of Object.values(formats).entries()) {
      const [name, credential] = [random.pick(credentialNames), plantCredential(random)];
      const host = new RegExp(`new${at}`, 'u');
      for (const value of [
        undefined,
        write('old', name, plantCredential(random)),
        write('old', name, credential),
        write(host.source, name, credential),
      ]) {
        client.write('/app/a', value, screen.clock.nowMs());
      }
      for (const keys of [['0'], ['3'], ['1', 'home'], ['right', 'down']]) {
        await visit(screen, keys, host);
      }
    }
  });
});

const createClient = () =>
  new FakeClient({ ...demoCluster, keys: { '/app/a': 'host=db1 pwd=QZJ-a7', '/other/a': '1' } }).up();

test('only an opened value shows its credential', async () => {
  const client = createClient();
  await withScreen({ client, columns: 160, rows: 30 }, async (screen) => {
    await visit(screen, ['right', 'down'], /pwd=••••/u);
    client.write('/app/a', 'host=db1 pwd=JZQ-b7', screen.clock.nowMs());
    await visit(screen, [], /••changed••/u);
    await visit(screen, ['return'], /pwd=JZQ-b7/u, /••/u);
    await visit(screen, ['escape', 'V', ...'-b7', 'return'], /1 match/u);
    await visit(screen, ['2', 'f', '1'], /Holds a credential/u);
  });
});

test('tab and a digit do not open a value, and x or Enter there does', async () => {
  for (const columns of [80, 160]) {
    await withScreen({ client: createClient(), columns, rows: 30 }, async (screen) => {
      await visit(screen, ['right', 'down', 'tab'], /pwd=••••.*x show/su);
      await visit(screen, ['1', 'return'], /pwd=QZJ-a7/u, /••/u);
      await visit(screen, ['tab', 'shift+tab'], /pwd=••••/u);
      await visit(screen, ['1', '2'], /pwd=••••/u);
      await visit(screen, ['x'], /pwd=QZJ-a7/u, /••/u);
      await visit(screen, ['x'], /pwd=••••/u);
      await visit(screen, ['return'], /pwd=QZJ-a7/u, /••/u);
    });
  }
});

test('ctrl+x hides the values in every pane and dialog, and shows them again', async () => {
  const client = createClient();
  await withScreen({ client, columns: 120, rows: 30 }, async (screen) => {
    await visit(screen, ['right'], /db1/u);
    client.write('/app/a', 'host=db2', screen.clock.nowMs());
    for (const keys of [['ctrl+x'], ['down'], ['return'], ['0'], ['3'], ['return']]) {
      await visit(screen, keys, /values hidden.*\(hidden\)/su, /db[12]/u);
    }
    await visit(screen, ['ctrl+x'], /QZJ/u, /\(hidden\)/u);
  });
});

async function openPlan(screen: Screen, keys: readonly string[]): Promise<void> {
  await screen.press(...keys);
  await eventually('the plan is shown', async () => {
    await screen.advance(100);
    return screen.frame.includes('plan only');
  });
}

test('the plan of an undo masks a credential until tab, has no command with it, and ctrl+x hides its values', async () => {
  const client = createClient();
  await withScreen({ client, columns: 120, rows: 30 }, async (screen) => {
    for (const keys of [['ctrl+x'], ['right', 'down'], ['return'], ['h']]) {
      await visit(screen, keys, /values hidden/u);
    }
    client.write('/app/a', 'host=db2 pwd=JZQ-b7', screen.clock.nowMs());
    await visit(screen, [], /as of rev/u);
    await openPlan(screen, ['u']);
    const note = /Values are hidden\. Press ctrl\+x/u;
    await visit(screen, [], note, /db[12]/u);
    await visit(screen, ['tab'], note, /db[12]/u);
    await visit(screen, ['ctrl+x'], /-host=db2 pwd=JZQ-b7/u, note);
    // Value is open behind the dialog, and shows the older password.
    await visit(screen, ['tab'], /-host=db2 pwd=••••.*\+host=db1 pwd=••changed••/su, /JZQ/u);
    await visit(screen, ['ctrl+o'], /Checked now/u, /put .*QZJ/u);
  });
});

test('the plan of a copy masks the credentials of the keys that it replaces', async () => {
  const keys = {
    '/a/conf': 'host=db1 pwd=QZJ-a7',
    '/a/password': 'QZJ-b7',
    '/a/token': Buffer.from('\0\xffQZJ', 'latin1'),
    '/b/conf': 'host=db2 pwd=JZQ-c7',
    '/b/password': 'JZQ-d7',
    '/b/token': Buffer.from('\0\xffJZQ', 'latin1'),
  };
  const client = new FakeClient({ ...demoCluster, keys }).up();
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    await openPlan(screen, ['C', 'ctrl+u', ...'/b/', 'return']);
    await visit(screen, [], /\+host=db1 pwd=••changed••.*\+••changed••.*holds a credential/su);
    await visit(screen, ['tab'], /-JZQ-d7/u, /••changed/u);
    await visit(screen, ['ctrl+x'], /~ \/b\/conf.*Values are hidden.*~ \/b\/password/su, /db[12]|QZJ|JZQ/u);
  });
});
