import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { type EtcdscopeCommand, onExamined } from '../../messages/typed-command.js';
import { checkHistory } from '../plans/effects/way-back.js';
import { formatIfCluster } from '../plans/if-cluster.js';
import type { MaintenancePlan } from '../plans/plan.js';
import type { ChangeWork } from './apply-changes.js';
import { findLoggedRuns, listResumedRuns } from './earlier-runs.js';
import type { KeysPorts } from './read-keys.js';

/**
 * Returns an `undo` for this run, and for each interrupted run before it.
 * @param command the command that makes the change
 */
export async function describeUndo(
  ports: KeysPorts,
  clusterId: bigint,
  { revision, identity }: Pick<ChangeWork, 'revision' | 'identity'>,
  { words }: EtcdscopeCommand,
): Promise<Required<Pick<MaintenancePlan, 'undo' | 'undoCommands'>>> {
  const unfinished = listResumedRuns(
    findLoggedRuns(await ports.readAuditLog(), clusterId, identity),
    revision,
  );
  const refusals = await Promise.all(unfinished.map((run) => checkHistory(ports, run.revision)));
  const earlier = unfinished.filter((_, index) => refusals[index]?.length === 0);
  const compacted =
    earlier.length < unfinished.length
      ? ' It does not cover an earlier run, whose revision is compacted.'
      : '';
  const revisions = [revision, ...earlier.map((run) => run.revision)];
  const resumed =
    earlier.length === 0
      ? ''
      : ` This resumes ${formatCount(earlier.length, 'unfinished run')}: type each undo, in this order.`;
  const createUndo = (planned: number, ...proof: readonly string[]) =>
    onExamined('undo', String(planned), ...words, formatIfCluster(clusterId), ...proof);
  return {
    undo: `Can be undone until rev ${formatNumber(Math.min(...revisions))} is compacted. The undo skips and lists keys that were changed again.${resumed}${compacted}`,
    undoCommands: [
      createUndo(revision),
      ...earlier.map(({ revision: each, printedProof }) =>
        createUndo(each, ...(printedProof === undefined ? [] : [`--proof=${printedProof}`])),
      ),
    ],
  };
}
