/**
 * Makes the README's picture. It runs the demo of the built program in a pseudo-terminal, presses keys, and
 * saves the screen as an SVG file in `media/`.
 *
 *   node --import tsx/esm scripts/media.ts
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { openTerminal, type Terminal } from '../test/support/program/terminal.js';
import { screenToSvg } from './media/svg.js';

const root = path.join(import.meta.dirname, '..');
const folder = path.join(root, 'media');

interface Picture {
  readonly file: string;
  readonly title: string;
  readonly prepare: (terminal: Terminal) => Promise<void>;
}

const down = '\x1b[B';
const right = '\x1b[C';

/** Returns the first word of the selected row. Changes in the cluster do not affect it. */
const selectedName = (screen: string): string | undefined => /│❯[ ▸▾]*([^\s│]+)/u.exec(screen)?.[1];

/**
 * Moves down to the row with this name. After each key it waits for another name to be selected, because rows
 * above may appear and disappear.
 */
async function select(terminal: Terminal, name: string): Promise<void> {
  await terminal.see(name);
  const selected = (): string | undefined => selectedName(terminal.screen());
  while (selected() !== name) {
    const before = selected();
    terminal.type(down);
    // A frame may arrive in two pieces, and between them no row is selected.
    await terminal.until(`for the row below ${before}`, () => ![before, undefined].includes(selected()));
  }
}

async function browse(terminal: Terminal): Promise<void> {
  await terminal.see('healthy');
  // The cursor may jump back to the first row until the whole root is listed.
  await terminal.see(/\d+ of \d+ loaded · \d+ ms read/);
  for (const directory of ['/registry/', 'pods/', 'default/']) {
    await select(terminal, directory);
    terminal.type(right);
  }
  await select(terminal, 'web-1');
  await terminal.see(/"kind": "Pod"/);
  // The watch log is full then. A slow machine may have more changes by now.
  await terminal.see(/ (?:2[4-9]|[3-9]\d|[\d,]{3,}) changes/);
}

const pictures: readonly Picture[] = [
  {
    file: 'dashboard.svg',
    title: 'etcdscope on its demo cluster: keys, a value, the watch log and the members',
    prepare: browse,
  },
];

async function savePicture(terminal: Terminal, { file, title, prepare }: Picture): Promise<void> {
  await prepare(terminal);
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, file), screenToSvg(terminal.emulator, title));
  process.stdout.write(`media/${file}\n`);
}

const terminal = openTerminal(['local', '--demo'], { columns: 120, rows: 40 });
try {
  for (const picture of pictures) {
    await savePicture(terminal, picture);
  }
  terminal.type('q');
  await terminal.exited;
} catch (error) {
  terminal.kill();
  throw error;
}
