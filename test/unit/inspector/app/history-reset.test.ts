import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { MaintenancePlan } from '../../../../source/actions/plans/plan.js';
import { createRunningDialog, type StepProgress } from '../../../../source/inspector/actions/dialog.js';
import { reduceActions } from '../../../../source/inspector/actions/reduce.js';
import { initialActions } from '../../../../source/inspector/actions/state.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';

const broken = { kind: 'broken', seenRevision: 90, revision: 80 } as const;
const unknown = { kind: 'unknown', reason: 'compacted', seenRevision: 90, revision: 99 } as const;

function withCluster(use: (screen: Screen, client: FakeClient) => Promise<void>): Promise<void> {
  const keys = { db: 'staging', 'job-lost': '', lock: '' };
  const client = new FakeClient({ ...demoCluster, revision: 89, keys }).up();
  return withScreen({ client, writable: true, columns: 120, rows: 40 }, async (screen) => {
    client.write('lock', undefined, screen.clock.nowMs());
    await screen.advance(300);
    await use(screen, client);
  });
}

/** Changes the keys behind the watch's back, and ends at `revision`. */
function replaceKeys({ store }: FakeClient, revision: number): void {
  store.revision = revision - 3;
  store.write('db', 'production');
  store.write('job-lost', undefined);
  store.write('job-back', '');
}

describe('a history that does not continue', () => {
  test('a break shows the new data, follows lower revisions, ends the permission, and stays visible', () =>
    withCluster(async (screen, client) => {
      replaceKeys(client, 80);
      client.reset(broken);
      await screen.advance(300);
      client.write('later', '', screen.clock.nowMs());
      await screen.advance(1_000);
      assert.match(screen.frame, / RO .*production.*job-back.*later/su);
      assert.doesNotMatch(screen.frame, /job-lost|staging/u);
      await screen.press('0');
      assert.match(screen.frame, /the data went back from revision 90 to 80/u);
      assert.match(screen.frame, /┄┄ .*revision went back from 90 to 80/u);
      await screen.press('3');
      assert.match(screen.frame, /lock.*┄┄ [^\n]*went back from 90 to 80.*later.*✖ revision went back/su);
      assert.doesNotMatch(screen.frame, /nothing lost/u);
      await screen.press('F', 'F', 'space', 'up', 'u');
      assert.match(screen.frame, /history broke after this deletion/u);
    }));

  test('an unknown history repeats the search, keeps --write, and claims nothing', () =>
    withCluster(async (screen, client) => {
      await screen.press('/');
      await screen.type('job');
      await screen.press('return');
      replaceKeys(client, 99);
      client.reset(unknown);
      await screen.advance(300);
      assert.match(screen.frame, / RW .*job-back/su);
      assert.match(screen.frame, /❯job-lost +○ no longer listed.*1 match/su);
      await screen.press('3');
      assert.match(screen.frame, /history not verified: rev was 90, now 99/u);
      assert.doesNotMatch(screen.frame, /nothing lost|went back/u);
    }));

  test('an unknown history drops an open plan and ends :write, and claims no restore', () => {
    const client = new FakeClient(demoCluster).up();
    return withScreen({ client, writable: false, columns: 120, rows: 40 }, async (screen) => {
      for (const line of [':write', 'prod-a', ':defrag']) {
        await screen.type(line);
        await screen.press('return');
      }
      await eventually('the plan', () => screen.advance(100).then(() => screen.frame.includes('to confirm')));
      assert.match(screen.frame, / RW /u);
      client.reset(unknown);
      await screen.advance(300);
      assert.match(screen.frame, / RO .*reconnected, and it is unknown whether.*Nothing was done/su);
      assert.match(screen.frame, /Read-only until :write, because it is unknown/u);
      assert.doesNotMatch(screen.frame, /to confirm|restored/u);
    });
  });

  test('an unknown history stops a confirmed plan only before its first step', () => {
    const listEffects = (progress: StepProgress) => {
      const dialog = createRunningDialog({ action: 'put', steps: [] } as unknown as MaintenancePlan);
      const state = { ...initialActions, dialog: { ...dialog, steps: [progress] } };
      return reduceActions(state, { type: 'history-reset', discontinuity: unknown, nowMs: 0 }).effects.map(
        ({ type }) => type,
      );
    };
    assert.deepEqual(listEffects({ kind: 'checking', obstacle: undefined }), ['stop-run']);
    assert.deepEqual(listEffects({ kind: 'working', sinceMs: 0 }), []);
  });

  test('a hole shows on Overview, in a filtered log and in top, and corrects each reconnection before it', () =>
    withCluster(async (screen, client) => {
      client.tell({ kind: 'created', revision: 90, endpoint: 'http://m1' });
      client.tell({ kind: 'created', revision: 90, endpoint: 'http://m2' });
      client.tell({ kind: 'hole', fromRevision: 91, toRevision: 95 });
      await screen.advance(300);
      await screen.press('0');
      assert.match(screen.frame, /revs 91 to 95 are lost/u);
      await screen.press('3', 'F');
      assert.match(screen.frame, /puts only.*reconnected.*reconnected.*revs 91 to 95 are lost/su);
      assert.doesNotMatch(screen.frame, /nothing lost/u);
      screen.inspector.runtime.dispatch({ to: 'watch', event: { type: 'top-opened' } });
      await screen.settle();
      assert.match(screen.frame, /changes may be missing/u);
    }));

  test('a break stops a running plan, unless that plan replaces the data', () => {
    const listEffects = (action: MaintenancePlan['action']) => {
      const dialog = createRunningDialog({ action, steps: [] } as unknown as MaintenancePlan);
      const event = { type: 'history-reset', discontinuity: broken, nowMs: 0 } as const;
      return reduceActions({ ...initialActions, dialog }, event).effects.map(({ type }) => type);
    };
    assert.deepEqual(listEffects('delete-keys'), ['stop-run']);
    assert.deepEqual(listEffects('repair'), []);
    assert.deepEqual(listEffects('rescue'), []);
  });
});
