import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, type Screen, startMs, withScreen } from '../../../support/inspector/harness.js';
import { objectsCluster, pod } from './objects-cluster.js';

const sizes = [
  [80, 24],
  [120, 40],
] as const;

async function run(screen: Screen, line: string): Promise<void> {
  await screen.type(`:${line}`);
  await screen.press('return');
}

async function onScreens(
  name: string,
  happen: (screen: Screen, client: FakeClient) => Promise<void>,
): Promise<void> {
  for (const [columns, rows] of sizes) {
    const client = new FakeClient(objectsCluster).up();
    await withScreen({ client, columns, rows }, async (screen) => {
      await happen(screen, client);
      assertGolden(screen, `objects-${name}-${columns}x${rows}`);
    });
  }
}

const onScreen = (happen: (screen: Screen, client: FakeClient) => Promise<void>): Promise<void> => {
  const client = new FakeClient(objectsCluster).up();
  return withScreen({ client }, (screen) => happen(screen, client));
};

const selected = ({ lines }: Screen): string => lines.find((line) => line.includes('❯')) ?? '';

describe('tables of objects', () => {
  test('show pods of all namespaces, with names that are longer than the screen', () =>
    onScreens('pods', (screen) => run(screen, 'pods')));

  test('mark a row that changed, and the cells that differ', () =>
    onScreens('changed', async (screen, client) => {
      await run(screen, 'pods shop');
      await screen.advance(1_000);
      const crashing = pod('shop', 'web-6d4b75cb6d-2x9lq', { waiting: 'CrashLoopBackOff', restarts: 1 });
      client.write('/registry/pods/shop/web-6d4b75cb6d-2x9lq', crashing, screen.clock.nowMs());
      client.write('/registry/pods/shop/batch-29384720-x7k2p', undefined, screen.clock.nowMs());
      client.write(
        '/registry/pods/shop/web-6d4b75cb6d-new',
        pod('shop', 'web-6d4b75cb6d-new'),
        screen.clock.nowMs(),
      );
      await screen.advance(1_000);
    }));

  test('show only what is unhealthy on one key, and all again on the next', () =>
    onScreens('problems', async (screen) => {
      await run(screen, 'pods');
      await screen.press('P');
    }));

  test('stop counting the failed attempt of a Job when the Job completes', () =>
    onScreen(async (screen, client) => {
      const put = (apiVersion: string, kind: string, metadata: object, status: object) =>
        client.write(
          `/registry/${kind.toLowerCase()}s/shop/load`,
          JSON.stringify({
            apiVersion,
            kind,
            metadata: { namespace: 'shop', name: 'load', ...metadata },
            status,
          }),
          screen.clock.nowMs(),
        );
      await run(screen, 'pods shop');
      await screen.press('P');
      put('v1', 'Pod', { ownerReferences: [{ kind: 'Job', name: 'load', uid: 'j' }] }, { phase: 'Failed' });
      await screen.advance(5_000);
      assert.match(screen.frame, /✖ load /u);
      put('batch/v1', 'Job', { uid: 'j' }, { conditions: [{ type: 'Complete', status: 'True' }] });
      await screen.advance(5_000);
      assert.doesNotMatch(screen.frame, /✖ load /u);
    }));

  test('describe an object in words, with its events, and follow its changes', () =>
    onScreens('described', async (screen, client) => {
      await run(screen, 'pods shop');
      await screen.press('end', 'd');
      assert.match(screen.frame, /main +waits: ImagePullBackOff/);
      const key = '/registry/pods/shop/web-6d4b75cb6d-8s7mn';
      client.write(key, pod('shop', 'web-6d4b75cb6d-8s7mn'), screen.clock.nowMs());
      await screen.advance(1_000);
      assert.match(screen.frame, /main +running for 80m, ready/);
    }));

  test('say that they are not live while no member responds', () =>
    onScreens('cut', async (screen, client) => {
      await run(screen, 'nodes');
      client.down(screen.clock.nowMs());
      await screen.advance(3_000);
    }));

  test('open from the tree, which stays one key away', async () => {
    await onScreen(async (screen) => {
      await screen.press('down', 'right');
      await screen.advance(500);
      for (let steps = 0; steps < 20 && !selected(screen).includes('pods/'); steps += 1) {
        await screen.press('down');
      }
      await screen.press('return');
      assert.match(screen.frame, /Objects ─ pods in all namespaces/);
      await screen.press('left');
      assert.match(selected(screen), /pods\//);
      await screen.press('right');
      assert.match(screen.frame, /▾ pods\//, 'the arrow opens the directory');
      await screen.press('return');
      assert.match(screen.frame, /▸ pods\//, 'return closes it');
    });
  });

  test('lead from a deployment to its pods, from a pod to its owners, and back', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'deploy');
      assert.match(selected(screen), /web +1\/2 +2 +1/);
      await screen.press('v');
      assert.match(screen.frame, /kind: Deployment/);
      await screen.press('7', 'return');
      assert.match(screen.frame, /Objects ─ pods of deployment web in shop/);
      assert.doesNotMatch(screen.frame, /batch-/);
      await screen.press('o');
      assert.match(screen.frame, /Objects ─ replicasets in shop/);
      assert.match(selected(screen), /web-6d4b75cb6d +2/);
      await screen.press('o');
      assert.match(screen.frame, /Objects ─ deployments in shop/);
      await screen.press('o');
      assert.match(screen.frame, /No object owns deployment web\./);
      await screen.press('O');
      assert.match(screen.frame, /Objects ─ replicasets of deployment web/);
      await screen.press('left', 'left', 'left', 'left');
      assert.match(screen.frame, /Objects ─ deployments in all namespaces/);
    });
  });

  test('show the whole status and the node of a pod, however long the other names are', async () => {
    const node = 'gke-production-europe-we-highmem-preemptible-7f3a9c1e-x2k9';
    const keys = {
      ...objectsCluster.keys,
      '/registry/pods/shop/db-0': pod('shop', 'db-0', { waiting: 'CreateContainerError', node }),
    };
    await withScreen(
      { client: new FakeClient({ ...objectsCluster, keys }).up(), columns: 120, rows: 40 },
      async (screen) => {
        await run(screen, 'pods');
        assert.match(screen.frame, /shop\/db-0 +0\/1 +CreateContainerError +0 +90m +gke-\S+-x2k9/);
        assert.match(screen.frame, /-xk2vp +0\/1 +CrashLoopBackOff .* ip-10-0-131-84/);
      },
    );
  });

  test('show an age whole that has grown since the table was opened', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'pods shop');
      assert.match(screen.frame, /batch-.* 3m /);
      await screen.advance(12_000);
      assert.match(screen.frame, /batch-.* 3m1\ds /);
    });
  });

  test('lead from a node to its pods', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'nodes node-b');
      assert.match(selected(screen), /▲ node-b +NotReady/);
      await screen.press('right');
      assert.match(screen.frame, /pods of node node-b/);
      assert.match(selected(screen), /batch-29384720-x7k2p/);
      assert.doesNotMatch(screen.frame, /web-6d4b75cb6d/);
    });
  });

  test('know the kinds that the cluster defines, by their short names too', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'wd');
      assert.match(screen.frame, /Objects ─ widgets\.acme\.io in all namespaces/);
      assert.match(screen.frame, /NAME +SIZE/);
      assert.match(selected(screen), /shop +large +12/);
    });
  });

  test('show the value of a row, and come back on escape', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'pods shop');
      await screen.press('return');
      assert.match(screen.frame, /Value ─ pods shop\/.* ─ YAML/);
      await screen.press('escape');
      assert.match(screen.frame, /Objects ─ pods in shop/);
      await screen.press('w');
      assert.match(screen.frame, /Watch ─ \/registry\/pods\/shop\//);
      await screen.press('escape');
      assert.match(screen.frame, /Objects ─ pods in shop/);
    });
  });

  test('show values as YAML, and leave those of the tree as they are stored', async () => {
    const settings = '{"rate":200}';
    const keys = { ...objectsCluster.keys, '/config/limits': settings };
    await withScreen({ client: new FakeClient({ ...objectsCluster, keys }).up() }, async (screen) => {
      await run(screen, 'nodes');
      await run(screen, 'key /config/limits');
      await screen.press('2');
      await screen.advance(500);
      assert.match(screen.frame, /Value ─ .*limits ─ JSON/);
    });
  });

  test('filter while a text is typed, and never run what a name contains', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'pods');
      await screen.press('/');
      await screen.type('web back');
      assert.match(screen.frame, /1 of 8|web-6d4b75cb6d-8s7mn/);
      assert.doesNotMatch(screen.frame, /etcd-ip/);
      await screen.press('escape');
      assert.match(screen.frame, /etcd-ip/);
      await run(screen, 'pods shop');
      assert.match(screen.frame, /\\x1b\[31mred/);
    });
  });

  test('are sorted by any column, in both directions', async () => {
    await onScreen(async (screen) => {
      await run(screen, 'pods');
      for (let columns = 0; columns < 20 && !screen.frame.includes('↓RESTARTS'); columns += 1) {
        await screen.press('s');
      }
      await screen.press('home');
      assert.match(selected(screen), / 128/);
      await screen.press('S', 'home');
      assert.match(screen.frame, /↑RESTARTS/);
      assert.doesNotMatch(selected(screen), / 128/);
    });
  });

  test('show the whole heading of each sorted column, also of a column that had no room', () =>
    onScreen(async (screen) => {
      await run(screen, 'pods');
      const headings = ['NAMESPACE/NAME', 'NAME', 'READY', 'STATUS', 'RESTARTS', 'AGE', 'IP', 'NODE'];
      for (const heading of [...headings, 'NOMINATED NODE', 'READINESS GATES']) {
        await screen.press('s');
        assert.ok(screen.frame.includes(`↓${heading} `), screen.frame);
      }
    }));

  test('are sorted by the namespace or by the name, as the arrow of their shared column says', () =>
    onScreen(async (screen) => {
      const listNamespaces = () =>
        screen.lines.flatMap((line) => /(kube-system|shop)\//u.exec(line)?.[1] ?? []);
      await run(screen, 'pods');
      await screen.press('s');
      assert.match(screen.frame, /↓NAMESPACE\/NAME/u);
      const sorted = listNamespaces();
      assert.deepEqual([...new Set(sorted)], ['kube-system', 'shop']);
      assert.deepEqual(sorted, sorted.toSorted());
      await screen.press('S');
      assert.deepEqual(listNamespaces(), sorted.toReversed());
      await screen.press('s');
      assert.match(screen.frame, /NAMESPACE\/↓NAME.*shop\/batch.*kube-system\/etcd.*shop\/web/su);
    }));

  test('read a large kind in parts, say what more costs, and search all of it', async () => {
    const keys = Object.fromEntries(
      Array.from({ length: 5_200 }, (_, index) => {
        const name = `web-${String(index).padStart(5, '0')}`;
        const value = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"${name}"}}`;
        return [`/registry/configmaps/shop/${name}`, value];
      }),
    );
    const client = new FakeClient({ ...objectsCluster, keys }).up();
    await withScreen({ client }, async (screen) => {
      const see = async (text: RegExp): Promise<void> => {
        for (let turns = 0; turns < 200 && !text.test(screen.frame); turns += 1) {
          await screen.advance(100);
        }
        assert.match(screen.frame, text);
      };
      await run(screen, 'cm');
      await see(/5,000 · ▲ 200 not read: m reads 200, 14\.0 kB/);
      await screen.press('/');
      await screen.type('web-05150');
      await screen.press('return');
      await see(/hides 5,000 rows: nothing matches\. 200 more are not/);
      await screen.press('A');
      await see(/❯ +shop +web-05150/);
      await see(/5,200 searched/);
      await screen.press('escape', 'escape');
      await see(/5,000 · ▲ 200 not read: m reads/);
      await screen.press('m');
      await see(/ 5,200 ─╯/);
      await screen.press('end');
      assert.match(selected(screen), /web-05199/);
    });
  });

  test('show several namespaces, follow only these, and keep them for the next kind', () =>
    onScreen(async (screen, client) => {
      const put = (namespace: string, name: string) =>
        client.write(`/registry/pods/${namespace}/${name}`, pod(namespace, name), screen.clock.nowMs());
      for (const namespace of ['a', 'a-b', 'b', 'c']) {
        put(namespace, 'old');
      }
      const listPods = () =>
        screen.lines.flatMap((line) => /(\S+) +(old|new) /u.exec(line)?.slice(1).join('/') ?? []);
      for (const line of ['pods c,a,a-b,c,', 'pods -n none,a,c,a-b']) {
        await run(screen, line);
        await screen.advance(1_000);
        assert.deepEqual(listPods(), ['a-b/old', 'a/old', 'c/old']);
      }
      put('b', 'new');
      put('c', 'new');
      await screen.advance(1_000);
      assert.deepEqual(listPods(), ['a-b/old', 'a/old', 'c/new', 'c/old']);
      await run(screen, 'deploy');
      assert.match(screen.frame, /There are no deployments in none, a, c, a-b\./u);
      await screen.press('n');
      assert.match(screen.frame, /deployments in all namespaces/u);
    }));

  test('read several namespaces in parts', async () => {
    const value = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"}}';
    const keys = Object.fromEntries(
      Object.entries({ a: 4_990, b: 7, c: 30, d: 5 }).flatMap(([namespace, length]) =>
        Array.from({ length }, (_, index) => [`/registry/configmaps/${namespace}/${index}`, value]),
      ),
    );
    await withScreen({ client: new FakeClient({ ...objectsCluster, keys }).up() }, async (screen) => {
      const see = async (text: RegExp): Promise<void> => {
        for (let turns = 0; turns < 200 && !text.test(screen.frame); turns += 1) {
          await screen.advance(100);
        }
        assert.match(screen.frame, text);
      };
      await run(screen, 'cm a,c,d');
      await see(/5,000 · ▲ 25 not read/u);
      await screen.press('m');
      await see(/ 5,025 ─╯/u);
    });
  });

  test('count the objects that come and go beyond the part that is read', async () => {
    const value = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"}}';
    const keyAt = (index: number) => `/registry/configmaps/shop/web-${String(index).padStart(5, '0')}`;
    const keys = Object.fromEntries(Array.from({ length: 5_003 }, (_, index) => [keyAt(index), value]));
    const client = new FakeClient({ ...objectsCluster, keys }).up();
    await withScreen({ client }, async (screen) => {
      const write = (index: number, text?: string) => client.write(keyAt(index), text, screen.clock.nowMs());
      const see = async (text: RegExp): Promise<void> => {
        for (let turns = 0; turns < 200 && !text.test(screen.frame); turns += 1) {
          await screen.advance(100);
        }
        assert.match(screen.frame, text);
      };
      const range = client.kv.range.bind(client.kv);
      await run(screen, 'cm');
      await see(/5,000 · ▲ 3 not read/);
      write(0);
      write(5_000, value);
      write(5_003, value);
      await see(/4,999 · ▲ 4 not read: m reads 4,/);
      // A new read has the first of these changes, and lacks the second.
      client.kv.range = async (request, options) => {
        if (Buffer.from(request.key ?? []).toString() === '/registry/configmaps/') {
          write(5_004, value);
        }
        const response = await range(request, options);
        if (Buffer.from(response.kvs.at(-1)?.key ?? []).toString() === keyAt(5_000)) {
          write(5_005, value);
        }
        return response;
      };
      await screen.press('r');
      await see(/5,000 · ▲ 5 not read/);
      for (let index = 5_001; index <= 5_005; index += 1) {
        write(index);
      }
      await see(/ 5,000 ─╯/);
      write(6_000, value);
      await see(/ 5,001 ─╯/);
    });
  });

  test('pause a search that finds very many objects', async () => {
    const value = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"}}';
    const keys = Object.fromEntries(
      Array.from({ length: 27_000 }, (_, index) => [
        `/registry/configmaps/shop/web-${String(index).padStart(5, '0')}`,
        value,
      ]),
    );
    await withScreen({ client: new FakeClient({ ...objectsCluster, keys }).up() }, async (screen) => {
      const see = async (text: RegExp): Promise<void> => {
        for (let turns = 0; turns < 600 && !text.test(screen.frame); turns += 1) {
          await screen.advance(100);
        }
        assert.match(screen.frame, text);
      };
      await run(screen, 'cm');
      await see(/22,000 not read/);
      await screen.press('/');
      await screen.type('shop');
      await screen.press('return', 'A');
      await see(/2\d,\d{3} · ▲ [\d,]+ not read: m continues the search/);
      await screen.press('m');
      await see(/27,000 searched/);
    });
  });

  test('name what is encrypted or damaged, and only the damaged values are unhealthy', async () => {
    const keys = {
      ...objectsCluster.keys,
      '/registry/secrets/shop/locked': 'k8s:enc:aescbc:v1:key1:abcdef',
      '/registry/secrets/shop/torn': 'k8s\0\xff',
    };
    await withScreen({ client: new FakeClient({ ...objectsCluster, keys }).up() }, async (screen) => {
      await run(screen, 'secrets');
      assert.match(screen.frame, /❯ +shop +locked +encrypted at rest with aescbc/);
      assert.match(screen.frame, /▲ shop +torn +damaged: /);
      await screen.press('d');
      assert.match(screen.frame, /The value cannot be read as an object\. y shows it\./);
    });
  });

  test('count the unreadable objects that a filter, a relation or the events leave out', async () => {
    const sealed = 'k8s:enc:aescbc:v1:key1:abcdef';
    const keys = {
      ...objectsCluster.keys,
      '/registry/pods/shop/locked': sealed,
      '/registry/events/shop/web.1': sealed,
    };
    await withScreen(
      { client: new FakeClient({ ...objectsCluster, keys }).up(), columns: 120, rows: 40 },
      async (screen) => {
        await run(screen, 'deploy');
        await screen.press('d');
        assert.match(screen.frame, /1 event could not be read: encrypted/);
        assert.doesNotMatch(screen.frame, /none are stored/);
        await screen.press('escape');
        await run(screen, 'pods');
        await screen.type('/node-z');
        await screen.press('return');
        assert.match(screen.frame, /No row so far, but 1 object could not be read: encrypted/);
        assert.match(screen.frame, /1 hidden and unreadable/);
      },
    );
  });

  test("do not take an application's keys for damaged objects", async () => {
    const keys = { '/registry/namespaces/team': 'ann', '/registry/jobs/nightly': 'done' };
    await withScreen({ client: new FakeClient({ ...objectsCluster, keys }).up() }, async (screen) => {
      await run(screen, 'jobs');
      assert.match(screen.frame, /No API server keeps \/registry\/jobs\//);
    });
  });

  test('say why objects cannot be read', async () => {
    await onScreen(async (screen, client) => {
      const refusal = new EtcdError('permission-denied', 'User ann may not read this.', 'denied');
      client.kv.range = () => Promise.reject(refusal);
      await run(screen, 'pods');
      assert.match(screen.frame, /✖ not read: User ann may not read this\. Press r to try again\./);
    });
  });
});

test('events are sorted by their exact time, and have a line for their message', async () => {
  const event = (name: string, seconds: number, message: string) => [
    `/registry/events/shop/${name}.1`,
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { namespace: 'shop', name: `${name}.1` },
      involvedObject: { kind: 'Pod', name: `${name}-6d487d5d77-dv6wv` },
      type: 'Normal',
      reason: 'FailedScheduling',
      message,
      lastTimestamp: new Date(startMs - seconds * 1_000).toISOString(),
    }),
  ];
  const message = '0/3 nodes are available: 3 Insufficient memory. No preemption victims.';
  const added = [
    event('api', 1_250, 'oldest'),
    event('badimage', 1_210, message),
    event('worker', 5, 'newest'),
  ];
  const keys = { ...objectsCluster.keys, ...Object.fromEntries(added) };
  for (const [columns, rows] of sizes) {
    const client = new FakeClient({ ...objectsCluster, keys }).up();
    await withScreen({ client, columns, rows }, async (screen) => {
      await run(screen, 'events');
      assertGolden(screen, `objects-events-${columns}x${rows}`);
      assert.match(
        screen.frame,
        /newest.*Failed to pull.*pod\/badimage-6d487d5d77-dv6wv.*preemption victims\..*oldest/su,
      );
      const [key = '', value] = event('late', 0, 'later');
      client.write(key, value, screen.clock.nowMs());
      await screen.advance(1_000);
      assert.match(selected(screen), /pod\/late-/u);
    });
  }
});

test('a wide column in which no object has a text takes no room', () =>
  withScreen({ client: new FakeClient(objectsCluster).up(), columns: 220 }, async (screen) => {
    await run(screen, 'pods shop');
    assert.match(screen.frame, /AGE +IP +NODE +│/u);
  }));
