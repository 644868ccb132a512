/**
 * The checks of plans, their confirmation and undo, the choice of the data to keep and the revision of a restore protect
 * the operator's data, so each of their lines, branches and functions needs a fast test.
 * This script runs only their own tests: a test of something else may reach a check without asserting its result.
 */
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { transformSync } from 'esbuild';
import { sourceFlags } from '../test/support/program/source-flags.ts';
import { root } from './tests/files.ts';

/** Each pattern names files below source/, and their tests below test/unit/. */
const covered = [
  'actions/plans/effects/**/*',
  'actions/plans/settle-undo',
  'actions/repair/undo',
  'etcd/identity/choose-side',
  'etcd/snapshots/revision-bump',
  'commands/change/confirmation',
];
const sources = covered.map((pattern) => `source/${pattern}.ts`);
const tests = covered.map((pattern) => `test/unit/${pattern}.test.ts`);

const listFiles = (pattern) => globSync(pattern, { cwd: root }).sort();

/** Returns Node's coverage report in the lcov format, or undefined if a test has failed. */
function measureCoverage(reportFile) {
  const args = [
    ...sourceFlags,
    ...['--test', '--test-isolation=none', '--test-timeout=600000'],
    ...['--experimental-test-coverage', ...sources.map((each) => `--test-coverage-include=${each}`)],
    ...['--test-reporter=dot', '--test-reporter-destination=stdout'],
    ...['--test-reporter=lcov', `--test-reporter-destination=${reportFile}`],
    ...listFiles(tests),
  ];
  // V8 may not count the branches of functions that come from the compile cache.
  const env = { ...process.env, NODE_DISABLE_COMPILE_CACHE: '1', NODE_EXTRA_CA_CERTS: undefined };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, env, encoding: 'utf8' });
  if (status !== 0) {
    process.stderr.write(`${stdout}${stderr}\nThe coverage is not known, because a test has failed.\n`);
    return undefined;
  }
  return readFileSync(reportFile, 'utf8');
}

/** @param record the file's part of the report; undefined if no test has loaded the file */
function listGaps(file, record) {
  const text = readFileSync(path.join(root, file), 'utf8');
  if (record === undefined) {
    const hasOnlyTypes = transformSync(text, { loader: 'ts' }).code === '';
    return hasOnlyTypes ? [] : [`${file}:1: no test loads this file`];
  }
  // The body of a function that never runs has no branches in the report, but it may share its line with code that runs.
  const functionLines = [...record.matchAll(/^FN:(\d+),/gmu)].map(([, line]) => line);
  const calls = [...record.matchAll(/^FNDA:(\d+),/gmu)].map(([, count]) => count);
  const findLines = (pattern) => [...record.matchAll(pattern)].map(([, line]) => line);
  const gaps = new Map([
    ...findLines(/^DA:(\d+),0$/gmu).map((line) => [line, 'no test runs this line']),
    ...findLines(/^BRDA:(\d+),.*,0$/gmu).map((line) => [line, 'no test takes a branch that begins here']),
    ...functionLines
      .filter((_, index) => calls[index] === '0')
      .map((line) => [line, 'no test calls a function that begins here']),
    ...text
      .split('\n')
      .flatMap((line, index) =>
        line.includes('node:coverage') ? [[`${index + 1}`, 'this comment hides code from the coverage']] : [],
      ),
  ]);
  return [...gaps].toSorted(([one], [other]) => one - other).map(([line, gap]) => `${file}:${line}: ${gap}`);
}

const unmatched = sources.filter((pattern) => listFiles(pattern).length === 0);
if (unmatched.length > 0) {
  throw new Error(`No file matches ${unmatched.join(' or ')}: correct the list in this script.`);
}
const directory = mkdtempSync(path.join(tmpdir(), 'etcdscope-coverage-'));
const report = measureCoverage(path.join(directory, 'lcov.info'));
rmSync(directory, { recursive: true });
if (report === undefined) {
  process.exit(1);
}
const records = report.split('end_of_record');
const gaps = listFiles(sources).flatMap((file) =>
  listGaps(
    file,
    records.find((record) => record.includes(`SF:${file}\n`)),
  ),
);
if (gaps.length > 0) {
  const advice = `Add a test in ${tests.join(' or ')} that reaches this code and asserts the result of the check. If no input can reach the code, remove it.`;
  process.stderr.write(`${gaps.join('\n')}\n\n${advice}\n`);
  process.exit(1);
}
