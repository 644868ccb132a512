import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Clusters } from '../../../../source/inspector/contexts/effects/clusters.js';
// Loaded here, the code of the drills is there at once, as `settle` expects.
import '../../../../source/inspector/members/effects/own-cluster.js';
import type { PaneId } from '../../../../source/inspector/state/intent.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, type ScreenOptions, startMs, withScreen } from '../../../support/inspector/harness.js';
import { troubledCluster } from '../../../support/inspector/troubled-cluster.js';
import { OwnCluster } from '../members/own-cluster.js';
import { objectsCluster } from '../objects/objects-cluster.js';

interface ListCase {
  readonly options?: () => ScreenOptions;
  /** Shows the list, with at least two rows. */
  readonly open: (screen: Screen, client: FakeClient) => Promise<void>;
}

/** More than a pane at 80×24 shows. */
const names = Array.from({ length: 22 }, (_, index) => `name-${String(index).padStart(2, '0')}`);

const withKeys = (keys: Readonly<Record<string, string>>) => () => ({
  client: new FakeClient({ ...demoCluster, keys }).up(),
});

function withOwnMembers(): ScreenOptions {
  const cluster = new OwnCluster();
  return { client: cluster.client, ownMembers: cluster, writable: true };
}

const clusters: Clusters = {
  list: async () => ({
    choices: names.map((name) => ({ id: name, name, source: 'saved', detail: '' })),
    problems: [],
  }),
  open: () => Promise.reject(new Error('no cluster is opened here')),
};

const ownerReferences = names.map((name) => ({ apiVersion: 'v1', kind: 'Node', name, uid: name }));
const ownedPod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', ownerReferences } });

/** Presses keys, and lets the reads that each one starts finish. */
const pressing =
  (...keys: readonly string[]) =>
  async (screen: Screen): Promise<void> => {
    for (const key of keys) {
      await screen.press(key);
      await screen.advance(1_000);
    }
  };

async function fillLog(screen: Screen, client: FakeClient): Promise<void> {
  for (const name of names) {
    client.write(`/registry/${name}/default/a`, 'value', screen.clock.nowMs());
  }
  await pressing('3')(screen);
}

const toPod = ['right', 'down', 'right', 'down', 'right', 'down'];

const paneLists: Readonly<Record<PaneId, ListCase>> = {
  overview: { open: pressing('0') },
  keys: { options: withKeys(Object.fromEntries(names.map((name) => [name, 'value']))), open: pressing('1') },
  value: { options: withKeys({ key: names.join('\n') }), open: pressing('1', 'v') },
  watch: { open: fillLog },
  members: { open: pressing('4') },
  triage: { options: () => ({ client: new FakeClient(troubledCluster(startMs)).up() }), open: pressing('5') },
  actions: { open: pressing('6', 'up') },
  objects: {
    options: () => ({ client: new FakeClient(objectsCluster).up() }),
    open: pressing(':pods', 'return'),
  },
  tail: { options: () => ({ client: new FakeClient(objectsCluster).up() }), open: pressing('p', 's') },
};

const dialogLists: Readonly<Record<string, ListCase>> = {
  clusters: {
    options: () => ({ client: new FakeClient(demoCluster).up(), clusters }),
    open: pressing(':ctx', 'return'),
  },
  usage: { open: pressing(':du kind', 'return') },
  undelete: { options: withKeys({ '/registry/pods/default/a': ownedPod }), open: pressing(...toPod, 'u') },
  owners: { options: withKeys({ '/registry/pods/default/a': ownedPod }), open: pressing(...toPod, 'v', 'J') },
  noise: { open: pressing('3', 'Q') },
  top: {
    open: async (screen, client) => {
      await fillLog(screen, client);
      await pressing('B')(screen);
    },
  },
  network: { options: withOwnMembers, open: pressing('4', 'x') },
  drills: { options: withOwnMembers, open: pressing('4', 'D') },
};

/** The text after the cursor, up to the border. The cursor of a dialog stands further right than a pane's. */
function selectedText({ lines }: Screen, isDialog: boolean): string {
  const cursor = isDialog ? /│ ❯([^│]*)/u : /^│❯([^│]*)/u;
  return cursor.exec(lines.find((line) => cursor.test(line)) ?? '')?.[1] ?? '';
}

async function assertListKeys(screen: Screen, name: string, isDialog: boolean): Promise<void> {
  const selectAfter = async (...keys: readonly string[]): Promise<string> => {
    await screen.press(...keys);
    return selectedText(screen, isDialog);
  };
  /** Presses a key until the screen stays as it is, and returns the rows that were selected on the way. */
  const walk = async (key: string): Promise<readonly string[]> => {
    const rows = new Set([selectedText(screen, isDialog)]);
    for (let before = ''; before !== screen.frame;) {
      before = screen.frame;
      rows.add(await selectAfter(key));
    }
    return [...rows].filter((row) => row !== '');
  };
  await screen.press('home');
  const rows = await walk('down');
  const [first, second] = rows;
  const last = rows.at(-1);
  assert.ok(rows.length >= 2, `the list has rows\n${screen.frame}`);
  // At its end, the log follows new changes and has no cursor. Space pauses it on the newest.
  const stop = name === 'watch' ? ['space'] : [];
  assert.equal(await selectAfter('home'), first);
  assert.equal(await selectAfter('up'), first, 'nothing is above the first row');
  assert.equal(await selectAfter('end', ...stop), last);
  assert.equal(await selectAfter('g', 'j'), second);
  assert.equal(await selectAfter('k'), first);
  assert.equal(await selectAfter('G', ...stop), last);
  const upwards = await walk('pageup');
  assert.equal(upwards.at(-1), first);
  const downwards = await walk('pagedown');
  assert.equal(downwards.at(-1), last);
  assert.ok(rows.length === 2 || downwards.length < rows.length, 'a page is more than a row');
  assert.equal(await selectAfter('ctrl+u'), upwards[1]);
  assert.equal(await selectAfter('home', 'ctrl+d'), downwards[1]);
}

describe('every list has the same keys for a row, a page, its start and its end', () => {
  for (const [name, { options, open }] of Object.entries({ ...paneLists, ...dialogLists })) {
    test(name, async () => {
      const client = new FakeClient(demoCluster).up();
      await withScreen(options?.() ?? { client }, async (screen) => {
        await screen.advance(2_000);
        await open(screen, client);
        await assertListKeys(screen, name, name in dialogLists);
      });
    });
  }
});

test('a list below a text field has those of the keys that type nothing', async () => {
  const options = withKeys(Object.fromEntries(names.map((name) => [name, 'value'])));
  await withScreen(options(), async (screen) => {
    await pressing('1', '/', 'name')(screen);
    await screen.press('end');
    assert.match(selectedText(screen, false), /name-21/u);
    await screen.press('pageup');
    assert.match(selectedText(screen, false), /name-0[1-9]/u);
    await screen.press('home', 'g');
    assert.match(screen.frame, /\/ nameg▏/u);
  });
});
