import assert from 'node:assert/strict';
import { test } from 'node:test';
import { damageFaults } from './faults/damage.js';
import { faults } from './faults/fault-list.js';
import { hostFaults } from './faults/host.js';
import { membershipFaults } from './faults/membership.js';
import { outageFaults } from './faults/outages.js';
import { spaceFaults } from './faults/space.js';
import { chooseScenario, layouts, versions } from './scenario.js';

const seeds = Array.from({ length: 12 }, (_, index) => index + 1);

test('the first dozen seeds cover all layouts, versions and shapes, and each kind of fault', () => {
  const scenarios = seeds.map((seed) => chooseScenario(seed));
  assert.deepEqual(
    new Set(scenarios.map(({ layout }) => layout.name)),
    new Set(layouts.map(({ name }) => name)),
  );
  assert.deepEqual(new Set(scenarios.map(({ version }) => version)), new Set(versions));
  assert.deepEqual(new Set(scenarios.map(({ voters }) => voters)), new Set([1, 3, 5]));
  for (const kind of [outageFaults, damageFaults, membershipFaults, hostFaults]) {
    assert.ok(scenarios.filter(({ fault }) => kind.includes(fault)).length >= 2);
  }
});

test('seeds in a row give each fault each layout and version that it fits', () => {
  const laps = layouts.length * versions.length;
  const scenarios = Array.from({ length: laps * faults.length }, (_, index) => chooseScenario(index + 1));
  for (const fault of faults) {
    const fitting = layouts.flatMap((layout) =>
      versions
        .filter((version) => fault.fits?.(layout, version) ?? true)
        .map((version) => `${layout.name} ${version}`),
    );
    const chosen = Array.from({ length: laps }, (_, index) => chooseScenario(index + 1, fault.name));
    for (const played of [scenarios.filter((each) => each.fault === fault), chosen]) {
      assert.deepEqual(
        new Set(played.map(({ layout, version }) => `${layout.name} ${version}`)),
        new Set(fitting),
      );
    }
  }
});

test('a campaign has each of the five places with and without TLS, and with and without a login', () => {
  const kinds = Array.from({ length: 150 }, (_, index) => chooseScenario(index + 1)).map(
    ({ place, layout, login }) => `${place} ${layout.scheme} ${login === 'none'}`,
  );
  assert.equal(new Set(kinds).size, 5 * 2 * 2);
});

const firstHundred = Array.from({ length: 100 }, (_, index) => chooseScenario(index + 1));

test('the first 100 seeds confirm a new cluster with and without a returning member, quickly and slowly', () => {
  const kinds = firstHundred
    .filter(({ fault }) => /^majority-gone|survivor/u.test(fault.name))
    .map(
      ({
        usesRepair,
        hasBackups,
        hasLearner,
        prompts: { returning, prefersBackup, usesYes, slowPrompt },
      }) => {
        // `--from` has no prompt while a learner runs.
        const choice = prefersBackup && hasBackups && !hasLearner ? '--from' : '--new-cluster';
        const command = usesRepair ? `${choice}${usesYes ? ' --yes' : ''}` : 'rescue';
        return `${command}, ${returning === 'none' ? 'outage' : 'return'}, ${slowPrompt === 0 ? 'slow' : 'quick'}`;
      },
    );
  for (const wanted of ['--new-cluster, return, quick', '--new-cluster, outage, slow', '--from, return']) {
    assert.ok(
      kinds.some((kind) => kind.startsWith(wanted)),
      wanted,
    );
  }
  assert.ok(kinds.filter((kind) => kind.startsWith('rescue, return')).length >= 3);
  assert.ok(kinds.filter((kind) => kind.startsWith('rescue, outage')).length >= 3);
});

test('the first 100 seeds play each change at each prompt of each errand', () => {
  const errands = firstHundred.map(({ prompts: { errand } }) => errand);
  const turns = new Set(errands.map(({ prompt, change }) => `${prompt} ${change}`));
  const pairs = new Set(errands.map(({ command, prompt, change }) => `${command} ${prompt} ${change}`));
  assert.equal(pairs.size, turns.size * new Set(errands.map(({ command }) => command)).size);
});

test('the first 100 seeds use inline variables, also where the advice needs no host', () => {
  const faultNames = firstHundred.filter(({ place }) => place === 'variables').map(({ fault }) => fault.name);
  assert.ok(faultNames.length >= 8);
  assert.ok(spaceFaults.some(({ name }) => faultNames.includes(name)));
});

test('the first 100 seeds interrupt restores at each moment and in each way, and play both crash loops', () => {
  const seconds = firstHundred.flatMap(({ second }) => second ?? []);
  assert.equal(new Set(seconds.map(({ fault }) => fault.name)).size, 3);
  const restores = seconds.filter(({ fault }) => fault.name === 'interrupted-restore');
  const interruptions = restores.flatMap((each) => each.interruptions);
  assert.equal(new Set(interruptions.map(({ moment }) => moment)).size, 3);
  assert.equal(new Set(interruptions.map(({ way }) => way)).size, 3);
  // A restore of three members with a unit has six steps, and begins with the two removals.
  const losesQuorumBetweenRemovals = restores.some(
    ({ layout, voters, interruptions: [first] }) =>
      voters === 3 &&
      !layout.name.startsWith('kubeadm') &&
      first?.moment === 'end' &&
      first.stepTurn % 6 === 0 &&
      first.changes[0] === 'another host is lost',
  );
  assert.ok(losesQuorumBetweenRemovals);
});
