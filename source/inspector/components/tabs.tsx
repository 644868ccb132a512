import type { ReactNode } from 'react';
import type { Span, Tone } from '../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../base/text/rows.js';
import { Line } from './line.js';

export interface Tab {
  readonly name: string;
  readonly active: boolean;
  /** A sign after the name, such as `✖`. Without one its cell stays blank. */
  readonly sign?: { readonly text: string; readonly tone: Tone } | undefined;
}

function tabSpans({ name, active, sign }: Tab, number: number, isNamed: boolean): readonly Span[] {
  const text = isNamed || active ? ` ${number} ${name} ` : ` ${number} `;
  const label: Span = { text, tone: active ? 'accent' : 'dim', bold: active, inverse: active };
  return [label, sign === undefined ? span(' ') : span(sign.text, sign.tone, true)];
}

function showsNames(tabs: readonly Tab[], width: number): boolean {
  return tabs.reduce((sum, tab, index) => sum + rowWidth(tabSpans(tab, index, true)), 0) <= width;
}

interface TabsProps {
  readonly tabs: readonly Tab[];
  readonly columns: number;
}

/** Tabs with the number keys that open them. If there is little room, only the active tab has its name. */
export function Tabs({ tabs, columns }: TabsProps): ReactNode {
  const isNamed = showsNames(tabs, columns);
  const row = tabs.flatMap((tab, index) => tabSpans(tab, index, isNamed));
  return <Line row={cutRow(row, columns)} />;
}

/** Returns the index of the tab at a column; undefined past the last one. */
export function tabAt(tabs: readonly Tab[], width: number, column: number): number | undefined {
  const named = showsNames(tabs, width);
  let right = 0;
  for (const [index, tab] of tabs.entries()) {
    right += rowWidth(tabSpans(tab, index, named));
    if (column < right) {
      return index;
    }
  }
  return undefined;
}
