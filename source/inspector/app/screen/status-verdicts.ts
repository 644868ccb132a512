/** The verdicts at the beginning of the status line. */

import { cellWidth, cutMiddle } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { severityOrder } from '../../../triage/severity.js';
import type { SubjectVerdict } from '../../../triage/subject-verdict.js';

export type ShownVerdict = Pick<SubjectVerdict, 'severity' | 'text' | 'others'>;

const gap = span('  ');
const reasonWidthMin = 12;

function signRow({ severity }: ShownVerdict, text: string): Row {
  const sign = severitySign(severity);
  return [span(`${sign.text} ${text}`, sign.tone, true)];
}

/**
 * Shortens a long reason to the part before the colon. If that is still too long, its middle is cut, because
 * figures stand at the end.
 */
function fitReason({ text, others }: ShownVerdict, width: number): string {
  const more = others > 0 ? ` +${others}` : '';
  const room = Math.max(reasonWidthMin, width - more.length);
  const [beginning = ''] = text.split(': ');
  return (cellWidth(text) <= room ? text : cutMiddle(beginning, room)) + more;
}

function verdictRow(verdict: ShownVerdict, name: string | undefined, width = Number.POSITIVE_INFINITY): Row {
  const label = name === undefined ? '' : `${name}${verdict.text.includes(' ') ? ':' : ''} `;
  return signRow(verdict, label + fitReason(verdict, width - rowWidth(signRow(verdict, label))));
}

/**
 * Shows etcd's verdict, and that of Kubernetes if there is one. Where both do not fit, the worse one keeps its
 * reason, and the other one only its sign. Of two that are equally bad that is etcd's, which Kubernetes depends on.
 */
export function verdictsRow(etcd: ShownVerdict, kubernetes: ShownVerdict | undefined, width: number): Row {
  if (kubernetes === undefined) {
    return verdictRow(etcd, undefined, width);
  }
  const isEtcdFirst = severityOrder.indexOf(etcd.severity) <= severityOrder.indexOf(kubernetes.severity);
  const shorten = (name: string, room: number): Row => {
    const other = isEtcdFirst ? signRow(kubernetes, name) : signRow(etcd, 'etcd');
    const rest = room - rowWidth([...other, gap]);
    return isEtcdFirst
      ? [...verdictRow(etcd, 'etcd', rest), gap, ...other]
      : [...other, gap, ...verdictRow(kubernetes, name, rest)];
  };
  const whole = [
    [...verdictRow(etcd, 'etcd'), gap, ...verdictRow(kubernetes, 'Kubernetes')],
    shorten('Kubernetes', Number.POSITIVE_INFINITY),
  ];
  return whole.find((row) => rowWidth(row) <= width) ?? shorten('K8s', width);
}
