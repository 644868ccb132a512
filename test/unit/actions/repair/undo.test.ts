/** Runs the file commands of a remedy up to each step, types the undo, and compares the files with those from before. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import type { Journal } from '../../../../source/actions/repair/journal.js';
import { keepFiles, listChanged, listFilesToKeep } from '../../../../source/actions/repair/kept-files.js';
import type { RemedyStep } from '../../../../source/actions/repair/remedy.js';
import { findUndo, predictProgress } from '../../../../source/actions/repair/undo.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { onExamined, type TypedCommand } from '../../../../source/messages/typed-command.js';
import { storedCommand } from '../../../support/repair/stored-command.js';

const keptName = 'before-rescue-20260102T030405Z';

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o640 });
}

async function createHost(t: TestContext, hasOwnWal: boolean) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdscope undo-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const at = (name: string) => join(folder, 'host', name);
  const [manifest, parked, key] = [at('manifests/etcd.yaml'), at('etcd.yaml.stopped'), at('a key')];
  const [data, wal] = [at('data'), hasOwnWal ? at('wal') : undefined];
  const writeData = (text: string, segment: string) => {
    write(join(data, 'member/snap/db'), text);
    write(join(wal ?? join(data, 'member/wal'), segment), text);
  };
  write(manifest, 'old address');
  write(key, 'old');
  writeData('old', '1.wal');
  const steps: readonly RemedyStep[] = [
    {
      text: 'Park',
      command: storedCommand('mv', manifest, parked),
      changes: [manifest, parked],
      etcd: 'stops',
    },
    { text: 'Stop', command: storedCommand('pkill', 'etcd'), etcd: 'stops' },
    { text: 'Edit', command: storedCommand('sed', '-i', 's/old/new/', parked, key), changes: [parked, key] },
    { text: 'Swap', command: onExamined('rescue') },
    { text: 'End', command: storedCommand('pkill', 'kube-apiserver') },
    {
      text: 'Start',
      command: storedCommand('mv', parked, manifest),
      changes: [parked, manifest],
      etcd: 'starts',
    },
    { text: 'Wake', command: storedCommand('systemctl', 'restart', 'kubelet') },
  ];
  const journal: Journal = {
    remedy: { title: 'Restore', steps },
    finding: undefined,
    choices: noChoices,
    directory: join(folder, 'repair'),
    kept: await listFilesToKeep(steps, machineHostFiles('/')),
    keptData: { data, wal, name: keptName, canReturn: true },
    step: 0,
    hasFailed: false,
    updatedAtMs: 5,
  };
  await keepFiles(journal);
  const swap = () => {
    mkdirSync(join(data, keptName));
    renameSync(join(data, 'member'), join(data, keptName, 'member'));
    if (wal !== undefined) {
      mkdirSync(join(wal, keptName));
      renameSync(join(wal, '1.wal'), join(wal, keptName, '1.wal'));
    }
    writeData('restored', '0.wal');
  };
  /** Commands for processes are only recorded. */
  const type = (commands: readonly TypedCommand[]): readonly string[] =>
    commands.flatMap(({ words: [program = '', ...args] }) => {
      if (program === 'pkill' || program === 'systemctl') {
        return [program, ...args].join(' ');
      }
      if (program === 'rescue') {
        swap();
      } else {
        execFileSync(program, args);
      }
      return [];
    });
  const readFiles = (isUndone: boolean) =>
    globSync('**', { cwd: at('') })
      .filter((name) => statSync(at(name)).isFile() && name.includes('.undone') === isUndone)
      .toSorted()
      .map((name) => [name, readFileSync(at(name), 'utf8'), statSync(at(name)).mode]);
  return { journal, steps, type, readFiles };
}

for (const hasOwnWal of [false, true]) {
  test(`after every step, the undo brings back the old files and data${hasOwnWal ? ', with a WAL directory' : ''}`, async (t) => {
    for (let done = 1; done <= 7; done += 1) {
      const { journal, steps, type, readFiles } = await createHost(t, hasOwnWal);
      const before = readFiles(false);
      type(steps.slice(0, done).map(({ command }) => command));
      const files = new Set(listChanged(steps).filter((path) => existsSync(path)));
      const isDataReplaced = done >= 4;
      const undo = findUndo(journal, { begunSteps: done + 1, isDataReplaced, files }) ?? assert.fail();
      const restarts = type(undo.commands);
      assert.deepEqual(readFiles(false), before, `after step ${done}`);
      assert.equal(restarts.at(-1), 'systemctl restart kubelet');
      assert.equal(restarts[0] === 'pkill etcd' && undo.text.includes(keptName), isDataReplaced);
      assert.equal(readFiles(true).length, isDataReplaced ? 2 : 0, 'the restored data is kept, too');
    }
  });
}

test('the undo in the plan works after the last step, and a second run of it moves no data', async (t) => {
  const { journal, steps, type, readFiles } = await createHost(t, false);
  const before = readFiles(false);
  const { commands } = findUndo(journal, predictProgress(journal)) ?? assert.fail();
  type(steps.map(({ command }) => command));
  type(commands);
  assert.deepEqual(readFiles(false), before);
  assert.throws(() => type(commands.filter(({ words }) => words[0] === 'sh')));
  assert.deepEqual(readFiles(false), before);
});

test('the undo puts the id file of Bitnami’s start script back, and keeps the new file', async (t) => {
  const { journal, steps, type, readFiles } = await createHost(t, false);
  const keptData = { ...(journal.keptData ?? assert.fail()), hasIdFile: true };
  const idFile = join(keptData.data, 'member_id');
  write(idFile, 'old id');
  const before = readFiles(false);
  type(steps.map(({ command }) => command));
  renameSync(idFile, join(keptData.data, keptName, 'member_id'));
  write(idFile, 'new id');
  type(findUndo({ ...journal, keptData }, predictProgress(journal))?.commands ?? assert.fail());
  assert.deepEqual(readFiles(false), before);
  assert.ok(readFiles(true).some(([, text]) => text === 'new id'));
});

test('a member that the cluster has replaced gets no commands that would start its old data', async (t) => {
  const { journal } = await createHost(t, false);
  const keptData = { data: '/var/lib/etcd', wal: undefined, name: 'before-rejoin-1', canReturn: false };
  const undo = findUndo({ ...journal, keptData }, predictProgress(journal));
  assert.deepEqual(undo?.commands, []);
  assert.match(undo?.text ?? '', /\/var\/lib\/etcd\/before-rejoin-1/u);
});

const restart: RemedyStep = { text: 'Wake', command: storedCommand('systemctl', 'restart', 'kubelet') };
const edit: RemedyStep = { text: 'Edit', command: storedCommand('sed', '-i', '', '/a'), changes: ['/a'] };

/** Returns the undo of a repair that has run all its steps, with each command as one line. */
function undoAll(steps: readonly RemedyStep[], change: Partial<Journal> = {}) {
  const journal: Journal = {
    remedy: { title: 'Repair', steps },
    finding: undefined,
    choices: noChoices,
    directory: '/copies',
    kept: ['/a'],
    step: steps.length,
    hasFailed: false,
    updatedAtMs: 5,
    ...change,
  };
  const undo = findUndo(journal, predictProgress(journal));
  return undo && { text: undo.text, lines: undo.commands.map(({ words }) => words.join(' ')) };
}

test('an undo restarts a program only if the program has loaded an edited file', () => {
  const endPod: RemedyStep = {
    ...restart,
    command: storedCommand('crictl'),
    effects: [{ kind: 'ends-pod' }],
  };
  const start: RemedyStep = { ...restart, command: storedCommand('docker'), etcd: 'starts' };
  assert.equal(undoAll([restart]), undefined);
  assert.equal(undoAll([edit])?.lines.length, 1);
  for (const step of [restart, endPod, start]) {
    assert.deepEqual(undoAll([edit, step])?.lines.slice(1), [step.command.words.join(' ')]);
  }
});

test('an undo says that the member list stays changed, and warns of a second cluster after a join', () => {
  const remove: RemedyStep = { text: 'Remove', command: onExamined('member', 'remove', 'm2') };
  assert.doesNotMatch(undoAll([edit])?.text ?? '', /member list|second cluster/u);
  assert.match(undoAll([edit, remove])?.text ?? '', /member list stays changed/u);
  const choices = { ...noChoices, joinUrl: 'https://10.0.0.1:2379' };
  assert.match(undoAll([edit], { choices })?.text ?? '', /second cluster/u);
});

test('a repair that has gone on to another member has no undo for its files', () => {
  assert.equal(undoAll([edit], { earlierSteps: 3 }), undefined);
});

test('replaced data whose place is not known gets no commands', () => {
  const undo = undoAll([{ text: 'Swap', command: onExamined('rescue') }]);
  assert.deepEqual(undo?.lines, []);
  assert.match(undo?.text ?? '', /before-\*/u);
});

test('a manifest that an earlier repair has parked goes back only if etcd ran before', () => {
  const stop: RemedyStep = { ...edit, changes: ['/etcd.yaml', '/parked'], etcd: 'stops' };
  const endsWithStart = (hasEtcd: boolean) =>
    undoAll([stop], { kept: ['/parked'], ranBefore: { hasEtcd, units: [] } })?.lines.includes(
      'mv -n /parked /etcd.yaml',
    );
  assert.equal(endsWithStart(true), true);
  assert.equal(endsWithStart(false), false);
});
