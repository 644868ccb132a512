/** The certificates that the probes have read: from the members' connections, and from this host's files. */

import { cellWidth, fit, wrap } from '../../../base/text/cells.js';
import { calendarDay, formatAge } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import type { CertificateEvidence } from '../../../triage/evidence/cluster/certificate.js';
import type { ClusterEvidence, MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { describeIssuers } from '../../../triage/evidence/cluster/member-settings.js';
import { memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import type { HostEvidence } from '../../../triage/evidence/kubernetes/evidence.js';

type Dates = Omit<CertificateEvidence, 'subject'>;

interface Section {
  readonly title: string;
  /** Without dates, `name` says why there are none. */
  readonly lines: readonly { readonly name: string; readonly dates?: Dates | undefined }[];
}

const describeIssuer = (issuer: string | undefined): string =>
  issuer ? `  issuer: ${safeText(issuer)}` : '';

function listServed(members: readonly MemberEvidence[]): Section['lines'] {
  const issuers = describeIssuers(members.map(({ certificate }) => findValue(certificate)));
  return members.map((member, index) => {
    const { certificate } = member;
    const dates = findValue(certificate);
    const text = certificate.known
      ? safeText(dates?.subject ?? 'no TLS')
      : `unknown: ${findFailure(certificate)}`;
    return { name: `${memberLabel(member)}  ${text}${describeIssuer(issuers[index])}`, dates };
  });
}

const listFiles = (
  files: readonly (Dates & { readonly path: string; readonly isUnused?: boolean | undefined })[] = [],
): Section['lines'] =>
  files
    .toSorted((one, other) => one.validToMs - other.validToMs)
    .map((dates) => ({
      name: `${safeText(dates.path)}${dates.isUnused ? ' (not in use)' : ''}${describeIssuer(dates.issuer)}`,
      dates,
    }));

/** @param host is `checking` until the first check of Kubernetes has ended */
export function listCertificates(
  etcd: Pick<ClusterEvidence, 'members' | 'certificateFiles'> | undefined,
  host: Pick<HostEvidence, 'certificates' | 'forbidden'> | 'checking' | undefined,
): readonly Section[] {
  const own = etcd?.certificateFiles;
  const { certificates = [], forbidden = [] } = typeof host === 'object' ? host : {};
  // Both probes read the API server's certificate for etcd.
  const files = own?.certificates.filter(({ path }) => !certificates.some((each) => each.path === path));
  return [
    { title: 'Served by the members of etcd', lines: listServed(etcd?.members ?? []) },
    {
      title: 'etcd on this host',
      lines: [
        ...listFiles(files),
        ...(own?.problems ?? []).map(({ sentence }) => ({ name: safeText(sentence) })),
      ],
    },
    {
      title: 'Kubernetes on this host',
      lines: [
        ...(host === 'checking' && own !== undefined ? [{ name: 'checking…' }] : []),
        ...listFiles(certificates),
        ...forbidden.map((path) => ({ name: `${safeText(path)}  unknown: permission denied` })),
      ],
    },
  ];
}

const leftWidth = 'not yet valid'.length;

function datesRow({ validFromMs, validToMs }: Dates, nowMs: number): Row {
  const fault = validToMs <= nowMs ? 'expired' : validFromMs > nowMs ? 'not yet valid' : undefined;
  const left = fit(fault ?? `${formatAge(validToMs - nowMs)} left`, leftWidth);
  return [span(` ${calendarDay(validToMs)}  `, 'dim'), span(`${left} `, fault ? 'critical' : 'plain')];
}

const datesWidth = cellWidth(' 2000-01-01  ') + leftWidth + 1;

export function certificateRows(
  sections: readonly Section[],
  has: (...texts: readonly string[]) => boolean,
  columns: number,
  nowMs: number,
): readonly Row[] {
  return sections
    .flatMap(({ title, lines }): readonly Row[] => {
      const rows = lines
        .filter(({ name }) => has(title, name))
        .flatMap(({ name, dates }) =>
          wrap(name, Math.max(1, columns - (dates ? datesWidth : 1))).map((part, index) => [
            ...(index === 0 && dates ? datesRow(dates, nowMs) : [span(' '.repeat(dates ? datesWidth : 1))]),
            span(part),
          ]),
        );
      return rows.length === 0 ? [] : [[], [span(title, 'accent', true)], ...rows];
    })
    .slice(1);
}
