import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { OpenHistory } from '../../../../source/keyspace/history/log/open-history.js';
// The effect loads it when it is first needed. Loaded here, it is there at once.
import '../../../../source/inspector/time/effects/read-bar.js';
import { eventually } from '../../../support/eventually.js';
import { scriptIncident } from '../../../support/history/scripted-history.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import {
  assertGolden,
  type Screen,
  type ScreenOptions,
  startMs,
  withScreen,
} from '../../../support/inspector/harness.js';

const incident = scriptIncident(startMs);

const namespace = JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } });

function onIncident(options: Partial<ScreenOptions>, use: (screen: Screen) => Promise<void>): Promise<void> {
  const keys = { ...demoCluster.keys, '/registry/namespaces/default': namespace };
  const client = new FakeClient({ ...demoCluster, keys, revision: incident.revision }).up();
  return withScreen({ client, openHistory: async () => incident, ...options }, use);
}

const getTime = (screen: Screen) => screen.inspector.runtime.getState().time;

async function openBar(screen: Screen): Promise<void> {
  await screen.press('t');
  await eventually('the timeline is read', () => getTime(screen).bar?.reading.kind !== 'running');
  await screen.settle();
}

describe('the bar of time travel', () => {
  test('shows an incident whole, also in ASCII and on a small screen', async () => {
    const onMark = (options: Parameters<typeof onIncident>[0], check: (screen: Screen) => void) =>
      onIncident(options, async (screen) => {
        await openBar(screen);
        await screen.press('up', 'up');
        assert.match(
          screen.frame,
          /R +Q +S +\? +! +D .*10:29:07 {3}! ann bypassed the API server.*esc close/su,
        );
        check(screen);
      });
    await onMark({}, (screen) => assertGolden(screen, 'timeline-80x24'));
    await onMark({ columns: 120, rows: 40 }, (screen) => assertGolden(screen, 'timeline-120x40'));
    await onMark({ columns: 60, rows: 16 }, ({ frame }) => assert.match(frame, /❯ 10:29:07/u));
    await onMark({ environment: { TERM: 'linux', NO_COLOR: '1' } }, ({ frame }) =>
      assert.match(frame, /^[\n -~]*$/u),
    );
  });

  test('moves, zooms, shows the moment before a mark, and opens there again', async () => {
    await onIncident({}, async (screen) => {
      await openBar(screen);
      await screen.press('home', 'right', 'right', 'right');
      assert.match(screen.frame, /10:04:00, rev \d+ {2}20 changes in this column/u);
      await screen.press('pagedown');
      assert.match(screen.frame, /a column is 20 s/u);
      await screen.press('down');
      assert.match(screen.frame, /❯ 10:10:07 +R rollout of deployment shop\/web/u);
      await screen.press('return');
      assert.equal(getTime(screen).moment?.revision, 242);
      assert.doesNotMatch(screen.frame, /Time travel/u);
      await openBar(screen);
      assert.match(screen.frame, /❯ 10:10:07 +R/u);
      await screen.press('tab');
      assert.equal(screen.inspector.runtime.getState().ui.focus, 'watch');
    });
  });

  test('takes a typed moment while the log is still being read, and stops the reading', async () => {
    let signal: AbortSignal | undefined;
    const stuck = Object.create(incident, {
      reach: {
        value: (_: number, options: { signal: AbortSignal }) => {
          ({ signal } = options);
          return new Promise(() => {});
        },
      },
    });
    await onIncident({ openHistory: async () => stuck }, async (screen) => {
      await screen.press('t');
      await eventually('the WAL is being read', () => signal?.aborted === false);
      await screen.type('soon');
      await screen.press('return');
      assert.match(screen.frame, /Time travel.*neither a revision nor a time/su);
      await screen.press('ctrl+u', '-', '3', 'return');
      assert.equal(getTime(screen).moment?.revision, incident.revision - 3);
      assert.equal(signal?.aborted, true);
    });
  });

  test('opens the log only when asked, and then gives Triage its finding', async () => {
    let opened = 0;
    const openHistory: OpenHistory = async () => {
      opened += 1;
      return incident;
    };
    await onIncident({ openHistory, rows: 50 }, async (screen) => {
      await screen.press('5');
      await screen.advance(5_000);
      assert.equal(opened, 0);
      await openBar(screen);
      await screen.press('escape');
      assert.match(screen.frame, /▲ .*ann wrote to the registry directly/u);
    });
  });
});
