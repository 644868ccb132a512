import { isRestartMark, joinTexts, listParts, type Text } from '../../../messages/message.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { describeRestart, withoutMemberList } from '../../evidence/cluster/restart-cost.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import { thisHost } from '../../evidence/kubernetes/names.js';
import { type Finding, isAbout, joinSteps, listSteps } from '../../result/finding.js';

/**
 * Adds to the first step that restarts a member whether the quorum holds without that member now. Such a step has a
 * `RestartMark`, as `commandsOf(evidence).restart` does.
 */
export function addRestartNote<T extends Finding>(finding: T, evidence: ClusterEvidence | undefined): T {
  const steps = listSteps(finding.next);
  const first = steps.find((step) => listParts(step).some(isRestartMark));
  if (first === undefined) {
    return finding;
  }
  const names = listParts(first).find(isRestartMark)?.restarted;
  const note =
    evidence === undefined
      ? withoutMemberList
      : describeRestart(evidence, listRestarted(finding, evidence, names));
  const noted = steps.map((step) => dropMarks(step === first ? insertNote(step, note) : step));
  return { ...finding, next: Array.isArray(finding.next) ? noted : joinSteps(noted) };
}

/** The note stands before a command, so that it is read first, and so that no full stop is copied with the command. */
function insertNote(step: Text, note: string): Text {
  const parts = listParts(step);
  const at = parts.findIndex(isRestartMark) - 1;
  const before = parts[at];
  return typeof before === 'string' && before.endsWith(': ')
    ? joinTexts(parts.with(at, `${before.slice(0, -2)} (${note}): `))
    : joinSteps(step, note);
}

const dropMarks = (text: Text): Text => joinTexts(listParts(text).filter((part) => !isRestartMark(part)));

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
