import { existsSync } from 'node:fs';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import type { RepairJournal } from '../../triage/evidence/host/evidence.js';
import { findRunningRepair } from './host-lock.js';
import { countSteps, listJournalPaths, readJournal } from './journal.js';
import type { RemedyContext } from './remedy.js';

/** Summarizes this user's repair journal for triage. Undefined without a journal. Never rejects. */
export async function readUnfinishedRepair(
  environment: RemedyContext['environment'],
  members: readonly HostEtcd[] = [],
): Promise<RepairJournal | undefined> {
  const journal = await readJournal(environment, members);
  if (journal === undefined) {
    const path = listJournalPaths(environment, members).find((each) => existsSync(each));
    return path === undefined ? undefined : { unreadableJournal: path };
  }
  return {
    title: journal.remedy.title,
    ...countSteps(journal, journal.remedy.steps.length - journal.step),
    nextStep: journal.remedy.steps[journal.step]?.text,
    processId: findRunningRepair(),
  };
}
