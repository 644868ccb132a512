/**
 * Makes the pictures of the docs. It runs the demo of the built program in a pseudo-terminal, presses keys, and
 * saves each screen as an SVG file in `media/`, which takes about five minutes.
 * Run it on an idle machine: a busy one adds findings about slow disks.
 *
 *   npm run build && node --import tsx/esm scripts/media.ts [FILE]
 *
 * With a file name, such as `graphs.svg`, it makes only the pictures of that file's session.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { openTerminal, type Terminal } from '../test/support/program/terminal.js';
import { recordScreen } from './media/animation.js';
import { screenToSvg } from './media/svg.js';

const root = path.join(import.meta.dirname, '..');
const folder = path.join(root, 'media');

interface Picture {
  readonly file: string;
  readonly title: string;
  /** Starts from the screen of the picture before. */
  readonly prepare: (terminal: Terminal) => Promise<void>;
  /** Makes it an animation, which ends when this resolves. */
  readonly play?: (terminal: Terminal) => Promise<void>;
}

const down = '\x1b[B';
const right = '\x1b[C';
const escapeKey = '\x1b';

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

/** Waits for the frame of the new size, because some keys depend on the layout. */
async function resize(terminal: Terminal, columns: number, rows: number): Promise<void> {
  terminal.resize(columns, rows);
  await terminal.until(`for a frame of ${columns}×${rows}`, (screen) =>
    /^╰.*╯$/u.test(screen.split('\n')[rows - 2] ?? ''),
  );
}

async function awaitStart(terminal: Terminal): Promise<void> {
  await terminal.see('3 of 3 responding');
  await terminal.see('Press 4, then D');
  await terminal.unsee('Press 4, then D');
}

async function showOverview(terminal: Terminal): Promise<void> {
  await awaitStart(terminal);
  // A single wait has a time limit.
  for (let bars = 1; bars <= 6; bars += 1) {
    await terminal.see(new RegExp(`│ requests ·*[▁-█]{${bars}}`, 'u'));
  }
  await terminal.see(/ready 0\/1→1\/1.*CrashLoopBackOff, /su);
}

/** The second rollout is recorded, because the tail has then seen all of it. */
async function awaitRollout(terminal: Terminal): Promise<void> {
  await awaitStart(terminal);
  await resize(terminal, 100, 30);
  terminal.type('p');
  await terminal.see('1.5.0 → 1.6.0');
}

async function followRollout(terminal: Terminal): Promise<void> {
  await terminal.see('rolling out');
  await terminal.see('1 in trouble · 5 ready');
}

async function followChanges(terminal: Terminal): Promise<void> {
  await resize(terminal, 120, 24);
  terminal.type('w');
  await terminal.see('1.6.0→1.7.0');
  await terminal.see(/1\.6\.0→1\.7\.0[\s\S]*ContainerCreating→Running/u);
}

async function browse(terminal: Terminal): Promise<void> {
  await resize(terminal, 120, 30);
  terminal.type('1');
  // The cursor may jump back to the first row until the whole root is listed.
  await terminal.see(/─ [\d,]+ keys ─╯/);
  for (const directory of ['/config/', 'gateway/', '/registry/', 'pods/']) {
    await select(terminal, directory);
    terminal.type(right);
  }
  await select(terminal, 'shop/');
  // The size is shown once all values are read.
  await terminal.see(/Directory ─ \S*shop\/[\s\S]*─ \d+ keys, [\d.]+ kB ─╯/u);
}

/** Presses the key of a pane, and waits until that pane is the only one. */
async function showPane(terminal: Terminal, key: string, title: string): Promise<void> {
  terminal.type(key);
  await terminal.see(new RegExp(`^╭ ${title} [^╭\\n]*╮$`, 'mu'));
}

async function showActions(terminal: Terminal): Promise<void> {
  // This size has room for one pane.
  await resize(terminal, 100, 27);
  await showPane(terminal, '6', 'Actions');
  await terminal.see(/█ keys \d/u);
  await terminal.unsee('measuring');
}

async function planFreeSpace(terminal: Terminal): Promise<void> {
  await select(terminal, 'Free');
  terminal.type('\r');
  await terminal.see('Snapshot:');
  terminal.type('\x15/tmp/before.db\r');
  await terminal.see('to confirm');
}

async function loseMember(terminal: Terminal): Promise<void> {
  terminal.type(escapeKey);
  await terminal.unsee('to confirm');
  await resize(terminal, 110, 24);
  await showPane(terminal, '4', 'Members');
  // A lost leader would add findings about the election.
  if (/❯.* leader /u.test(await terminal.see(/❯.* (?:leader|follower) /u))) {
    terminal.type(down);
    await terminal.see(/❯.* follower /u);
  }
  terminal.type('K\r');
  await terminal.see('2 of 3');
  await showPane(terminal, '5', 'Triage');
  await terminal.see(/❯.*member-down[\s\S]*In Members/u);
}

/** Selects the first member whose screen matches. */
async function selectMember(terminal: Terminal, wanted: RegExp): Promise<void> {
  for (const [index, key] of ['g', 'j', 'j'].entries()) {
    terminal.type(key);
    if (wanted.test(await terminal.see(new RegExp(`Load of local${index + 1}[^]*╯`, 'u')))) {
      return;
    }
  }
}

/** Waits for one bar after the other, because a single wait has a time limit. */
async function awaitBars(terminal: Terminal, count: number): Promise<void> {
  for (let bars = 1; bars <= count; bars += 1) {
    await terminal.see(new RegExp(`│ requests +\\S+ ·*[▁-█○]{${bars}}`, 'u'));
  }
}

/** Shows the former leader, some time after it was killed and restarted. */
async function showGraphs(terminal: Terminal): Promise<void> {
  await terminal.see('3 of 3 responding');
  await resize(terminal, 88, 36);
  await showPane(terminal, '4', 'Members');
  await awaitBars(terminal, 10);
  await selectMember(terminal, /❯.* leader /u);
  terminal.type('K\r');
  await terminal.see(/2 of 3 members responding.*stopped responding.*became the leader/su);
  terminal.type('s');
  await terminal.see('3 of 3 members responding');
  await awaitBars(terminal, 46);
}

/** It has its own session, because its graphs take longer than the rollouts of the tour. */
const overview: Picture = {
  file: 'overview.svg',
  title:
    'The overview of the demo cluster: the verdict, the last hour, changes, members, space, load, keys and pods',
  prepare: showOverview,
};

const tour: readonly Picture[] = [
  {
    file: 'rollout.svg',
    title: 'The tail by workload: a rollout, and a pod that runs out of memory',
    prepare: awaitRollout,
    play: followRollout,
  },
  { file: 'tail.svg', title: 'The Watch pane: each change of the cluster, in words', prepare: followChanges },
  {
    file: 'dashboard.svg',
    title: 'etcdscope on its demo cluster: keys with their values, and the pods of the selected directory',
    prepare: browse,
  },
  {
    file: 'actions.svg',
    title: 'The Actions pane: the space of each member, and what each action gains',
    prepare: showActions,
  },
  {
    file: 'plan.svg',
    title: 'The plan that frees space: its gain, steps and cost, and the confirmation',
    prepare: planFreeSpace,
  },
  {
    file: 'triage.svg',
    title: 'The Triage pane with a member down: the chain, the evidence and the steps to take',
    prepare: loseMember,
  },
];

const graphs: Picture = {
  file: 'graphs.svg',
  title: 'The Members pane: the last hour with a restart and an election, and graphs of the load',
  prepare: showGraphs,
};

async function savePicture(terminal: Terminal, { file, title, prepare, play }: Picture): Promise<void> {
  await prepare(terminal);
  const svg =
    play === undefined
      ? screenToSvg(terminal.emulator, title)
      : await recordScreen(terminal, title, play(terminal));
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, file), svg);
  process.stdout.write(`media/${file}\n`);
}

async function runSession(pictures: readonly Picture[]): Promise<void> {
  // The settings and the files of this host must not show in the pictures.
  const home = mkdtempSync(path.join(tmpdir(), 'etcdscope-media-'));
  const terminal = openTerminal(['local', '--demo', '--members', '3'], {
    columns: 120,
    rows: 36,
    env: { HOME: home, TMPDIR: home, ETCDSCOPE_ROOT: home, ETCDSCOPE_FIRST_PANE: '' },
  });
  try {
    for (const picture of pictures) {
      await savePicture(terminal, picture);
    }
  } finally {
    terminal.kill('SIGTERM');
    await terminal.exited;
    rmSync(home, { recursive: true });
  }
}

const [wanted] = process.argv.slice(2);
for (const pictures of [[overview], tour, [graphs]]) {
  if (wanted === undefined || pictures.some(({ file }) => file === wanted)) {
    await runSession(pictures);
  }
}
