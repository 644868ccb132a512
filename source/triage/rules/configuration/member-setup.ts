/** Reports faults in the addresses, ports, certificates and files of this host's member while it responds. */

import { safeText } from '../../../base/text/safe-text.js';
import { listStopCommands } from '../../../etcd/distributions/printed-steps.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { message, setting } from '../../../messages/message.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findChangedFiles, findEdit } from '../../evidence/configuration/unloaded-files.js';
import {
  findHostEtcd,
  findLocal,
  findServingOnHost,
  isSilentAtAdvertisedUrl,
  listOutdatedPeerUrls,
} from '../../evidence/host/own-member.js';
import {
  isOfCertificate,
  isOutOfConnections,
  mayBeOtherMember,
  type StartCause,
} from '../../evidence/start/cause.js';
import { buildTitle } from '../../evidence/title.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { describeCorrection } from '../start/correction.js';
import { appendRestart } from '../steps/member-commands.js';
import { describeStop, triageAgain } from '../steps/stop-first.js';

const consequences = {
  'member-address-unusable': 'etcd runs, but whatever uses that address cannot reach it',
  'member-certificate-unusable': 'existing connections continue, but new TLS connections can fail',
  'member-files-deleted': 'the member loses its data when its process ends',
  'member-on-other-data':
    'each directory may have writes that the other lacks, and the next edit of a manifest or setting can switch between them',
} as const;
type Code = keyof typeof consequences;

const dataCodes: Partial<Record<StartCause['id'], Code>> = {
  'missing-file': 'member-files-deleted',
  'missing-volume': 'member-files-deleted',
  'ignored-directory': 'member-on-other-data',
  'duplicate-manifest': 'member-on-other-data',
};

export const memberSetupRule = defineRule({
  id: 'member-setup',
  link: 'member',
  provesLink: true,
  scope: 'local-member',
  subject: 'members',
  section: 'host',
  codes: {
    'member-address-unusable': {
      severities: ['warning', 'critical'],
      when: 'The member serves requests, but one of its addresses or ports cannot be reached. It is critical if this host has lost an address that etcd needs for its next start.',
    },
    'member-certificate-unusable': {
      severities: ['warning'],
      when: "The member serves requests, but one of its certificates does not match its key, its CA or the member's addresses.",
      traits: ['about-certificate', 'about-tls', 'about-credentials'],
    },
    'member-files-deleted': {
      severities: ['critical'],
      when: 'The files that etcd has open were deleted, renamed or hidden by a mount.',
    },
    'member-on-other-data': {
      severities: ['critical'],
      when: 'The member may be running on the wrong data. A copy of its manifest, or a setting that etcd ignores, names another directory that contains data.',
    },
  },
  judge: judgeMemberSetup,
});

function judgeMemberSetup(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const [member, setup] = [findServingOnHost(evidence), findLocal(evidence)?.checks?.setup];
  if (member === undefined || setup === undefined) {
    return [];
  }
  const name = memberLabel(member);
  if (setup.causes.length > 0) {
    return setup.causes
      .filter((cause) => !isReported(evidence, cause))
      .map((cause) => reportCause(evidence, name, cause));
  }
  if (setup.unchecked.length > 0) {
    return [reportUnknown(`the setup of ${name}`, setup.unchecked, '', name)];
  }
  if (member.route === 'advertised') {
    return [reportOk(`${name} serves at its advertised URL`, name)];
  }
  const etcd = findHostEtcd(evidence);
  // Other installations may advertise a URL that only works from other hosts.
  if (etcd === undefined || distributionOf(etcd.installation).clientReach !== 'everywhere') {
    return [];
  }
  return isSilentAtAdvertisedUrl(member, etcd)
    ? [reportUnknown(`whether ${name} serves at its advertised URL`, 'it did not respond in time', '', name)]
    : [reportAdvertised(member)];
}

/** Other rules report a full port, dates, unusable files, and the configuration of a member without a leader. */
function isReported(evidence: ClusterEvidence, cause: StartCause): boolean {
  const { certificateFiles } = evidence;
  return (
    isOutOfConnections(cause) ||
    (cause.details?.kind === 'replaced-data' && findChangedFiles(evidence)?.leavesData === true) ||
    (cause.details?.kind === 'unserved-url' &&
      findEdit(findChangedFiles(evidence), 'listen-client-urls') !== undefined) ||
    (cause.concerns === 'configuration' &&
      findLocal(evidence)?.start?.causes.some(({ id }) => id === cause.id) === true) ||
    (cause.id === 'certificate-expired' && certificateFiles !== undefined) ||
    (cause.id === 'certificate-file' &&
      certificateFiles?.problems.some(({ path }) => safeText(path) === cause.path) === true)
  );
}

function reportCause(evidence: ClusterEvidence, name: string, cause: StartCause): Verdict<Code> {
  // If the flags already have a new address, etcd can restart without the old address.
  const isEdited = listOutdatedPeerUrls(evidence).length > 0;
  const ofNetwork = isOfCertificate(cause) ? 'member-certificate-unusable' : 'member-address-unusable';
  const code = dataCodes[cause.id] ?? ofNetwork;
  const isFailure = cause.id === 'address-missing' && !isEdited && !cause.isNoFailure;
  return {
    severity: cause.id in dataCodes || isFailure ? 'critical' : 'warning',
    code,
    cause: cause.id,
    ...(cause.id === 'address-missing' && { traits: ['about-lost-address'] }),
    subject: name,
    ...buildTitle(cause.realName ?? name, cause.title),
    evidence: cause.evidence,
    ...adviseOnSetup(evidence, cause, isUnloaded(evidence, cause) ? failingStart : consequences[code]),
  };
}

const failingStart =
  'etcd still runs with its earlier settings. Do not restart it now, because it would not start with these';

const isUnloaded = (evidence: ClusterEvidence, { id }: StartCause): boolean =>
  (id === 'certificate-file' || id === 'key-mismatch') &&
  (findChangedFiles(evidence)?.settings.length ?? 0) > 0;

function adviseOnSetup(
  evidence: ClusterEvidence,
  cause: StartCause,
  why: string,
): Advice & { readonly why: string } {
  const etcd = findLocal(evidence)?.etcd;
  const correction = describeCorrection(cause, etcd);
  if (etcd !== undefined && mayBeOtherMember(cause) && !cause.isNoFailure) {
    return {
      why: 'etcd does not start with these settings, and the response at that address comes from another host',
      ...joinAdvice(buildStep(describeStop({ etcd }), ...listStopCommands(etcd)), correction, triageAgain),
    };
  }
  return cause.details?.kind === 'foreign-address'
    ? {
        why: 'clients that use that address reach the other member',
        ...joinAdvice(correction, appendRestart('restart etcd', evidence)),
      }
    : { why, ...correction };
}

const reportAdvertised = (member: MemberEvidence): Verdict<Code> => ({
  severity: 'warning',
  code: 'member-address-unusable',
  subject: memberLabel(member),
  title: `${memberLabel(member)} does not respond at its advertised client URL`,
  why: consequences['member-address-unusable'],
  evidence: safeText(
    `it advertises ${member.clientUrls.join() || 'no URL'}, and responds only at ${member.endpoint}`,
  ),
  next: message`compare ${setting('advertise-client-urls')} with ${setting('listen-client-urls')}, and check the firewall of this host`,
});
