/** The expectations are what happened to the repair, as the README of the fixtures tells it. */

import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { formatChoices, noChoices } from '../../../source/actions/repair/choices.js';
import { readJournal } from '../../../source/actions/repair/journal.js';
import {
  explainStale,
  isEtcdLeftStopped,
  isNewClusterPending,
  listRemainingSteps,
} from '../../../source/actions/repair/resume.js';
import { findUndo, predictProgress } from '../../../source/actions/repair/undo.js';
import { readUnfinishedRepair } from '../../../source/actions/repair/unfinished.js';
import { listStepEffects } from '../../../source/etcd/distributions/steps/remedy-step.js';
import { formatForRoot } from '../../../source/messages/command-text.js';
import type { Check } from './release.js';

export const checkRepairJournal: Check = async (release, file) => {
  const home = release.makeHome(file);
  // git does not keep the mode, and a journal that the group can write is not trusted.
  chmodSync(home.locate(file), 0o600);
  const { env } = home.createIo();
  assert.partialDeepStrictEqual(await readUnfinishedRepair(env), {
    doneSteps: 3,
    steps: 4,
  });

  // Only the start is left, with its checks. The data must not be replaced a second time.
  const journal = (await readJournal(env)) ?? assert.fail();
  assert.deepEqual(formatChoices(journal.choices), ['--from', '/root/b.db']);
  const remaining = await listRemainingSteps(journal, { holds: async () => false });
  assert.deepEqual(
    remaining.map(({ command }) => formatForRoot(command)),
    ['systemctl restart --no-block etcd'],
  );
  assert.ok(remaining.flatMap(listStepEffects).some(({ kind }) => kind === 'starts-member'));
  assert.ok(isEtcdLeftStopped(journal) && isNewClusterPending(journal, remaining));
  const state = { isHealthy: false, isServing: false, hasRival: false, nowMs: journal.updatedAtMs };
  for (const choices of [noChoices, { ...noChoices, backup: '/root/b.db' }]) {
    assert.equal(explainStale(journal, remaining, { ...state, choices }), undefined);
  }

  const undo = findUndo(journal, predictProgress(journal))?.commands ?? [];
  assert.match(
    undo.map((command) => formatForRoot(command)).join('\n'),
    /\/var\/lib\/etcd before-rescue-\d{8}T/u,
  );
};
