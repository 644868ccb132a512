/**
 * `npm test` checks types, lint, import rules and dead code, and then runs `test/unit/` and `test/e2e/`. The tests in
 * `test/integration/`, `test/conformance/` and `test/stress/` take long or need other programs. They run with
 * `npm run test:long` (`--long` here), and in CI.
 *
 * `npm test -- FILE...` runs only those test files. ETCDSCOPE_FORBID_SKIP=1 makes skipped tests fail, as in
 * CI.
 */
import { spawn } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { sourceFlags } from '../test/support/program/source-flags.ts';
import { runOnIdleCores } from './idle-cores.mjs';
import { TestSummary } from './test-summary.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const tool = (name) => path.join(root, 'node_modules', '.bin', name);

/** Runs a command and shows its output. Returns false if it failed. */
function run(title, command, args) {
  const started = performance.now();
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { cwd: root, stdio: 'inherit' });
    child.once('error', reject);
    child.once('close', (status, signal) => {
      const seconds = ((performance.now() - started) / 1000).toFixed(1);
      const end = signal === null ? '' : `, ended by ${signal}`;
      process.stderr.write(`${status === 0 ? '✔' : '✖'} ${title} (${seconds} s${end})\n`);
      resolve(status === 0);
    });
  });
}

/** Runs commands at the same time. If one fails, it ends this process after all have finished. */
async function runAll(...commands) {
  const outcomes = await Promise.all(commands.map((command) => run(...command)));
  if (outcomes.includes(false)) {
    process.exit(1);
  }
}

/** A test that hangs fails after this time, and its name is shown. No test needs a tenth of it. */
const hangMs = 600_000;

/**
 * A larger space for new objects saves a tenth of the time. All cores are busy, so more threads for the garbage would only
 * wait for each other.
 */
const gcFlags = ['--max-semi-space-size=64', '--single-threaded-gc'];

/** Runs test files in one process. More than one file needs `--test` among the flags. Returns false if a test failed. */
function runTests(summary, { flags, files, env }) {
  const reporting = ['--test-reporter=./scripts/report-tests.mjs', '--test-reporter-destination=stdout'];
  const args = [...sourceFlags, ...gcFlags, `--test-timeout=${hangMs}`, ...reporting, ...flags, ...files];
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, {
      cwd: root,
      // The program has the production build of React, too. The other one takes a fifth more time.
      // Go's servers use less CPU time when they collect garbage less often.
      // Each start of Node would parse the machine's extra certificates, and no test needs them.
      env: { ...process.env, NODE_ENV: 'production', GOGC: '400', NODE_EXTRA_CA_CERTS: undefined, ...env },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    for (const output of [child.stdout, child.stderr]) {
      output.setEncoding('utf8').on('data', (text) => summary.take({ type: 'output', text }));
    }
    let hasFailedTest = false;
    child.on('message', (event) => {
      hasFailedTest ||= event.error !== undefined;
      summary.take(event);
    });
    child.once('error', reject);
    child.once('close', (status, signal) => {
      if (status !== 0 && !hasFailedTest) {
        const error = `the process ended with ${signal ?? status}, outside of a test`;
        summary.take({ type: 'ended', name: files.join(' '), error });
      }
      resolve(status === 0);
    });
  });
}

/**
 * Runs groups of tests at the same time, and prints one summary for all. If a test failed, it ends this
 * process.
 */
async function runGroups(...groups) {
  const summary = new TestSummary(root, groups.flatMap(({ files }) => files).length);
  const outcomes = await Promise.all(groups.map(({ runner = runTests, ...group }) => runner(summary, group)));
  summary.end();
  if (outcomes.includes(false)) {
    process.exit(1);
  }
}

/**
 * Runs each file in its own process. Some long tests keep a core busy and others wait for elections, so any fixed number
 * at a time would starve them in one minute and leave the cores idle in the next.
 */
async function runEachAlone(summary, { files }) {
  const jobs = files.map((file) => () => runTests(summary, { flags: [], files: [file] }));
  return !(await runOnIdleCores(jobs, { least: 3, most: 7 })).includes(false);
}

/**
 * Starting a process and loading the program takes longer than most tests. So each process runs many files, one after
 * the other. Neighbours take about as long, and so they are dealt out in turn.
 */
const inSharedProcesses = (processes, files, options) =>
  Array.from({ length: processes }, (_, first) => ({
    flags: ['--test', '--test-isolation=none'],
    files: [...files.filter((_, index) => index % processes === first), 'test/support/all-loaded.ts'],
    ...options,
  }));

const args = process.argv.slice(2);
const all = globSync('test/**/*.test.{ts,tsx}', { cwd: root }).sort();
const isLong = (file) => /^test\/(integration|conformance|stress)\//u.test(file);
const usual = all.filter((file) => !isLong(file));
const has = (file, pattern) => pattern.test(readFileSync(path.join(root, file), 'utf8'));
if (args[0] === '--long') {
  const withTwoVersions = usual.filter((file) => has(file, /oldestAndNewest/u));
  await runGroups(
    { runner: runEachAlone, files: all.filter(isLong) },
    ...inSharedProcesses(1, withTwoVersions, { env: { ETCDSCOPE_TEST_ETCD: '3.7' } }),
  );
  process.exit(0);
}
if (args.length > 0) {
  await runAll(['tests', process.execPath, [...sourceFlags, '--test', ...args]]);
  process.exit(0);
}

await runAll(
  ['types', process.execPath, ['node_modules/typescript-native/bin/tsc', '-p', '.']],
  ['lint', tool('biome'), ['check', '--error-on-warnings', '.']],
  ['imports', tool('depcruise'), ['--config', '.dependency-cruiser.cjs', 'source', 'node-core', 'proto']],
  ['dead code', tool('knip'), ['--no-progress', '--cache']],
  ['coverage', process.execPath, ['scripts/check-coverage.mjs']],
);

function classify(file) {
  if (file.startsWith('test/e2e/') || has(file, /start-etcd|subjects\.js|openTerminal|runProgram/u)) {
    return 'waiting';
  }
  return file.startsWith('test/unit/inspector/') || has(file, /harness\.js/u) ? 'drawing' : 'others';
}
const { waiting, drawing, others } = Object.groupBy(usual, classify);
// Tests that start servers or terminals spend most of their time waiting, and the others keep a core busy. Those that
// draw share a process, so that Ink is compiled once. The three busy processes have about the same work.
await runGroups(
  ...inSharedProcesses(1, drawing),
  ...inSharedProcesses(2, others),
  ...inSharedProcesses(5, waiting, { env: { ETCDSCOPE_TEST_ETCD: '3.4' } }),
);
