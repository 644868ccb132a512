import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { canRun } from '../../../../source/actions/plans/plan.js';
import { actionItems } from '../../../../source/inspector/actions/list.js';
import { subjectKinds } from '../../../../source/inspector/app/input/subjects/kinds.js';
import { panes } from '../../../../source/inspector/app/layout/panes.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { silence } from '../../../support/inspector/troubled-cluster.js';

/** The palette command that begins each change, and the answers to its questions. */
const changes: Readonly<Record<string, readonly string[]>> = {
  reclaim: ['none'],
  'compact keep 100': [],
  defrag: [],
  'check-perf s': [],
  'delete-prefix /config/': [],
  'keys.new': ['/new', '1', ''],
  'selected.copy': ['/copy'],
  'selected.rename': ['/renamed'],
  'selected.delete': [],
  'keys.delete-marked': [],
  'keys.import': ['~/keys.json'],
  'value.delete': [],
  'value.undo': [],
  'members.add': ['m4 https://10.0.0.4:2380'],
  'members.remove': [],
  'members.update': ['https://10.0.0.9:2380'],
  'members.lead': [],
  'members.defragment': [],
  'members.replace': ['m1 https://10.0.0.9:2380'],
};

/** Records every request that is not known to be a read. */
function recordWrites(client: FakeClient): readonly string[] {
  const writes: string[] = [];
  const reads = [
    'range',
    'rangeStream',
    'status',
    'memberList',
    'list',
    'timeToLive',
    'limits',
    'hashKv',
    'then',
  ];
  const isRead = (
    name: string,
    request: { success?: readonly { requestRange?: unknown }[]; action?: unknown },
  ) =>
    (name === 'txn' && request.success?.every(({ requestRange }) => requestRange !== undefined) === true) ||
    reads.includes(name);
  for (const area of ['kv', 'lease', 'cluster', 'maintenance', 'auth'] as const) {
    const api = new Proxy(client[area], {
      get: (target, name: string) =>
        name === 'then'
          ? undefined
          : (...args: [never]) => {
              writes.push(...(isRead(name, args[0]) ? [] : [`${area}.${name}`]));
              return Reflect.get(target, name)(...args);
            },
    });
    Object.assign(client, { [area]: api });
  }
  return writes;
}

const dialogOf = (screen: Screen) => screen.inspector.runtime.getState().actions.dialog;

/** Waits until the planning or the run has ended, and expects this kind of dialog then. */
async function waitFor(screen: Screen, kind: string): Promise<void> {
  await eventually('the end of the work', async () => {
    await screen.advance(100);
    const dialog = dialogOf(screen);
    const isReading = dialog?.kind === 'keys-form' && dialog.progress !== undefined;
    const isStale = dialog?.kind === 'confirm' && dialog.isStale === true;
    const isWorking = isReading || isStale || dialog?.kind === 'planning' || dialog?.kind === 'running';
    return !isWorking && screen.inspector.runtime.getState().value.edit.stage?.kind !== 'planning';
  });
  // A planner is loaded from the disk, so its result can arrive after the last frame.
  await screen.advance(100);
  assert.equal(dialogOf(screen)?.kind, kind, screen.frame);
}

for (const [command, answers] of Object.entries(changes)) {
  test(`a read-only inspector shows the plan of :${command}, and cannot run it`, async (t) => {
    const home = await mkdtemp(join(tmpdir(), 'etcdscope-read-only-'));
    t.after(() => rm(home, { recursive: true, force: true }));
    await writeFile(
      join(home, 'keys.json'),
      '{"header":{"revision":1},"kvs":[{"key":"L25ldw==","value":"MQ=="}]}',
    );
    const client = new FakeClient({ ...demoCluster, keys: { '/config/a': '1' } }).up();
    client.write('/config/a', '2', 0);
    // The simulated cluster has no history.
    const { range } = client.kv;
    const before = new FakeClient({ ...demoCluster, keys: { '/config/a': '1' } }).up();
    const isPast = ({ revision = 0 }) => revision > 0 && revision < client.store.revision;
    client.kv.range = (request, options) => (isPast(request) ? before.kv.range : range)(request, options);
    if (command === 'members.replace') {
      silence(client, 'm1');
    }
    const writes = recordWrites(client);
    await withScreen({ client, columns: 120, rows: 70, environment: { HOME: home } }, async (screen) => {
      await screen.advance(1_000);
      await screen.type(':key /config/a\r');
      await screen.advance(500);
      await screen.press(command.startsWith('members.') ? '4' : '1');
      if (command === 'keys.delete-marked') {
        await screen.press('space');
      }
      await screen.type(`:${command}\r`);
      for (const answer of answers) {
        await screen.press('ctrl+u');
        await screen.type(`${answer}\r`);
      }
      await waitFor(screen, 'confirm');
      assert.match(screen.frame, /─ plan only[\s\S]*:write[\s\S]*checks? passed/u);
      assert.doesNotMatch(screen.frame, /to confirm/u);

      const { runtime } = screen.inspector;
      const confirm = (): void => {
        runtime.dispatch({ to: 'actions', event: { type: 'text-typed', text: 'prod-a' } });
        runtime.dispatch({ to: 'actions', event: { type: 'text-entered' } });
      };
      confirm();
      const dialog = dialogOf(screen);
      assert.ok(dialog?.kind === 'confirm');
      assert.ok(canRun(dialog.plan), `only the missing --write stops the plan\n${screen.frame}`);

      // Every planner can make its plan again.
      runtime.dispatch({ to: 'actions', event: { type: 'write-allowed' } });
      confirm();
      await waitFor(screen, 'confirm');
      const fresh = dialogOf(screen);
      assert.ok(fresh?.kind === 'confirm' && fresh.plan.evidence !== dialog.plan.evidence);

      // The runner refuses the plan even if the pane wrongly takes the session for writable.
      confirm();
      await waitFor(screen, 'ended');
      assert.match(screen.frame, /this session is read-only, so nothing was done/u);
      assert.deepEqual(writes, []);
    });
  });
}

test('every action and shortcut that changes the cluster is tried above, or named here', () => {
  const tried = Object.keys(changes).map((command) => command.split(' ')[0]);
  const shortcuts = [
    ...Object.values(panes).flatMap(({ bindings }) =>
      bindings.map(({ action, changes }) => ({ action, changes })),
    ),
    ...subjectKinds.flatMap(({ actions }) => actions),
  ].flatMap(({ action, changes }) => (changes === 'cluster' ? [action] : []));
  const actions = actionItems.flatMap(({ id, isChange }) => (isChange ? [id] : []));
  assert.deepEqual(
    [...actions, ...shortcuts].filter((name) => !tried.includes(name)).toSorted(),
    [
      // These lead to the commands above, or to the dialog Undelete.
      ...['actions.plan', 'defragment', 'members'],
      ...['keys.undelete', 'objects.undelete', 'overview.undelete', 'watch.undelete'],
      // The simulated cluster has no alarm, learner or data directory. run.test.ts tries every kind of step.
      ...['disarm', 'members.promote', 'rescue'],
      // The editor does not open in a read-only session.
      ...['selected.edit', 'value.edit'],
      // It needs an earlier change, and its plan opens the same dialog as the others.
      'actions.undo-change',
      // repair.test.ts tries them.
      ...['repair', 'selected.repair'],
    ].toSorted(),
  );
});
