import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import type { Clusters, OpenedCluster } from '../../../../source/inspector/contexts/effects/clusters.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import {
  assertGolden,
  type Screen,
  type ScreenOptions,
  withScreen,
} from '../../../support/inspector/harness.js';
import { OwnCluster } from '../members/own-cluster.js';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
] as const;

/** A client that counts how often it was closed. */
class CountedClient extends FakeClient {
  closed = 0;

  override close(): void {
    this.closed += 1;
    super.close();
  }
}

const other = { ...demoCluster, revision: 77, keys: { '/other/one': '1', '/other/two': '2' } };

/** Three saved clusters: one opens, one asks for a password, and one does not respond. */
function fakeClusters(opened: FakeClient): Clusters {
  const target: Omit<OpenedCluster, 'client'> = {
    contextName: 'prod-b',
    source: 'context',
    notes: [],
    commandFlags: noCommandFlags,
  };
  return {
    list: () =>
      Promise.resolve({
        choices: [
          { id: 'started', name: 'prod-a', source: 'flags', detail: 'https://10.0.0.241:2379' },
          { id: 'b', name: 'prod-b', source: 'saved', detail: 'https://10.1.0.1:2379,https://10.1.0.2:2379' },
          { id: 'c', name: 'with-a-password', source: 'saved', detail: 'https://10.2.0.1:2379 as root' },
          { id: 'd', name: 'down', source: 'saved', detail: 'https://10.3.0.1:2379' },
          {
            id: 'host',
            name: '127.0.0.1:2379',
            source: 'kubeadm',
            detail: 'found kubeadm manifest /etc/kubernetes/manifests/etcd.yaml, using healthcheck-client',
          },
        ],
        problems: [],
      }),
    open: async (id, askPassword, signal, login) => {
      if (id === 'd') {
        throw new ExpectedError('https://10.3.0.1:2379 refuses connections: check that etcd runs there.');
      }
      if (id === 'host') {
        await new Promise((_, reject) => signal.addEventListener('abort', reject));
      }
      if (id === 'c' && (login?.password ?? (await askPassword('root'))) !== 'hunter2') {
        throw new EtcdError('unauthenticated', 'The login was refused.', '', '');
      }
      return { client: opened, ...target };
    },
  };
}

interface Opened {
  readonly screen: Screen;
  readonly first: CountedClient;
  readonly second: FakeClient;
}

async function onScreen(
  use: (opened: Opened) => Promise<void>,
  options: Partial<ScreenOptions> = {},
): Promise<void> {
  const first = new CountedClient(demoCluster);
  const second = new FakeClient(other).up();
  first.up();
  await withScreen({ client: first, clusters: fakeClusters(second), ...options }, async (screen) =>
    use({ screen, first, second }),
  );
}

async function choose(screen: Screen, rows: number): Promise<void> {
  await screen.type(':ctx');
  await screen.press('return', ...Array.from({ length: rows }, () => 'down'), 'return');
}

describe('another cluster', () => {
  for (const size of sizes) {
    const name = (what: string) => `contexts-${what}-${size.columns}x${size.rows}`;
    test(`is chosen from a list, its password typed blind, at ${size.columns}×${size.rows}`, async () => {
      await onScreen(async ({ screen }) => {
        await screen.type(':ctx');
        await screen.press('return', 'down');
        assertGolden(screen, name('list'));
        await screen.press('down', 'return');
        await screen.type('hunter');
        assert.doesNotMatch(screen.frame, /hunter/);
        assertGolden(screen, name('password'));
        await screen.type('3');
        await screen.press('return');
        assertGolden(screen, name('refused'));
        await screen.type('hunter2\r');
        assert.match(screen.frame, /Switched to prod-b/);
      }, size);
    });

    test(`is waited for with the old one still there, at ${size.columns}×${size.rows}`, async () => {
      await onScreen(async ({ screen }) => {
        await choose(screen, 4);
        assertGolden(screen, name('connecting'));
        await screen.press('escape', 'escape');
        await choose(screen, 3);
        assertGolden(screen, name('failed'));
      }, size);
    });

    test(`is not needed for a login or a permission, at ${size.columns}×${size.rows}`, async () => {
      await onScreen(async ({ screen }) => {
        await screen.type(':login\rroot');
        assertGolden(screen, name('user'));
        await screen.press('escape');
        await screen.type(':write\r');
        assertGolden(screen, name('permission'));
      }, size);
    });
  }

  test('takes the place of the one before, which is closed', async () => {
    await onScreen(
      async ({ screen, first, second }) => {
        await choose(screen, 1);
        assert.equal(first.closed, 1);
        assert.match(screen.frame, /prod-b {2}●/);
        assert.doesNotMatch(screen.frame, /prod-a/);
        assert.match(screen.frame, /RW/);
        assert.match(screen.frame, /Switched to prod-b\. Changes are allowed here\./);
        assert.match(screen.frame, /▾ \/other\//);
        second.write('/other/three', '3', 0);
        await screen.advance(200);
        assert.match(screen.frame, /\/other\/ +3/);
        const { actions } = screen.inspector.runtime.getState();
        assert.equal(actions.contextName, 'prod-b');
      },
      { writable: true },
    );
  });

  test('does not hear of the one before any more', async () => {
    await onScreen(async ({ screen, first }) => {
      await choose(screen, 1);
      const { frame } = screen;
      first.write('/other/ghost', 'boo', 0);
      first.down(0);
      await screen.settle();
      assert.equal(screen.frame, frame);
    });
  });

  test('that does not respond leaves everything as it was, and says why', async () => {
    await onScreen(async ({ screen, first }) => {
      await choose(screen, 3);
      assert.match(screen.frame, /refuses connections: check that etcd runs there/);
      await screen.press('escape', 'escape');
      assert.equal(first.closed, 0);
      assert.match(screen.frame, /prod-a {2}●/);
      first.write('/another', '1', 0);
      await screen.advance(200);
      assert.match(screen.frame, /\/another/);
    });
  });

  test('is not waited for any longer than wanted', async () => {
    await onScreen(async ({ screen, first }) => {
      await choose(screen, 4);
      await screen.press('escape', 'escape');
      assert.equal(first.closed, 0);
      assert.equal(screen.inspector.runtime.getState().contexts.dialog, undefined);
    });
  });

  test('is completed by its name, and shown to choose from without one', async () => {
    await onScreen(async ({ screen }) => {
      await screen.type(':ctx ');
      assert.match(screen.frame, /ctx prod-b/);
      await screen.type('pro');
      await screen.press('tab');
      assert.match(screen.frame, /: ctx prod-/);
      await screen.press('escape');
      await screen.type(':ctx ');
      await screen.press('return');
      assert.match(screen.frame, /Clusters/, 'none is gone to that was not named');
    });
  });

  test('can be named at once', async () => {
    await onScreen(async ({ screen }) => {
      await screen.type(':ctx prod-b');
      await screen.press('return');
      assert.match(screen.frame, /prod-b {2}●/);
    });
  });
});

test('only --write allows changes after a switch away from a cluster that the program has started', async () => {
  for (const writable of [false, true]) {
    const own = new OwnCluster();
    await onScreen(
      async ({ screen }) => {
        const listRights = () => {
          const { actions, value, ui } = screen.inspector.runtime.getState();
          return [actions.isWritable, value.edit.isWritable, ui.facts?.writable];
        };
        assert.deepEqual(listRights(), [true, true, true]);
        await screen.type(':ctx prod-b');
        await screen.press('return');
        assert.deepEqual(listRights(), [writable, writable, writable]);
        assert.equal(screen.frame.includes('Changes are allowed'), writable);
      },
      { client: own.client, ownMembers: own, writable },
    );
  }
});

test('a password in the URL of :ctx is neither used nor repeated', async () => {
  await onScreen(async ({ screen, first }) => {
    await screen.type(':ctx http://root:hunter2@b:1\r');
    assert.match(screen.frame, /Leave the user and the password out/);
    assert.doesNotMatch(screen.frame, /hunter2/);
    assert.equal(first.closed, 0);
  });
});

describe(':write', () => {
  const see = (screen: Screen, text: string) =>
    eventually(`the screen says ${text}`, async () => {
      await screen.settle();
      return screen.frame.includes(text);
    });

  async function planNewKey(screen: Screen): Promise<void> {
    await screen.press('N', 'ctrl+u');
    await screen.type('/new\rmine\r\r');
    await see(screen, 'plan only');
  }

  const readNewKey = ({ store }: FakeClient) =>
    store.range({ key: Buffer.from('/new') }).kvs.map(({ value }) => Buffer.from(value).toString());

  test('needs the name of the cluster, and ends with the connection', async () => {
    await onScreen(async ({ screen }) => {
      await screen.type(':write\r');
      await screen.type('prod-b\r');
      assert.match(screen.frame, / RO .*not the name of this cluster/s);
      await screen.type('prod-a\r');
      assert.match(screen.frame, / RW /);
      await screen.type(':ctx prod-b\r');
      assert.match(screen.frame, /prod-b .* RO /);
      await planNewKey(screen);
    });
  });

  for (const keys of ['w', ':write\r']) {
    test(`continues a plan to its confirmation after ${keys.trim()}`, async (t) => {
      const options = { columns: 120, rows: 50, environment: { XDG_STATE_HOME: await emptyFolder(t) } };
      await onScreen(async ({ screen, first }) => {
        await planNewKey(screen);
        await screen.type(`${keys}prod-a\r`);
        await see(screen, 'Type y to confirm');
        assert.deepEqual(readNewKey(first), []);
        await screen.type('prod-a\r');
        await see(screen, '─ done');
        assert.deepEqual(readNewKey(first), ['mine']);
      }, options);
    });
  }

  for (const size of sizes) {
    test(`drops a plan that is no longer possible, at ${size.columns}×${size.rows}`, async () => {
      await onScreen(async ({ screen, first }) => {
        await planNewKey(screen);
        first.write('/new', 'theirs', 0);
        await screen.type('wprod-a\r');
        await see(screen, '/new exists already');
        assertGolden(screen, `actions-outdated-${size.columns}x${size.rows}`);
      }, size);
    });
  }

  test('is forbidden by --read-only, also in another cluster', async () => {
    await onScreen(
      async ({ screen }) => {
        await planNewKey(screen);
        await screen.press('w');
        assert.doesNotMatch(screen.frame, /allow changes/);
        await screen.press('escape');
        await screen.type(':ctx prod-b\r');
        await screen.type(':write\r');
        assert.match(screen.frame, /prod-b .* RO .*--read-only/s);
      },
      { forbidsWrites: true },
    );
  });
});
