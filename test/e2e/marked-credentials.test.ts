/** Marked credentials are in values, logs and pod messages. A mark may appear only where its value was asked for. */

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { kubeCommand } from '../../source/commands/kube/kube.js';
import { commandEntries } from '../../source/commands/registry.js';
import { panes } from '../../source/inspector/app/layout/panes.js';
import { paneKey } from '../../source/inspector/app/layout/tabs.js';
import { spokenLines } from '../../source/inspector/app/screen/screen-reader.js';
import { isMovement } from '../../source/inspector/keymap/list-bindings.js';
import { type PaneId, paneIds } from '../../source/inspector/state/intent.js';
import { emptyFolder } from '../support/empty-folder.js';
import { connect } from '../support/etcd/connect.js';
import { eventually } from '../support/eventually.js';
import { createHostTree } from '../support/hosts/host-tree.js';
import { demoCluster } from '../support/inspector/demo-cluster.js';
import { FakeClient } from '../support/inspector/fake-client.js';
import { type Screen, startMs, withScreen } from '../support/inspector/harness.js';
import { listMarkedFiles, listMarkedValues, mark } from '../support/marked-cluster.js';
import { commandRuns } from '../support/program/command-runs.js';
import { runProgram } from '../support/program/run-program.js';
import { openTerminal } from '../support/program/terminal.js';
import { startNodeCore } from '../support/wire/subjects.js';

/** These lines ask for a value, and must print it exactly. */
const asking: readonly string[] = [
  'get /a/three',
  'ctl get /a/one',
  'get /app/password',
  'get /app/ --prefix --json',
  'history /app/config',
  'diff /app/config --from OLD',
  'watch /app/password --exact --rev OLD --max-events 1',
  'watch /app/ --rev OLD --max-events 1 -w json',
  'kube get configmap web -n shop -o yaml',
  'kube describe pod web-7d9f-crash -n shop --show-secrets',
  'kube logs web-7d9f-crash -n shop',
  'kube history configmap/web -n shop',
  'kube diff configmap/web -n shop',
  'kube rollback configmap/web -n shop --rev OLD',
];

/** Each line runs as text and as JSON. The pattern proves that it has reached the marked data. */
const sweeping: readonly (readonly [line: string, reached: RegExp])[] = [
  ['tree /app/', /password/u],
  ['du', /app/u],
  ['search --value db1', /config/u],
  ['timeline', /changes/u],
  ['diff /app/ --prefix --from OLD', /config/u],
  ['put /app/password --file ~/password --dry-run', /••/u],
  ['put /app/config --from-revision OLD --dry-run', /••changed••/u],
  ['del /app/config --dry-run', /config/u],
  ['del /app/ --prefix --dry-run', /app/u],
  ['cp /app/config /app/dsn --overwrite --dry-run', /dsn/u],
  ['mv /app/ /moved/ --prefix --dry-run', /moved/u],
  ['triage --all', /db1/u],
  ['kube triage --all', /db1/u],
  ['kube watch pods --once', /db1/u],
  ['kube storage', /pods/iu],
  ['kube undelete', /./u],
];

/** Their JSON has the values, or they have none. */
const sweepingAsText: typeof sweeping = [
  ['watch / --prefix --rev 2 --max-events 30', /db1/u],
  ['kube watch pods --log --rev OLD --max-events 5', /message .*••/u],
  ['kube watch events -A --rev 2 --max-events 2', /db1/u],
  ['kube get events -A -o wide', /db1/u],
  ['kube get pods,deployments,nodes,configmaps,secrets -A -o wide', /web/u],
  ['kube get secret web -n shop -o yaml', /db1/u],
  ['kube serve --help', /serve/u],
  ['triage --report ~/report --debug ~/debug.log', /report/u],
];

test('each command and each action of kube has a line', () => {
  const lines = [...asking, ...[...commandRuns, ...sweeping, ...sweepingAsText].map(([line]) => line)];
  const actions = Object.keys(kubeCommand.actionSummaries ?? {}).map((action) => `kube ${action}`);
  assert.ok(actions.length > 0);
  for (const name of [...commandEntries.map((entry) => entry.name), ...actions]) {
    // `node` is the member.
    assert.ok(name === 'node' || lines.some((line) => `${line} `.startsWith(`${name} `)), name);
  }
});

test('a command prints a mark only if it asks for the value', async (t) => {
  const [member, target, host] = await Promise.all([startNodeCore(), startNodeCore(), createHostTree()]);
  t.after(member.stop);
  t.after(target.stop);
  t.after(host.remove);
  await host.write(await listMarkedFiles(Date.now()));
  const home = await emptyFolder(t);
  await writeFile(join(home, 'password'), 'QZJQZJ');
  await writeFile(join(home, 'pod.json'), '{}');
  const { kv } = connect(t, { endpoints: [member.url] });
  const plant = async (version: number): Promise<number> => {
    let revision = 0;
    for (const { key, value } of listMarkedValues(Date.now(), version)) {
      revision = (await kv.put({ key: Buffer.from(key), value })).header?.revision ?? 0;
    }
    return revision;
  };
  const old = await plant(1);
  await plant(2);
  const env = { HOME: home, ETCDSCOPE_ROOT: host.root, ETCDCTL_ENDPOINTS: member.url };
  const places = { '~': home, TARGET: target.url, OLD: String(old), first: 'pwd=QZJQZJ' };
  const run = async (line: string): Promise<string> => {
    const args = line
      .replace(/~|TARGET|OLD|first/gu, (name) => places[name as keyof typeof places])
      .split(' ');
    const { stdout, stderr } = await runProgram(args, { env, stdin: '\nput /a/four pwd=QZJQZJ\n\n\n' });
    return stdout + stderr;
  };

  const asJson = sweeping.map(([line, reached]) => [`${line} -w json`, reached] as const);
  for (const [line, reached] of [...sweeping, ...asJson, ...sweepingAsText]) {
    await t.test(line, async () => {
      const output = await run(line);
      assert.match(output, reached);
      assert.doesNotMatch(output, mark);
    });
  }
  await t.test('the live screen of tail pods', async () => {
    const terminal = openTerminal(['tail', 'pods'], { env, columns: 200 });
    await terminal.see(/app:••••@db1/u).finally(() => terminal.kill('SIGTERM'));
    await terminal.exited;
    assert.doesNotMatch(terminal.written(), mark);
  });
  const shared = commandRuns.map(([line]) => line);
  for (const line of [...asking.filter((each) => !shared.includes(each)), ...shared]) {
    await t.test(line, async () => {
      const output = await run(line);
      assert.equal(mark.test(output), asking.includes(line), output);
    });
  }
  for (const file of ['report.md', 'report.json', 'debug.log', '.local/state/etcdscope/audit.log']) {
    assert.doesNotMatch(await readFile(join(home, file), 'utf8'), mark, file);
  }
});

const readScreen = (screen: Screen): string =>
  screen.frame + spokenLines(screen.inspector.runtime.getState()).join('\n');

const command = (text: string): readonly string[] => [':', text, 'return'];

/** The keys that bring marked data into each pane, from the first row of Keys, and the proof that they did. */
const views: Readonly<Record<PaneId, readonly (readonly [keys: readonly string[], reached: RegExp])[]>> = {
  overview: [[[], /db1/u]],
  keys: [[['right', 'down'], /db1/u]],
  value: [[['1', 'right', 'down', '2'], /db1/u]],
  watch: [[[], /db1/u]],
  tail: [[[...command('tail shop'), 'i'], /app:••••@db1.*log Error: db1/su]],
  members: [[[], /Members/u]],
  triage: [[[], /db1/u]],
  actions: [[[], /Actions/u]],
  objects: [
    [[], /web-7d9f/u],
    [command('events'), /token=••••/u],
  ],
};

/** These shortcuts open the selected value, change or object. */
const opening: ReadonlySet<string> = new Set(['value.mask', 'value.fold', 'watch.detail', 'objects.open']);

for (const pane of paneIds) {
  for (const [keys, reached] of views[pane]) {
    test(`${pane} with ${reached.source}: a mark is drawn only after its value was opened`, async (t) => {
      const host = await createHostTree();
      t.after(host.remove);
      await host.write(await listMarkedFiles(startMs));
      const stored = Object.fromEntries(listMarkedValues(startMs, 1).map(({ key, value }) => [key, value]));
      const client = new FakeClient({ ...demoCluster, keys: stored }).up();
      const environment = { ETCDSCOPE_ROOT: host.root };
      await withScreen({ client, columns: 200, rows: 36, environment }, async (screen) => {
        const press = async (key: string, action = key): Promise<void> => {
          await screen.press(key);
          await screen.advance(200);
          assert.ok(!mark.test(readScreen(screen)), `after ${action}:\n${screen.frame}`);
        };
        for (const { key, value } of listMarkedValues(startMs, 2)) {
          client.write(key, value, startMs);
        }
        await screen.press(paneKey(pane), ...keys);
        await eventually(`${pane} shows ${reached}`, async () => {
          await screen.advance(500);
          return reached.test(screen.frame);
        });
        for (const key of ['ctrl+x', 'ctrl+x', 'down', 'down', 'down', 'down', ...paneIds.map(() => 'tab')]) {
          await press(key);
        }
        for (const binding of panes[pane].bindings) {
          if (!opening.has(binding.action) && !isMovement(binding) && binding.changes === undefined) {
            await press(binding.keys[0] ?? '', binding.action);
            // In the tail itself, `p` leads to Watch.
            await screen.press('escape', ...(pane === 'tail' ? ['3'] : []), paneKey(pane));
          }
        }
      });
    });
  }
}
