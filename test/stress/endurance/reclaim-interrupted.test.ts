import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { AlarmRequest_AlarmAction as AlarmAction, AlarmType } from '../../../proto/generated/etcdserverpb.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import {
  assertWritable,
  type FullCluster,
  messagesIn,
  readActions,
  reclaim,
  reclaimWords,
  resultIn,
  startFullCluster,
} from '../../support/etcd/full-cluster.js';
import { type RunningProgram, startProgram } from '../../support/program/run-program.js';

/** Runs inside the program. It holds the run after the audit log has got a line about an action, until SIGUSR2. */
const holdScript = (action: string) => `
const files = require('node:fs/promises');
const released = new Promise((resolve) => process.on('SIGUSR2', resolve));
const { open } = files;
files.open = async (...args) => {
  const file = await open(...args);
  const append = file.appendFile.bind(file);
  file.appendFile = async (text) => {
    await append(text);
    if (text.includes('"action":"${action}"')) {
      const keepAlive = setInterval(() => {}, 60_000);
      process.stderr.write('held by the test\\n');
      await released;
      clearInterval(keepAlive);
    }
  };
  return file;
};
require('node:module').syncBuiltinESMExports();
`;

/** Starts a run, and waits until it is held after an action. Otherwise the next step would begin within milliseconds. */
async function holdAfter(
  cluster: FullCluster,
  action: string,
  ...words: readonly string[]
): Promise<RunningProgram> {
  const script = path.join(cluster.directory, 'hold.cjs');
  await writeFile(script, holdScript(action));
  const program = startProgram(reclaimWords(cluster, [...words, '--yes']), {
    env: { XDG_STATE_HOME: cluster.directory, NODE_OPTIONS: `--require=${script}` },
  });
  await program.see('held by the test', 'stderr');
  return program;
}

const kills = [
  ['3.6', 'save-snapshot'],
  ['3.7', 'compact'],
  ['3.4', 'defragment'],
  ['3.6', 'move-leader'],
] as const;

for (const [version, action] of kills) {
  test(`etcd ${version}, killed after ${action}: the same command does what is left`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const cluster = await startFullCluster(t, version);
    const file = path.join(cluster.directory, 'before.db');
    const killed = await holdAfter(cluster, action, '--snapshot', file);
    killed.signal('SIGKILL');
    await killed.finished;
    const savedAtMs = (await stat(file)).mtimeMs;
    const rest = await reclaim(cluster, '--snapshot', file, '--yes');
    assert.equal(rest.code, 0, rest.stderr);
    const messages = messagesIn(rest).join('\n');
    assert.doesNotMatch(messages, /snapshot saved/u);
    assert.equal(/history before/u.test(messages), action === 'save-snapshot', messages);
    assert.equal((await stat(file)).mtimeMs, savedAtMs, 'the first snapshot is kept');
    await assertWritable(cluster);
  });
}

test('a member dies in the middle: the run waits for it, and a stopped run is finished later', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const cluster = await startFullCluster(t, '3.6');
  const { etcd } = cluster;
  const stopped = await holdAfter(cluster, 'compact', '--no-snapshot');
  await etcd.kill(2);
  // The run cannot end by itself now, because m3 is needed for the next step.
  stopped.signal('SIGINT');
  stopped.signal('SIGUSR2');
  const first = await stopped.finished;
  assert.notEqual(first.code, 0);
  assert.match(resultIn(first).message, /stopped as asked, after \d of \d steps\. Run it again to resume/u);

  const refused = await reclaim(cluster, '--no-snapshot', '--yes');
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /nothing was done: m3 does not respond/u);

  await etcd.restart();
  const waiting = await holdAfter(cluster, 'defragment', '--no-snapshot');
  await etcd.kill(2);
  waiting.signal('SIGUSR2');
  await etcd.restart();
  const second = await waiting.finished;
  if (second.code !== 0) {
    // The member died while it was at work, or it was the new leader. The next run finishes in any case.
    assert.match(second.stderr, /Run it again to resume/u);
    const third = await reclaim(cluster, '--no-snapshot', '--yes');
    assert.equal(third.code, 0, third.stderr);
  }
  await assertWritable(cluster);
});

test('nothing is begun while a gate is closed', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const cluster = await startFullCluster(t, '3.6');
  const { client, etcd, directory } = cluster;
  const refusedFor = async (reason: RegExp, ...words: readonly string[]): Promise<void> => {
    const refused = await reclaim(cluster, ...words, '--yes');
    assert.notEqual(refused.code, 0, refused.stdout);
    assert.match(refused.stderr, reason);
  };
  await refusedFor(/give either --snapshot FILE or --no-snapshot/u);
  await refusedFor(/give either --snapshot FILE or --no-snapshot/u, '--snapshot', 'a.db', '--no-snapshot');
  await refusedFor(/--keep "soon": give a number of revisions or a time/u, '--no-snapshot', '--keep', 'soon');
  await refusedFor(/The revision at .* is not known/u, '--no-snapshot', '--keep', '1h');
  const nowhere = path.join(directory, 'missing', 'before.db');
  await refusedFor(
    /missing cannot take a snapshot: there is no such file or directory/u,
    '--snapshot',
    nowhere,
  );
  const notes = path.join(directory, 'notes');
  await writeFile(notes, 'not a snapshot');
  await refusedFor(
    /notes exists already and is not a complete snapshot: name a new file/u,
    '--snapshot',
    notes,
  );
  assert.equal(await readFile(notes, 'utf8'), 'not a snapshot');

  const { header } = await client.maintenance.status();
  const corrupt = { memberID: header?.memberId ?? 0n, alarm: AlarmType.CORRUPT };
  await client.maintenance.alarm({ action: AlarmAction.ACTIVATE, ...corrupt });
  await refusedFor(/a CORRUPT alarm: members hold different data/u, '--no-snapshot');
  assert.match(await etcd.etcdctl('alarm', 'list'), /CORRUPT/u);
  await client.maintenance.alarm({ action: AlarmAction.DEACTIVATE, ...corrupt });

  await etcd.kill(0);
  await refusedFor(/m1 does not respond/u, '--no-snapshot');
  await etcd.kill(1);
  await refusedFor(/no leader|linearizable/u, '--no-snapshot');
  assert.deepEqual(await readActions(cluster), []);

  // All history is kept and fills the smaller quota, so the members stay full.
  await etcd.restart(['--quota-backend-bytes=14000000']);
  await refusedFor(/of its quota: delete keys .*keep less history/u, '--no-snapshot', '--keep', '100000');
  assert.match(await etcd.etcdctl('alarm', 'list'), /NOSPACE/u);
});
