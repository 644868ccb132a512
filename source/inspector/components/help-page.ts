import { cellWidth, fit, wrap } from '../../base/text/cells.js';
import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { type ReaderPage, readerRoom } from './reader.js';
import type { ScreenRoom } from './screen-room.js';

export interface HelpSection {
  readonly title: string;
  readonly lines: readonly { readonly keys: string; readonly description: string }[];
}

const columnsMax = 100;
const gap = 2;

interface Widths {
  readonly keys: number;
  readonly description: number;
}

function lineRows({ keys, description }: HelpSection['lines'][number], widths: Widths): readonly Row[] {
  return wrap(description, widths.description).map((line, index) => [
    span(fit(index === 0 ? keys : '', widths.keys + gap), 'accent'),
    span(line),
  ]);
}

function sectionRows({ title, lines }: HelpSection, widths: Widths): readonly Row[] {
  return [[], [span(title, 'plain', true)], ...lines.flatMap((line) => lineRows(line, widths))];
}

/** Creates the page with all keys. Their descriptions are wrapped, never cut. */
export function helpPage(sections: readonly HelpSection[], screen: ScreenRoom): ReaderPage {
  const keys = Math.max(0, ...sections.flatMap(({ lines }) => lines.map((line) => cellWidth(line.keys))));
  const description = Math.max(1, readerRoom(columnsMax, screen).columns - keys - gap);
  const rows = sections.flatMap((section) => sectionRows(section, { keys, description })).slice(1);
  return { name: 'Keys of etcdscope', rows, columnsMax };
}
