/**
 * V8 takes about 10 ms a megabyte to load compiled code, and a start calls only half of the functions in the parts that
 * it loads. So those parts get the code of a real start of the inspector, up to its verdict about a healthy member. A
 * short command calls fewer still, and gets the code of its own run. Other functions are compiled when called.
 */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';

/** Length of the checksum that `source/startup/compiled-code.ts` puts before the code that it saves. */
const sumBytes = 4;
const timeoutMs = 300_000;

/** The paths are relative, because the path of a socket must be short. */
const clientSocket = 'client:0';
const clientUrl = `unix://${clientSocket}`;
const peerUrl = 'unix://peer:0';

/** The inspector asks for the terminal's background when it has its first verdict. */
const verdictMark = '\x1b]11;?';
const firstFrameMark = '\n';
/** A second start continues until the effects of all panes have run, and gives the code of their parts. */
const effectsMs = 300;

/** The commands whose start takes much of their time. They run in this order, and leave no key. */
export const shortCommands = [
  ['put', '/config/limit', '200', '--yes'],
  ['get', '/config/limit'],
  ['ctl', 'get', '/config/limit'],
  ['status'],
  ['watch', '/config/', '--rev', '1', '--max-events', '1', '-w', 'json'],
  ['search', '', '/config/', '--value', '200', '--yes'],
  ['export', '/config/', 'config.json'],
  ['snapshot', 'save', 'backup.db'],
  ['snapshot', 'restore', 'backup.db', '--data-dir', 'restored'],
  ['del', '/config/limit', '--yes'],
];

/** Holds long timers and V8's flags, because on a slow machine the program would save its code too early, or not at all. */
const holdTimers = `
  const { setTimeout } = globalThis;
  globalThis.setTimeout = (call, ms, ...rest) => setTimeout(call, ms >= 1000 ? ${timeoutMs} : ms, ...rest);
  process.getBuiltinModule('node:v8').setFlagsFromString = () => {};`;

/** Stands in for a terminal, and ends the program `delayMs` after the frame that comes with `mark`. */
const simulateTerminal = (mark, delayMs) => `
  Object.assign(process.stdin, { isTTY: true, setRawMode: () => process.stdin });
  Object.assign(process.stdout, { isTTY: true, columns: 120, rows: 40 });
  process.stdout.write = (text) => {
    if (text.includes(${JSON.stringify(mark)})) setTimeout(() => process.exit(0), ${delayMs});
    return true;
  };`;

/** Starts the bundled server, which does not run on every platform that can build it. */
async function startMember(program, home) {
  const flags = [
    '--data-dir=data',
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
  ];
  const server = spawn(process.execPath, [program, 'node', ...flags], {
    cwd: home,
    env: { HOME: home, NODE_DISABLE_COMPILE_CACHE: '1' },
    stdio: 'ignore',
    timeout: timeoutMs,
  });
  let isRunning = true;
  const ended = once(server, 'exit').then(() => {
    isRunning = false;
  });
  while (isRunning && !existsSync(path.join(home, clientSocket))) {
    await setTimeout(20);
  }
  return {
    isRunning,
    stop() {
      server.kill('SIGKILL');
      return ended;
    },
  };
}

/** Calls `use` with a member, and with an empty folder that serves the built program as its home and its host. */
export async function withMember(program, use) {
  const home = mkdtempSync(path.join(tmpdir(), 'etcdscope-build-'));
  const { isRunning, stop } = await startMember(program, home);
  try {
    if (!isRunning) {
      process.stderr.write('build: the bundled server does not run here: the first verdict will be slower\n');
    }
    await use({ program, home, isRunning });
  } finally {
    await stop();
    rmSync(home, { recursive: true });
  }
}

/** Runs the built program, and adds the code that `folder` lacks. */
async function addCodeOfRun({ program, home }, folder, words, preload = '') {
  // Compiled code fits only the V8 flags that it was made with.
  const { NODE_OPTIONS } = process.env;
  await promisify(execFile)(
    process.execPath,
    [
      `--import=data:text/javascript,${encodeURIComponent(holdTimers + preload)}`,
      program,
      ...words,
      `--endpoints=${clientUrl}`,
    ],
    {
      cwd: home,
      timeout: timeoutMs,
      env: {
        HOME: home,
        XDG_CACHE_HOME: home,
        ETCDSCOPE_ROOT: home,
        TERM: 'xterm-256color',
        LANG: 'C.UTF-8',
        NODE_OPTIONS,
      },
    },
  );
  const saved = path.join(home, 'etcdscope', 'code');
  // A later run of a command begins with the code of the earlier run, and adds to it.
  const isWanted = (file) => file.startsWith(`${words[0]}.`) || !existsSync(path.join(folder, file));
  for (const file of readdirSync(saved).filter(isWanted)) {
    writeFileSync(path.join(folder, file), readFileSync(path.join(saved, file)).subarray(sumBytes));
  }
}

/** A command usually runs on a member's host, and reads how that member is started. */
const unit = `[Service]
Environment=ETCD_NAME=%H
EnvironmentFile=-/etc/default/etcd
ExecStart=/usr/bin/etcd --data-dir /var/lib/etcd $ETCD_OPTIONS
`;

export async function writeCommandCode(member, folder) {
  const units = path.join(member.home, 'etc/systemd/system');
  mkdirSync(units, { recursive: true });
  writeFileSync(path.join(units, 'etcd.service'), unit);
  for (const words of member.isRunning ? shortCommands : []) {
    // A command that writes a file may refuse on this machine, for example to leave the room on a disk to an etcd.
    await addCodeOfRun(member, folder, words).catch((error) => {
      if (!['export', 'snapshot'].includes(words[0])) {
        throw error;
      }
      process.stderr.write(`build: ${words[0]} will start more slowly: ${error.stderr?.trim() ?? error}\n`);
    });
  }
  rmSync(units, { recursive: true });
}

export async function writeInspectorCode(member, folder) {
  const mark = member.isRunning ? verdictMark : firstFrameMark;
  for (const delayMs of [0, effectsMs]) {
    await addCodeOfRun(member, folder, [], simulateTerminal(mark, delayMs));
  }
}
