import { existsSync } from 'node:fs';
import type { RepairJournal } from '../../triage/evidence/host/evidence.js';
import { findRunningRepair } from './host-lock.js';
import { findJournal, readJournal } from './journal.js';
import type { RemedyContext } from './remedy.js';

/** Summarizes this user's repair journal for triage. Undefined without a journal. Never rejects. */
export async function readUnfinishedRepair(
  environment: RemedyContext['environment'],
): Promise<RepairJournal | undefined> {
  const journal = await readJournal(environment);
  if (journal === undefined) {
    const path = findJournal(environment);
    return existsSync(path) ? { unreadableJournal: path } : undefined;
  }
  return {
    title: journal.remedy.title,
    doneSteps: journal.step,
    steps: journal.remedy.steps.length,
    nextStep: journal.remedy.steps[journal.step]?.text,
    processId: findRunningRepair(),
  };
}
