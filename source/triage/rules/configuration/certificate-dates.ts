import { type Group, listGroups } from '../../../base/collections.js';
import { formatList } from '../../../base/text/format-list.js';
import { dayMs, formatAge, formatDay } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Renewal } from '../../../etcd/distributions/distribution.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { wordRenewal } from '../../../etcd/distributions/renewal.js';
import { replaceWithRepair } from '../../../etcd/distributions/steps/certificate-commands.js';
import { findValidityState, isRenewalDue, type Validity } from '../../../host/credentials/validity.js';
import { joinTexts } from '../../../messages/message.js';
import { shellCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';
import type { Advice } from '../../result/finding.js';
import { reportOk, type Verdict } from '../rule.js';

const criticalMs = 7 * dayMs;

/** Certificates with the same problem. They are one finding, because they are renewed together. */
export interface DateProblem<Certificate> {
  readonly group: Group<Certificate>;
  readonly state: 'expiring' | 'expired' | 'not-yet-valid';
  readonly severity: 'critical' | 'warning';
  /** The predicate of a title whose subject is the certificates, such as `expire in 3 d`. */
  readonly text: string;
}

/** @param kindOf separates certificates that are renewed in different ways */
export function listDateProblems<Certificate extends Validity>(
  certificates: readonly Certificate[],
  nowMs: number,
  kindOf?: (certificate: Certificate) => string,
): readonly DateProblem<Certificate>[] {
  const due = certificates.filter(
    (each) => findValidityState(each, nowMs) !== 'valid' || isRenewalDue(each, nowMs),
  );
  return listGroups(due, (each) => `${judgeDates([each], nowMs).text} ${kindOf?.(each)}`).map((group) => ({
    group,
    ...judgeDates(group, nowMs),
  }));
}

export function judgeDates(group: Group<Validity>, nowMs: number): Omit<DateProblem<Validity>, 'group'> {
  const [state, leftMs] = [findValidityState(group[0], nowMs), group[0].validToMs - nowMs];
  if (state === 'not-yet-valid') {
    const text = `${group.length === 1 ? 'is' : 'are'} not valid before ${formatDay(group[0].validFromMs, nowMs)}`;
    return { severity: 'critical', state, text };
  }
  if (state === 'expired') {
    return { severity: 'critical', state, text: `expired ${formatAge(-leftMs)} ago` };
  }
  const text = `${group.length === 1 ? 'expires' : 'expire'} in ${formatAge(leftMs)}`;
  return { severity: leftMs <= criticalMs ? 'critical' : 'warning', state: 'expiring', text };
}

/** Returns one remark for the certificates that are due for renewal, but that nothing is known to use. */
export function remarkOnUnused(
  certificates: readonly (Validity & { readonly path: string; readonly isUnused?: boolean })[],
  nowMs: number,
): readonly Verdict<never>[] {
  const due = certificates.filter((each) => each.isUnused && isRenewalDue(each, nowMs));
  const [first] = due;
  if (first === undefined) {
    return [];
  }
  const title = `a certificate in ${safeText(first.path)} ${judgeDates([first], nowMs).text}, but seems unused`;
  const paths = new Set(due.slice(1).map(({ path }) => safeText(path)));
  return [
    {
      ...reportOk(title, 'this host'),
      why: 'no known configuration names it, or it is a CA that signs nothing on this host. Renew it if another client needs it',
      evidence: paths.size === 0 ? '' : `there are more in ${formatList([...paths])}`,
    },
  ];
}

/** The usual renewal of an installation leaves its CAs unchanged. */
export const authorityRenewal: Renewal = {
  text: 'issue the CA certificate again with the same key, or rotate the CA and every certificate that it signed. Follow the documentation of your installation',
};

/** For a file on a kubeadm host that kubeadm does not manage. */
export const customRenewal: Renewal = wordRenewal((it) => `renew ${it} with the tool that created ${it}`);

/** Returns a text such as `valid for 90 d or longer`. */
export const describeTimeLeft = (certificates: readonly Validity[], nowMs: number): string =>
  `valid for ${formatAge(Math.min(...certificates.map(({ validToMs }) => validToMs)) - nowMs)} or longer`;

/** Returns the next step on a kubeadm host, if a new certificate helps. kubeadm can only sign with the CA's key. */
export function suggestKubeadmRenewal(
  evidence: ClusterEvidence,
  { state }: DateProblem<Validity>,
  certificates: string,
): Advice | undefined {
  if (
    !distributionOf(findHostEtcd(evidence)?.installation).canIssueCertificates ||
    state === 'not-yet-valid'
  ) {
    return undefined;
  }
  const next = `have the CA issue a replacement, because the CA's key is not on this host. If another master has the key, copy it to this host and run triage again`;
  const isExternal = evidence.certificateFiles?.certificates.some((each) => each.isExternalAuthority);
  return isExternal ? { next } : replaceWithRepair(certificates);
}

/**
 * Returns the next step for `count` certificates, with a command that can be copied.
 * @param before words that begin the step
 */
export function suggestRenewal(
  { text, pluralText = text, command }: Renewal,
  count: number,
  before = '',
): Advice {
  return {
    next: joinTexts([before, count === 1 ? text : pluralText]),
    commands: command === undefined ? [] : [shellCommand(command)],
  };
}
