import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Timeline } from '../../../../../source/keyspace/history/timeline/timeline.js';
import { readScripted } from '../../../../support/history/read-scripted.js';
import { ScriptedHistory } from '../../../../support/history/scripted-history.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../../support/seeded-random.js';

const deletionTimestamp = '2026-11-21T02:00:00Z';
const definitions = 'apiextensions.k8s.io/customresourcedefinitions';

/** Writes as an API server and its controllers do, and knows the incident of each deletion. */
class Cluster {
  readonly history = new ScriptedHistory(Date.parse(deletionTimestamp));
  /** The keys of each incident by its first revision, without routine deletions. */
  readonly expected = new Map<number, string[]>();
  readonly #random: SeededRandom;
  #pods = 0;

  constructor(random: SeededRandom) {
    this.#random = random;
    this.put('namespaces/default');
    this.history.run(20);
  }

  put(path: string, metadata: object = {}): number {
    const object = { apiVersion: 'v1', kind: 'Object', metadata: { uid: path, ...metadata } };
    return this.history.put(`/registry/${path}`, object);
  }

  /** Deletes objects amid a rollout. Without `first`, the first deletion begins the incident. */
  remove(paths: readonly string[], first = this.history.revision + 1): number {
    for (const path of paths) {
      this.history.delete(`/registry/${path}`);
      this.expected.set(first, [...(this.expected.get(first) ?? []), `/registry/${path}`]);
      if (this.#random.chance(50)) {
        this.replacePod();
      }
    }
    return first;
  }

  replacePod(): void {
    this.#pods += 1;
    this.put(`pods/busy/api-${this.#pods}-x7k2p`);
    this.history.delete(`/registry/pods/busy/api-${this.#pods}-x7k2p`);
  }
}

const ownedBy = (uid: string) => ({ ownerReferences: [{ uid, controller: true }] });

/** Each story gets a namespace of its own. */
const stories: Readonly<Record<string, (cluster: Cluster, namespace: string) => void>> = {
  'a pruned application, after the removal of a RoleBinding'(cluster, namespace) {
    const paths = ['deployments', 'services/specs', 'persistentvolumeclaims'].map(
      (kind) => `${kind}/${namespace}/web`,
    );
    const [deployment = '', service = '', claim = ''] = paths;
    for (const path of [...paths, `rolebindings/${namespace}/admin`]) {
      cluster.put(path);
    }
    cluster.remove([`rolebindings/${namespace}/admin`]);
    cluster.history.run(6);
    const first = cluster.put(claim, { deletionTimestamp });
    cluster.remove([deployment, service], first);
    cluster.history.run(40);
    cluster.put(claim, { deletionTimestamp });
    cluster.remove([claim], first);
  },
  'a namespace, right after the removal of a RoleBinding'(cluster, namespace) {
    const [binding, secret] = [`rolebindings/${namespace}/admin`, `secrets/${namespace}/db`];
    for (const path of [`namespaces/${namespace}`, binding, secret]) {
      cluster.put(path);
    }
    cluster.remove([binding]);
    const first = cluster.put(`namespaces/${namespace}`, { deletionTimestamp });
    cluster.history.run(1_200);
    cluster.remove([secret, `namespaces/${namespace}`], first);
  },
  'a CRD with its resources and their Secrets'(cluster, namespace) {
    const [definition, resource] = [
      `${definitions}/dbs.${namespace}.io`,
      `${namespace}.io/dbs/${namespace}/one`,
    ];
    cluster.put(definition);
    cluster.put(resource);
    cluster.put(`secrets/${namespace}/one`, ownedBy(resource));
    const first = cluster.remove([resource, definition], cluster.put(definition, { deletionTimestamp }));
    cluster.history.run(60);
    cluster.remove([`secrets/${namespace}/one`], first);
  },
  'a Helm release that pruned its history, and has a CRD'(cluster, namespace) {
    const record = (number: number) => `secrets/${namespace}/sh.helm.release.v1.web.v${number}`;
    const annotations = { 'meta.helm.sh/release-name': 'web', 'meta.helm.sh/release-namespace': namespace };
    const [definition, role] = [`${definitions}/webs.${namespace}.io`, `clusterroles/${namespace}`];
    cluster.put(definition, { annotations });
    cluster.put(role, { annotations });
    cluster.put(record(1));
    cluster.put(record(2));
    cluster.history.delete(`/registry/${record(1)}`);
    cluster.put(record(3));
    const first = cluster.put(record(3), { labels: { status: 'uninstalling' } });
    cluster.put(definition, { annotations, deletionTimestamp });
    cluster.remove([definition, role, record(2), record(3)], first);
  },
  'a Node'(cluster, name) {
    cluster.put(`minions/${name}`);
    cluster.remove([`minions/${name}`]);
  },
  'a prefix that is deleted in batches'({ history, expected }, name) {
    const keys = Array.from({ length: 201 }, (_, index) => `/${name}/${index}`);
    history.write(keys.map((key) => [key, 'x']));
    expected.set(history.revision + 1, keys);
    for (const start of [0, 100, 200]) {
      history.write(keys.slice(start, start + 100).map((key) => [key, undefined]));
    }
  },
  'two prefixes with a directory for each key, in the shrinking batches of a slow etcd'(
    { history, expected },
    name,
  ) {
    const listKeys = (prefix: string) =>
      Array.from({ length: 200 }, (_, index) => `/${name}/${prefix}/${1_000 + index}/value`);
    const prefixes = [listKeys('a'), listKeys('b')];
    history.write(prefixes.flat().map((key) => [key, 'x']));
    for (const keys of prefixes) {
      expected.set(history.revision + 1, [...keys]);
      for (const size of [100, 50, 25, 12, 13]) {
        history.write(keys.splice(0, size).map((key) => [key, undefined]));
      }
    }
  },
  'routine deletions'(cluster, namespace) {
    const owned = [`jobs/${namespace}/nightly-1`, `replicasets/${namespace}/web-1`, `pods/${namespace}/db-0`];
    for (const path of [...owned, `leases/${namespace}/lock`, `events/${namespace}/one`]) {
      cluster.put(path, ownedBy('alive'));
      cluster.history.delete(`/registry/${path}`);
    }
    cluster.history.put(`/locks/${namespace}`, 'x', { lease: 7n });
    cluster.history.delete(`/locks/${namespace}`);
  },
};

const numberKeys = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${prefix}${1_000 + index}`);

const listIncidents = ({ marks }: Timeline) => marks.flatMap(({ incident }) => incident ?? []);

const listKeys = (timeline: Timeline) =>
  listIncidents(timeline).map(({ fromRevision, deletions }) => [
    fromRevision,
    deletions.map(({ key }) => key).sort(),
  ]);

describe('incidents', () => {
  const seed = testSeed();
  test(`have exactly their own keys, in every window (TEST_SEED=${seed})`, async () => {
    const random = seededRandom(seed);
    const cluster = new Cluster(random);
    const { history } = cluster;
    const all = Object.values(stories);
    for (const [index, story] of [...all, ...Array.from({ length: 15 }, () => random.pick(all))].entries()) {
      story(cluster, `team${index}`);
      history.run(6 + random.below(400));
    }
    const whole = await readScripted(history);
    assert.deepEqual(
      listKeys(whole),
      [...cluster.expected].map(([first, keys]) => [first, keys.toSorted()]),
    );
    for (let round = 0; round < 5; round += 1) {
      const revision = 2 + random.below(history.revision - 2);
      assert.deepEqual(
        listIncidents(await readScripted(history, { kind: 'revision', revision })),
        listIncidents(whole).filter(({ toRevision }) => toRevision >= revision),
      );
    }
  });

  test('keep a CRD and its Secrets together if their values are older than the WAL', async () => {
    const cluster = new Cluster(seededRandom(seed));
    const paths = ['acme.io/dbs/shop/one', `${definitions}/dbs.acme.io`, 'secrets/shop/one'];
    for (const path of paths) {
      cluster.put(path);
    }
    cluster.history.purge();
    cluster.history.run(20);
    const first = cluster.remove(paths, cluster.put(`${definitions}/dbs.acme.io`, { deletionTimestamp }));
    cluster.history.run(20);
    assert.deepEqual(listKeys(await readScripted(cluster.history)), [
      [first, paths.map((path) => `/registry/${path}`)],
    ]);
  });

  test('start a new incident at a key that was written again, because its earlier value is outdated', async () => {
    const history = new ScriptedHistory(0);
    const looped = numberKeys('/app/', 5);
    history.write([...looped, '/app/c'].map((key) => [key, 'old']));
    const [first] = looped.map((key) => history.delete(key));
    history.put('/app/c', 'new');
    const second = history.delete('/app/c');
    assert.deepEqual(listKeys(await readScripted(history)), [
      [first, looped],
      [second, ['/app/c']],
    ]);
  });

  const unrelated = [...'jihgfedcba'].map((name) => `/app/${name}/${name}`);
  /** The incidents of keys that are deleted one by one, in this order. */
  const clocklessCases: Readonly<Record<string, readonly (readonly string[])[]>> = {
    'two directories': [['/app/tokens/ann'], ['/app/config/limit']],
    'a few keys of one directory': numberKeys('/app/tokens/', 4).map((key) => [key]),
    'a few unrelated keys': unrelated.slice(0, 6).map((key) => [key]),
    'two objects': [['/registry/secrets/shop/a'], ['/registry/secrets/shop/b']],
    'a loop over names': [['web', 'db', 'queue', 'api', 'cache'].map((name) => `/app/${name}/url`)],
    'a loop over a listing': [['/app/a', '/app/b/1', '/app/b/2', '/app/c/d/e', '/app/f']],
    'a long loop over a file': [unrelated],
    'a loop between two keys': [['/app/auth/ann'], numberKeys('/app/config/', 8), ['/app/tokens/bob']],
    'a key before a loop over directories': [
      ['/app/auth'],
      numberKeys('/app/', 6).map((key) => `${key.replace('/app/', '/app/db')}/url`),
    ],
    'two loops': [numberKeys('/app/tokens/', 5), numberKeys('/app/config/', 5)],
    'a loop over objects': [['/registry/configmaps/shop/old'], numberKeys('/registry/secrets/shop/', 5)],
  };
  for (const [name, incidents] of Object.entries(clocklessCases)) {
    test(`without a clock, join single deletions only in a loop: ${name}`, async () => {
      const history = new ScriptedHistory(0);
      history.write(incidents.flat().map((key) => [key, { apiVersion: 'v1', kind: 'Object' }]));
      const expected = incidents.map((keys) => [keys.map((key) => history.delete(key))[0], keys.toSorted()]);
      assert.deepEqual(listKeys(await readScripted(history)), expected);
    });
  }

  test('without a clock, keep an object with the objects that it owned', async () => {
    const history = new ScriptedHistory(0);
    const [token = '', owner = '', owned = ''] = [
      'secrets/shop/token',
      'acme.io/dbs/shop/one',
      'secrets/shop/one',
    ].map((path) => `/registry/${path}`);
    const object = (metadata: object) => ({ apiVersion: 'v1', kind: 'Object', metadata });
    history.put(token, object({ uid: 'token' }));
    history.put(owner, object({ uid: 'db' }));
    history.put(owned, object({ uid: 'owned', ...ownedBy('db') }));
    const [first, second] = [token, owner, owned].map((key) => history.delete(key));
    assert.deepEqual(listKeys(await readScripted(history)), [
      [first, [token]],
      [second, [owner, owned]],
    ]);
  });

  test('do not take the deletion of a directory with a round number of keys for a batch', async () => {
    const history = new ScriptedHistory(0);
    const requests = [numberKeys('/app/a/', 100), numberKeys('/app/b/', 100), ['/app/tokens/ann']];
    history.write(requests.flat().map((key) => [key, 'x']));
    const expected = requests.map((keys) => [history.write(keys.map((key) => [key, undefined])), keys]);
    assert.deepEqual(listKeys(await readScripted(history)), expected);
  });

  test('leave out the work of a queue, but not an old key in its directory', async () => {
    const history = new ScriptedHistory(0);
    history.put('/queue/settings', 'x');
    for (let job = 0; job < 1_000; job += 1) {
      history.put(`/queue/${job}`, 'x');
      history.delete(`/queue/${job}`);
    }
    history.delete('/queue/settings');
    const incidents = listIncidents(await readScripted(history));
    assert.ok(incidents.length < 20, `${incidents.length} incidents`);
    assert.equal(incidents.at(-1)?.deletions.at(-1)?.key, '/queue/settings');
  });

  test('of a busy cluster make a short list, which names the important objects', async () => {
    const cluster = new Cluster(seededRandom(seed));
    const important = ['minions/cp1', 'deployments/kube-system/coredns', 'secrets/shop/db'];
    for (const path of [
      ...important,
      ...Array.from({ length: 100 }, (_, index) => `configmaps/ci/${index}`),
    ]) {
      cluster.put(path);
      cluster.remove([path]);
      cluster.history.run(10);
    }
    const shown = (await readScripted(cluster.history)).marks.filter(({ isMinor }) => !isMinor);
    assert.ok(shown.length <= 12);
    assert.match(
      shown.map(({ text }) => text).join(),
      /node cp1.*deployment kube-system\/coredns.*secret shop\/db.*configmap ci\/99/u,
    );
  });
});
