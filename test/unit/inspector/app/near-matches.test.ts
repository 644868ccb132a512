import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { keySections } from '../../../../source/inspector/app/input/help/sections.js';
import { commands } from '../../../../source/inspector/app/input/palette/commands.js';
import { paletteContent } from '../../../../source/inspector/app/input/palette/palette.js';
import { findCommand, parseLine } from '../../../../source/inspector/app/input/palette/suggestions.js';
import { createTextTest } from '../../../../source/inspector/app/input/reader.js';
import { listTabbedPanes } from '../../../../source/inspector/app/layout/tabs.js';
import { type AppState, reduceApp } from '../../../../source/inspector/app/reduce.js';
import { formatRefusal } from '../../../../source/inspector/keymap/refusal.js';
import { OwnCluster } from '../members/own-cluster.js';
import { captureState, kubernetesKeys, pressKeys } from './sessions.js';

const typeLine = (state: AppState, text: string): AppState =>
  reduceApp(state, { to: 'ui', event: { type: 'palette-typed', text } }).state;

/** Returns the name of the command that these keys run, or begin, after the text was typed. */
function findRun(state: AppState, text: string, ...keys: readonly string[]): string | undefined {
  const fresh = { ...state, ui: { ...state.ui, ran: [] } };
  const { ran, palette } = pressKeys(typeLine(fresh, text), ...keys).state.ui;
  const line = ran[0] ?? (palette?.text === text ? undefined : palette?.text);
  return line === undefined ? undefined : parseLine(line).name;
}

/** Every prefix and suffix, and every name with one letter left out or two swapped. */
function listNearNames(name: string): readonly string[] {
  return Array.from(name).flatMap((letter, at) => [
    name.slice(0, at),
    name.slice(at + 1),
    name.slice(0, at) + name.slice(at + 1),
    name.slice(0, at) + name.slice(at + 1, at + 2) + letter + name.slice(at + 2),
  ]);
}

describe('the palette', () => {
  let readOnly: AppState;
  let writable: AppState;
  let plain: AppState;
  let changes: readonly string[];

  before(async () => {
    const cluster = new OwnCluster();
    const own = await captureState({}, { client: cluster.client, ownMembers: cluster, writable: true });
    readOnly = await captureState(kubernetesKeys, {}, ':key /config/limits\r');
    writable = await captureState(kubernetesKeys, { writable: true }, ':key /config/limits\r');
    writable = { ...writable, members: own.members };
    plain = await captureState({ '/config/a': '1' });
    changes = commands.filter(({ isChange }) => isChange).map(({ name }) => name);
  });

  test('knows as a change all that needs :write, or a cluster that this program has started', () => {
    for (const { name, disabled, description } of commands) {
      if (/:write|local clusters only/u.test(`${formatRefusal(disabled?.(readOnly) ?? '')} ${description}`)) {
        assert.ok(changes.includes(name), name);
      }
    }
  });

  test('finds the changes of the session, and says where drills are', () => {
    const findFirst = (text: string) => paletteContent(typeLine(plain, text))?.lines[0];
    assert.equal(findFirst('changes')?.line, 'session');
    assert.match(findFirst('drill')?.reason ?? '', /etcdscope local/u);
    const has = createTextTest('my changes');
    assert.ok(keySections(plain).some(({ lines }) => lines.some(({ description }) => has(description))));
  });

  test('runs no change for a part of a name or a typo', () => {
    const isAll = process.env['ETCDSCOPE_ALL_TYPOS'] === '1';
    const names = isAll ? commands.map(({ name }) => name) : changes;
    for (const text of new Set(['move', ...names.flatMap(listNearNames)])) {
      const ran = findRun(writable, text, 'return');
      assert.ok(ran === undefined || !changes.includes(ran) || ran === text, `:${text} ran ${ran}`);
    }
  });

  test('marks no line that return would not run, and runs a change once it is named or chosen', () => {
    const inMembers = pressKeys(writable, '4').state;
    assert.equal(paletteContent(typeLine(inMembers, 'move'))?.selected, undefined);
    assert.equal(findRun(inMembers, 'move', 'return', 'return'), undefined);
    assert.equal(findRun(inMembers, 'move', 'down', 'return'), 'members.remove');
    assert.equal(findRun(inMembers, 'move', 'tab', 'return'), 'members.remove');
    assert.equal(findRun(inMembers, 'members.remove', 'return'), 'members.remove');
    assert.equal(findRun(writable, 'members.remove', 'return'), undefined);
    assert.equal(findRun(writable, 'memb', 'return'), 'members');
  });

  test('does not repeat the last change for a bare return', () => {
    const state = { ...writable, ui: { ...writable.ui, ran: ['members.kill'] } };
    const after = pressKeys(state, ':');
    assert.deepEqual(pressKeys(after.state, 'return').effects, []);
    assert.equal(paletteContent(pressKeys(after.state, 'down').state)?.selected, 0);
  });

  test('lists nothing of Kubernetes where there is none, and says so for each such name', () => {
    const listed = paletteContent(typeLine(plain, ''))?.lines.map(({ line }) => parseLine(line).name) ?? [];
    for (const text of [
      'pods',
      'po',
      'deploy shop',
      'kinds',
      'tail',
      'objects',
      'objects.sort',
      'bypass-delete',
    ]) {
      const command = findCommand(plain, parseLine(text).name);
      assert.ok(command !== undefined && !listed.includes(command.name), text);
      const { ui } = pressKeys(typeLine(plain, text), 'return').state;
      assert.match(ui.palette?.problem ?? '', /^No Kubernetes here\./u, text);
    }
    assert.equal(findRun(readOnly, 'po', 'return'), 'pods');
  });

  test("takes :leases for etcd's leases only where there is no Kubernetes", () => {
    assert.equal(findRun(plain, 'leases', 'return'), 'etcd-leases');
    assert.equal(findRun(readOnly, 'leases', 'return'), 'leases');
  });

  test("does not take another program's /registry/ for Kubernetes", async () => {
    const other = await captureState({ '/registry/services/web': '10.0.0.1:80', '/registry/zones/a': '1' });
    assert.equal(paletteContent(typeLine(other, 'deploym'))?.lines.length, 0);
    assert.equal(findRun(other, 'pods', 'return'), undefined);
    assert.ok(!listTabbedPanes(other).includes('objects'));
  });
});
