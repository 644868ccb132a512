import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { Box, renderToString } from 'ink';
import type { ReactNode } from 'react';
import stringWidth from 'string-width';
import { listWindow } from '../../../../source/base/text/list-window.js';
import { progressBar } from '../../../../source/base/text/progress-bar.js';
import { rowText, rowWidth, span } from '../../../../source/base/text/rows.js';
import { safeText } from '../../../../source/base/text/safe-text.js';
import { matchRows } from '../../../../source/inspector/app/input/help/rows.js';
import { Dialog, dialogRoom, dialogTopMax } from '../../../../source/inspector/components/dialog.js';
import { hintsRow } from '../../../../source/inspector/components/hints.js';
import { Line } from '../../../../source/inspector/components/line.js';
import { Modal } from '../../../../source/inspector/components/modal.js';
import { noticeRows } from '../../../../source/inspector/components/notice.js';
import { Pane } from '../../../../source/inspector/components/pane.js';
import { Prompt } from '../../../../source/inspector/components/prompt.js';
import {
  Reader,
  type ReaderPage,
  readerRoom,
  readerTopMax,
} from '../../../../source/inspector/components/reader.js';
import type { ScreenRoom } from '../../../../source/inspector/components/screen-room.js';
import { columnWidth, tableHeading, tableRow } from '../../../../source/inspector/components/table.js';
import { findTabAt, type Tab, Tabs } from '../../../../source/inspector/components/tabs.js';
import { nastyTexts } from '../../../support/nasty-text.js';
import { scaleRounds } from '../../../support/rounds.js';

/** Returns the lines that Ink draws, without colours. */
function draw(children: ReactNode, { columns, rows }: ScreenRoom): readonly string[] {
  const screen = (
    <Box flexDirection="column" width={columns} height={rows}>
      {children}
    </Box>
  );
  return stripVTControlCharacters(renderToString(screen, { columns })).split('\n');
}

/** Returns the lines of a modal, without the empty screen around it. */
const drawModal = (modal: ReactNode, screen: ScreenRoom): readonly string[] =>
  draw(modal, screen)
    .map((line) => line.trim())
    .filter((line) => line !== '');

describe('pane', () => {
  test('stands around its lines, with a title above and a note below', () => {
    const size = { columns: 30, rows: 5 };
    const lines = [
      { key: 'a', row: [span('▾ registry/')] },
      { key: 'b', row: [span('web-1')], selected: true },
    ];
    const content = { title: [span('/registry')], note: [span('8 of 951,400')], lines };
    assert.deepEqual(draw(<Pane name="Keys" isFocused={false} {...size} {...content} />, size), [
      '╭ Keys ─ /registry ──────────╮',
      '│ ▾ registry/                │',
      '│❯web-1                      │',
      '│                            │',
      '╰───────────── 8 of 951,400 ─╯',
    ]);
  });

  test('draws a text field in place of its last line', () => {
    const size = { columns: 16, rows: 4 };
    const lines = ['one', 'two and more'].map((key) => ({ key, row: [span(key)] }));
    const content = { title: [], lines, prompt: { label: '/', text: 'web' } };
    assert.equal(draw(<Pane name="Keys" isFocused {...size} {...content} />, size)[2], '│ / web▏       │');
  });

  test('keeps the end of a long text in sight', () => {
    const prompt = <Prompt label="/" text="registry/pods" columns={10} />;
    assert.deepEqual(draw(prompt, { columns: 20, rows: 1 }), [' / …y/pods▏']);
  });

  test('is exactly as large as it should be, whatever is in it', () => {
    for (const nasty of nastyTexts(scaleRounds(150))) {
      const text = safeText(nasty);
      const row = [span(text), span(text, 'dim')];
      const lines = [
        { key: 'a', row },
        { key: 'b', row, selected: true },
      ];
      const content = { name: text, title: row, note: row, lines, prompt: { label: text, text } };
      for (const columns of [6, 9, 20]) {
        const size = { columns, rows: 5 };
        const drawn = draw(<Pane isFocused {...size} {...content} />, size);
        assert.equal(drawn.length, 5);
        for (const line of drawn) {
          assert.equal(stringWidth(line), columns, `${columns}: ${JSON.stringify(line)}`);
          assert.match(line, /^[╭│╰].*[╮│╯]$/u);
        }
      }
    }
  });
});

describe('modal', () => {
  function cover(text: string, columns: number): readonly string[] {
    const screen = { columns, rows: 5 };
    const beneath = ['a', 'b', 'c', 'd', 'e'].map((key) => <Line key={key} row={[span(text)]} />);
    const modal = (
      <Modal key="modal" screen={screen} columns={6} rows={3} tone="accent">
        <Line row={[span('X')]} />
      </Modal>
    );
    return draw([...beneath, modal], screen);
  }

  test('covers what is beneath and moves nothing else', () => {
    assert.deepEqual(cover('abcdefghijk', 11), [
      'abcdefghijk',
      'ab╭  ──╮ijk',
      'ab│X   │ijk',
      'ab╰────╯ijk',
      'abcdefghijk',
    ]);
  });

  test('leaves a blank for half of a wide character', () => {
    assert.equal(cover('漢字漢字漢字', 12)[2], '漢 │X   │ 字');
    assert.equal(cover('🚀🚀🚀🚀🚀🚀', 12)[2], '🚀 │X   │ 🚀');
  });

  test('keeps the width of every row', () => {
    for (const nasty of nastyTexts(scaleRounds(200))) {
      const text = `|${safeText(nasty)}漢字漢字漢字|`;
      const width = stringWidth(text);
      for (const line of cover(text, width)) {
        assert.equal(stringWidth(line), width, JSON.stringify(line));
      }
    }
  });
});

describe('dialog', () => {
  const dialog = {
    title: [span('Defragment 3 members')],
    tone: 'warning',
    lines: [[span('Each member serves nothing while it works.')]],
    prompt: { label: "Type the cluster's name to confirm:", text: 'prod' },
  } as const;
  const hints = [{ key: 'esc', text: 'cancel' }];

  test('is as high as what it says', () => {
    const screen = { columns: 60, rows: 24 };
    const rows = drawModal(<Dialog content={dialog} hints={hints} screen={screen} />, screen);
    assert.deepEqual(rows, [
      '╭ Defragment 3 members ──────────────────────────────────╮',
      '│ Each member serves nothing while it works.             │',
      '│                                                        │',
      "│ Type the cluster's name to confirm: prod▏              │",
      '╰─────────────────────────────────────────── esc cancel ─╯',
    ]);
  });

  test('never outgrows the screen, and keeps its text field', () => {
    const screen = { columns: 40, rows: 10 };
    const lines = Array.from({ length: 50 }, (_, index) => [span(`line ${index}`)]);
    const drawFrom = (top: number) =>
      drawModal(<Dialog content={{ ...dialog, lines }} hints={hints} top={top} screen={screen} />, screen);
    const rows = drawFrom(0);
    assert.ok(rows.length <= screen.rows);
    assert.ok(rows.every((row) => stringWidth(row) === stringWidth(rows[0] ?? '')));
    assert.match(rows.join('\n'), /prod▏/);
    assert.ok(dialogRoom(screen).columns < screen.columns);
    assert.match(rows.at(-1) ?? '', /↓ 46 more lines/);
    const last = drawFrom(dialogTopMax(lines, screen));
    assert.match(last.join('\n'), /line 49[\s\S]*↑ 46 above/);
  });
});

describe('help', () => {
  const drawPage = (page: ReaderPage, top: number, screen: ScreenRoom) =>
    drawModal(<Reader page={page} top={top} screen={screen} />, screen);
  const lines = Array.from({ length: 30 }, (_, index) => ({
    keys: `k${index}`,
    description: `does ${index}`,
  }));
  const screen = { columns: 80, rows: 24 };
  const page = {
    name: 'Shortcuts',
    ...matchRows([{ title: 'Everywhere', lines }], readerRoom(screen).columns),
  };

  test('scrolls to its end and no further', () => {
    const last = drawPage(page, readerTopMax(page, screen), screen);
    assert.match(last.at(-2) ?? '', /k29/);
    assert.ok(last.length <= screen.rows);
  });

  test('says how much more there is in either direction', () => {
    const topMax = readerTopMax(page, screen);
    const foot = (top: number) => drawPage(page, top, screen).at(-1) ?? '';
    assert.match(foot(0), new RegExp(`↓ ${topMax} more lines  esc close`));
    assert.match(foot(3), new RegExp(`↓ ${topMax - 3} more lines  ↑ 3 above  esc close`));
    assert.match(foot(topMax), new RegExp(`─ ↑ ${topMax} above  esc close`));
  });

  test('never cuts what a key does', () => {
    const description = 'what '.repeat(40).trim();
    const narrow = { columns: 40, rows: 60 };
    const rows = drawPage(
      {
        name: 'Shortcuts',
        ...matchRows([{ title: 'Keys', lines: [{ keys: 'x', description }] }], readerRoom(narrow).columns),
      },
      0,
      narrow,
    );
    const text = rows.join(' ');
    assert.equal(text.match(/what/g)?.length, 40);
    assert.doesNotMatch(text, /…/);
  });
});

describe('small parts', () => {
  test('hints: whole ones, as many as there is room for', () => {
    const hints = [
      { key: '⏎', text: 'open' },
      { key: '/', text: 'filter' },
    ];
    assert.equal(rowText(hintsRow(hints, 40)), '⏎ open  / filter');
    assert.equal(rowText(hintsRow(hints, 15)), '⏎ open');
    assert.equal(rowText(hintsRow(hints, 3)), '');
  });

  test('hints: the way out before all others', () => {
    const hints = [
      { key: '⏎', text: 'open' },
      { key: 'f', text: 'format' },
      { key: 'esc', text: 'close' },
    ];
    assert.equal(rowText(hintsRow(hints, 40)), '⏎ open  f format  esc close');
    assert.equal(rowText(hintsRow(hints, 20)), '⏎ open  esc close');
    assert.equal(rowText(hintsRow(hints, 12)), 'esc close');
    assert.equal(rowText(hintsRow(hints, 8)), '⏎ open');
  });

  test('progress: exactly its width, full only when all is done', () => {
    for (const ratio of [-1, 0, 0.031, 0.5, 0.999, 1, 7, Number.NaN]) {
      assert.equal(rowWidth(progressBar(ratio, 10)), 10, `${ratio}`);
    }
    assert.equal(rowText(progressBar(0.5, 10)), '█████░░░░░');
    assert.equal(rowText(progressBar(1, 4)), '████');
    assert.notEqual(rowText(progressBar(0.99, 4)), '████');
  });

  test('tables: columns keep their width', () => {
    const columns = [
      { heading: 'NAME', width: 6 },
      { heading: 'DB', width: 8, align: 'right' },
      { heading: 'KEY', width: 5, align: 'middle-cut' },
    ] as const;
    assert.equal(rowText(tableHeading(columns)), 'NAME          DB  KEY  ');
    assert.equal(
      rowText(tableRow(columns, [span('m1'), span('412 MB'), span('abcdefgh')])),
      'm1        412 MB  ab…gh',
    );
    assert.equal(columnWidth(['m1', 'member-12'], 4, 8), 8);
    assert.equal(columnWidth(['m1'], 4, 8), 4);
  });

  test('list: the window moves as little as it can', () => {
    assert.deepEqual(listWindow(0, 5, 100, 10), { top: 0, end: 10 });
    assert.deepEqual(listWindow(0, 10, 100, 10), { top: 1, end: 11 });
    assert.deepEqual(listWindow(50, 20, 100, 10), { top: 20, end: 30 });
    assert.deepEqual(listWindow(95, 99, 100, 10), { top: 90, end: 100 });
    assert.deepEqual(listWindow(3, 0, 2, 10), { top: 0, end: 2 });
  });

  test('notice: a sentence in three lines at most, the sign before it', () => {
    assert.deepEqual(noticeRows('ok', 'done', 12).map(rowText), [' ✔ done     ']);
    const long = noticeRows('critical', 'word '.repeat(60), 30);
    assert.equal(long.length, 3);
    assert.ok(long.every((row) => rowWidth(row) === 30));
    assert.match(rowText(long[2] ?? []), /…/);
  });

  test('tabs: at every width each has its number and count, and a click finds it', () => {
    const names = ['Overview', 'Keys', 'Value', 'Watch', 'Members', 'Triage', 'Actions', 'Objects'];
    const createTabs = (active: number, counts: Readonly<Record<string, number>>): readonly Tab[] =>
      names.map((name, index) => {
        const count = counts[name];
        return {
          key: `${index}`,
          name,
          isActive: index === active,
          ...(count && { count, severity: 'warning' }),
        };
      });
    const drawTabs = (tabs: readonly Tab[], columns: number): string =>
      draw(<Tabs tabs={tabs} columns={columns} />, { columns: 120, rows: 1 }).join('');
    assert.equal(
      drawTabs(createTabs(0, { Members: 1, Triage: 3, Objects: 12 }), 80),
      ' 0:Overview 1:Keys 2:Value 3:Watch 4:Members▲1 5:Triage▲3 6:Actions 7:Objects▲12',
    );
    const pods: Tab = { key: 'p', name: 'Pods', isActive: false, count: 9, severity: 'warning' };
    assert.equal(
      drawTabs([...createTabs(0, { Members: 1, Triage: 3, Objects: 9 }), pods], 80),
      ' 0Overview 1Keys 2Value 3Watch 4Members▲1 5Triage▲3 6Actions 7Objects▲9 p:Pods▲9',
    );
    for (let columns = 40; columns <= 120; columns += 1) {
      const active = columns % names.length;
      const tabs = createTabs(active, { Members: 7, Triage: 25, Objects: 5_000 });
      const line = drawTabs(tabs, columns);
      assert.match(line, /^ 0\S* +1\S* +2\S* +3\S* +4\S*▲7 +5\S*▲25 +6\S* +7\S*▲99\+$/u);
      assert.ok(line.length <= columns && new RegExp(`${active}:?${names[active]}`).test(line), line);
      for (const { index, 0: label } of line.matchAll(/\S+/gu)) {
        assert.equal(findTabAt(tabs, columns, index)?.key, label[0]);
        assert.equal(findTabAt(tabs, columns, index + label.length - 1)?.key, label[0]);
      }
    }
  });
});
