import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runProgram } from '../../../../source/actions/plans/run-program.js';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { findRunningRepair, lockRepairs } from '../../../../source/actions/repair/host-lock.js';
import {
  type Journal,
  readJournal,
  removeJournal,
  writeJournal,
} from '../../../../source/actions/repair/journal.js';
import { keepFiles } from '../../../../source/actions/repair/kept-files.js';
import type { RemedyStep } from '../../../../source/actions/repair/remedy.js';
import { readUnfinishedRepair } from '../../../../source/actions/repair/unfinished.js';
import { hostCommand } from '../../../../source/messages/typed-command.js';

function makeFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcdscope-repair-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

const journalOf = (folder: string, steps: readonly RemedyStep[]): Journal => ({
  remedy: { title: 'Start m1', steps },
  finding: undefined,
  choices: noChoices,
  directory: join(folder, 'repair'),
  kept: [],
  step: 1,
  hasFailed: false,
  updatedAtMs: 5,
});

test('a journal is private, and counts only while nobody else can write it', async (t) => {
  const folder = makeFolder(t);
  const environment = { XDG_STATE_HOME: folder };
  const path = join(folder, 'etcdscope/repairs/journal.json');
  const steps = [{ text: 'Start', command: hostCommand('true') }];
  await writeJournal(environment, journalOf(folder, steps));
  assert.equal(statSync(path).mode & 0o777, 0o600);
  const read = await readJournal(environment);
  assert.deepEqual([read?.remedy.steps, read?.step], [steps, 1]);
  chmodSync(path, 0o666);
  assert.equal(await readJournal(environment), undefined);
  chmodSync(path, 0o600);
  writeFileSync(path, '{"format":1,"journal":{}}');
  assert.equal(await readJournal(environment), undefined);
  assert.deepEqual(await readUnfinishedRepair(environment), { unreadableJournal: path });
  await removeJournal(environment, {});
  assert.equal(existsSync(path), false);
  assert.equal(await readUnfinishedRepair(environment), undefined);
});

test('a repair of the kubelet that 0.2.0 began is still known as one', async (t) => {
  const folder = makeFolder(t);
  const environment = { XDG_STATE_HOME: folder };
  const finding = { rule: 'host-services', code: 'host-kubelet-down', severity: 'critical' };
  await writeJournal(environment, { ...journalOf(folder, []), finding: finding as Journal['finding'] });
  assert.deepEqual((await readJournal(environment))?.finding?.traits, ['about-kubelet']);
});

test('a program gets its arguments without a shell, and each failure is one sentence', async (t) => {
  const folder = makeFolder(t);
  const script = `#!/bin/sh\nprintf '%s\\n' "$@" >"${folder}/arguments"; echo secret; printf 'no \\033[2Junit\\n' >&2; exit 5\n`;
  writeFileSync(join(folder, 'stand-in'), script, { mode: 0o755 });
  const env = { PATH: folder };
  const step = { text: '', command: hostCommand('stand-in', '$HOME', 'a b; c') };
  await runProgram({ ...step, acceptedCodes: [5] }, env);
  assert.equal(readFileSync(join(folder, 'arguments'), 'utf8'), '$HOME\na b; c\n');
  await assert.rejects(runProgram(step, env), ({ message }: Error) => {
    assert.match(message, /^stand-in exited with code 5: no .*unit$/u);
    return !message.includes('\u001b') && !message.includes('secret');
  });
  await assert.rejects(runProgram({ text: '', command: hostCommand('missing') }, env), /not installed/u);
  await assert.rejects(
    runProgram({ text: '', command: hostCommand('sleep', '60') }, process.env, 10),
    /did not end/u,
  );
});

test('only one repair runs at a time', { skip: process.platform !== 'linux' }, async (t) => {
  const path = join(makeFolder(t), 'lock');
  const first = await lockRepairs(path);
  await assert.rejects(lockRepairs(path), new RegExp(`another repair runs .* process ${process.pid}:`, 'u'));
  assert.equal(findRunningRepair(path), process.pid);
  await first.release();
  assert.equal(findRunningRepair(path), undefined);
  await (await lockRepairs(path)).release();
});

test('triage reads the progress from a journal of this format only', async (t) => {
  const folder = makeFolder(t);
  const environment = { XDG_STATE_HOME: folder };
  const steps = ['Stop', 'Restore'].map((text) => ({ text, command: hostCommand('true') }));
  const journal = { ...journalOf(folder, steps), choices: { ...noChoices, backup: '/b.db' } };
  await writeJournal(environment, journal);
  assert.partialDeepStrictEqual(await readUnfinishedRepair(environment), {
    doneSteps: 1,
    steps: 2,
    nextStep: 'Restore',
  });
  const path = join(folder, 'etcdscope/repairs/journal.json');
  for (const stored of [
    { format: 2, journal },
    { format: 1, journal: { remedy: { steps: 'none' } } },
  ]) {
    writeFileSync(path, JSON.stringify(stored));
    assert.equal(await readJournal(environment), undefined);
  }
});

test('a repair stops if it cannot write its journal or copy a file', async (t) => {
  const folder = makeFolder(t);
  const journal = journalOf(folder, []);
  writeFileSync(join(folder, 'file'), '');
  await assert.rejects(writeJournal({ XDG_STATE_HOME: join(folder, 'file') }, journal), /XDG_STATE_HOME/u);
  await assert.rejects(keepFiles({ ...journal, kept: [join(folder, 'missing')] }), /nothing was changed/u);
});

test('a link is kept as a link, even without its target, and staged files are written before the first step', async (t) => {
  const folder = makeFolder(t);
  const [link, staged] = [join(folder, 'link'), join(folder, 'repair/etcd.yaml')];
  const command = hostCommand('true');
  await keepFiles(
    journalOf(folder, [
      { text: '', command },
      { text: '', command, writes: { path: staged, text: 'secret', sameAs: command } },
    ]),
  );
  assert.deepEqual([readFileSync(staged, 'utf8'), statSync(staged).mode & 0o777], ['secret', 0o600]);
  symlinkSync('gone', link);
  await keepFiles({ ...journalOf(folder, []), kept: [link] });
  assert.equal(readlinkSync(join(folder, 'repair/files', link)), 'gone');
});
