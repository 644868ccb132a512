import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFromMemory } from '../../../../node-core/formats/bbolt/read-at.js';
import { createRescuedClusterId } from '../../../../node-core/formats/membership/rescued-cluster.js';
import {
  type Comparison,
  compareClusters,
  type Rescue,
} from '../../../../source/etcd/identity/compare-clusters.js';
import { compareKeys } from '../../../../source/etcd/identity/compare-keys.js';
import { explainOtherCluster } from '../../../../source/etcd/identity/other-cluster.js';
import { scaleRounds } from '../../../support/rounds.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';
import {
  compact,
  encodeSnapshot,
  listLiving,
  type ModelCluster,
  readAsLive,
  readAsSnapshot,
  write,
} from './model-cluster.js';

const createDefaultCluster = (): ModelCluster => ({
  clusterId: 0xcdf818194e3a8c32n,
  members: [{ id: 0x8e9e05c52164694dn, name: 'default', peerUrls: ['http://localhost:2380'] }],
  revision: 1,
  compacted: 1,
  changes: [],
});

/** Generates what happens to clusters. The tests know the true relation from how they call it. */
class Lineages {
  readonly random: SeededRandom;
  readonly rescues: Rescue[] = [];
  /** False for clusters that overwrite or delete every key. Nothing may then be left to compare. */
  readonly hasLastingKey: boolean;
  readonly #keys: number;
  #serial = 0;

  constructor(seed: number) {
    this.random = seededRandom(seed);
    this.hasLastingKey = this.random.chance(60);
    this.#keys = this.random.pick([2, 20, 600]);
  }

  #next(): number {
    this.#serial += 1;
    return this.#serial;
  }

  found(): ModelCluster {
    const cluster = createDefaultCluster();
    write(cluster, [this.hasLastingKey ? '/config' : '/k0'], `v${this.#next()}`);
    return this.run(cluster, true);
  }

  /** Returns a later state, which has at least one more put. */
  run(earlier: ModelCluster, mayCompact: boolean): ModelCluster {
    const { random } = this;
    const cluster = structuredClone(earlier);
    for (let left = random.pick([1, 5, 40, 200]); left > 0; left -= 1) {
      const keys = Array.from({ length: random.pick([1, 1, 6]) }, () => `/k${random.below(this.#keys)}`);
      const deleted = random.chance(15)
        ? listLiving(cluster, Infinity).find(({ key }) => key !== '/config')
        : undefined;
      if (deleted !== undefined) {
        write(cluster, [deleted.key]);
      }
      write(cluster, keys, `v${this.#next()}`);
    }
    if (mayCompact && random.chance(60)) {
      compact(cluster, Math.max(cluster.compacted, cluster.revision - random.pick([0, 3, 50])));
    }
    return cluster;
  }

  replaceMembers(cluster: ModelCluster): ModelCluster {
    const id = this.#next();
    return {
      ...cluster,
      members: [{ id: BigInt(id), name: `m${id}`, peerUrls: [`https://host${id}:2380`] }],
    };
  }

  changeMembers(cluster: ModelCluster): ModelCluster {
    const readdressed = cluster.members.map((each) => ({
      ...each,
      peerUrls: [`https://host${this.#next()}:2380`],
    }));
    return this.random.pick([cluster, this.replaceMembers(cluster), { ...cluster, members: readdressed }]);
  }

  /** Half of the rescues leave no record, like those on another host or by an earlier release. */
  rescue(source: ModelCluster): ModelCluster {
    const cluster = structuredClone(source);
    cluster.clusterId = createRescuedClusterId(source.revision, this.random.below(256));
    cluster.members = source.members.map((each) => ({ ...each, id: BigInt(this.#next()) }));
    if (this.random.chance(50)) {
      cluster.revision += 1e9;
      compact(cluster, cluster.revision);
    }
    if (this.random.chance(50)) {
      this.rescues.push({
        clusterId: cluster.clusterId,
        revision: source.revision,
        previous: source,
        atMs: 0,
      });
    }
    return cluster;
  }

  /** Compares a backup of `earlier` with `later`, both as a running cluster and as a data directory. */
  async expect(earlier: ModelCluster, later: ModelCluster, relations: readonly Comparison['relation'][]) {
    const backup = {
      ...(await readAsSnapshot(earlier)),
      clusterId: this.random.chance(50) ? earlier.clusterId : undefined,
    };
    const directory = { ...(await readAsSnapshot(later, backup)), clusterId: later.clusterId };
    for (const identity of [await readAsLive(later, backup), directory]) {
      const { relation, reason } = compareClusters(backup, identity, this.rescues);
      assert.ok(relations.includes(relation), `${relation}, because ${reason}`);
    }
  }

  get orUnknown(): readonly 'unknown'[] {
    return this.hasLastingKey ? [] : ['unknown'];
  }
}

function testLineages(name: string, check: (lineages: Lineages) => Promise<void>): void {
  test(name, async () => {
    const first = testSeed();
    for (
      let seed = first;
      seed < first + Number(process.env['ETCDSCOPE_SEEDS'] ?? scaleRounds(25));
      seed += 1
    ) {
      await check(new Lineages(seed)).catch((error: unknown) => assert.fail(`TEST_SEED=${seed}: ${error}`));
    }
  });
}

testLineages('a cluster stays the same across writes and compactions', (lineages) => {
  const earlier = lineages.found();
  return lineages.expect(earlier, lineages.run(earlier, true), ['same', ...lineages.orUnknown]);
});

testLineages('a cluster stays related when all members are replaced or readdressed', (lineages) => {
  const earlier = lineages.changeMembers(lineages.found());
  const later = lineages.changeMembers(lineages.run(earlier, true));
  return lineages.expect(earlier, later, ['same', 'ancestor', ...lineages.orUnknown]);
});

testLineages(
  'no key of a cluster conflicts with its earlier backup, in any number of passes',
  async (lineages) => {
    const earlier = lineages.found();
    const { conflicting } = await compareKeys(
      { database: readFromMemory(await encodeSnapshot(earlier)), revision: earlier.revision },
      {
        database: readFromMemory(await encodeSnapshot(lineages.run(earlier, true))),
        keys: lineages.random.pick([1, 1e6]),
      },
      new AbortController().signal,
    );
    assert.equal(conflicting, 0);
  },
);

testLineages('a twin is never taken for the cluster', (lineages) =>
  lineages.expect(
    lineages.found(),
    lineages.found(),
    lineages.hasLastingKey ? ['unrelated'] : ['unrelated', 'diverged', 'unknown'],
  ),
);

testLineages('a backup is an ancestor across any number of rescues', async (lineages) => {
  const earlier = lineages.changeMembers(lineages.found());
  let later = earlier;
  for (let left = 1 + lineages.random.below(3); left > 0; left -= 1) {
    later = lineages.run(lineages.changeMembers(lineages.rescue(later)), true);
  }
  await lineages.expect(earlier, later, ['ancestor', ...lineages.orUnknown]);
});

testLineages('old members that write after a rescue have diverged', (lineages) => {
  const fork = lineages.replaceMembers(lineages.found());
  const [old, rescued] = [lineages.run(fork, true), lineages.run(lineages.rescue(fork), true)];
  return lineages.expect(old, rescued, ['diverged']);
});

testLineages('a restore that keeps the ids diverges from the writes that it discarded', (lineages) => {
  const fork = lineages.found();
  // An earlier fork may count as two installations of one application.
  while (fork.revision <= 16) {
    write(fork, ['/k0'], 'shared');
  }
  const [discarded, restored] = [lineages.run(fork, false), lineages.run(fork, false)];
  return lineages.expect(
    discarded,
    restored,
    lineages.hasLastingKey ? ['diverged'] : ['diverged', 'unrelated', 'unknown'],
  );
});

test('twins that one installer has set up are unrelated, although their first write is equal', async () => {
  const install = (uid: string) => {
    const cluster = createDefaultCluster();
    write(cluster, ['/registry/ranges/serviceips'], '10.96.0.0/12');
    for (let role = 0; role < 20; role += 1) {
      write(cluster, [`/registry/clusterroles/${role}`], uid);
    }
    return readAsSnapshot(cluster);
  };
  assert.equal(compareClusters(await install('a'), await install('b'), []).relation, 'unrelated');
});

test('running twins are unrelated, although the first page of their keys was written late', async () => {
  const install = (uid: string) => {
    const cluster = createDefaultCluster();
    write(cluster, ['/registry/ranges/serviceips'], '10.96.0.0/12');
    for (const [resource, count] of [
      ['flowschemas', 22],
      ['apiservices', 40],
      ['secrets', 40],
    ] as const) {
      for (let index = 0; index < count; index += 1) {
        write(cluster, [`/registry/${resource}/${index}`], uid);
      }
    }
    return cluster;
  };
  const one = await readAsLive(install('a'), {});
  assert.equal(compareClusters(one, await readAsLive(install('b'), one), []).relation, 'unrelated');
});

test('equal creation revisions do not prove a common past with a twin', async () => {
  const empty = new Lineages(1).replaceMembers(createDefaultCluster());
  const [staging, production] = [structuredClone(empty), structuredClone(empty)];
  const fill = (cluster: ModelCluster, keys: number, value: string): void => {
    for (let key = 0; key < keys; key += 1) {
      write(cluster, [`/app/${key}`], value);
    }
  };
  fill(staging, 25, 'staging');
  fill(production, 25, 'production');
  const [twin, own] = [await readAsSnapshot(staging), await readAsSnapshot(production)];
  fill(production, 20, 'updated');
  compact(production, production.revision);
  for (const cluster of [await readAsSnapshot(production, twin), await readAsLive(production, twin)]) {
    assert.match(explainOtherCluster(twin, cluster, []) ?? '', /another cluster/u);
    assert.doesNotMatch(compareClusters(twin, cluster, []).reason, /have a common past/u);
    assert.equal(explainOtherCluster(own, cluster, []), undefined);
  }
});

test('default ids alone decide nothing', () => {
  const cluster = { ...createDefaultCluster(), revision: 5 };
  assert.equal(compareClusters(cluster, cluster, []).relation, 'unknown');
});

test("a clone on other hosts is another cluster, and the cluster's own discarded history is not", async () => {
  const lineages = new Lineages(1);
  const fork = lineages.replaceMembers(createDefaultCluster());
  write(fork, ['/config'], 'shared');
  const production = await readAsSnapshot(lineages.run(fork, false));
  const branch = lineages.run(fork, false);
  assert.equal(explainOtherCluster(await readAsSnapshot(branch), production, []), undefined);
  const staging = await readAsSnapshot(lineages.replaceMembers(branch));
  assert.match(explainOtherCluster(staging, production, []) ?? '', /another cluster/u);
});

test('an equal creation revision supports equal ids only if no other host derives those ids', async () => {
  const compareAfterUpdate = async (cluster: ModelCluster) => {
    write(cluster, ['/config'], 'old');
    const backup = await readAsSnapshot(cluster);
    write(cluster, ['/config'], 'new');
    compact(cluster, cluster.revision);
    return compareClusters(backup, await readAsLive(cluster, backup), []).relation;
  };
  assert.equal(await compareAfterUpdate(new Lineages(1).replaceMembers(createDefaultCluster())), 'same');
  assert.equal(await compareAfterUpdate(createDefaultCluster()), 'unknown');
});

/** Compares cluster 1 at `revision` with its successor after rescues at the revisions `rescuedAt`. */
function compareAcrossRescues(revision: number, ...rescuedAt: readonly number[]): Comparison['relation'] {
  const rescues = rescuedAt.map((at, index) => ({
    clusterId: BigInt(index + 2),
    revision: at,
    previous: { clusterId: BigInt(index + 1), members: [] },
    atMs: index,
  }));
  return compareClusters({ clusterId: 1n, revision }, { clusterId: BigInt(rescues.length + 1) }, rescues)
    .relation;
}

test('one write after the rescued revision makes the old cluster diverge', () => {
  assert.deepEqual([compareAcrossRescues(40, 40), compareAcrossRescues(41, 40)], ['ancestor', 'diverged']);
});

test('a write that either of two rescues has left behind is not in the last cluster', () => {
  for (const rescuedAt of [
    [40, 90],
    [90, 40],
  ]) {
    assert.equal(compareAcrossRescues(40, ...rescuedAt), 'ancestor');
    assert.equal(compareAcrossRescues(50, ...rescuedAt), 'diverged');
  }
});

test('a comparison of all keys finds the one value in which a compacted twin differs', async () => {
  const save = async (value: string) => {
    const cluster = createDefaultCluster();
    write(cluster, ['/shared'], 'equal');
    write(cluster, ['/name'], value);
    compact(cluster, cluster.revision);
    return { database: readFromMemory(await encodeSnapshot(cluster)), revision: cluster.revision, keys: 2 };
  };
  const compareWith = async (value: string) =>
    compareKeys(await save('production'), await save(value), new AbortController().signal);
  assert.deepEqual(await compareWith('production'), { shared: 2, conflicting: 0 });
  assert.deepEqual(await compareWith('staging'), { shared: 1, conflicting: 1 });
});
