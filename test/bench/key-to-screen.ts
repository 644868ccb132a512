import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { clientOf } from '../support/etcd/connect.js';
import type { RunningEtcd } from '../support/etcd/start-etcd.js';
import { bundle } from '../support/program/bundle.js';
import type { Bench, BenchRow, Goal } from './bench.js';
import { buildProgram } from './support/build-program.js';
import { fillWalIfWanted } from './support/full-wal.js';
import { cpuSeconds, memoryUse } from './support/process-usage.js';
import { startRealEtcd } from './support/real-etcd.js';
import { chooseRounds } from './support/rounds.js';
import { storeShop } from './support/shop.js';
import { median, percentile } from './support/statistics.js';
import { TurnProbe } from './support/turn-probe.js';
import { WatchedScreen } from './support/watched-screen.js';

const txnsPerSecond = 100;
const eventsPerSecond = txnsPerSecond * 100;
const rounds = chooseRounds(3);
const pressesEach = 100;
/** Pauses of random length, so that key presses do not follow the redraws of the log. */
const pauseBetweenMs = { min: 40, max: 110 };
const warmUpMs = 2_000;
const quietMs = 3_000;
const flowMs = 5_000;
const stillKeys = 12;

interface Measured {
  readonly latenciesMs: readonly number[];
  /** With the log on the screen. The raw writer always shows it, so it has none of its own. */
  readonly logLatenciesMs: readonly number[];
  readonly longestTurnMs: number;
  readonly bytesPerSecond: number;
  readonly loadCpu: number;
  readonly restCpu: number;
  readonly residentBytes: number;
}

/**
 * Measures the time from a key press to the moved selection on the screen, while the log receives 10,000
 * changes a second.
 * The peer's p99 varies between 4 and 10 ms, and the ratios vary with it, so take the median of three runs on an idle
 * machine.
 */
export const keyToScreen: Bench = {
  name: 'key-to-screen',
  summary: `time from a key press to the screen at 120×40 with ${eventsPerSecond} events/s in the log, compared with a raw ANSI writer`,
  async run(report) {
    const directory = await mkdtemp(path.join(tmpdir(), 'etcdscope-bench-'));
    const etcd = await startRealEtcd('3.6', ['--quota-backend-bytes=8589934592']);
    try {
      await fillWalIfWanted(etcd);
      const endpoint = etcd.endpoints[0] ?? '';
      const [rawWriter, writer] = await Promise.all([
        buildProgram('raw-writer.ts', directory),
        buildProgram('event-writer.ts', directory),
      ]);
      for (let index = 0; index < stillKeys; index++) {
        await etcd.etcdctl('put', `/a/key-${String(index).padStart(2, '0')}`, `value ${index}`);
      }
      // A second directory keeps the tree from opening the first by itself, whenever the writer begins.
      await etcd.etcdctl('put', '/z/other', 'x');
      using turns = new TurnProbe();
      const ours: Measured[] = [];
      const peer: Measured[] = [];
      for (let round = 0; round < rounds; round++) {
        ours.push(await measure([bundle, '--endpoints', endpoint], openTree, etcd, writer, turns));
        peer.push(await measure([rawWriter, endpoint], async () => undefined, etcd, writer, turns));
      }
      tell(ours, peer, report);
      await comparePodViews(
        etcd,
        writer,
        peer.flatMap((each) => each.latenciesMs),
        report,
      );
    } finally {
      await etcd.stop();
      await rm(directory, { recursive: true });
    }
  },
};

/** The same flood changes 5,000 pods here, so the inspector also decodes and judges them. */
async function comparePodViews(
  etcd: RunningEtcd,
  writerProgram: string,
  peerMs: readonly number[],
  report: (row: BenchRow) => void,
): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const [endpoint = ''] = etcd.endpoints;
  await etcd.etcdctl('del', '--prefix', '/registry/');
  await storeShop(
    cleanup.adopt(clientOf(endpoint), (made) => made.close()),
    0,
  );
  const screen = cleanup.adopt(
    new WatchedScreen([bundle, '--endpoints', endpoint], { ETCDSCOPE_FIRST_PANE: 'overview' }),
    (made) => made.close(),
  );
  const writer = cleanup.adopt(startWriter(writerProgram, etcd, 'v1'), (made) => void made.kill('SIGKILL'));
  for (const [view, key, shows] of [
    ['Overview', '0', /Pods.* of 5,\d{3}/u],
    ['the pod tail', 'p', /NAME +STATUS/u],
  ] as const) {
    screen.type(key);
    await screen.until(`for ${view}`, () => shows.test(screen.text()));
    await pause(warmUpMs);
    const oursMs = await moveCursor(screen);
    if (writer.exitCode !== null) {
      throw new Error('the writer of the changes has ended early');
    }
    for (const percent of [50, 99]) {
      report({
        what: `key to screen in ${view}, p${percent}`,
        unit: 'ms',
        ours: percentile(oursMs, percent / 100),
        peer: percentile(peerMs, percent / 100),
        peerName: 'raw ANSI writer',
        better: 'less',
        ...(percent === 99 && { goal: { must: 6, aim: 3 } }),
      });
    }
  }
}

/** Moves between the first two rows. */
async function moveCursor(screen: WatchedScreen): Promise<readonly number[]> {
  const findCursor = (): number =>
    screen
      .text()
      .split('\n')
      .findIndex((line) => line.includes('│❯'));
  const latenciesMs: number[] = [];
  for (let press = 0; press < rounds * pressesEach; press++) {
    await pauseBetweenKeys();
    const [before, pressedMs] = [findCursor(), performance.now()];
    screen.type(press % 2 === 0 ? 'j' : 'g');
    latenciesMs.push(
      (await screen.until('for the cursor', () => ![before, -1].includes(findCursor()))) - pressedMs,
    );
  }
  return latenciesMs;
}

/** Opens the first directory, whose keys do not change, and selects its first key. */
async function openTree(screen: WatchedScreen): Promise<void> {
  await screen.until('for the tree', () => /❯.*▸ \/a\//u.test(screen.text()));
  screen.type('l');
  await screen.until('for its keys', () => screen.text().includes('key-11'));
  screen.type('l');
}

async function measure(
  command: readonly string[],
  prepare: (screen: WatchedScreen) => Promise<void>,
  etcd: RunningEtcd,
  writerProgram: string,
  turns: TurnProbe,
): Promise<Measured> {
  const screen = new WatchedScreen(command, turns.variables);
  const writer = startWriter(writerProgram, etcd);
  try {
    await prepare(screen);
    await screen.until('for the selection', () => /❯.*key-00/u.test(screen.text()));
    // Only Watch shows that the changes arrive. The raw writer ignores the keys of panes.
    screen.type('3');
    await screen.until('for changes', () => changesShown(screen) > eventsPerSecond);
    await pause(warmUpMs);
    turns.reset();
    const flow = await measureFlow(screen);
    const pausesMs = command.includes(bundle) ? await pauseLog(screen) : undefined;
    screen.type('1');
    await screen.until('for the selection', () => /❯.*key-00/u.test(screen.text()));
    const latenciesMs = await pressKeys(screen);
    const longestTurnMs = turns.takeLongestMs();
    writer.kill('SIGTERM');
    await once(writer, 'close');
    return {
      latenciesMs,
      logLatenciesMs: pausesMs ?? latenciesMs,
      longestTurnMs,
      ...flow,
      ...(await atRest(screen)),
    };
  } finally {
    writer.kill('SIGKILL');
    await screen.close();
  }
}

/** Reads the number of changes that the log shows. Both programs show it. */
function changesShown(screen: WatchedScreen): number {
  const [, all = '0'] =
    /(?:last [\d,]+ of )?([\d,]+)(?= changes| \([\d,.]+ [kM]?B\) ─╯)/u.exec(screen.text()) ?? [];
  return Number(all.replaceAll(',', ''));
}

/** Throws if the changes did not arrive on the screen, because the comparison is only valid under load. */
async function measureFlow(screen: WatchedScreen): Promise<Pick<Measured, 'bytesPerSecond' | 'loadCpu'>> {
  // The count is drawn only four times a second, so both ends of the period are moments at which it changes.
  const awaitCount = (old = changesShown(screen)) =>
    screen.until('for the next count', () => changesShown(screen) > old);
  await awaitCount();
  const before = {
    ms: performance.now(),
    changes: changesShown(screen),
    bytes: screen.bytes,
    cpu: cpuSeconds(screen.pid),
  };
  await pause(flowMs);
  await awaitCount();
  const seconds = (performance.now() - before.ms) / 1_000;
  const arrived = (changesShown(screen) - before.changes) / seconds;
  if (Math.abs(arrived - eventsPerSecond) > 0.1 * eventsPerSecond) {
    throw new Error(
      `${Math.round(arrived)} events/s arrived on the screen: this machine is too slow or too busy`,
    );
  }
  return {
    bytesPerSecond: (screen.bytes - before.bytes) / seconds,
    loadCpu: (cpuSeconds(screen.pid) - before.cpu) / seconds,
  };
}

/** Moves down and up in turn, so that there is always a next key. */
async function pressKeys(screen: WatchedScreen): Promise<readonly number[]> {
  const latenciesMs: number[] = [];
  for (let press = 0; press < pressesEach; press++) {
    await pauseBetweenKeys();
    const [key, target] = press % 2 === 0 ? ['j', 'key-01'] : ['k', 'key-00'];
    const row = screen
      .text()
      .split('\n')
      .findIndex((line) => line.includes(target));
    const pressedMs = performance.now();
    screen.type(key);
    const arrivedMs = await screen.until(`for ${target}`, () => screen.line(row).slice(0, 4).includes('❯'));
    latenciesMs.push(arrivedMs - pressedMs);
  }
  return latenciesMs;
}

const pauseBetweenKeys = (): Promise<void> =>
  pause(pauseBetweenMs.min + Math.random() * (pauseBetweenMs.max - pauseBetweenMs.min));

/** Pauses and continues the log in turn. */
async function pauseLog(screen: WatchedScreen): Promise<readonly number[]> {
  const latenciesMs: number[] = [];
  for (let press = 0; press < pressesEach; press++) {
    await pauseBetweenKeys();
    const isPaused = press % 2 === 0;
    const pressedMs = performance.now();
    screen.type(' ');
    const arrivedMs = await screen.until(
      'for the title',
      () => screen.line(2).includes('paused') === isPaused,
    );
    latenciesMs.push(arrivedMs - pressedMs);
  }
  return latenciesMs;
}

async function atRest(screen: WatchedScreen): Promise<Pick<Measured, 'restCpu' | 'residentBytes'>> {
  await pause(warmUpMs);
  const before = cpuSeconds(screen.pid);
  await pause(quietMs);
  const restCpu = ((cpuSeconds(screen.pid) - before) * 1_000) / quietMs;
  return { restCpu, residentBytes: memoryUse(screen.pid).residentBytes };
}

function startWriter(program: string, etcd: RunningEtcd, ...args: readonly string[]): ChildProcess {
  return spawn(process.execPath, [program, etcd.endpoints[0] ?? '', `${txnsPerSecond}`, ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}

function tell(ours: readonly Measured[], peer: readonly Measured[], report: (row: BenchRow) => void): void {
  const compare = (
    what: string,
    unit: string,
    figure: (measured: readonly Measured[]) => number,
    goal?: Goal,
  ): void =>
    report({
      what,
      unit,
      ours: figure(ours),
      peer: figure(peer),
      peerName: 'raw ANSI writer',
      better: 'less',
      ...(goal && { goal }),
    });
  const latency =
    (share: number, pane: 'latenciesMs' | 'logLatenciesMs') => (measured: readonly Measured[]) =>
      percentile(
        measured.flatMap((each) => each[pane]),
        share,
      );
  const middle = (figure: (measured: Measured) => number) => (measured: readonly Measured[]) =>
    median(measured.map(figure));
  compare('key to screen in Keys, p50', 'ms', latency(0.5, 'latenciesMs'));
  compare('key to screen in Keys, p99', 'ms', latency(0.99, 'latenciesMs'), { must: 3.5, aim: 2 });
  compare('key to screen in Watch, p50', 'ms', latency(0.5, 'logLatenciesMs'));
  compare('key to screen in Watch, p99', 'ms', latency(0.99, 'logLatenciesMs'), { must: 6, aim: 3 });
  compare('longest turn, CPU time', 'ms', (measured) =>
    Math.max(...measured.map((each) => each.longestTurnMs)),
  );
  compare(
    'written under load',
    'kB/s',
    middle(({ bytesPerSecond }) => bytesPerSecond / 1_000),
  );
  compare(
    'CPU under load',
    '%',
    middle(({ loadCpu }) => loadCpu * 100),
    { must: 4.5, aim: 3 },
  );
  compare(
    'CPU just after the load',
    '%',
    middle(({ restCpu }) => restCpu * 100),
  );
  compare(
    'resident after load',
    'MB',
    middle((measured) => measured.residentBytes / 1e6),
  );
}
