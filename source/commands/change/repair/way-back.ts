import { findJournal, type Journal } from '../../../actions/repair/journal.js';
import { listChanged } from '../../../actions/repair/kept-files.js';
import { isEtcdLeftStopped, replacesData } from '../../../actions/repair/resume.js';
import { findUndo, type Undo } from '../../../actions/repair/undo.js';
import { filterAsync } from '../../../base/collections.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { RepairSession } from './session.js';

/** Says where a repair has left this host, and how to go back. It reads the host, because a step may be half done. */
export async function adviseWayBack(session: RepairSession, journal: Journal): Promise<readonly Undo[]> {
  const { steps } = journal.remedy;
  const swap = steps.findIndex(replacesData);
  const { doneIf } = steps[swap] ?? {};
  const isDataReplaced =
    swap >= 0 && (journal.step > swap || (doneIf !== undefined && (await session.holds(doneIf))));
  const isStopped = isEtcdLeftStopped(journal);
  const danger = isStopped && !isDataReplaced ? await session.createPorts().findStartObstacle() : undefined;
  if (danger !== undefined) {
    return [{ text: `etcd is stopped on this host. Do not start it, because ${danger}`, commands: [] }];
  }
  const exists = (path: string) => session.holds({ kind: 'file-exists', path });
  const files = new Set(await filterAsync(listChanged(steps), exists));
  const undo = findUndo(journal, { begunSteps: journal.step + 1, isDataReplaced, files });
  if (undo === undefined) {
    return [];
  }
  // Otherwise the next repair would continue with steps whose predecessors are undone.
  const forget = hostCommand('rm', '-f', findJournal(session.invocation.io.env));
  return [
    {
      text: isDataReplaced ? `The data of this host is already replaced. ${undo.text}` : undo.text,
      commands: undo.commands.length === 0 ? [] : [...undo.commands, forget],
    },
  ];
}
