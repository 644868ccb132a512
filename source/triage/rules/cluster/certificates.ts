import { formatList } from '../../../base/text/format-list.js';
import { formatCount } from '../../../base/text/quantities.js';
import type { Validity } from '../../../host/credentials/validity.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { isUnstarted } from '../../evidence/cluster/member-state.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { formatValidity, validityTraits } from '../../evidence/configuration/validity.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import { nameHostOf } from '../../evidence/host/shared-host.js';
import {
  type DateProblem,
  describeTimeLeft,
  judgeDates,
  listDateProblems,
  suggestKubeadmRenewal,
  suggestRenewal,
} from '../configuration/certificate-dates.js';
import {
  buildSubject,
  type Codes,
  defineRule,
  reportNeutral,
  reportOk,
  reportUnknown,
  type Verdict,
} from '../rule.js';
import { commandsOf } from '../steps/member-commands.js';

const codes = {
  'served-certificate-expiring': {
    severities: ['warning', 'critical'],
    when: 'The certificate on a client port expires soon.',
    threshold: 'The limits of [`certificate-file-expiring`](#certificate-file-expiring) apply.',
    traits: validityTraits.expiring,
  },
  'served-certificate-expired': {
    severities: ['critical'],
    when: 'The certificate on a client port has expired.',
    traits: validityTraits.expired,
  },
  'served-certificate-not-yet-valid': {
    severities: ['critical'],
    when: 'The certificate on a client port is not valid yet.',
    traits: validityTraits.early,
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const certificatesRule = defineRule({
  id: 'certificates',
  subject: 'TLS',
  section: 'space',
  codes,
  judge: judgeCertificates,
});

/** Judges the certificates that members serve on their client ports, by this machine's clock. */
function judgeCertificates(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { members, probedAtMs } = evidence;
  if (members.every(isUnstarted)) {
    return [reportUnknown('certificates', 'no member is known')];
  }
  const served = members.flatMap((member) => {
    const certificate = findValue(member.certificate);
    return certificate === undefined ? [] : [{ ...certificate, member }];
  });
  const notable = [
    ...listDateProblems(served, probedAtMs).map((problem) => reportDates(evidence, problem)),
    ...members.flatMap(judgeUnknown),
  ];
  if (notable.length > 0) {
    return notable;
  }
  if (served.length > 0) {
    return [reportOk(`${formatCount(served.length, 'certificate')} ${describeTimeLeft(served, probedAtMs)}`)];
  }
  const isPlain = members.some(({ certificate }) => certificate.known);
  return [
    isPlain
      ? reportNeutral('no TLS on the client port')
      : reportUnknown('certificates', 'no member responds'),
  ];
}

/** Returns nothing for a member that does not respond, because another rule reports it. */
function judgeUnknown(member: MemberEvidence): readonly Verdict<Code>[] {
  const { certificate, status } = member;
  if (certificate.known || !status.known) {
    return [];
  }
  const name = memberLabel(member);
  return [reportUnknown(`${name}: certificate`, findFailure(certificate) ?? '', '', name)];
}

function reportDates(
  evidence: ClusterEvidence,
  problem: DateProblem<Validity & { readonly member: MemberEvidence }>,
): Verdict<Code> {
  const { group } = problem;
  // The title speaks of one certificate, however many members there are.
  const { state, severity, text } = judgeDates([group[0]], evidence.probedAtMs);
  const members = group.map(({ member }) => member);
  const names = members.map(memberLabel);
  const isOwn = group.every(({ member }) => member === findMemberOnHost(evidence));
  return {
    code: `served-certificate-${state}`,
    link: state === 'expiring' ? 'none' : 'consensus',
    severity,
    ...buildSubject(names),
    title: `certificate of ${formatList(names)} ${text}`,
    why: 'clients that verify the certificate, such as Kubernetes, cannot connect outside its validity period',
    evidence: `the served certificate is valid from ${formatValidity(group[0], evidence.probedAtMs)}, by this machine’s clock`,
    ...((isOwn && suggestKubeadmRenewal(evidence, problem, 'the certificate')) ||
      suggestRenewal(
        commandsOf(evidence, members).renewal,
        1,
        `on ${nameHostOf(evidence, members, 'its host')}, one member at a time: `,
      )),
  };
}
