import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRowTest, explainNoMatch } from '../../../../source/kubernetes/objects/list-filter.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';

interface Row {
  readonly words: readonly string[];
  readonly labels: ReadonlyMap<string, string>;
}

/** A typed text, and its meaning according to the documentation of k9s and Kubernetes. */
type Condition = readonly [typed: string, holds: (row: Row) => boolean];

// No word is a part of another word. `lease` begins like `-l` when it is excluded.
const words = ['web', 'cart', 'lease', 'node-1', 'a.b'];
const names = ['app', 'example.com/tier'];
const values = ['1', '5', 'db'];

function createWordCondition(random: SeededRandom): Condition {
  const any = Array.from({ length: 1 + random.below(3) }, () => random.pick(words));
  const sign = random.pick(['', '!', '-']);
  const typed = any.map((word) => random.pick([word, word.toUpperCase()])).join('|');
  return [sign + typed, (row) => any.some((word) => row.words.includes(word)) === (sign === '')];
}

function createRequirement(random: SeededRandom, blank: string): Condition {
  const [name, value, other] = [random.pick(names), random.pick(values), random.pick(values)];
  const of = ({ labels }: Row) => labels.get(name);
  const equality: readonly Condition[] = [
    [`${name}${blank}=${blank}${value}`, (row) => of(row) === value],
    [`${name}${blank}==${blank}${value}`, (row) => of(row) === value],
    [`${name}${blank}!=${blank}${value}`, (row) => of(row) !== value],
  ];
  return random.pick<Condition>([
    ...equality,
    [`${name} in${blank}(${value},${blank}${other})`, (row) => of(row) === value || of(row) === other],
    [`${name} notin${blank}(${value},${blank}${other})`, (row) => of(row) !== value && of(row) !== other],
    [`${name}${blank}>${blank}3`, (row) => of(row) === '5'],
    [name, (row) => of(row) !== undefined],
    [`!${blank}${name}`, (row) => of(row) === undefined],
  ]);
}

const join = (all: readonly Condition[], separator: string): Condition => [
  all.map(([typed]) => typed).join(separator),
  (row) => all.every(([, holds]) => holds(row)),
];

function createSelector(random: SeededRandom): Condition {
  const blank = random.pick(['', ' ']);
  const requirements = Array.from({ length: 1 + random.below(3) }, () => createRequirement(random, blank));
  const [typed, holds] = join(requirements, `,${blank}`);
  const canBeBare = typed.includes('=') && !/^!| /u.test(typed);
  return [canBeBare && random.below(2) === 0 ? typed : `-l ${typed}`, holds];
}

test('random filters show the rows that meet all their conditions', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  let shown = 0;
  for (let round = 0; round < 5_000; round += 1) {
    const conditions = Array.from({ length: 1 + random.below(3) }, () =>
      random.pick([createWordCondition, createSelector])(random),
    );
    const [typed, holds] = join(conditions, random.pick([' ', '  ']));
    const row = {
      words: words.filter(() => random.below(2) === 0),
      labels: new Map(names.filter(() => random.below(4) > 0).map((name) => [name, random.pick(values)])),
    };
    const isShown = createRowTest(typed, true)(row.words.join(' '), row.labels);
    assert.equal(isShown, holds(row), `seed ${seed}: ${typed} on ${row.words} ${[...row.labels]}`);
    shown += Number(isShown);
    // Each beginning of a filter is applied while the user types it.
    createRowTest(typed.slice(0, random.below(typed.length)), true)('', row.labels);
  }
  assert.ok(shown > 500, `seed ${seed}: only ${shown} rows were shown`);
});

test('a half-typed condition hides nothing', () => {
  for (const typed of ['', '!', '|', '-l', '-l ', 'web|', 'web !']) {
    assert.ok(createRowTest(typed, true)('web', new Map()), typed);
  }
});

test('a row whose labels cannot be read matches no selector', () => {
  assert.equal(createRowTest('-l app!=web', true)('a'), false);
});

test('an empty result names the filter, the hidden rows and the reason', () => {
  assert.match(explainNoMatch('zzz', 1_200, 'pod', true), /\/zzz hides 1,200 pods: nothing matches/);
  assert.match(explainNoMatch('-l a in (', 2, 'pod', true), /is not a label selector/);
  for (const typed of ['-l app=web', 'app=web']) {
    assert.match(explainNoMatch(typed, 2, 'key', false), /label selectors work only in/);
  }
  assert.ok(!explainNoMatch('\x1b[31m', 2, 'key', false).includes('\x1b'));
});
