import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { spawn } from '@lydell/node-pty';
import { bundle } from '../support/program/bundle.js';
import { plainEnvironment } from '../support/program/terminal.js';
import type { Bench, BenchRow, Goal } from './bench.js';
import { buildProgram } from './support/build-program.js';
import { fillWalIfWanted } from './support/full-wal.js';
import { threadSeconds } from './support/process-usage.js';
import { startRealEtcd } from './support/real-etcd.js';
import { chooseRounds } from './support/rounds.js';
import { median } from './support/statistics.js';

const rounds = chooseRounds(15);
const size = { cols: 120, rows: 40 };

/** A program to start, and its output when the first frame is complete. */
interface Starter {
  readonly args: readonly string[];
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  readonly firstFrame: RegExp;
}

/** The least that a program on Node can do: it prints one line, and waits for a key. */
const bareNode: Starter = {
  args: ['-e', "console.log('bare Node'); process.stdin.setRawMode(true).on('data', () => process.exit())"],
  firstFrame: /bare Node/u,
};

/**
 * Measures the time from the fork to the bytes of the first complete frame in a pseudo-terminal, in turns
 * with bare Node and with an empty Ink program. The goal is set against bare Node, because the Ink program is bundled
 * with the same settings and edits. Both bundles are measured with cached code: etcdscope uses the build's cache, and
 * the Ink program uses Node's compile cache. Both are also measured without it, as on the first start with another version
 * of Node. Each program is ended by a key, as an operator does it.
 */
export const coldStart: Bench = {
  name: 'cold-start',
  summary:
    'time from the start of the inspector on a real etcd to its first frame, and to its first handled key',
  async run(report) {
    const directory = await mkdtemp(path.join(tmpdir(), 'etcdscope-bench-'));
    const etcd = await startRealEtcd('3.6');
    try {
      await fillWalIfWanted(etcd);
      const emptyInk = await buildProgram('empty-ink.tsx', directory);
      await etcd.etcdctl('put', 'the-first-key', 'value');
      const ours = [bundle, '--endpoints', etcd.endpoints[0] ?? ''];
      const env = { XDG_CACHE_HOME: path.join(directory, 'cache'), ETCDSCOPE_FIRST_PANE: 'overview' };
      const peer = { args: [emptyInk], firstFrame: /an empty Ink program/u };
      await compare(
        {
          bareNode,
          compilingInk: peer,
          emptyInk: { ...peer, env: { NODE_COMPILE_CACHE: path.join(directory, 'peer-cache') } },
          compiling: {
            args: ours,
            env: { ...env, NODE_DISABLE_COMPILE_CACHE: '1' },
            firstFrame: /Members.*help/su,
          },
          firstFrame: { args: ours, env, firstFrame: /Members.*help/su },
          firstKey: {
            args: ours,
            env: { ...env, ETCDSCOPE_FIRST_PANE: 'keys' },
            firstFrame: /the-first-key/u,
          },
        },
        report,
      );
    } finally {
      await etcd.stop();
      await rm(directory, { recursive: true });
    }
  },
};

const measured = ['bareNode', 'compilingInk', 'emptyInk', 'compiling', 'firstFrame', 'firstKey'] as const;
type Measured = (typeof measured)[number];

async function compare(
  starters: Readonly<Record<Measured, Starter>>,
  report: (row: BenchRow) => void,
): Promise<void> {
  const starts: Record<Measured, Start[]> = {
    bareNode: [],
    compilingInk: [],
    emptyInk: [],
    compiling: [],
    firstFrame: [],
    firstKey: [],
  };
  // The first round fills the page cache and the peer's compile cache, and does not count.
  for (let round = 0; round <= rounds; round++) {
    for (const name of measured) {
      const start = await startOnce(starters[name]);
      if (round > 0) {
        starts[name].push(start);
      }
    }
  }
  const row = (what: string, ours: Measured, peerName: string, peer: Measured, goal?: Goal): void => {
    const both = { peerName, unit: 'ms', better: 'less' } as const;
    const middle = (name: Measured, figure: (start: Start) => number) => median(starts[name].map(figure));
    const took = ({ tookMs }: Start) => tookMs;
    report({ what, ours: middle(ours, took), peer: middle(peer, took), ...both, ...(goal && { goal }) });
    const used = ({ cpuMs }: Start) => cpuMs;
    report({ what: '  CPU until then', ours: middle(ours, used), peer: middle(peer, used), ...both });
  };
  row('start that compiles, to first frame', 'compiling', 'empty Ink', 'compilingInk');
  row('start to first frame', 'firstFrame', 'bare Node', 'bareNode', { must: 5.5, aim: 4 });
  row('start to first frame', 'firstFrame', 'empty Ink', 'emptyInk');
  row('start to first key', 'firstKey', 'bare Node', 'bareNode');
  row('start to first key', 'firstKey', 'empty Ink', 'emptyInk');
}

interface Start {
  readonly tookMs: number;
  /** User and system time of the program until its first frame. */
  readonly cpuMs: number;
}

const boundMs = 20_000;

/** Programs that ignore the key are killed after this time. Ink alone handles no keys. */
const timeoutMs = 3_000;

function startOnce({ args, env = {}, firstFrame }: Starter): Promise<Start> {
  return new Promise((resolve, reject) => {
    const started = performance.now();
    const child = spawn(process.execPath, [...args], { ...size, env: { ...plainEnvironment(), ...env } });
    let start: Start | undefined;
    let written = '';
    let timer = setTimeout(() => child.kill('SIGKILL'), boundMs);
    child.onData((data) => {
      written += data;
      if (start === undefined && firstFrame.test(written)) {
        start = { tookMs: performance.now() - started, cpuMs: threadSeconds(child.pid) * 1_000 };
        child.write('q');
        clearTimeout(timer);
        timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
      }
    });
    child.onExit(() => {
      clearTimeout(timer);
      if (start !== undefined) {
        resolve(start);
      } else {
        reject(new Error(`no first frame of ${args.join(' ')}: ${JSON.stringify(written.slice(-500))}`));
      }
    });
  });
}
