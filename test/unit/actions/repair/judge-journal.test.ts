/** Tests what triage advises for an unfinished repair, and what a new plan takes over from it. */

import assert from 'node:assert/strict';
import { utimes } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { findRepairAdvice } from '../../../../source/actions/repair/advice.js';
import { type Journal, writeJournal } from '../../../../source/actions/repair/journal.js';
import { judgeJournal } from '../../../../source/actions/repair/judge-journal.js';
import type { RemedyContext, RemedyStep } from '../../../../source/actions/repair/remedy.js';
import { checkUnfinished, replaceJournal } from '../../../../source/actions/repair/replace-journal.js';
import { findUndo, predictProgress } from '../../../../source/actions/repair/undo.js';
import { readUnfinishedRepair } from '../../../../source/actions/repair/unfinished.js';
import { supervisorOf } from '../../../../source/etcd/distributions/registry.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { hostCommand, onExamined } from '../../../../source/messages/typed-command.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import { listAdviceItems } from '../../../../source/triage/result/finding-details.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import {
  allDown,
  choosing,
  diagnosisOf,
  healthy,
  journalOf,
  manifests,
  parkedPod,
  problemOf,
  quorumLost,
  withData,
  withHost,
} from '../../../support/repair/diagnoses.js';
import { observed, probedAtMs } from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../support/triage/diagnosis.js';
import { aloneAndDown } from '../../../support/triage/start-causes.js';
import { test } from '../../../support/untimed-test.js';

const unit = supervisorOf(findLocal(healthy)?.etcd);
const remove = (name: string): RemedyStep => ({
  text: `Remove ${name}`,
  command: onExamined('member', 'remove', name),
});
const rescue: RemedyStep = { text: 'Restore', command: onExamined('rescue', '/b.db') };
const steps = [remove('m2'), remove('m3'), ...unit.stop(), rescue, ...unit.start({ kind: 'member-serves' })];
const at = { removal: 1, rescue: 3, start: 4 };
const fromBackup = choosing({ backup: '/b.db' });
const interruptedAtMs = probedAtMs - 60_000;

/** The state of the data that `createHost` makes by default. */
const dataVersion = `0@${interruptedAtMs - 1_000}`;

const restoreAt = (step: number, change: Partial<Journal> = {}): Journal =>
  journalOf(steps, { ...fromBackup, step, updatedAtMs: interruptedAtMs, dataVersion, ...change });

/** @param writtenAtMs the time of etcd's last write to its database */
async function createHost(
  t: TestContext,
  files: Record<string, string> = { '/b.db': '' },
  writtenAtMs = interruptedAtMs - 1_000,
) {
  const tree = await createHostTree();
  t.after(tree.remove);
  const database = `${findLocal(healthy)?.etcd?.dataDirectory}/member/snap/db`;
  await tree.write({ [database]: '', ...files });
  await utimes(tree.root + database, writtenAtMs / 1_000, writtenAtMs / 1_000);
  return { host: machineHostFiles(tree.root), environment: { XDG_STATE_HOME: tree.root } };
}

type Host = Pick<RemedyContext, 'host' | 'environment'>;

/** Returns the text and the commands that triage prints for the unfinished repair. */
async function triage(journal: Journal, evidence: ClusterEvidence, given: Host) {
  await writeJournal(given.environment, journal);
  const repair = await readUnfinishedRepair(given.environment);
  const examined = diagnoseEvidence(
    withHost(evidence, { repair: observed(repair && { ...repair, processId: undefined }) }),
  );
  const finding = examined.findings.find(({ code }) => code === 'repair-unfinished') ?? assert.fail();
  assert.deepEqual(finding.commands, [onExamined('repair')], 'the finding alone advises no choice');
  const items = listAdviceItems(finding, await findRepairAdvice(examined, given, probedAtMs));
  return {
    text: items.map(({ text }) => renderPlain(text)).join('\n'),
    commands: items.flatMap(({ commands }) => commands.map(({ words }) => words.join(' '))),
  };
}

test('triage advises no restore on a cluster that serves, wherever the restore was interrupted', async (t) => {
  const host = await createHost(t);
  for (const step of steps.keys()) {
    assert.deepEqual((await triage(restoreAt(step), healthy, host)).commands, ['repair'], `step ${step}`);
  }
  assert.match((await triage(restoreAt(0), healthy, host)).text, /serves again.*drop it/su);
});

test('triage advises the flag only while the data waits to be replaced, and has taken no write since', async (t) => {
  const advise = async (journal: Journal, host: Host) => (await triage(journal, aloneAndDown, host)).commands;
  const host = await createHost(t);
  assert.deepEqual(await advise(restoreAt(at.rescue), host), ['repair --from /b.db']);
  const others = [
    await advise(restoreAt(at.start), host),
    await advise(restoreAt(at.rescue, { updatedAtMs: 0 }), host),
    await advise(restoreAt(at.rescue), await createHost(t, {})),
    await advise(restoreAt(at.rescue), await createHost(t, undefined, interruptedAtMs + 1_000)),
  ];
  assert.deepEqual(others, Array(others.length).fill(['repair']));
});

test('a write counts although a clock that was set back dates it before the interruption', async (t) => {
  const host = await createHost(t, undefined, interruptedAtMs - 600_000);
  assert.deepEqual((await triage(restoreAt(at.rescue), aloneAndDown, host)).commands, ['repair']);
});

test('a journal without the state of the data does not prove that etcd has not run', async (t) => {
  const journal = restoreAt(at.rescue, { dataVersion: undefined });
  assert.deepEqual((await triage(journal, aloneAndDown, await createHost(t))).commands, ['repair']);
});

test('a restore that has lost the quorum between its removals gets a new plan without them', async (t) => {
  const { text, commands } = await triage(
    restoreAt(at.removal, { hasFailed: true }),
    quorumLost,
    await createHost(t),
  );
  assert.deepEqual(commands, ['repair --from /b.db']);
  assert.match(text, /needs a quorum.*Stop etcd/su);
  assert.doesNotMatch(text, /Remove/u);
});

const down = { findings: [problemOf('member-down', { link: 'member' })] };
const judge = (journal: Journal, evidence: ClusterEvidence, change: Partial<RemedyContext>) =>
  judgeJournal(journal, diagnosisOf(evidence, { ...down, ...change }), probedAtMs);

test('a step that lacks its quorum or its data does not continue', async (t) => {
  const host = await createHost(t);
  const promote = { text: 'Promote', command: onExamined('member', 'promote', 'm1') };
  assert.equal(
    (await judge(journalOf([promote], { updatedAtMs: probedAtMs }), quorumLost, host)).kind,
    'blocked',
  );
  const waiting = journalOf(steps.slice(-1), { updatedAtMs: probedAtMs });
  assert.equal((await judge(waiting, quorumLost, host)).kind, 'blocked');
  assert.equal((await judge(waiting, allDown, host)).kind, 'continues');
  assert.equal((await judge(restoreAt(at.start), aloneAndDown, host)).kind, 'continues');
  assert.equal((await judge(restoreAt(at.start), withData(aloneAndDown, undefined), host)).kind, 'blocked');
});

test('a revert needs its flag again, and does not overwrite a later edit', async (t) => {
  const install: RemedyStep = {
    text: 'Revert',
    command: hostCommand('cp', '/repair/a.yaml', '/a.yaml'),
    changes: ['/a.yaml'],
    writes: { path: '/repair/a.yaml', text: 'reverted', sameAs: hostCommand('true') },
  };
  const revert = choosing({ change: 'revert' });
  const journal = journalOf([install], { ...revert, kept: ['/a.yaml'], updatedAtMs: probedAtMs });
  const ask = async (content: string, flags: object) => {
    const host = await createHost(t, { '/a.yaml': content, '/repair/files/a.yaml': 'broken' });
    return (await judge(journal, healthy, { ...host, ...flags })).kind;
  };
  assert.equal(await ask('broken', revert), 'continues');
  assert.equal(await ask('reverted', revert), 'continues');
  assert.equal(await ask('edited again', revert), 'stale');
  assert.equal(await ask('broken', {}), 'stale');
  assert.equal(await ask('broken', choosing({ change: 'finish-change' })), 'stale');
});

test('a plan says that it gives up later writes, and --yes does not restore a backup twice', async (t) => {
  const host = { ...(await createHost(t, undefined, probedAtMs)), ...fromBackup };
  const waiting = restoreAt(at.rescue);
  const [warning] = checkUnfinished(waiting, await judge(waiting, aloneAndDown, host));
  assert.match(renderPlain(warning?.text ?? ''), /may have taken writes/u);
  const restored = await judge(restoreAt(at.start, { updatedAtMs: 0 }), healthy, host);
  assert.ok(checkUnfinished(restoreAt(0), restored).some(({ doubt }) => doubt !== undefined));
});

test('a new plan keeps the place of the old data, its undo, and the steps for other hosts', async (t) => {
  const keptData = { data: '/var/lib/etcd', name: 'before-rescue-1', wal: undefined, canReturn: true };
  const afterwards = [{ text: 'Join', commands: [] }];
  const failed = restoreAt(at.start, {
    remedy: { title: 'Restore', steps, afterwards },
    keptData,
    hasFailed: true,
  });
  const judgement = await judge(failed, aloneAndDown, await createHost(t));
  const [earlier] = replaceJournal(journalOf(unit.start()), judgement).earlier ?? [];
  assert.match(earlier?.keeps ?? '', /\/var\/lib\/etcd\/before-rescue-1/u);
  assert.ok(earlier?.undoCommands.some(({ words }) => words.includes('before-rescue-1')));
  assert.deepEqual(earlier?.afterwards, afterwards);
});

test('the undo of a new plan puts back the manifest that the unfinished repair has parked', async (t) => {
  const ranBefore = { hasEtcd: true, units: [] };
  const judgement = await judge(restoreAt(at.rescue, { ranBefore }), aloneAndDown, await createHost(t));
  const pod = supervisorOf(parkedPod);
  const fresh = journalOf([...pod.stop(), rescue, ...pod.start()], { kept: [parkedPod.parkedManifest] });
  const journal = replaceJournal(fresh, judgement);
  const undo = findUndo(journal, { ...predictProgress(journal), isDataReplaced: false });
  const moves = undo?.commands.filter(({ words }) => words[0] === 'mv') ?? [];
  assert.deepEqual(moves.at(-1)?.words.slice(-2), [parkedPod.parkedManifest, `${manifests}/etcd.yaml`]);
});
