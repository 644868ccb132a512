import { findJournal, type Journal } from '../../../actions/repair/journal.js';
import { listChanged } from '../../../actions/repair/kept-files.js';
import { isEtcdLeftStopped, replacesData } from '../../../actions/repair/resume.js';
import { findUndo, nameKeptData, type Undo } from '../../../actions/repair/undo.js';
import { filterAsync } from '../../../base/collections.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { RepairSession } from './session.js';

/** Reads the host, because a step may be half done. Undefined if that read fails. */
export async function isDataReplaced(
  session: RepairSession,
  { remedy, step }: Journal,
): Promise<boolean | undefined> {
  const swap = remedy.steps.findIndex(replacesData);
  const { doneIf } = remedy.steps[swap] ?? {};
  return swap >= 0 && (step > swap || (doneIf !== undefined && (await session.check(doneIf))));
}

export const unknownData = 'it is unknown whether the data of this host is already replaced';

function describeData(isReplaced: boolean | undefined, journal: Journal): string {
  if (isReplaced === undefined) {
    return `A read has failed, so ${unknownData}. Do not use the next commands if ${nameKeptData(journal)} exists. `;
  }
  return isReplaced ? 'The data of this host is already replaced. ' : '';
}

/** Says where a repair has left this host, and how to go back. */
export async function adviseWayBack(session: RepairSession, journal: Journal): Promise<readonly Undo[]> {
  const { steps } = journal.remedy;
  const hasNewData = await isDataReplaced(session, journal);
  const isStopped = isEtcdLeftStopped(journal);
  const danger = isStopped && !hasNewData ? await session.createPorts().findStartObstacle() : undefined;
  if (danger !== undefined) {
    return [{ text: `etcd is stopped on this host. Do not start it, because ${danger}`, commands: [] }];
  }
  const earlier = (journal.earlier ?? []).flatMap(({ keeps, undoCommands: commands }) =>
    keeps === undefined
      ? []
      : {
          text:
            commands.length === 0
              ? keeps
              : `${keeps}. To undo that repair too, and lose all writes to data that it has built`,
          commands,
        },
  );
  const exists = (path: string) => session.holds({ kind: 'file-exists', path });
  const files = new Set(await filterAsync(listChanged(steps), exists));
  const undo = findUndo(journal, {
    begunSteps: journal.step + 1,
    isDataReplaced: hasNewData === true,
    files,
  });
  if (undo === undefined) {
    return earlier;
  }
  // Otherwise the next repair would continue with steps whose predecessors are undone.
  const forget = hostCommand('rm', '-f', findJournal(session.invocation.io.env, journal));
  return [
    {
      text: describeData(hasNewData, journal) + undo.text,
      commands: undo.commands.length === 0 ? [] : [...undo.commands, forget],
    },
    ...earlier,
  ];
}
