/** No text in these tests is escaped before it reaches its exit. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Box, renderToString } from 'ink';
import stringWidth from 'string-width';
import { fit } from '../../../../source/base/text/cells.js';
import { span } from '../../../../source/base/text/rows.js';
import { copyToClipboard } from '../../../../source/inspector/app/terminal/clipboard.js';
import { titleSequence } from '../../../../source/inspector/app/terminal/sequences.js';
import { Line, PlainLines } from '../../../../source/inspector/components/line.js';
import { Pane } from '../../../../source/inspector/components/pane.js';
import { nastyTexts, unseenCharacter } from '../../../support/nasty-text.js';

const hostile = 'a\x1b[8m\x07\u202e\t\r\nb';
const escaped = String.raw`a\x1b[8m\x07\u{202e}\t\r\nb`;

test('a line shows control characters as text, also to a screen reader', () => {
  assert.equal(renderToString(<Line row={[span(hostile)]} />), escaped);
  assert.equal(renderToString(<PlainLines lines={[hostile, 'c']} />), `${escaped}\nc`);
});

test('random text moves no row, column or border of a pane', () => {
  const size = { columns: 40, rows: 4 };
  for (const text of nastyTexts(60)) {
    const lines = [
      { key: 'a', row: [span(fit(`a${text}`, 20)), span('|')] },
      { key: 'b', row: [span('next')] },
    ];
    const pane = (
      <Pane name="Keys" isFocused={false} {...size} title={[span(`a${text}`)]} note={[]} lines={lines} />
    );
    // Only the skin's bold, dim and colours are removed.
    const frame = renderToString(<Box>{pane}</Box>).replaceAll(/\x1b\[(?:[12]|22|[39]\d)m/gu, '');
    const rows = frame.split('\n');
    assert.doesNotMatch(rows.join(''), unseenCharacter);
    assert.deepEqual(
      rows.map((row) => stringWidth(row)),
      [40, 40, 40, 40],
      frame,
    );
    assert.equal(stringWidth(rows[1]?.split('|')[0] ?? ''), 22, frame);
    assert.match(rows[2] ?? '', /^│ next +│$/u);
  }
});

test('a title cannot end its sequence', () => {
  assert.equal(titleSequence(hostile), `\x1b]2;${escaped}\x07`);
});

test('the clipboard gets no control character but line ends and tabs', async () => {
  let written = '';
  await copyToClipboard(hostile, { write: (text) => (written += text) }, {});
  const copied = Buffer.from(written.slice('\x1b]52;c;'.length, -1), 'base64').toString();
  assert.equal(copied, 'a\\x1b[8m\\x07\\u{202e}\t\r\nb');
});
