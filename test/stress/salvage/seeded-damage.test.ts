/** `SALVAGE_HISTORIES=100` runs a longer campaign, and `TEST_SEED` another one. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { OfflineState } from '../../../node-core/offline/open/open-state.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import {
  addNoise,
  type Damage,
  logDamages,
  silentDamages,
  stalePage,
  visibleDamages,
} from '../../support/salvage/damages.js';
import { databasePath, type History, runHistory } from '../../support/salvage/member-files.js';
import { text } from '../../support/salvage/model.js';
import { openSalvage, readKeys } from '../../support/salvage/open-salvage.js';
import { type SeededRandom, seededRandom } from '../../support/seeded-random.js';

const firstSeed = Number(process.env['TEST_SEED'] ?? 1);
const histories = Number(process.env['SALVAGE_HISTORIES'] ?? 3);
const extraHistoriesMax = 30;
const known = new Map<number, History>();

interface Trial {
  readonly opened: OfflineState;
  readonly history: History;
  readonly label: string;
}

interface TrialOptions {
  readonly checkedEntries?: number;
  /** While this returns false, further histories follow the usual ones, at most `extraHistoriesMax`. */
  readonly isCovered?: () => boolean;
}

async function runTrials(
  directory: string,
  choose: (random: SeededRandom) => readonly (readonly [string, Damage])[],
  check: (trial: Trial) => void,
  trials: number,
  { checkedEntries, isCovered = () => true }: TrialOptions = {},
): Promise<void> {
  const endSeed = () => firstSeed + histories + (isCovered() ? 0 : extraHistoriesMax);
  for (let seed = firstSeed; seed < endSeed(); seed += 1) {
    const history = known.get(seed) ?? (await runHistory(seed));
    known.set(seed, history);
    for (let trial = 0; trial < trials; trial += 1) {
      const random = seededRandom(seed * 1_000 + trial);
      const files = new Map(history.files);
      const damages = choose(random);
      for (const [, damage] of damages) {
        damage(files, random, history);
      }
      const label = `TEST_SEED=${seed}, trial ${trial}: ${damages.map(([name]) => name).join(', ')}`;
      const opened = await openSalvage(directory, files, {
        includesGuesses: trial % 2 === 0,
        checkedEntries,
      }).catch((error) => {
        assert.ok(error instanceof ExpectedError && files.size <= 2, `${label}: ${error.stack}`);
      });
      if (opened !== undefined) {
        check({ opened, history, label });
        await opened.close();
      }
    }
  }
}

const pickSome = (random: SeededRandom, damages: Readonly<Record<string, Damage>>, most: number) =>
  Array.from({ length: 1 + random.below(most) }, () => random.pick(Object.entries(damages)));

const contentsOf = (kv: KeyValue | undefined) => kv && `${kv.lease} ${text(kv.value)}`;

function requireHonest({ opened, history: { model }, label }: Trial): void {
  const { salvage, state } = opened;
  const keys = readKeys(opened);
  const { stale = [], lost = [], guessed = [] } = salvage?.keys ?? {};
  // These damages all leave a trace, so the unverified keys must be right, too.
  const proven = [...keys.keys()].filter((key) => !stale.includes(key) && !guessed.includes(key));
  for (const key of proven) {
    assert.equal(
      contentsOf(keys.get(key)),
      contentsOf(model.keys.get(key)),
      `${label}: ${key} is not proven`,
    );
  }
  assert.equal(
    proven.length,
    salvage === undefined ? keys.size : salvage.counts.proven + salvage.counts.unverified,
    label,
  );
  if (salvage === undefined || salvage.doubts.length === 0) {
    const unnamed = [...model.keys.keys()].filter(
      (key) => !keys.has(key) && ![...lost, ...guessed].includes(key),
    );
    assert.deepEqual(unnamed, [], `${label}: keys are missing without a word`);
  }
  if (!salvage?.doubts.some((doubt) => doubt.includes('later writes'))) {
    assert.ok(state.store.revision >= model.revision, `${label}: the revision went back`);
  }
  for (const [key, { lease }] of keys) {
    assert.ok(lease === 0n || state.lessor.find(lease, 0) !== undefined, `${label}: ${key} lacks its lease`);
  }
}

function requireExact({ opened, history: { model }, label }: Trial): void {
  const describe = (keys: ReadonlyMap<string, KeyValue>) =>
    [...keys]
      .map(([key, kv]) => `${key} ${kv.createRevision} ${kv.modRevision} ${kv.version} ${contentsOf(kv)}`)
      .sort();
  assert.equal(opened.salvage?.isComplete ?? true, true, `${label}: not complete`);
  assert.deepEqual(describe(readKeys(opened)), describe(model.keys), label);
  assert.equal(opened.state.store.revision, model.revision, label);
  assert.deepEqual(new Set(opened.state.lessor.list()), model.leases, label);
}

test('sound files have no salvage, however far back the log reaches', (t) =>
  runTrials(
    temporaryDirectory(t),
    (random) => Object.entries(logDamages).filter(([name]) => name === 'purgedSegments' && random.chance(80)),
    (trial) => {
      assert.equal(trial.opened.salvage, undefined, trial.label);
      requireExact(trial);
    },
    3,
  ));

test('a whole log gives the exact state, whatever happened to the database', (t) =>
  runTrials(
    temporaryDirectory(t),
    (random) => pickSome(random, { ...visibleDamages, ...silentDamages }, 3),
    requireExact,
    12,
  ));

test('a check of the end of the log accepts sound files, and salvages damaged ones from all of it', async (t) => {
  const directory = temporaryDirectory(t);
  const requireSound = (trial: Trial) => {
    assert.equal(trial.opened.salvage, undefined, trial.label);
    requireExact(trial);
  };
  for (const checkedEntries of [1, 30]) {
    await runTrials(directory, () => [], requireSound, 1, { checkedEntries });
  }
  await runTrials(directory, (random) => pickSome(random, visibleDamages, 1), requireExact, 3, {
    checkedEntries: 30,
  });
});

test('no proven key differs from the truth when both the database and the log are damaged', (t) =>
  runTrials(
    temporaryDirectory(t),
    (random) => [...pickSome(random, visibleDamages, 2), ...pickSome(random, logDamages, 2)],
    requireHonest,
    25,
  ));

test('no proven key differs from the truth when only the log is damaged', (t) =>
  runTrials(temporaryDirectory(t), (random) => pickSome(random, logDamages, 3), requireHonest, 6));

test('no proven key differs from the truth when pages are outdated and the log is damaged', (t) =>
  runTrials(
    temporaryDirectory(t),
    (random) => [['stalePage', stalePage], ['stalePage', stalePage], ...pickSome(random, logDamages, 2)],
    requireHonest,
    8,
  ));

/** Changes a byte in each of many values, which no structure of the database shows. */
const changeValues: Damage = (files, random, { model }) => {
  const bytes = Buffer.from(files.get(databasePath) ?? []);
  for (const { value } of [...model.keys.values()].filter((kv) => kv.value.length > 8 && random.chance(50))) {
    for (let at = bytes.indexOf(value); at >= 0; at = bytes.indexOf(value, at + 1)) {
      bytes.writeUInt8((bytes[at + 5] ?? 0) ^ 1, at + 5);
    }
  }
  files.set(databasePath, bytes);
};

test('a changed value that the log no longer has is not proven, next to damage that shows', async (t) => {
  let hidden = 0;
  await runTrials(
    temporaryDirectory(t),
    (random) => [
      ['changeValues', changeValues],
      ...pickSome(random, visibleDamages, 1),
      ...Object.entries(logDamages).filter(([name]) => name === 'purgedSegments'),
    ],
    ({ opened, history: { model }, label }) => {
      const { keys } = opened.salvage ?? {};
      for (const [key, kv] of readKeys(opened)) {
        if (keys !== undefined && contentsOf(kv) !== contentsOf(model.keys.get(key))) {
          assert.ok(Object.values(keys).flat().includes(key), `${label}: ${key} is not proven`);
          hidden += Number(keys.unverified.includes(key));
        }
      }
    },
    8,
    // Most damage makes the changed keys stale, so some histories have no changed key that is unverified.
    { isCovered: () => hidden > 0 },
  );
  assert.ok(hidden > 0, 'no trial has hidden a change');
});

test('noise in any file ends in a result or in a sentence', async (t) => {
  const directory = temporaryDirectory(t);
  const history = known.get(firstSeed) ?? (await runHistory(firstSeed));
  for (let trial = 0; trial < 8 * histories; trial += 1) {
    const random = seededRandom(firstSeed * 1_000 + trial);
    const files = new Map([...history.files].map(([name, bytes]) => [name, addNoise(bytes, random)]));
    const opened = await openSalvage(directory, files, { includesGuesses: true }).catch((error) => {
      assert.ok(error instanceof ExpectedError, `trial ${trial}: ${error.stack}`);
    });
    if (opened !== undefined) {
      readKeys(opened);
      await opened.close();
    }
  }
});
