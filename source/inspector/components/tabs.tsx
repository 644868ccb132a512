import type { ReactNode } from 'react';
import type { Row, Span } from '../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../base/text/rows.js';
import { severitySign } from '../../base/text/severity-sign.js';
import { Line } from './line.js';

/** How many things in a pane need attention, and the severity of the worst. */
export interface TabCount {
  readonly count: number;
  readonly severity: 'warning' | 'critical';
}

export interface Tab extends Partial<TabCount> {
  /** The key that opens it. */
  readonly key: string;
  readonly name: string;
  readonly isActive: boolean;
}

const countMax = 99;
const shortNameLength = 3;

interface TabLabel extends Tab {
  readonly isTight?: boolean;
}

/** Returns `5:Triage▲2`. The colon binds a key to its name where a single blank separates the tabs. */
function labelRow({ key, name, isActive, count, severity, isTight }: TabLabel): Row {
  const text = name === '' || isTight ? `${key}${name}` : `${key}:${name}`;
  const label: Span = { text, tone: isActive ? 'accent' : 'dim', bold: isActive, inverse: isActive };
  if (count === undefined || severity === undefined) {
    return [label];
  }
  const sign = severitySign(severity);
  const amount = count > countMax ? `${countMax}+` : count;
  return [label, { text: `${sign.text}${amount}`, tone: sign.tone, bold: true, inverse: isActive }];
}

const labelsWidth = (tabs: readonly TabLabel[]): number =>
  tabs.reduce((sum, tab) => sum + rowWidth(labelRow(tab)), 0);

/**
 * Drops the colons after the digits if the tabs do not fit. It then shortens names, first to three letters and then to
 * nothing. Long names go before short names, and the names of tabs with a count go last. Keys, counts and the name of
 * the active tab stay.
 */
function fitNames(whole: readonly Tab[], columns: number): readonly TabLabel[] {
  const fits = (some: readonly TabLabel[]): boolean => labelsWidth(some) + some.length <= columns;
  if (fits(whole)) {
    return whole;
  }
  const tabs = whole.map((tab) => ({ ...tab, isTight: /\d/u.test(tab.key) }));
  const order = [...tabs.entries()]
    .filter(([, { isActive }]) => !isActive)
    .sort(
      ([, a], [, b]) => Math.sign(a.count ?? 0) - Math.sign(b.count ?? 0) || b.name.length - a.name.length,
    );
  const fitted = [...tabs];
  for (const length of [shortNameLength, 0]) {
    for (const [index, tab] of order) {
      if (fits(fitted)) {
        return fitted;
      }
      fitted[index] = { ...tab, name: tab.name.slice(0, length) };
    }
  }
  return fitted;
}

const gapMax = 3;

/** Returns each tab with the blanks before it. */
function layOutTabs(tabs: readonly Tab[], columns: number): readonly Row[] {
  const fitted = fitNames(tabs, columns);
  const spare = columns - 1 - labelsWidth(fitted);
  const gap = Math.max(1, Math.min(gapMax, Math.floor(spare / (tabs.length - 1))));
  return fitted.map((tab, index) => [span(' '.repeat(index === 0 ? 1 : gap)), ...labelRow(tab)]);
}

interface TabsProps {
  readonly tabs: readonly Tab[];
  readonly columns: number;
}

export function Tabs({ tabs, columns }: TabsProps): ReactNode {
  return <Line row={cutRow(layOutTabs(tabs, columns).flat(), columns)} />;
}

/** Returns the tab at a column; undefined past the last tab. */
export function findTabAt(tabs: readonly Tab[], columns: number, column: number): Tab | undefined {
  let right = 0;
  const index = layOutTabs(tabs, columns).findIndex((row) => {
    right += rowWidth(row);
    return column < right;
  });
  return tabs[index];
}
