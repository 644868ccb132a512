import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRescuedClusterId } from '../../../../node-core/formats/membership/rescued-cluster.js';
import {
  chooseMember,
  chooseSide,
  isFarBelow,
  type Side,
} from '../../../../source/etcd/identity/choose-side.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';

const seed = testSeed();

function check(name: string, round: (random: SeededRandom) => void): void {
  test(`${name} (seed ${seed})`, () => {
    const random = seededRandom(seed);
    for (let left = 2_000; left > 0; left--) {
      round(random);
    }
  });
}

function createSide({ chance, pick, below }: SeededRandom): Side {
  const maybe = <T>(value: T) => (chance(25) ? undefined : value);
  return {
    clusterId: maybe(pick([5n, 6n, createRescuedClusterId(2 + below(2), below(2))])),
    revision: maybe(pick([1, 2, 3, 5_000])),
    writtenAtMs: maybe(below(3)),
    createdAtMs: maybe(below(3)),
    mayHaveMore: chance(20),
    hadLeader: maybe(chance(50)),
    isServing: maybe(chance(50)),
    hasKeysOfOther: chance(20),
  };
}

const histories = ['same', 'disjoint', 'unknown'] as const;

check('the hosts of both sides make the same choice', (random) => {
  const [one, other, history] = [createSide(random), createSide(random), random.pick(histories)];
  const mirrored = { own: 'other', other: 'own', either: 'either', undecided: 'undecided' };
  assert.equal(chooseSide(other, one, history).keep, mirrored[chooseSide(one, other, history).keep]);
});

check('a serving quorum is never given up for a member without writes', (random) => {
  const empty = { ...createSide(random), revision: 1, mayHaveMore: false, isServing: false };
  const serving = { ...createSide(random), isServing: true };
  assert.equal(chooseSide(empty, serving, random.pick(histories)).keep, 'other');
});

check('without a restore or a known last write, the kept side has every write', ({ below, chance }) => {
  const write = (name: string) => Array.from({ length: below(3) }, (_, index) => name + index);
  const common = write('common');
  const logs = { own: [...common, ...write('own')], other: [...common, ...write('other')] };
  const observe = ({ length }: readonly string[]): Side => ({
    clusterId: BigInt(below(2)),
    isServing: chance(50),
    hadLeader: length > 0 || chance(50),
    revision: chance(20) ? undefined : length + 1,
  });
  const isOneLog = Math.min(logs.own.length, logs.other.length) === common.length;
  const { keep } = chooseSide(
    observe(logs.own),
    observe(logs.other),
    isOneLog && chance(50) ? 'same' : 'unknown',
  );
  for (const [side, log] of Object.entries(logs)) {
    if (keep === side || keep === 'either') {
      assert.deepEqual(new Set(log), new Set([...logs.own, ...logs.other]));
    }
  }
});

test('a later side with a lower revision wins only if it has the keys of the earlier side', () => {
  const [earlier, later] = [
    { revision: 2_938, writtenAtMs: 1 },
    { revision: 1_690, writtenAtMs: 2 },
  ];
  assert.equal(chooseSide(earlier, later).keep, 'undecided');
  assert.equal(chooseSide(earlier, { ...later, hasKeysOfOther: true }).keep, 'other');
  assert.equal(chooseSide({ ...earlier, hasKeysOfOther: true }, later).keep, 'undecided');
});

test('of two sides without keys, the side that never had a leader is given up', () => {
  assert.equal(chooseSide({ revision: 1, hadLeader: false }, { revision: 1, hadLeader: true }).keep, 'other');
});

test('a damaged database does not count as empty, and a rescued cluster does not count as wiped', () => {
  assert.equal(
    chooseSide({ revision: 1, mayHaveMore: true }, { revision: 9, isServing: true }).keep,
    'undecided',
  );
  const rescued = { clusterId: createRescuedClusterId(4, 1), revision: 5 };
  assert.equal(chooseSide(rescued, { revision: 9 }, 'disjoint').keep, 'undecided');
  assert.equal(chooseSide({ revision: 5 }, { revision: 9 }, 'disjoint').keep, 'other');
});

test('the first member with the highest known revision has the newest data', () => {
  const revisions = [undefined, 1, 7, 7, 3];
  assert.equal(
    chooseMember([...revisions.keys()], (index) => revisions[index]),
    2,
  );
});

test('of two rescues, the rescue of the newer data is kept, whatever the other has written since', () => {
  const older = { clusterId: createRescuedClusterId(40, 1), revision: 900, writtenAtMs: 2 };
  const newer = { clusterId: createRescuedClusterId(41, 1), revision: 50, writtenAtMs: 1 };
  assert.deepEqual(chooseSide(older, newer), { keep: 'other', basis: 'rescue' });
});

test('of two rescues of the same data, the serving rescue is kept, or else the rescue that wrote last', () => {
  const first = { clusterId: createRescuedClusterId(40, 1), writtenAtMs: 1 };
  const second = { clusterId: createRescuedClusterId(40, 2), writtenAtMs: 2 };
  assert.equal(chooseSide(first, second).keep, 'other');
  assert.equal(chooseSide({ ...first, isServing: true }, second).keep, 'own');
  assert.equal(chooseSide({ ...first, isServing: true }, { ...second, isServing: true }).keep, 'undecided');
});

test('a later write with a higher revision wins, but not against a serving quorum', () => {
  const [earlier, later] = [
    { revision: 50, writtenAtMs: 1 },
    { revision: 60, writtenAtMs: 2 },
  ];
  assert.equal(chooseSide(later, earlier).keep, 'own');
  assert.equal(chooseSide(later, { ...earlier, isServing: true }).keep, 'undecided');
});

test('a member that lags by a few revisions is not taken for a restored cluster', () => {
  assert.equal(isFarBelow(49_990, 50_000), false);
  assert.equal(isFarBelow(20_000, 50_000), true);
});
