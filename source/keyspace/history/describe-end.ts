import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { HistoryEnd } from './key-history.js';

/** Says why a history has no older steps, and how sure that is. */
export function describeEnd(end: HistoryEnd): string {
  return endTexts(end)[0];
}

/** The same text in several lengths, the longest first. */
export function endTexts(end: HistoryEnd): readonly [string, ...string[]] {
  switch (end.kind) {
    case 'compacted':
      return compactedTexts(end.oldest);
    case 'created':
      return createdTexts(end);
    case 'unknown':
      return unknownTexts(end);
    case 'stopped':
      return [`stopped after ${formatCount(end.requests, 'request')}; there may be more`];
  }
}

type EndOf<Kind> = Extract<HistoryEnd, { kind: Kind }>;

function unknownTexts({ revision, isPresent }: EndOf<'unknown'>): readonly [string, string] {
  const at = `at rev ${formatNumber(revision)}`;
  return isPresent
    ? [`the key existed ${at}, with a value from before the WAL begins`, 'older value not in the WAL']
    : [`the WAL does not prove the key's state ${at}`, 'older state not proven'];
}

const compactedTexts = (oldest: number): readonly [string, string] => [
  `history from rev ${formatNumber(oldest)} (compacted before)`,
  `compacted before ${formatNumber(oldest)}`,
];

function createdTexts({ oldest, unseen, isLogged }: EndOf<'created'>): readonly [string, ...string[]] {
  const isWhole = oldest <= 1;
  const [since, short] = isWhole
    ? (['history is complete', 'history is complete'] as const)
    : compactedTexts(oldest);
  if (unseen === 0) {
    return [since, short];
  }
  const left = describeUnseen(unseen);
  const doubt = isLogged
    ? `${formatCount(unseen, 'revision')} may have deleted an earlier generation, which the WAL does not name`
    : `no earlier generation found, ${left}; undelete checks all`;
  return [
    `${isWhole ? '' : `${since}; `}${doubt}`,
    isWhole ? `no earlier generation found; ${left}` : `${short}; ${left}`,
    isWhole ? left : `${short}; ${formatNumber(unseen)} unseen`,
  ];
}

/** The text for revisions at which it was not checked whether the key existed. */
export function describeUnseen(unseen: number): string {
  return `${formatCount(unseen, 'revision')} not checked`;
}
