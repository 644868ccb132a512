/** Fits the description of a change into its column. It only leaves text out, so what is masked stays masked. */

import { cellWidth, cutEnd, takeLastCells } from '../../../base/text/cells.js';
import type { Row, Span } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';

const separator = span(' · ');
const more = span(' …', 'dim');

const joinParts = (parts: Row): Row => parts.flatMap((part, at) => (at === 0 ? [part] : [separator, part]));

const isTrouble = ({ tone }: Span): boolean => tone === 'critical' || tone === 'warning';

function rankPart({ tone }: Span): number {
  if (tone === 'critical') {
    return 0;
  }
  if (tone === 'warning') {
    return 1;
  }
  return tone === 'dim' ? 3 : 2;
}

const rankParts = (parts: Row): Row => parts.toSorted((one, other) => rankPart(one) - rankPart(other));

/**
 * Returns the end of a phrase that says the most: a condition's reason, the new value, or the only value. An
 * arrow between spaces is part of a sentence.
 */
const findOutcome = (phrase: string): string | undefined =>
  (/\(\w+\)$/u.exec(phrase) ?? /(?<! )→[^→]*$/u.exec(phrase) ?? /(?<=^\S+ )\S+$/u.exec(phrase))?.[0];

const readLabel = (phrase: string): string => phrase.slice(0, phrase.indexOf(' ') + 1);

/** These values say nothing by themselves. */
const needsLabel = /^→?(?:True|False|Unknown|[\d/]+)$/u;

/** Kubernetes names its states with a capital, such as `Running`. A part of such a name says nothing. */
const oldState = /(?<=^\S+ )[A-Z][\w:/]*(?=→)/u;

/** Returns the forms of a part that still say its point, from long to short. */
function listShortForms(part: Span): readonly string[] {
  const outcome = isTrouble(part) ? findOutcome(part.text) : undefined;
  const hasReason = outcome !== undefined && !needsLabel.test(outcome);
  return [
    part.text,
    part.text.replace(oldState, '…'),
    ...(hasReason ? [outcome.replaceAll(/^[→(]|\)$/gu, '')] : []),
  ];
}

/** Cuts the old value first, and then the label: `status …→ErrImageNeverPull`. A sentence is cut at its end. */
function cutPhrase(part: Span, width: number): string {
  const forms = listShortForms(part);
  const phrase = forms.find((form) => cellWidth(form) <= width) ?? forms.at(-1) ?? '';
  const outcome = cellWidth(phrase) > width ? findOutcome(phrase) : undefined;
  if (outcome === undefined) {
    return cutEnd(phrase, width);
  }
  const label = readLabel(phrase);
  const left = width - cellWidth(label) - 1;
  // The tag of an image is at its end.
  if (cellWidth(outcome) <= left || (outcome.includes('/') && left > width / 2)) {
    return `${label}…${takeLastCells(phrase, left)}`;
  }
  return cellWidth(outcome) < width ? `…${takeLastCells(phrase, width - 1)}` : cutEnd(phrase, width);
}

/** Returns the cells that a description needs to say its main point: its worst trouble, or its first part. */
export function measureMainPart(parts: Row): number {
  const [main] = rankParts(parts);
  return main === undefined ? 0 : Math.min(...listShortForms(main).map(cellWidth));
}

/** Joins the parts in at most `width` cells. If not all fit, trouble comes first, and `…` stands for the rest. */
export function fitParts(parts: Row, width: number): Row {
  const whole = joinParts(parts);
  const [main, ...others] = rowWidth(whole) > width ? rankParts(parts) : [];
  if (main === undefined) {
    return whole;
  }
  const row = [{ ...main, text: cutPhrase(main, width) }];
  for (const part of others) {
    const left = width - rowWidth(row);
    if (rowWidth([separator, part, more]) > left) {
      return rowWidth([more]) > left ? row : [...row, more];
    }
    row.push(separator, part);
  }
  return row;
}
