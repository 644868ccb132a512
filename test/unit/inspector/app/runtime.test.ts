import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { effectRunners } from '../../../../source/inspector/app/effect-runners.js';
import { Runtime } from '../../../../source/inspector/app/runtime.js';
import type { ClusterChoices } from '../../../../source/inspector/contexts/state.js';
import type { Services } from '../../../../source/inspector/effects/services.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { FakeClock } from '../../../support/inspector/fake-clock.js';
import { startMs } from '../../../support/inspector/harness.js';

function openWithoutEffects(switching?: Services['switching'], onDefect?: (error: unknown) => void) {
  const client = new FakeClient(demoCluster);
  const clock = new FakeClock(startMs);
  const ending = new AbortController();
  const services: Services = {
    client,
    signal: ending.signal,
    environment: {},
    nowMs: clock.nowMs,
    after: (delayMs, callback) => clock.after(delayMs, callback),
    switching,
  };
  const runtime = new Runtime(services, onDefect);
  return { client, clock, runtime };
}

function open(switching?: Services['switching']) {
  const opened = openWithoutEffects(switching);
  opened.runtime.startEffects(effectRunners);
  return opened;
}

/** A way to other clusters that only lists them. */
const switchingBy = (list: () => Promise<ClusterChoices>): Services['switching'] => ({
  clusters: { list, open: () => Promise.reject(new Error('not in this test')) },
  switchTo: () => {},
});

const facts = { contextName: 'prod-a', source: 'flags', writable: false, endpoints: [] };

describe('the runtime', () => {
  test('has applied an event, and told everyone, when dispatch returns', () => {
    const { runtime } = open();
    const seen: string[] = [];
    runtime.subscribe(() => seen.push(runtime.getState().ui.focus));
    runtime.dispatch({ to: 'ui', event: { type: 'focus', pane: 'members' } });
    assert.equal(runtime.getState().ui.focus, 'members');
    assert.deepEqual(seen, ['members']);
    runtime.stop();
  });

  test('reports what a reducer throws as a defect, and not to the sender of the event', () => {
    const defects: unknown[] = [];
    const { runtime } = openWithoutEffects(undefined, (error) => defects.push(error));
    const defect = new RangeError('a broken reducer');
    const event = {
      type: 'focus',
      get pane(): never {
        throw defect;
      },
    } as const;
    runtime.dispatch({ to: 'ui', event });
    assert.deepEqual(defects, [defect]);
    runtime.stop();
  });

  test('keeps the order of events that listeners send', () => {
    const { runtime } = open();
    const stop = runtime.subscribe(() => {
      stop();
      runtime.dispatch({ to: 'ui', event: { type: 'focus', pane: 'watch' } });
    });
    runtime.dispatch({ to: 'ui', event: { type: 'focus', pane: 'members' } });
    assert.equal(runtime.getState().ui.focus, 'watch');
    runtime.stop();
  });

  test('tells about the connection as it changes', () => {
    const { client, clock, runtime } = open();
    runtime.start(facts);
    assert.equal(runtime.getState().ui.connection.kind, 'connecting');
    client.up();
    assert.equal(runtime.getState().ui.connection.kind, 'ready');
    client.down(clock.nowMs());
    assert.equal(runtime.getState().ui.connection.kind, 'down');
    runtime.stop();
  });

  test('tells the time on every full second', () => {
    const { clock, runtime } = open();
    runtime.start(facts);
    const until = startMs + 3_400;
    while (clock.runNext(until)) {}
    assert.equal(runtime.getState().ui.nowMs, startMs + 3_000);
    runtime.stop();
  });

  test('is silent once it is stopped', () => {
    const { client, runtime } = open();
    runtime.start(facts);
    let told = 0;
    runtime.subscribe(() => {
      told += 1;
    });
    runtime.stop();
    client.up();
    runtime.dispatch({ to: 'ui', event: { type: 'focus', pane: 'watch' } });
    assert.equal(told, 0);
    assert.equal(runtime.getState().ui.focus, 'keys');
  });

  test('runs the effects that came before their code was loaded, unless it has stopped', () => {
    const countListings = (isStopped: boolean) => {
      let count = 0;
      const { runtime } = openWithoutEffects(
        switchingBy(() => {
          count += 1;
          return Promise.resolve({ choices: [], problems: [] });
        }),
      );
      runtime.dispatch({ to: 'contexts', event: { type: 'names-wanted' } });
      const before = count;
      if (isStopped) {
        runtime.stop();
      }
      runtime.startEffects(effectRunners);
      runtime.stop();
      return [before, count];
    };
    assert.deepEqual(countListings(false), [0, 1]);
    assert.deepEqual(countListings(true), [0, 0]);
  });

  test('drops the late response of an effect that another one has replaced', async () => {
    const lists: PromiseWithResolvers<ClusterChoices>[] = [];
    const { runtime } = open(
      switchingBy(() => {
        const list = Promise.withResolvers<ClusterChoices>();
        lists.push(list);
        return list.promise;
      }),
    );
    const dialog = () => runtime.getState().contexts.dialog;
    runtime.dispatch({ to: 'contexts', event: { type: 'clusters-wanted', name: 'first' } });
    runtime.dispatch({ to: 'contexts', event: { type: 'clusters-wanted', name: 'second' } });
    lists[0]?.resolve({ choices: [], problems: ['late'] });
    await turn();
    assert.deepEqual(dialog(), { kind: 'listing', wanted: 'second' });
    lists[1]?.resolve({ choices: [], problems: ['current'] });
    await turn();
    assert.deepEqual(dialog()?.kind === 'choosing' && dialog(), {
      kind: 'choosing',
      cursor: 0,
      choices: [],
      problems: [
        'There is no cluster named second. :ctx also takes a URL, such as http://10.0.0.1:2379.',
        'current',
      ],
    });
    runtime.stop();
  });

  test('drops a response that waits in the queue while its effect is replaced', () => {
    // The list is read while an event is applied, so that these texts wait together in the queue. The search
    // for the first one responds at once, behind the second one.
    const typeTexts = (...texts: readonly string[]) => {
      const { runtime } = open(
        switchingBy(() => {
          for (const text of texts) {
            runtime.dispatch({ to: 'keys', event: { type: 'search-typed', text } });
          }
          return Promise.resolve({ choices: [], problems: [] });
        }),
      );
      runtime.dispatch({ to: 'keys', event: { type: 'directories-granted', paths: ['/apple/'] } });
      runtime.dispatch({ to: 'keys', event: { type: 'search-begun' } });
      runtime.dispatch({ to: 'contexts', event: { type: 'names-wanted' } });
      const { search } = runtime.getState().keys;
      runtime.stop();
      return [search?.text, search?.matchCount];
    };
    assert.deepEqual(typeTexts('apple'), ['apple', 1]);
    assert.deepEqual(typeTexts('apple', ''), ['', 0]);
  });
});
