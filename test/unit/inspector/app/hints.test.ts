import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import { handleKey, isTyping } from '../../../../source/inspector/app/input/keyboard.js';
import { findPendingView } from '../../../../source/inspector/app/input/pending-view.js';
import { dialogHints, pageHints, paneHints } from '../../../../source/inspector/app/input/shortcuts.js';
import { findDialogHost } from '../../../../source/inspector/app/layout/dialogs.js';
import { contentOf, dialogOf } from '../../../../source/inspector/app/layout/panes.js';
import { dialogRoom } from '../../../../source/inspector/components/dialog.js';
import { keyOfLabel } from '../../../../source/inspector/keymap/labels.js';
import { type AppState, reduceApp } from '../../../../source/inspector/state/app.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { withScreen } from '../../../support/inspector/harness.js';
import { seededRandom } from '../../../support/seeded-random.js';
import { objectsCluster, pod } from '../objects/objects-cluster.js';
import { pressKeys } from './sessions.js';

const allKeys = [
  ...'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ01234567/*#-+_=|[]',
  ...['return', 'escape', 'space', 'delete', 'left', 'right', 'up', 'down', 'ctrl+w', 'ctrl+d'],
];

/** Returns the warning with which the keyboard or a reducer answers a key. */
function findRefusal(before: AppState, key: string): string | undefined {
  const cleared = { ...before, ui: { ...before.ui, toast: undefined, keyAdvice: undefined } };
  const { toast, keyAdvice } = pressKeys(cleared, key).state.ui;
  return keyAdvice?.text ?? (toast?.tone === 'warning' ? toast.text : undefined);
}

const label = String.raw`(⏎|Enter|esc|Del|space|ctrl\+\w|[A-Za-z*/#!])`;

/** Advice for another pane or a later step, such as "press e in Value", is not for now. */
const advice = new RegExp(`(?:Press|, or) ${label} (?=to |for |first|twice|or )`, 'gu');
const inlineHint = new RegExp(`(?:^| {2})${label}(?= [a-zY]| ?$)`, 'gu');

const findLabels = (text: string, pattern: RegExp): readonly string[] =>
  Array.from(text.matchAll(pattern), ([, found = '']) => found);

function listHintedLabels(state: AppState): readonly string[] {
  if (state.ui.reader !== undefined) {
    return pageHints(state).map(({ key }) => key);
  }
  const host = findDialogHost(state);
  const pane = contentOf(state, state.ui.focus, { columns: state.ui.columns - 3, rows: state.ui.rows - 5 });
  const rows =
    host === undefined
      ? [pane.title, pane.note ?? [], ...pane.lines.map(({ row }) => row)]
      : (dialogOf(state, host, dialogRoom(state.ui))?.lines ?? []);
  return [
    ...(host === undefined ? paneHints(state) : dialogHints(state)).map(({ key }) => key),
    ...findLabels(rows.map((row) => rowText(row).trim()).join(' '), advice),
    ...rows
      .flat()
      .flatMap(({ text, tone }) => (tone === 'accent' ? findLabels(text.trimStart(), inlineHint) : [])),
  ];
}

function findDeadEnds(state: AppState, tried: readonly string[]): readonly string[] {
  const check = (from: AppState, source: string, labels: readonly string[]) =>
    labels.flatMap((each) => {
      const name = keyOfLabel(each);
      const isUnbound =
        findDialogHost(from) !== undefined && handleKey(from, { name, text: '' }).length === 0;
      const refusal = isUnbound ? 'nothing happens' : findRefusal(from, name);
      return refusal === undefined ? [] : [`${source} in ${from.ui.focus} names ${each}: ${refusal}`];
    });
  return [
    ...check(state, 'a hint', listHintedLabels(state)),
    ...tried.flatMap((key) => {
      const refusal = findRefusal(state, key) ?? '';
      const labels = findLabels(refusal, advice);
      return labels.length === 0 ? [] : check(pressKeys(state, key).state, `"${refusal}"`, labels);
    }),
  ];
}

const secret = '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"db"},"data":{"a":"Yg=="}}';
const kubernetes = { ...objectsCluster.keys, '/registry/secrets/shop/db': secret };
const kubernetesTour = [
  '7',
  'd',
  'y',
  'h',
  ':secrets\r',
  'y',
  ':deploy\r',
  'T',
  '3',
  '\r',
  'q',
  ':tail\r',
  'j',
];

/** The tours load what needs reads. The random walks then begin at each of their stops. */
const sessions = [
  { name: 'an empty cluster', keys: {}, writable: false, columns: 80, tour: ['1'] },
  {
    name: 'plain keys',
    keys: demoCluster.keys,
    writable: true,
    columns: 120,
    tour: [':key /config/limits\r', 'y', 'h', '1', '/lim\r'],
  },
  { name: 'Kubernetes', keys: kubernetes, writable: false, columns: 120, tour: kubernetesTour },
];

const seed = 1;
const steps = 12;

for (const { name, keys, tour, ...options } of sessions) {
  test(`no hint and no refusal names a shortcut that is refused, with ${name}`, async () => {
    const client = new FakeClient({ ...demoCluster, keys }).up();
    const starts: [string, AppState][] = [];
    await withScreen({ client, ...options }, async (screen) => {
      await screen.advance(1_000);
      if (keys === kubernetes) {
        client.write('/registry/pods/shop/new', pod('shop', 'new'), screen.clock.nowMs());
        client.write('/registry/pods/shop/new', undefined, screen.clock.nowMs());
      }
      for (const line of [...tour, '0', '4', '5', '6', `:at ${demoCluster.revision - 1}\r`]) {
        await screen.type(line);
        await screen.advance(300);
        starts.push([line.trim(), screen.inspector.runtime.getState()]);
      }
      await screen.type(':at now\r0');
      client.down(screen.clock.nowMs());
      await screen.advance(300);
      starts.push(['outage', screen.inspector.runtime.getState()]);
    });
    const random = seededRandom(seed);
    const deadEnds = new Map<string, string>();
    for (let [path, state] of starts) {
      for (let step = 0; step < steps; step += 1) {
        const cancel = findPendingView(state)?.cancel;
        state = cancel === undefined ? state : reduceApp(state, cancel).state;
        for (const deadEnd of isTyping(state)
          ? []
          : findDeadEnds(
              state,
              allKeys.filter(() => step === 0 || random.chance(10)),
            )) {
          deadEnds.set(deadEnd, path);
        }
        const likely = [...listHintedLabels(state).map(keyOfLabel), 'down', 'down', 'up'];
        const key = random.pick(isTyping(state) ? ['e', 'return', 'escape'] : random.pick([likely, allKeys]));
        path += ` ${key}`;
        ({ state } = pressKeys(state, key));
      }
    }
    assert.equal(deadEnds.size, 0, [...deadEnds].join('\n'));
  });
}
