/** Decides which findings follow from a broken path. They report an absence, and their own steps would be wrong. */

import type { CauseId } from '../../causes/catalogue.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { formatFacts, listFacts } from '../../evidence/facts.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { describeRepeatedError, findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import { type BrokenPath, listBrokenPaths, listBrokenVoterPaths } from '../../evidence/peers/broken-paths.js';
import { formatPeerTable } from '../../evidence/peers/describe-table.js';
import { isResponding } from '../../evidence/peers/responses.js';
import { type Finding, type FindingCode, isAbout } from '../../result/finding.js';
import { repairPathFirst } from '../start/down-member.js';

/** The advice of these findings already depends on the broken paths, and says if a member is really down too. */
const aboutQuorum: readonly FindingCode[] = ['quorum-lost', 'no-member-responds', 'members-unknown'];
const aboutLeader: readonly FindingCode[] = ['no-leader', 'linearizable-reads-fail'];
const aboutMembers: readonly FindingCode[] = [
  'member-down',
  'member-unreachable',
  'learner-down',
  'member-never-started',
  'member-cannot-read',
  'leader-disagreement',
  'peers-disconnected',
];
/** If only the log shows one of these causes, it does not say which side is wrong. */
const ofBothSides: readonly CauseId[] = [
  'peers-unreachable',
  'peer-scheme',
  'certificate-authority',
  'certificate-expired',
  'certificate-names',
  'certificate-rejected',
];

export function explainByPaths<T extends Finding>(
  findings: readonly T[],
  evidence: ClusterEvidence,
): readonly T[] {
  return findings.map((finding) => {
    const isAbsence = [aboutQuorum, aboutLeader, aboutMembers].some((codes) => codes.includes(finding.code));
    if (!(isAbsence ? isOfPath(finding, evidence) : isCausedByPath(finding, evidence))) {
      return isAbsence ? addResponses(finding, evidence) : finding;
    }
    const keepsSteps = !isAbsence || aboutQuorum.includes(finding.code);
    return {
      ...finding,
      traits: [...(finding.traits ?? []), 'follows-path'],
      // A member that has never started may be given up, whatever keeps it out.
      ...(!keepsSteps && finding.code !== 'member-never-started' && { next: repairPathFirst, commands: [] }),
      ...(finding.code === 'member-never-started' && {
        next: `${repairPathFirst}. If the member is not needed, give it up`,
        commands: finding.commands?.slice(-1) ?? [],
      }),
    };
  });
}

function isOfPath(finding: Finding, evidence: ClusterEvidence): boolean {
  const own = findMemberOnHost(evidence);
  const paths = listBrokenPaths(evidence);
  if (paths.some(({ member, fault }) => member === own && fault.step === 'loopback')) {
    return (
      finding.code === 'member-never-started' || (!evidence.quorumRead.known && evidence.members.length === 2)
    );
  }
  if (!aboutMembers.includes(finding.code)) {
    return listBrokenVoterPaths(evidence).length > 0;
  }
  const runs = own !== undefined && findDownMember(evidence)?.isRunning !== false;
  const isCutOff = runs && paths.some(({ member }) => !member.isLearner);
  const names = [...paths.map(({ member }) => member), ...(isCutOff ? [own] : [])].map(memberLabel);
  return (finding.members ?? [finding.subject]).every((name) => names.includes(name));
}

const refusesAuthority = ({ fault }: BrokenPath): boolean =>
  fault.step === 'certificate' && fault.refusal.by === 'this-host' && fault.refusal.reason === 'authority';

function isCausedByPath({ code, cause: id }: Finding, evidence: ClusterEvidence): boolean {
  if (code === 'other-cluster-calls') {
    return listBrokenPaths(evidence).some(({ fault }) => fault.step === 'other-cluster');
  }
  const paths = listBrokenPaths(evidence).filter(({ member }) => !member.isLearner);
  if (id === undefined || paths.length === 0) {
    return false;
  }
  const local = findLocal(evidence);
  const causes = [findDownMember(evidence)?.causes, local?.start?.causes, local?.checks?.setup?.causes];
  const cause = causes.flatMap((each) => each ?? []).find((each) => each.id === id);
  // If this host trusts neither its own certificate nor those of its peers, its CA file is the odd one.
  if (id === 'certificate-authority' && paths.some(refusesAuthority)) {
    return true;
  }
  // A certificate for the listed address would not make that address lead here.
  if (
    id === 'certificate-names' &&
    paths.some(({ fault }) => fault.step === 'own-port' && fault.closure === 'other-address')
  ) {
    return true;
  }
  return id === 'no-quorum'
    ? cause?.details === undefined
    : cause?.witness !== undefined && ofBothSides.includes(id);
}

/** If the members run and no cause was found, the table and the log are the best lead. */
function addResponses<T extends Finding>(finding: T, evidence: ClusterEvidence): T {
  const own = findMemberOnHost(evidence);
  const isConcerned = (member: MemberEvidence): boolean =>
    aboutMembers.includes(finding.code)
      ? isAbout(finding, memberLabel(member)) && (member === own || !member.status.known)
      : member !== own;
  const runs = evidence.members.some((member) => isConcerned(member) && isResponding(evidence, member));
  if (finding.code === 'member-unreachable' || !runs) {
    return finding;
  }
  const warnings = describeRepeatedError(evidence).filter(
    (each) => !formatFacts(finding.evidence).includes(each),
  );
  return { ...finding, evidence: listFacts(finding.evidence, formatPeerTable(evidence), warnings) };
}
