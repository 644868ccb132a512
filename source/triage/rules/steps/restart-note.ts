import { isMark, joinTexts, listParts, type Mark, type Part } from '../../../messages/message.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { describeRestart, withoutMemberList } from '../../evidence/cluster/restart-cost.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import { thisHost } from '../../evidence/kubernetes/names.js';
import { type Finding, isAbout, joinSteps, type Step } from '../../result/finding.js';

const isRestartMark = (part: Part): part is Extract<Mark, { readonly action: 'restart' }> =>
  isMark(part) && part.action === 'restart';

/** Adds to the first step that restarts a member whether the quorum holds without that member now. */
export function addRestartNote(
  steps: readonly Step[],
  finding: Finding,
  evidence: ClusterEvidence | undefined,
): readonly Step[] {
  const mark = steps.flatMap(({ text }) => listParts(text)).find(isRestartMark);
  const first = steps.findIndex(({ text }) => listParts(text).some(isRestartMark));
  if (mark === undefined) {
    return steps;
  }
  const note =
    evidence === undefined
      ? withoutMemberList
      : describeRestart(evidence, listRestarted(finding, evidence, mark.members));
  return steps.map(({ text, commands }, index) => {
    const parts = listParts(text);
    const place = index === first && mark.note === 'here' ? parts.indexOf(mark) : -1;
    const bare = joinTexts(
      parts.map((part, at) => (at === place ? ` (${note})` : part)).filter((part) => !isRestartMark(part)),
    );
    return { text: index === first && place < 0 ? joinSteps(bare, note) : bare, commands };
  });
}

/** A mark without names is about the finding's members. The step may be for any member if the finding names none. */
function listRestarted(
  finding: Finding,
  evidence: ClusterEvidence,
  names: readonly string[] | undefined,
): readonly MemberEvidence[] {
  const own = findMemberOnHost(evidence);
  if (
    names === undefined &&
    own !== undefined &&
    (finding.scope === 'local-member' || finding.subject === thisHost)
  ) {
    return [own];
  }
  const named = evidence.members.filter(
    (member) => names?.includes(memberLabel(member)) ?? isAbout(finding, memberLabel(member)),
  );
  return named.length > 0 ? named : evidence.members;
}
