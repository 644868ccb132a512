import { cellWidth, cutEnd, cutMiddle } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { isProblem, severityOrder } from '../../../triage/result/severity.js';
import type { SubjectVerdict } from '../../../triage/result/subject-verdict.js';

export type ShownVerdict = Pick<SubjectVerdict, 'severity' | 'text' | 'others'> & {
  /** Replaces `etcd`, or `Kubernetes` where there is room. */
  readonly name?: string | undefined;
};

const gap = span('  ');
const reasonWidthMin = 12;

function signRow({ severity }: ShownVerdict, text: string): Row {
  const sign = severitySign(severity);
  return [span(`${sign.text} ${text}`, sign.tone, true)];
}

const nameWidthMin = 12;

/** Cuts the middle of a long name if that is enough, and else leaves out whole words at the end. */
function cutWords(text: string, room: number): string {
  const words = text.split(' ');
  const [name = ''] = words.filter((word) => /[-./]/u.test(word)).toSorted((a, b) => b.length - a.length);
  const nameRoom = room - cellWidth(text) + cellWidth(name);
  if (cellWidth(text) <= room || nameRoom >= nameWidthMin) {
    return text.replace(name, () => cutMiddle(name, nameRoom));
  }
  // A figure says nothing without its unit.
  return cutEnd(text, room + 1).replace(/(?: [\d.,]+)? \S*$|.…$/u, '…');
}

/** Shortens a long reason to the part before the colon, then by how long it has lasted, then by its words. */
function fitReason({ text, others }: ShownVerdict, width: number): string {
  const more = others > 0 ? ` +${others}` : '';
  const room = Math.max(reasonWidthMin, width - more.length);
  const [beginning = ''] = text.split(': ');
  const timeless = beginning.replace(/ for (?:\d+[smhdy])+$/u, '');
  return ([text, beginning].find((each) => cellWidth(each) <= room) ?? cutWords(timeless, room)) + more;
}

function verdictRow(verdict: ShownVerdict, name: string | undefined, width = Number.POSITIVE_INFINITY): Row {
  const label = name === undefined ? '' : `${name}${verdict.text.includes(' ') ? ':' : ''} `;
  return signRow(verdict, label + fitReason(verdict, width - rowWidth(signRow(verdict, label))));
}

/**
 * Shows etcd's verdict, and the Kubernetes verdict if there is one. If both do not fit, the worse verdict
 * keeps its reason, and the other only its sign. If both are equally bad, etcd keeps its reason, because
 * Kubernetes depends on etcd.
 * @param reserved cells that the verdict on Kubernetes leaves free for etcd's figures
 */
export function verdictsRow(
  etcd: ShownVerdict,
  kubernetes: ShownVerdict | undefined,
  width: number,
  reserved = 0,
): Row {
  if (kubernetes === undefined) {
    return verdictRow(etcd, undefined, width);
  }
  const { name: store = 'etcd' } = etcd;
  const isEtcdFirst = severityOrder.indexOf(etcd.severity) <= severityOrder.indexOf(kubernetes.severity);
  const shorten = (name: string, room: number): Row => {
    const other = isEtcdFirst ? signRow(kubernetes, name) : signRow(etcd, store);
    const rest = room - rowWidth([...other, gap]);
    return isEtcdFirst
      ? [...verdictRow(etcd, store, rest), gap, ...other]
      : [...other, gap, ...verdictRow(kubernetes, name, rest)];
  };
  const { name = 'Kubernetes' } = kubernetes;
  const whole = [
    [...verdictRow(etcd, store), gap, ...verdictRow(kubernetes, name)],
    shorten(name, Number.POSITIVE_INFINITY),
  ];
  const room = isProblem(etcd.severity) && !isProblem(kubernetes.severity) ? width : width - reserved;
  const shortest = shorten('K8s', isEtcdFirst ? width : room);
  return whole.find((row) => rowWidth(row) <= room) ?? shortest;
}
