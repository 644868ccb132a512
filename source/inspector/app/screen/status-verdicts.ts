import { cellWidth, cutEnd, cutMiddle } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { isProblem, severityOrder } from '../../../triage/result/severity.js';
import type { SubjectVerdict } from '../../../triage/result/subject-verdict.js';

export type ShownVerdict = Pick<SubjectVerdict, 'severity' | 'text' | 'others'> & {
  /** Replaces a `text` that does not fit. */
  readonly shortText?: string | undefined;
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

/** Returns the longest word that has the punctuation of a name or a path. */
const findLongestName = (text: string): string | undefined =>
  text
    .split(' ')
    .filter((word) => /[-./]/u.test(word))
    .toSorted((one, other) => other.length - one.length)[0];

/** Returns undefined if the text has no name, or if too little of the name would remain. */
function cutName(text: string, room: number): string | undefined {
  const name = findLongestName(text);
  if (name === undefined) {
    return undefined;
  }
  const nameRoom = room - cellWidth(text) + cellWidth(name);
  return nameRoom < nameWidthMin ? undefined : text.replace(name, () => cutMiddle(name, nameRoom));
}

/** The word that was cut, with a figure before it, because a figure says nothing without its unit. */
const cutWord = /(?: [\d.,]+)? \S*$/u;
/** A text without spaces has no word to drop. */
const lastCharacter = /.…$/u;

function dropLastWords(text: string, room: number): string {
  // The additional cell may be the space after a word that fits exactly.
  const cut = cutEnd(text, room + 1);
  return cut.replace(cutWord.test(cut) ? cutWord : lastCharacter, '…');
}

/** Returns the first form that fits: the whole text, its short text, or that text with a shorter name or fewer words. */
function shortenReason({ text, shortText = text }: ShownVerdict, room: number): string {
  if (cellWidth(text) <= room) {
    return text;
  }
  if (cellWidth(shortText) <= room) {
    return shortText;
  }
  return cutName(shortText, room) ?? dropLastWords(shortText, room);
}

function fitReason(verdict: ShownVerdict, width: number): string {
  const more = verdict.others > 0 ? ` +${verdict.others}` : '';
  return shortenReason(verdict, Math.max(reasonWidthMin, width - more.length)) + more;
}

/** `etcd healthy`, but `etcd: no leader`. */
function formatLabel(name: string, { text }: ShownVerdict): string {
  const isOneWord = !text.includes(' ');
  return isOneWord ? `${name} ` : `${name}: `;
}

function verdictRow(verdict: ShownVerdict, name: string | undefined, width = Number.POSITIVE_INFINITY): Row {
  const label = name === undefined ? '' : formatLabel(name, verdict);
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
