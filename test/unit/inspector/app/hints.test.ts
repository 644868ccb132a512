import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import { handleKey, isTyping } from '../../../../source/inspector/app/input/keyboard.js';
import { findPendingView } from '../../../../source/inspector/app/input/pending-view.js';
import { dialogHints, pageHints, paneHints } from '../../../../source/inspector/app/input/shortcuts.js';
import { findDialogHost } from '../../../../source/inspector/app/layout/dialogs.js';
import { contentOf, dialogOf } from '../../../../source/inspector/app/layout/panes.js';
import { type AppState, reduceApp } from '../../../../source/inspector/app/reduce.js';
import { dialogRoom } from '../../../../source/inspector/components/dialog.js';
import { keyLabel } from '../../../../source/inspector/keymap/labels.js';
// Loaded here, the code of the drills is there at once, as `settle` expects.
import '../../../../source/inspector/members/effects/own-cluster.js';
import type { RunRepair } from '../../../../source/actions/repair/screen.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import type { FakeCluster } from '../../../support/inspector/fake-cluster.js';
import { type Screen, type ScreenOptions, startMs, withScreen } from '../../../support/inspector/harness.js';
import { troubledCluster } from '../../../support/inspector/troubled-cluster.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';
import { hostOf } from '../../../support/triage/cluster-evidence.js';
import { createPlan } from '../actions/repair-plan.js';
import { OwnCluster } from '../members/own-cluster.js';
import { objectsCluster, pod } from '../objects/objects-cluster.js';
import { beginReading } from '../screens/opened-file.js';
import { pressKeys, showHost } from './sessions.js';

const namedKeys = 'up down left right return escape pageup pagedown home end delete backspace'.split(' ');
const keyOfLabel = (label: string): string =>
  namedKeys.find((key) => keyLabel(key) === label) ?? (label === 'Enter' ? 'return' : label);

const allKeys = [
  ...'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ01234567/*#-+_=|[]',
  ...['return', 'escape', 'space', 'delete', 'left', 'right', 'up', 'down', 'ctrl+w', 'ctrl+d'],
];

/** Returns the warning with which the keyboard or a reducer answers a key. */
function findRefusal(before: AppState, key: string): string | undefined {
  const cleared = { ...before, ui: { ...before.ui, toast: undefined, keyAdvice: undefined } };
  const { toast, keyAdvice } = pressKeys(cleared, key).state.ui;
  return [keyAdvice, toast].find((notice) => notice?.tone === 'warning')?.text;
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

/** A line to type, or something that happens. */
type Stop = string | ((screen: Screen) => void);

/** The tour loads what needs reads. The random walks then begin at each of its stops. */
interface Session extends ScreenOptions {
  readonly tour: readonly Stop[];
}

function connect(keys: FakeCluster['keys'], ...tour: readonly Stop[]) {
  const client = new FakeClient({ ...demoCluster, keys }).up();
  const outage: Stop = ({ clock }) => client.down(clock.nowMs());
  return { client, tour: [...tour, ...'0456', `:at ${demoCluster.revision - 1}\r`, ':at now\r0', outage] };
}

const sessions: Readonly<Record<string, () => Session>> = {
  'an empty cluster': () => connect({}, '1'),
  'plain keys': () => ({
    ...connect(demoCluster.keys, ':key /config/limits\r', ...'yh1', '/lim\r'),
    writable: true,
    columns: 120,
  }),
  Kubernetes() {
    const { client, tour } = connect(
      kubernetes,
      ...'7dyh',
      ':secrets\r',
      'y',
      ':deploy\r',
      ...'T3\rq',
      ':tail\r',
      'j',
    );
    const deletion: Stop = ({ clock }) => {
      client.write('/registry/pods/shop/new', pod('shop', 'new'), clock.nowMs());
      client.write('/registry/pods/shop/new', undefined, clock.nowMs());
    };
    return { client, tour: [deletion, ...tour], columns: 120 };
  },
  'a file'() {
    const { options, finish } = beginReading();
    const opened: Stop = () => finish(1_200);
    return { ...options, tour: ['1', opened, ':key /app/one\r', ...'yh03456'] };
  },
  'an own cluster'() {
    const ownMembers = new OwnCluster();
    return { client: ownMembers.client, ownMembers, writable: true, tour: [...'4K054j D\r'] };
  },
  'a repair of this host'() {
    const plan = createPlan([], async () => {});
    const stopped = Promise.withResolvers<void>();
    const runRepair: RunRepair = async (flags, view) => {
      view.showPlan(plan);
      if (!flags.includes('--dry-run')) {
        await view.askName();
        await stopped.promise;
        const again = {
          text: 'To continue it',
          commands: [onExamined('repair')],
          runsHere: 'repair',
        } as const;
        view.showOutcome({ outcome: 'incomplete', message: 'etcd has not started', next: [again] });
      }
    };
    const onHost: Stop = (screen) => showHost(screen, hostOf());
    const stop: Stop = () => stopped.resolve();
    const ended: Stop = ({ frame }) => assert.match(frame, /To continue it, press R/u);
    const client = new FakeClient(troubledCluster(startMs)).up();
    return {
      client,
      runRepair,
      rows: 40,
      tour: ['0', onHost, '5', onHost, 'R', 'w', onHost, 'prod-a\r', 'm1\r', stop, ended],
    };
  },
};

const seed = testSeed();
const steps = 12;

for (const [name, createSession] of Object.entries(sessions)) {
  test(`no hint and no refusal names a shortcut that is refused, with ${name}`, async () => {
    const { tour, ...options } = createSession();
    const starts: [string, AppState][] = [];
    await withScreen(options, async (screen) => {
      await screen.advance(1_000);
      for (const stop of tour) {
        if (typeof stop === 'string') {
          await screen.type(stop);
          await screen.advance(300);
        } else {
          stop(screen);
          await screen.settle();
        }
        starts.push([
          typeof stop === 'string' ? stop.trim() : stop.name,
          screen.inspector.runtime.getState(),
        ]);
      }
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
    assert.equal(deadEnds.size, 0, [`TEST_SEED=${seed}`, ...deadEnds].join('\n'));
  });
}
