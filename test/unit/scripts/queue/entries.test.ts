import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { root } from '../../../../scripts/tests/files.js';
import { type Entry, listEntries } from '../../../../scripts/tests/queue/entries.js';
import { rotate } from '../../../../scripts/tests/queue/rotation.js';

const hashCommit = (index: number) => createHash('sha1').update(String(index)).digest('hex');
const listFor = (index: number, ...edited: string[]) =>
  listEntries({ commit: hashCommit(index), editedFiles: new Set(edited) });
const listNames = (entries: readonly { name: string }[]) => entries.map(({ name }) => name);
const listArguments = (entries: readonly Entry[], script: string) =>
  entries.flatMap(({ work }) => ('script' in work && work.script === script ? [work.args] : []));
const readFlag = (args: readonly string[], flag: string) => args[args.indexOf(flag) + 1];

const queues = Array.from({ length: 8 }, (_, index) => listFor(index));
const [queue = [], nextQueue = []] = queues;

test('one commit always gives the same queue, and the next commit gives another', () => {
  const summarize = (entries: readonly Entry[]) => entries.map(({ name, work }) => ({ name, work }));
  assert.deepEqual(summarize(listFor(0)), summarize(queue));
  assert.deepEqual(listNames(rotate(queue.toReversed(), hashCommit(0))), listNames(queue));
  assert.notDeepEqual(listNames(nextQueue), listNames(queue));
});

test('over many commits, no entry is left out more often than the others', () => {
  const commitCount = 300;
  const ranCount = Math.round(queue.length / 3);
  const leftOut = new Map(listNames(queue).map((name) => [name, 0]));
  for (let index = 0; index < commitCount; index += 1) {
    for (const { name } of rotate(queue, hashCommit(index)).slice(ranCount)) {
      leftOut.set(name, (leftOut.get(name) ?? 0) + 1);
    }
  }
  // A fair order gives a binomial distribution. Six standard deviations are exceeded once in 500 million entries.
  const chance = 1 - ranCount / queue.length;
  const deviation = Math.sqrt(commitCount * chance * (1 - chance));
  const unfair = Array.from(leftOut).filter(
    ([, count]) => Math.abs(count - commitCount * chance) > 6 * deviation,
  );
  assert.equal(leftOut.size, queue.length, 'each entry has a name of its own');
  assert.deepEqual(unfair, []);
});

test('the queue has every long file, both games, 120 hazard cells and repairs', () => {
  const long = globSync('test/{integration,conformance,stress}/**/*.test.{ts,tsx}', { cwd: root });
  assert.ok(long.length > 200);
  const names = new Set(listNames(queue));
  assert.deepEqual(
    [...long, 'test/e2e/headless.test.ts'].filter((file) => !names.has(file)),
    [],
  );
  const games = listArguments(queue, 'game-day').map((args) => args.includes('--control-plane'));
  assert.deepEqual(new Set(games), new Set([true, false]));
  assert.ok(listArguments(queue, 'disagreements').length > 0);
  assert.equal(listArguments(queue, 'hazards').length, 120);
  assert.ok(listArguments(queue, 'real-hosts-repairs').length >= 2);
});

test('each commit plays the same named faults of the game day, each of them once', () => {
  const [first = [], ...others] = queues.map((each) =>
    listArguments(each, 'game-day')
      .filter((args) => args.includes('--fault'))
      .map((args) => readFlag(args, '--fault'))
      .toSorted(),
  );
  assert.ok(first.includes('unit-never-active') && first.includes('added-voter-not-started'));
  assert.equal(new Set(first).size, first.length);
  for (const faults of others) {
    assert.deepEqual(faults, first);
  }
});

test('the hazard cells of each commit have all commands and all hazards', () => {
  for (const flag of ['--command', '--hazard']) {
    const sets = queues.map(
      (each) => new Set(listArguments(each, 'hazards').map((args) => readFlag(args, flag))),
    );
    const all = new Set(sets.flatMap((set) => [...set]));
    for (const set of sets) {
      assert.deepEqual(set, all);
    }
  }
});

test('seeds, cases and etcd versions rotate with the commit', () => {
  for (const [script, flag] of [
    ['game-day', '--seed'],
    ['hazards', '--seed'],
    ['real-hosts-repairs', '--case'],
  ] as const) {
    const choices = queues.map((each) => listArguments(each, script).map((args) => readFlag(args, flag)));
    assert.equal(new Set(choices.map((each) => each.toSorted().join())).size, queues.length, script);
  }
  const variables = queues
    .flat()
    .flatMap(({ work }) => ('file' in work && work.file.endsWith('/undo.test.ts') ? [work.env] : []));
  assert.equal(new Set(variables.map((env) => env['TEST_SEED'])).size, queues.length);
  assert.ok(new Set(variables.map((env) => Number(env['ETCDSCOPE_VERSION_TURN']) % 4)).size > 2);
});

test('what the latest commits edited comes first', () => {
  const files = ['test/integration/commands/undo.test.ts', 'test/stress/endurance/fuzz.test.ts'];
  const withFiles = listFor(0, 'README.md', 'test/stress/hazards/deleted.ts', ...files);
  assert.deepEqual(listNames(withFiles.slice(0, 2)).toSorted(), files);
  assert.deepEqual(
    listNames(withFiles.slice(2)),
    listNames(queue).filter((name) => !files.includes(name)),
  );
  for (const [edited, first] of [
    ['test/stress/hazards/operations/access.ts', /^hazard (user|role|auth|lease) /u],
    ['test/stress/game-day/faults/host.ts', /^(game day|control plane), /u],
    ['test/stress/real-hosts/repair/unit.ts', /^repair .*unit/u],
  ] as const) {
    assert.match(listFor(0, edited)[0]?.name ?? '', first);
  }
});

test('an entry builds etcd 3.5 or kine only if it uses them', () => {
  const findBuilds = (name: string) => queue.find((entry) => entry.name.includes(name))?.builds;
  assert.deepEqual(findBuilds('paths/kine-database.test.ts'), ['scripts/build-kine.sh']);
  assert.deepEqual(findBuilds('clusters/rescue.test.ts'), ['scripts/build-etcd.sh 3.5']);
  // Only a module that this file imports names the version.
  assert.deepEqual(findBuilds('game-day/scenario.test.ts'), ['scripts/build-etcd.sh 3.5']);
  assert.deepEqual(findBuilds('endurance/fuzz.test.ts'), []);
  assert.deepEqual(queue.find(({ name }) => name.startsWith('repair '))?.builds, []);
});
