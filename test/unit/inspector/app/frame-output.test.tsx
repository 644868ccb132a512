import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Chalk } from 'chalk';
import { render, Text } from 'ink';
import { diffFrames } from '../../../../source/inspector/app/terminal/frame-diff.js';
import { sendChangesOnly } from '../../../../source/inspector/app/terminal/frame-output.js';
import { FakeTerminal } from '../../../support/inspector/fake-terminal.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';

const [columns, rows] = [24, 8];
const paint = new Chalk({ level: 2 });
const styles = [
  String,
  String,
  paint.bold,
  paint.dim.bold,
  paint.inverse.cyan,
  paint.underline,
  paint.redBright,
];

/** Six cells, so that four pieces reach the last column. */
function makePiece(random: SeededRandom): string {
  const text = random.chance(4)
    ? '名前e\u0301m'
    : random.pick(['      ', 'web-01', 'web-02', '│ 1m ●', 'a    b']);
  return (random.chance(3) ? paint.ansi256(200) : random.pick(styles))(text);
}

const makeRow = (random: SeededRandom) => Array.from({ length: random.below(5) }, () => makePiece(random));

function changeFrame(frame: string[][], random: SeededRandom): void {
  const count = random.below(3);
  frame.splice(random.below(rows - count + 1), count);
  frame.splice(random.below(frame.length + 1), 0, ...Array.from({ length: count }, () => makeRow(random)));
  const row = random.pick(frame);
  row.splice(random.below(4), 1, ...(random.chance(70) ? [makePiece(random)] : []));
}

async function readCells(terminal: FakeTerminal): Promise<readonly string[]> {
  await terminal.flushed();
  return Array.from({ length: rows * columns }, (_, at) => {
    const look = terminal.look(at % columns, Math.floor(at / columns));
    return JSON.stringify({ ...look, text: look.text || ' ' });
  });
}

test('the differences of random frames give the same cells as the whole frames', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const [updated, repainted] = [new FakeTerminal(columns, rows), new FakeTerminal(columns, rows)];
  const frame = Array.from({ length: rows }, () => makeRow(random));
  let before = frame.map(() => '');
  for (let step = 0; step < 300; step++) {
    changeFrame(frame, random);
    const after = frame.map((row) => row.join(''));
    updated.scribble(diffFrames(before, after));
    repainted.scribble(`\x1b[H\x1b[2J${after.join('\n')}`);
    assert.deepEqual(await readCells(updated), await readCells(repainted), `seed ${seed}, step ${step}`);
    assert.equal(updated.emulator.buffer.active.cursorY, rows - 1);
    before = after;
  }
});

test('a list that scrolls in Ink sends only its new row, and every row after the screen was cleared', async (t) => {
  const terminal = new FakeTerminal(columns, rows);
  const write = t.mock.method(terminal.stdout, 'write');
  const list = (letters: string) => ['title', ...[...letters].map((letter) => letter.repeat(9)), 'footer'];
  const draw = (letters: string) => <Text>{list(letters).join('\n')}</Text>;
  const stdout = sendChangesOnly(terminal.stdout);
  const ink = render(draw('abcdef'), {
    stdout,
    stdin: terminal.stdin,
    interactive: true,
    alternateScreen: true,
    patchConsole: false,
  });
  t.after(() => ink.unmount());
  const listSentWords = async (letters: string) => {
    await ink.waitUntilRenderFlush();
    write.mock.resetCalls();
    ink.rerender(draw(letters));
    await ink.waitUntilRenderFlush();
    assert.deepEqual(terminal.lines, list(letters));
    return write.mock.calls.flatMap((call) => String(call.arguments[0]).match(/[a-z]{5,}/gu) ?? []);
  };
  assert.deepEqual(await listSentWords('bcdefg'), ['ggggggggg']);
  assert.deepEqual(await listSentWords('abcdef'), ['aaaaaaaaa']);
  ink.clear();
  assert.deepEqual(await listSentWords('bcdefg'), list('bcdefg'));
});
