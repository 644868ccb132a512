import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Clusters } from '../../../../source/inspector/contexts/effects/clusters.js';
import { measureFillers } from '../../../../source/inspector/overview/effects/fillers.js';
import { defaultSettings } from '../../../../source/inspector/ui/settings.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import type { FakeCluster } from '../../../support/inspector/fake-cluster.js';
import {
  assertGolden,
  type Screen,
  type ScreenOptions,
  startMs,
  withScreen,
} from '../../../support/inspector/harness.js';
import { troubledCluster } from '../../../support/inspector/troubled-cluster.js';
import { clusterWith, refusal } from '../../../support/kubernetes/fake-kubernetes.js';
import { crashing, kubernetesWith, neverStarted, node, pod } from '../../../support/kubernetes/objects.js';

const environment = { ETCDSCOPE_FIRST_PANE: '' };

const kubernetes = clusterWith(
  kubernetesWith([pod('web-7d9f-p8qq', crashing('web')), node('worker-1', { status: 'False' })], {
    keys: { '/junk/a': 'x'.repeat(50_000) },
  }),
);

function withOverview(
  cluster: FakeCluster,
  use: (screen: Screen, client: FakeClient) => Promise<void>,
  options: Partial<ScreenOptions> = {},
): Promise<void> {
  const client = new FakeClient(cluster).up();
  return withScreen({ client, environment, ...options }, async (screen) => {
    await screen.advance(1_000);
    await use(screen, client);
  });
}

/** Clicks the row of the overview that has this text, and then clicks the selected row, which follows it. */
async function open(screen: Screen, text: RegExp): Promise<void> {
  await screen.press('0');
  const row = screen.lines.findIndex((line, index) => index > 2 && text.test(line));
  assert.ok(row > 0, `${text} is on the overview\n${screen.frame}`);
  const column = screen.lines[row]?.search(text) ?? 0;
  await screen.click(column, row);
  await screen.click(column, row);
  await screen.advance(200);
}

describe('the overview', () => {
  test('is the first screen, and has no part of Kubernetes where there is none', () =>
    withOverview({ ...demoCluster, keys: { '/config/a': 'on' } }, async ({ frame }) => {
      assert.match(frame, /Overview ─ ● etcd is healthy/u);
      assert.match(frame, /3 of 3 responding.*m2 leader/su);
      assert.match(frame, /19 % of 2\.1 GB quota.*413 MB/su);
      assert.match(frame, /Keys ─ 1 in all.*\/config\/ +11 B/su);
      assert.doesNotMatch(frame, /Kubernetes|Nodes|pods/iu);
    }));

  test('yields to the setting, and the setting to the variable', async () => {
    const settings = { ...defaultSettings, firstPane: 'members' } as const;
    const keeping = { file: 'config.json', settings, problems: [], save: async () => {} };
    await withOverview(demoCluster, async ({ frame }) => assert.match(frame, /╭ Members/u), { keeping });
    await withOverview(demoCluster, async ({ frame }) => assert.match(frame, /╭ Watch/u), {
      keeping,
      environment: { ETCDSCOPE_FIRST_PANE: 'watch' },
    });
  });

  test('leads from each row to its pane, with that thing selected', () =>
    withOverview(
      { ...troubledCluster(startMs), keys: kubernetes.keys },
      async (screen, client) => {
        assert.match(screen.frame, /❯etcd +✖ m2 is out of space.*⏎ what to do/su);
        for (const name of ['a', 'b']) {
          client.write(`/config/${name}`, 'on', screen.clock.nowMs());
        }
        await screen.advance(200);
        assert.match(screen.frame, /Pods ─ ▲ last reported: 1 of 3 unhealthy/u);
        for (let step = 0; step < 20 && !/❯etcd +▲ certificate of m1/u.test(screen.frame); step += 1) {
          await screen.press('down');
        }
        await screen.press('return');
        assert.match(screen.frame, /❯▲ certificate of m1.*\n.*evidence/u);
        await open(screen, /m3 +[\d.]+ [MG]B/u);
        assert.match(screen.frame, /❯. m3/u);
        await open(screen, /\/junk\//u);
        assert.match(screen.frame, /❯. \/junk\//u);
        await open(screen, /\+ \/config\/a/u);
        assert.match(screen.frame, /Watch.*paused.*❯[^\n]*\/config\/a/su);
        await screen.press('[');
        assert.match(screen.frame, /╭ Overview/u);
        await open(screen, /web-7d9f-p8qq +CrashLoopBackOff/u);
        assert.match(screen.frame, /Objects ─ pods.*❯✖ web-7d9f-p8qq/su);
        await open(screen, /worker-1 +NotReady/u);
        assert.match(screen.frame, /Objects ─ nodes.*❯▲ worker-1/su);
        await screen.press('[');
        assert.match(screen.frame, /╭ Overview/u);
        await open(screen, /old versions, overhead/u);
        assert.match(screen.frame, /╭ Actions.*❯Free space/su);
        await screen.press('0');
        await screen.click(
          50,
          screen.lines.findIndex((line) => line.includes('╭ Space')),
        );
        await screen.advance(200);
        assert.match(screen.frame, /Keys and bytes ─ by kind/u);
      },
      { columns: 120, rows: 44 },
    ));

  test('costs no more requests and frames at rest than the tree', async (t) => {
    const measureRest = async (pane: string) => {
      const cost = { requests: 0, frames: 0 };
      const rest = async (screen: Screen, client: FakeClient): Promise<void> => {
        await screen.advance(21_000);
        const calls = [
          t.mock.method(client.store, 'range'),
          t.mock.method(client.store, 'status'),
          t.mock.method(client.store, 'memberList'),
          t.mock.method(client, 'metricsPage'),
          t.mock.method(client, 'watch'),
        ];
        screen.inspector.runtime.subscribe(() => {
          cost.frames += 1;
        });
        await screen.advance(16_000);
        cost.requests = calls.reduce((sum, { mock }) => sum + mock.callCount(), 0);
      };
      await withOverview(kubernetes, rest, { environment: { ETCDSCOPE_FIRST_PANE: pane } });
      return cost;
    };
    const tree = await measureRest('keys');
    assert.ok(tree.requests > 0 && tree.frames > 0, JSON.stringify(tree));
    assert.deepEqual(await measureRest('overview'), tree);
  });

  test('says why the contents and the changes are unknown to a user who may not read them', async () => {
    const client = new FakeClient(kubernetes).up();
    Object.assign(client.kv, { range: () => Promise.reject(refusal), txn: () => Promise.reject(refusal) });
    await withScreen({ client, environment }, async (screen) => {
      client.tell({ kind: 'refused', error: refusal });
      await screen.advance(1_000);
      assert.match(screen.frame, /Keys ─ ○ unknown.*\n│ User ann may not read/u);
      assert.match(screen.frame, /Changes ─ ○ unknown: User ann may not read this/u);
    });
  });

  test('gives up on the contents of a huge database, and reads none of its values', async (t) => {
    const client = new FakeClient({ ...demoCluster, keys: { '/a/1': 'on', '/b/1': 'on' } }).up();
    const range = client.store.range.bind(client.store);
    const ranges = t.mock.method(client.store, 'range', (request: Parameters<typeof range>[0]) => {
      const response = range(request);
      return { ...response, count: response.count * 10_000_000, more: response.count > 0 };
    });
    const signal = new AbortController().signal;
    const services = { client, signal, environment, nowMs: () => 0, after: () => () => {} };
    assert.deepEqual(await measureFillers({ root: undefined, spans: undefined }, services), {
      kind: 'failed',
      reason: 'too many keys to count unasked',
    });
    assert.ok(ranges.mock.calls.every(({ arguments: [asked] }) => asked?.keysOnly || asked?.countOnly));
  });

  test('shows nothing of the old cluster after a switch', () => {
    const client = new FakeClient({ ...demoCluster, keys: { '/other/a': 'on' } }).up();
    const clusters: Clusters = {
      list: async () => ({ choices: [{ id: 'b', name: 'b', source: 'saved', detail: '' }], problems: [] }),
      open: async () => ({
        client,
        contextName: 'b',
        source: 'context',
        notes: [],
        commandFlags: noCommandFlags,
      }),
    };
    const switchOver = async (screen: Screen): Promise<void> => {
      await screen.press(':ctx b', 'return');
      await screen.advance(1_000);
      assert.match(screen.frame, /Overview ─ ● etcd is healthy.*\/other\//su);
      assert.doesNotMatch(screen.frame, /Kubernetes|junk/u);
    };
    return withOverview(kubernetes, switchOver, { clusters });
  });

  for (const [columns, rows] of [
    [80, 24],
    [120, 40],
    [200, 55],
  ] as const) {
    test(`shows a troubled Kubernetes at ${columns}×${rows}`, () =>
      withOverview(kubernetes, async (screen) => assertGolden(screen, `overview-${columns}x${rows}`), {
        columns,
        rows,
      }));
  }

  test('has one row for the pods of one workload with one cause', () => {
    const create = (workload: string, index: number, status: object) => {
      const made = pod(`${workload}-h${index % 2}-${index}`, status);
      const hash = `h${index % 2}`;
      const ownerReferences = [{ kind: 'ReplicaSet', name: `${workload}-${hash}`, controller: true }];
      return {
        ...made,
        metadata: {
          ...made.metadata,
          namespace: 'shop',
          labels: { 'pod-template-hash': hash },
          ownerReferences,
        },
      };
    };
    const pods = [
      ...Array.from({ length: 60 }, (_, index) =>
        create('api', index, index < 57 ? crashing('api') : neverStarted('ErrImagePull', '')),
      ),
      create('web', 0, crashing('web')),
    ];
    return withOverview(clusterWith(kubernetesWith(pods)), async ({ frame }) => {
      assert.match(frame, /Pods ─ ▲ 61 of 63 unhealthy/u);
      assert.match(
        frame,
        /shop\/api ×57 +CrashLoop.*\n.*shop\/web-h0-0 +CrashLoop.*\n.*shop\/api ×3 +ErrImagePull/u,
      );
    });
  });

  test('gives a finding, a pod and a node their shortcuts', () =>
    withOverview(kubernetes, async (screen) => {
      await screen.press('down');
      assert.match(screen.frame, /⏎ what to do {2}l logs {2}d describe.*╯/u);
      await screen.press(...Array.from({ length: 6 }, () => 'right'), 'y');
      assert.match(screen.frame, /kind: Node/u);
      await screen.press('q', 'down', 'y');
      await screen.advance(200);
      assert.match(screen.frame, /name: web-7d9f-p8qq/u);
    }));

  test('shows the busiest directories of a cluster without Kubernetes', () =>
    withOverview({ ...demoCluster, keys: { '/jobs/a': 'on' } }, async (screen, client) => {
      client.write('/jobs/a', 'off', screen.clock.nowMs());
      await screen.advance(4_000);
      assert.match(screen.frame, /Busiest.*\n│ \/jobs\/ .* 0\.\d\/s ││ \/jobs\/ .* 0\.\d\/s/u);
    }));

  test('counts all changes of a directory, however many subdirectories change', () =>
    withOverview({ ...demoCluster, keys: { '/jobs/a': 'on' } }, async (screen, client) => {
      const writeEach = async (keyOf: (index: number) => string) => {
        for (let index = 0; index < 3_000; index += 1) {
          client.write(keyOf(index), 'x', screen.clock.nowMs());
        }
        await screen.advance(4_000);
      };
      await writeEach((index) => `/jobs/${index}/state`);
      const [, total] = /Busiest ─ changes (\d+\/s)/u.exec(screen.frame) ?? assert.fail(screen.frame);
      assert.match(screen.frame, new RegExp(`/jobs/ [^│\\n]* ${total} │`, 'u'));
      // There are now too many first directories to count each.
      await writeEach((index) => `/other-${index}/state`);
      assert.match(screen.frame, /\/jobs\/ [^│\n]* ≥\d+\/s │/u);
    }));

  test('names a member in place of a loopback address', () =>
    withOverview(demoCluster, async ({ frame }) => assert.match(frame, /^ m1 {2}/u), {
      contextName: '127.0.0.1:2379',
    }));

  for (const [background, colour] of [
    ['ffff/ffff/dddd\x1b\\', 5],
    ['ff/ff/ff\x07', 5],
    ['1e1e/1e1e/2e2e\x07', 3],
  ] as const) {
    test(`draws warnings in colour ${colour} on the background ${background.slice(0, 8)}`, () =>
      withOverview(kubernetes, async (screen) => {
        const before = screen.frame;
        for (const piece of ['\x1b]1', ...`1;rgb:${background}`]) {
          await screen.type(piece);
        }
        assert.equal(screen.frame, before, 'no part of the response is a shortcut');
        assert.equal(screen.look(screen.lines[0]?.indexOf('▲') ?? 0, 0).colour, colour);
      }));
  }

  test('stays whole above a notice', () =>
    withOverview(
      kubernetes,
      async (screen, client) => {
        client.down(screen.clock.nowMs());
        await screen.advance(100);
        screen.inspector.runtime.dispatch({
          to: 'ui',
          event: { type: 'notify', tone: 'critical', text: 'failed' },
        });
        await screen.settle();
        assert.match(screen.frame, /│ Changes [^╰]*\n╰.+╯\n ✖ /u);
        assert.match(screen.lines.at(-1) ?? '', /q quit/u);
      },
      { columns: 80, rows: 24 },
    ));

  test('calls nothing healthy once the connection is cut', () =>
    withOverview(clusterWith(kubernetesWith([])), async (screen, client) => {
      assert.match(screen.frame, /● etcd and the control plane are healthy/u);
      client.down(screen.clock.nowMs());
      const verdicts = [
        [0, /Kubernetes ○ stale \ds/u],
        [6_000, /Kubernetes ○ unknown: etcd does not respond/u],
      ] as const;
      for (const [waitMs, verdict] of verdicts) {
        await screen.advance(waitMs);
        const pane = screen.lines.slice(2).join('\n');
        assert.match(pane, verdict);
        assert.doesNotMatch(pane, /●/u);
      }
      client.up();
      await screen.advance(3_000);
      assert.match(screen.frame, /Members ─ ● 3 of 3/u);
    }));
});
