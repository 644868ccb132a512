/**
 * `npm test` checks types, lint, import rules and dead code, and then runs `test/unit/` and `test/e2e/`, without the
 * files in `scripts/tests/slow-files.txt`, which `npm run test:slow` runs (`--slow` here). The tests in
 * `test/integration/`, `test/conformance/` and `test/stress/` take long or need other programs. They run with
 * `npm run test:long` (`--long` here). CI runs a share of them from `scripts/tests/queue/`.
 *
 * `npm test -- FILE...` runs only those test files. ETCDSCOPE_FORBID_SKIP=1 makes skipped tests fail, as in
 * CI.
 */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import path from 'node:path';
import { sourceFlags } from '../test/support/program/source-flags.ts';
import { listTestFiles, readProjectFile, root } from './tests/files.ts';
import { runOnIdleCores } from './tests/idle-cores.ts';
import { runInOneProcess, runTests } from './tests/process.ts';
import { TestSummary } from './tests/summary.mjs';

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

/**
 * Runs groups of tests at the same time, and prints one summary for all. If a test failed, it ends this
 * process.
 */
async function runGroups(...groups) {
  const summary = new TestSummary(root, groups.flatMap(({ files }) => files).length);
  const outcomes = await Promise.all(groups.map(({ runner, ...group }) => runner(summary, group)));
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
  const jobs = files.map((file) => ({ run: () => runTests(summary, { files: [file] }) }));
  return !(await runOnIdleCores(jobs.values())).includes(false);
}

/**
 * Starting a process and loading the program takes longer than most tests. So each process runs many files, one after
 * the other. Neighbours take about as long, and so they are dealt out in turn.
 */
const inSharedProcesses = (processes, files, env) =>
  Array.from({ length: processes }, (_, first) => ({
    runner: runInOneProcess,
    files: files.filter((_, index) => index % processes === first),
    env,
  }));

const args = process.argv.slice(2);
const { quick, slow, long, withTwoVersions } = listTestFiles();
const has = (file, pattern) => pattern.test(readProjectFile(file));
if (args[0] === '--long') {
  process.env.TEST_SEED ??= String(randomInt(1_000_000_000));
  process.stdout.write(`TEST_SEED=${process.env.TEST_SEED} repeats the seeds of this run.\n`);
  await runGroups(
    { runner: runEachAlone, files: long },
    ...inSharedProcesses(1, withTwoVersions, { ETCDSCOPE_TEST_ETCD: '3.7' }),
  );
  process.exit(0);
}
const isSlow = args[0] === '--slow';
if (args.length > 0 && !isSlow) {
  await runAll(['tests', process.execPath, [...sourceFlags, '--test', ...args]]);
  process.exit(0);
}

if (!isSlow) {
  await runAll(
    ['types', process.execPath, ['node_modules/typescript-native/bin/tsc', '-p', '.']],
    ['lint', tool('biome'), ['check', '--error-on-warnings', '.']],
    ['imports', tool('depcruise'), ['--config', '.dependency-cruiser.cjs', 'source', 'node-core', 'proto']],
    ['dead code', tool('knip'), ['--no-progress', '--cache']],
    ['coverage', process.execPath, ['scripts/check-coverage.mjs']],
  );
}

function classify(file) {
  if (file.startsWith('test/e2e/') || has(file, /start-etcd|subjects\.js|openTerminal|runProgram/u)) {
    return 'waiting';
  }
  return file.startsWith('test/unit/inspector/') || has(file, /harness\.js/u) ? 'drawing' : 'others';
}
const { waiting, drawing, others } = Object.groupBy(isSlow ? slow : quick, classify);
// Tests that start servers or terminals spend most of their time waiting, and the others keep a core busy. Those that
// draw share a process, so that Ink is compiled once. The three busy processes have about the same work.
await runGroups(
  ...inSharedProcesses(1, drawing),
  ...inSharedProcesses(2, others),
  ...inSharedProcesses(3, waiting, { ETCDSCOPE_TEST_ETCD: '3.4' }),
);
