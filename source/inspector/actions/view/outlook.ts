/** Says for each action what it would gain and cost now, or that it has nothing to do. */

import {
  defragmentPauseMs,
  describeDropped,
  describeShrinking,
  estimateSpace,
  hasFreePages,
} from '../../../actions/plans/space-estimate.js';
import { formatList } from '../../../base/text/format-list.js';
import { byteSize, duration, formatCount } from '../../../base/text/quantities.js';
import type { Tone } from '../../../base/text/row.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence, MemberStatus } from '../../../triage/evidence/cluster/evidence.js';
import { isLost } from '../../../triage/evidence/cluster/member-state.js';
import { labelOf, listStatuses, memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import { alarmsOf, hasAlarm } from '../../../triage/evidence/cluster/storage.js';
import type { ActionItem } from '../list.js';
import { findCompaction, type SpaceState } from '../space-state.js';
import type { ActionsState } from '../state.js';

/** The tone `dim` means that the action has nothing to do. */
export interface Outlook {
  readonly gain: string;
  readonly cost?: string;
  readonly tone?: Tone;
}

const idle = (gain: string): Outlook => ({ gain, tone: 'dim' });

export function describeOutlook({ id, group, purpose }: ActionItem, state: ActionsState): Outlook {
  const { evidence, advice, findings } = state;
  if (evidence === undefined) {
    return { gain: purpose };
  }
  if (
    listStatuses(evidence).length === 0 &&
    (group === 'Space' || id === 'check-perf' || id === 'snapshot')
  ) {
    return idle(purpose);
  }
  switch (id) {
    case 'reclaim':
    case 'compact':
    case 'defragment':
      return describeGain(id, evidence, state.space);
    case 'disarm':
      return describeAlarms(evidence);
    case 'repair':
      if (advice !== undefined && 'title' in advice) {
        return { gain: advice.title, tone: 'warning' };
      }
      return findings.some(({ severity }) => severity === 'critical') ? { gain: purpose } : idle(purpose);
    case 'members':
      return describeLostMembers(evidence) ?? { gain: purpose };
    case 'recover':
    case 'rescue':
      return evidence.quorumRead.known ? idle(purpose) : { gain: purpose };
    default:
      return { gain: purpose };
  }
}

function describeGain(
  action: 'reclaim' | 'compact' | 'defragment',
  evidence: ClusterEvidence,
  space: SpaceState,
): Outlook {
  const files = listStatuses(evidence);
  const pause = duration(Math.max(...files.map(defragmentPauseMs)));
  const cost = `${files.length > 1 ? 'each member pauses' : 'pauses'} about ${pause}`;
  const isFull = hasAlarm(evidence, 'NOSPACE');
  // Under NOSPACE, the members do not count the pages that a compaction has freed.
  const loose = files.filter((file) => isFull || hasFreePages(file));
  const defragmented =
    loose.length === 0 ? undefined : { gain: describeShrinking(estimateSpace(loose)), cost };
  const { forecast } = space;
  if (action === 'defragment') {
    return defragmented ?? idle('few free pages in the file');
  }
  if (forecast?.kind === 'little-history') {
    const rest = findLargeRest(files, space);
    if (action === 'compact') {
      return rest === undefined
        ? idle('little history to drop')
        : { gain: `drops at most ${byteSize(rest)}`, cost: 'with keep 0, which ends all undo' };
    }
    const kept =
      rest === undefined ? 'little to free' : `would keep ${byteSize(rest)} of history and overhead`;
    return defragmented ?? idle(kept);
  }
  const compaction = findCompaction(space);
  if (compaction?.kept === undefined) {
    const why = forecast?.kind === 'unknown' ? forecast.reason : 'the plan measures it';
    return { gain: forecast === undefined ? 'measuring…' : `gain unknown: ${why}` };
  }
  const { kept, keptRevisions } = compaction;
  return action === 'compact'
    ? {
        gain: `drops ${describeDropped(files, kept)}`,
        cost: `keeps the last ${formatCount(keptRevisions, 'revision')}`,
      }
    : { gain: describeShrinking(estimateSpace(files, kept)), cost, ...(isFull && { tone: 'warning' }) };
}

const largeRestBytes = 2 * 1000 ** 2;
const largeRestPart = 1 / 3;

/** Returns the history and overhead that the bars show, unless they are little. A few revisions can be large. */
function findLargeRest(files: readonly MemberStatus[], { currentKeys }: SpaceState): number | undefined {
  const used = files.toSorted((a, b) => b.dbSize - a.dbSize)[0]?.dbSizeInUse ?? 0;
  const rest = currentKeys.kind === 'measured' ? used - currentKeys.bytes : 0;
  return rest >= Math.max(largeRestBytes, used * largeRestPart) ? rest : undefined;
}

function describeAlarms(evidence: ClusterEvidence): Outlook {
  const alarms = alarmsOf(evidence).map(
    ({ alarm, memberId }) =>
      `${safeText(alarm)} of ${memberId === 0n ? 'the cluster' : labelOf(evidence, memberId)}`,
  );
  return alarms.length === 0 ? idle('no alarm is raised') : { gain: alarms.join(', '), tone: 'warning' };
}

function describeLostMembers({ members }: ClusterEvidence): Outlook | undefined {
  const lost = members.filter(isLost).map(memberLabel);
  const gain = `${formatList(lost)} ${lost.length === 1 ? 'does' : 'do'} not respond`;
  return lost.length === 0 ? undefined : { gain, tone: 'warning' };
}
