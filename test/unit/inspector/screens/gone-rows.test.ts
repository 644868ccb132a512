import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import type { AccessEvent } from '../../../../source/inspector/access/state.js';
import { contentOf, dialogOf } from '../../../../source/inspector/app/layout/panes.js';
import { type AppEvent, type AppState, reduceApp } from '../../../../source/inspector/app/reduce.js';
import type { UndeleteChoice } from '../../../../source/inspector/undelete/choices.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { pressKeys } from '../app/sessions.js';
import { objectsCluster } from '../objects/objects-cluster.js';

const room = { columns: 76, rows: 18 };
const stateOf = (screen: Screen) => screen.inspector.runtime.getState();
const send = (state: AppState, event: AppEvent) => reduceApp(state, event).state;
const selectedText = (state: AppState): string =>
  rowText(contentOf(state, state.ui.focus, room).lines.find(({ selected }) => selected)?.row ?? []);

function assertRefused(before: AppState, keys: readonly string[], reason: RegExp): void {
  const { state } = pressKeys(before, ...keys);
  assert.match(JSON.stringify([state.ui.toast, state.ui.palette]), reason);
  assert.deepEqual([state.actions.dialog, state.access.remark], [undefined, undefined]);
}

test('a key that is gone stays with its directory, returns, and leaves when the cursor moves', async () => {
  const keys = { '/svc/config/a': '1', '/svc/lock/1': 'held', '/svc/z': '2' };
  const client = new FakeClient({ ...demoCluster, keys }).up();
  await withScreen({ client, writable: true }, async (screen) => {
    const write = (value: string | undefined) => {
      client.write('/svc/lock/1', value, screen.clock.nowMs());
      return screen.advance(300);
    };
    assertRefused(stateOf(screen), [...':key /svc/z', 'return', 'delete'], /not read yet/u);
    await screen.type(':key /svc/lock/1\r');
    await write(undefined);
    assert.match(screen.frame, /lock\/ +✖ gone.*\n.*❯ +1 +✖ gone/u);
    const gone = stateOf(screen);
    for (const shortcut of ['delete', 'e', 'M', 'C']) {
      assertRefused(gone, [shortcut], /is gone/u);
    }
    assertRefused(gone, ['3', 'delete'], /No row is selected/u);
    assert.match(JSON.stringify(pressKeys(gone, 'u').state.undelete.dialog), /\/svc\/lock\/1/u);
    assert.partialDeepStrictEqual(pressKeys(gone, 'H').state, {
      ui: { focus: 'value' },
      value: { key: '/svc/lock/1' },
    });
    assert.match(selectedText(pressKeys(gone, 'down').state), /^ +z /u);
    assert.match(selectedText(pressKeys(gone, 'down', 'up').state), /config\//u);
    await write('again');
    assert.match(screen.frame, /❯ +1 /u);
    assert.doesNotMatch(screen.frame, /gone|not read/u);
    client.tell = () => {};
    await write(undefined);
    await screen.press('r');
    assert.match(screen.frame, /❯ +1 +✖ gone/u);
  });
});

for (const key of ['/svc/lock/1', '/svc/z']) {
  test(`a look-up that ends after the deletion of ${key} does not bring it back`, async () => {
    const keys = { '/svc/a': '1', '/svc/lock/1': 'held', '/svc/z': '2' };
    const client = new FakeClient({ ...demoCluster, keys }).up();
    const { range } = client.kv;
    let held: Promise<void> | undefined;
    client.kv.range = (request) => Promise.all([range(request), held]).then(([response]) => response);
    await withScreen({ client }, async (screen) => {
      await screen.type(`:key ${key}\r`);
      const { promise, resolve } = Promise.withResolvers<void>();
      held = promise;
      await screen.type(`:key ${key}\r`);
      client.write(key, undefined, screen.clock.nowMs());
      await screen.advance(300);
      resolve();
      await screen.advance(300);
      assert.match(screen.frame, /❯ +(1|z) +✖ gone/u);
      await screen.type(':key /svc/a\r');
      assert.doesNotMatch(screen.frame, key === '/svc/z' ? /│ +z /u : /│ +. lock\//u);
    });
  });
}

test('a deleted pod stays selected in its table, the tail, the search and Overview', async () => {
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client, writable: true, columns: 120, rows: 40 }, async (screen) => {
    for (const line of ['/8s7mn\r', ':pods /8s7mn\r', ':tail shop\r', '/8s7mn\r', 'j', '0']) {
      await screen.type(line);
      await screen.advance(500);
    }
    const row = screen.lines.findLastIndex((line) => /8s7mn +ImagePull/u.test(line));
    await screen.click(screen.lines[row]?.indexOf('8s7mn') ?? 0, row);
    client.write('/registry/pods/shop/web-6d4b75cb6d-8s7mn', undefined, screen.clock.nowMs());
    await screen.advance(6_000);
    for (const pane of ['overview', 'objects', 'keys', 'tail'] as const) {
      screen.inspector.runtime.dispatch({ to: 'ui', event: { type: 'focus', pane } });
      await screen.advance(500);
      assert.match(screen.frame, /❯.*8s7mn.*(?:gone|no longer listed)/u);
      assertRefused(stateOf(screen), ['delete'], /is gone/u);
    }
  });
});

test('the cursor follows a member, a finding, a lease and a user, and keeps them when they are gone', async () => {
  await withScreen({ client: new FakeClient(demoCluster).up(), writable: true }, async (screen) => {
    await screen.press('4', 'down');
    const start = stateOf(screen);
    const {
      evidence,
      judge,
      findings: [finding],
    } = start.members;
    assert.ok(evidence && judge && finding);
    const remove = (state: AppState, name: string) => {
      const members = evidence.members.filter((each) => each.name !== name);
      return send(state, {
        to: 'members',
        event: { type: 'probed', judge, evidence: { ...evidence, members }, gaps: [], nowMs: 0 },
      });
    };
    const removed = remove(start, 'm2');
    assert.match(selectedText(removed), /m2 +○ no longer listed/u);
    assertRefused(removed, ['delete'], /is gone/u);
    assert.match(selectedText(pressKeys(removed, 'down').state), /m3/u);
    assert.match(selectedText(remove(removed, 'm1')), /m2(?!.*no longer)/u);

    const find = (state: AppState, ...titles: string[]) => {
      const findings = titles.map(
        (title) => ({ ...finding, severity: 'critical', title, subject: title }) as const,
      );
      return send(state, {
        to: 'triage',
        event: { type: 'cluster-judged', judge, evidence, findings, chain: [], gaps: [] },
      });
    };
    const solved = find(pressKeys(find(start, 'one', 'two', 'zero'), '5', 'up').state, 'two', 'zero');
    assert.match(selectedText(solved), /one +○ no longer listed/u);
    assertRefused(solved, ['R'], /is gone/u);

    const leases = (ids: bigint[]): AccessEvent => ({
      type: 'leases-read',
      page: { ids, leases: new Map(), readMs: 0 },
    });
    const users = (ids: bigint[]): AccessEvent => ({
      type: 'accounts-read',
      accounts: {
        isEnabled: false,
        login: undefined,
        extent: 'all',
        roles: [],
        users: ids.map((id) => ({ name: `u${id}`, roles: [] })),
      },
    });
    for (const [shortcut, read] of [
      ['X', leases],
      ['U', users],
    ] as const) {
      const listed = send(pressKeys(start, shortcut).state, { to: 'access', event: read([1n, 2n, 3n]) });
      const gone = send(pressKeys(listed, 'down').state, { to: 'access', event: read([1n, 3n]) });
      assert.match(dialogOf(gone, 'access', room)?.lines.map(rowText).join('\n') ?? '', /❯.*2 +✖ gone\n.*3/u);
      assertRefused(gone, ['delete'], /is gone/u);
    }
  });
});

test('the tree, the search and the usage table keep a selection that a restore removes', async () => {
  const client = new FakeClient({ ...demoCluster, keys: { '/a/x': 'the largest', '/b/x': '1' } }).up();
  await withScreen({ client, writable: true }, async (screen) => {
    for (const line of [':key /b/x\r', '/x\r', 'j', ':du\r', 'j']) {
      await screen.type(line);
      await screen.advance(200);
    }
    const tell = client.tell;
    client.tell = () => {};
    client.write('/b/x', undefined, screen.clock.nowMs());
    client.tell = tell;
    client.reset({ kind: 'broken', seenRevision: client.store.revision, revision: client.store.revision });
    await screen.advance(1_000);
    for (const row of [/❯ \/b\/ +○ no longer/u, /❯\/b\/x +○ no longer/u, /❯ +x +✖ gone/u]) {
      assert.match(screen.frame, row);
      assertRefused(stateOf(screen), ['delete'], /is gone/u);
      await screen.press('escape');
    }
  });
});

test('Del on a deleted pod of the tail does not reach the only pod that is left', async () => {
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client, writable: true }, async (screen) => {
    for (const line of [':tail shop\r', '\r', 'j']) {
      await screen.type(line);
      await screen.advance(500);
    }
    for (let moves = 0; moves < 8 && !selectedText(stateOf(screen)).includes('8s7mn'); moves += 1) {
      await screen.press('j');
    }
    const key = '/registry/pods/shop/web-6d4b75cb6d-8s7mn';
    const others = Object.keys(objectsCluster.keys).filter(
      (each) => each.includes('/pods/shop/web-') && each !== key,
    );
    for (const deleted of [key, ...others.slice(1)]) {
      client.write(deleted, undefined, screen.clock.nowMs());
    }
    await screen.advance(500);
    assertRefused(stateOf(screen), ['delete'], /is gone/u);
    assert.equal(pressKeys(stateOf(screen), 'h').state.value.key, key);
  });
});

function withKeys(
  keys: Readonly<Record<string, string>>,
  use: (screen: Screen, write: (key: string, value?: string) => Promise<void>) => Promise<void>,
): Promise<void> {
  const client = new FakeClient({ ...demoCluster, keys }).up();
  return withScreen({ client, writable: true }, (screen) =>
    use(screen, (key, value) => {
      client.write(key, value, screen.clock.nowMs());
      return screen.advance(300);
    }),
  );
}

function assertDeletes(state: AppState, keys: readonly string[], target: string): void {
  const planned = JSON.stringify(pressKeys(state, ...keys, 'delete').state.actions.dialog);
  assert.ok(planned?.includes(`"${target}"`), planned);
}

test('a row that becomes both a key and a directory stays what was chosen', () =>
  withKeys({ a: '', b: '', c: '' }, async (screen, write) => {
    await screen.press('down');
    await write('b/x', '');
    assertDeletes(stateOf(screen), [], 'b');
    assertDeletes(stateOf(screen), ['right'], 'b/');
    await write('b');
    assert.match(screen.frame, /❯ +b +✖ gone, but the directory b\/ exists/u);
    assertRefused(stateOf(screen), ['delete'], /is gone/u);
    await screen.press('down', 'up');
    await write('b', '');
    assertDeletes(stateOf(screen), [], 'b/');
    await write('b/x');
    assert.match(screen.frame, /❯ +b\/ +✖ gone, but the key b exists/u);
    assertRefused(stateOf(screen), ['delete'], /is gone/u);
  }));

test('a directory among the matches is gone with its last key, and returns', () =>
  withKeys({ 'jobs/1': '', 'jobs/2': '', z: '' }, async (screen, write) => {
    await screen.type('/jobs\r');
    await write('jobs/1');
    assertDeletes(stateOf(screen), [], 'jobs/');
    await write('jobs/2');
    assert.match(screen.frame, /❯jobs\/ +✖ gone/u);
    assertRefused(stateOf(screen), ['delete'], /is gone/u);
    await write('jobs/3', '');
    assertDeletes(stateOf(screen), [], 'jobs/');
  }));

test('a row that a search or a measurement puts under the cursor is not selected at once', () =>
  withKeys({ 'a/1': '', 'a/2': '', 'b/1': 'large'.repeat(99) }, async (screen) => {
    const find = (state: AppState, path: string, isDone: boolean) => {
      const matches = [{ path, isDirectory: false, score: 1 }];
      const progress = {
        matches,
        matchCount: 1,
        directoryCount: 0,
        searched: 3,
        isDone,
        coverage: { kind: 'whole' },
      } as const;
      return send(state, { to: 'keys', event: { type: 'search-found', progress } });
    };
    const running = find(pressKeys(stateOf(screen), '/', '1', 'return').state, 'a/1', false);
    assertDeletes(find(running, 'a/1', true), [], 'a/1');
    assertRefused(find(running, 'b/1', true), ['delete'], /Select that row/u);
    assertDeletes(find(running, 'b/1', true), ['up'], 'b/1');
    await screen.type(':du\r');
    await screen.advance(500);
    assert.equal(stateOf(screen).keys.usage?.isDone, true);
    assertRefused(stateOf(screen), ['delete'], /Select that row/u);
    assertDeletes(stateOf(screen), ['up'], 'b/');
    await screen.advance(2_000);
    assertDeletes(stateOf(screen), [], 'b/');
  }));

test('the incidents are read again after an unknown history, and the selected incident stays', () =>
  withKeys({ a: '' }, async (screen) => {
    const read = (state: AppState, ...revisions: number[]) => {
      const choices = revisions.map(
        (fromRevision) =>
          ({
            name: `at ${fromRevision}`,
            target: { kind: 'incident', incident: { fromRevision } },
          }) as UndeleteChoice,
      );
      return send(state, { to: 'undelete', event: { type: 'incidents-read', choices, note: '' } });
    };
    const text = (state: AppState) => dialogOf(state, 'undelete', room)?.lines.map(rowText).join('\n') ?? '';
    await screen.press('0');
    const chosen = pressKeys(read(pressKeys(stateOf(screen), 'u').state, 7, 5), 'end').state;
    const discontinuity = { kind: 'unknown', reason: 'compacted', seenRevision: 8, revision: 9 } as const;
    const reset = reduceApp(chosen, {
      to: 'undelete',
      event: { type: 'history-reset', discontinuity, nowMs: 0 },
    });
    assert.match(JSON.stringify(reset.effects), /read-incidents/u);
    assert.match(text(read(reset.state, 9, 8, 5)), /incident\n +at 9\n +at 8\n❯ at 5\n/u);
    assert.match(text(read(reset.state, 9)), /at 9\n❯ at 5 +○ no longer listed/u);
  }));
