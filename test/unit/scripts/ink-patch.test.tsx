import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';
import { test } from 'node:test';
import type * as InkModule from 'ink';
import type { ReactNode } from 'react';
import { FakeTerminal } from '../../support/inspector/fake-terminal.js';
import { nastyTexts } from '../../support/nasty-text.js';
import { scaleRounds } from '../../support/rounds.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';

const inkFolder = new URL('.', import.meta.resolve('ink')).href;

/** `scripts/load-source.mjs` patches a file by its exact URL, so a query loads Ink as it is published. */
async function loadInk(query: string) {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      // Other test files may load in this process at the same time, and must get the patched Ink.
      const isOwnImport = context.parentURL === import.meta.url || context.parentURL?.endsWith(query);
      return isOwnImport && found.url.startsWith(inkFolder) ? { ...found, url: found.url + query } : found;
    },
  });
  try {
    const ink: typeof InkModule = await import(`${inkFolder}index.js`);
    const lineUpdate: { default(previous: string, next: string, columns: number): string } = await import(
      `${inkFolder}line-update.js`
    );
    const measureText: { default(text: string): { width: number }; plainWidth?(text: string): number } =
      await import(`${inkFolder}measure-text.js`);
    return {
      ...ink,
      updateLine: lineUpdate.default,
      measure: measureText.default,
      plainWidth: measureText.plainWidth,
    };
  } finally {
    hooks.deregister();
  }
}

const patched = await loadInk('');
const published = await loadInk('?published');

const columns = 30;
const rows = 6;
/** A box may reach beyond the screen, and its rows must not wrap in the terminal. */
const terminalColumns = 100;

const plainWords = [
  'a',
  'web-1',
  ' ',
  '   ',
  '│',
  '─╮',
  '▁▇',
  '…',
  '❯ ',
  '•',
  '✔',
  '[1m',
  '漢字，',
  'かナ각',
];
const styles = [
  ['1', '22'],
  ['2', '22'],
  ['4', '24'],
  ['7', '27'],
  ['31', '39'],
  ['90', '39'],
] as const;
const code = (parameters: string): string => `\x1b[${parameters}m`;

/** Parts that the inspector's usual rows do not have. A screen gets one list, so that no fallback hides another. */
const oddLists: readonly (readonly string[])[] = [
  plainWords,
  styles.flat().map(code),
  ['0', '', '3', '41', '38;5;200', '1;32', '4:3'].map(code),
  ['か\u3099', '\u{20000}', 'e\u0301', '\u0301', '😀', '👍🏽', '✔\ufe0f', '\t'],
  ['\n', code('7'), code('36')],
  [...nastyTexts(20)],
];

function makeText(random: SeededRandom, oddParts: readonly string[], depth = 0): string {
  return Array.from({ length: 1 + random.below(3) }, () => {
    if (random.chance(20)) {
      return random.pick(oddParts);
    }
    if (depth === 2 || random.chance(50)) {
      return random.pick(plainWords);
    }
    const [open, close] = random.pick(styles);
    return code(open) + makeText(random, oddParts, depth + 1) + code(close);
  }).join('');
}

function makeScreen({ Box, Text, Transform }: typeof patched, random: SeededRandom): ReactNode {
  const oddParts = random.pick(oddLists);
  /** The chance of each layout that the inspector does not use. */
  const oddPercent = random.pick([0, 0, 15]);
  const makeLine = (key: number): ReactNode => {
    const wrap = random.chance(oddPercent) ? 'wrap' : 'truncate';
    const text = (
      <Text key={key} wrap={wrap}>
        {makeText(random, oddParts)}
      </Text>
    );
    // The props of `Text` would style nothing if chalk finds no terminal.
    return random.chance(oddPercent) ? (
      <Transform key={key} transform={(line) => code('4') + line + code('24')}>
        {text}
      </Transform>
    ) : (
      text
    );
  };
  return (
    <Box width={columns} height={rows}>
      {['a', 'b', 'c', 'd'].slice(random.below(4)).map((key) => (
        <Box
          key={key}
          position="absolute"
          flexDirection="column"
          left={random.chance(oddPercent) ? random.pick([-2, columns + 2]) : random.below(columns - 8)}
          top={random.below(rows) - 1}
          width={4 + random.below(20)}
          height={3 + random.below(3)}
          overflow={random.chance(oddPercent) ? 'hidden' : 'visible'}
          borderStyle={random.chance(50) ? 'round' : undefined}
          backgroundColor={random.chance(30) ? 'default' : undefined}
        >
          {Array.from({ length: 1 + random.below(3) }, (_line, index) => makeLine(index))}
        </Box>
      ))}
    </Box>
  );
}

/** Returns the text of each cell that is not an unstyled blank, with its place and its style. */
async function drawCells(terminal: FakeTerminal, output: string): Promise<readonly string[]> {
  // The sign after the last row shows a style that is left open.
  terminal.scribble(`\x1b[0m\x1b[2J\x1b[H${output}\n$`);
  await terminal.flushed();
  const cells: string[] = [];
  for (let y = 0; y <= rows; y += 1) {
    const line = terminal.emulator.buffer.active.getLine(y);
    for (let x = 0; x < terminalColumns; x += 1) {
      const cell = line?.getCell(x);
      if (cell !== undefined && (cell.getChars().trim() !== '' || !cell.isAttributeDefault())) {
        cells.push(JSON.stringify([y, x, terminal.look(x, y), cell.isItalic(), cell.getBgColor()]));
      }
    }
  }
  return cells;
}

test('the patch of Ink draws and updates random screens as the published Ink does', async (context) => {
  assert.equal(published.plainWidth, undefined);
  const terminal = new FakeTerminal(terminalColumns, rows + 1);
  context.after(() => terminal.dispose());
  const seed = testSeed();
  const random = seededRandom(seed);
  for (let round = 0; round < scaleRounds(750); round += 1) {
    const expected = published.renderToString(makeScreen(published, random.copy()), { columns });
    const actual = patched.renderToString(makeScreen(patched, random), { columns });
    const about = `TEST_SEED=${seed}, round ${round}: ${JSON.stringify({ actual, expected })}`;
    if (actual !== expected) {
      assert.deepEqual(await drawCells(terminal, actual), await drawCells(terminal, expected), about);
    }
    for (const line of actual.split('\n')) {
      const next = line.slice(0, random.below(line.length + 1)) + makeText(random, random.pick(oddLists));
      assert.equal(patched.updateLine(line, next, columns), published.updateLine(line, next, columns), about);
    }
  }
});

test('the patch of Ink takes its short way for the rows of the inspector, and measures each character as Ink does', () => {
  assert.equal(
    patched.plainWidth?.(`${code('2')}│${code('22')}❯ ${code('36')}web-1${code('39')} … ✔ • 漢`),
    17,
  );
  for (let unit = 0; unit <= 0xffff; unit += 1) {
    const text = String.fromCharCode(unit);
    if (patched.plainWidth?.(text) !== -1) {
      assert.equal(patched.measure(text).width, published.measure(text).width, text);
    }
  }
});
