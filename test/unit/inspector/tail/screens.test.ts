import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { describe, test } from 'node:test';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, startMs, withScreen } from '../../../support/inspector/harness.js';
import {
  crashingStatus,
  readyStatus,
  replica,
  storeObject,
  stuckRollout,
  waitingStatus,
} from '../../../support/kubernetes/workloads.js';

const see = (screen: Screen, pattern: RegExp): Promise<unknown> =>
  eventually(`the screen shows ${pattern}`, async () => {
    await screen.advance(250);
    return pattern.test(screen.frame);
  });

describe('the view by workload', () => {
  test('follows, pauses, opens a workload, filters, and returns to the log', async () => {
    const keys = Object.fromEntries(stuckRollout(startMs).map(({ key, value }) => [key, value]));
    const client = new FakeClient({ ...demoCluster, keys }).up();
    await withScreen({ client }, async (screen) => {
      await screen.press('p');
      await see(
        screen,
        /NAME +STATUS.*1\/3 new ready.*1\.4\.2 → 1\.5\.0.*web-7d9f-p8qq +CrashLoopBackOff +3 .*OOMKilled, exit 137/su,
      );

      await screen.press('space');
      const { key, value } = replica('web-7d9f-p8qq', startMs, readyStatus(startMs));
      client.write(key, value, screen.clock.nowMs());
      await screen.advance(1_000);
      assert.match(screen.frame, /paused.*OOMKilled/su);
      await screen.press('space');
      await see(screen, /2\/3 new ready/u);

      await screen.press('return');
      assert.match(screen.frame, /web-5c8b-aaaa +Running \(old\).*esc back/su);
      await screen.press('escape', '/');
      await screen.type('x2k4');
      assert.doesNotMatch(screen.frame, /p8qq +Running/u);
      await screen.press('ctrl+u');
      await screen.type('!x2k4 -l app=web');
      assert.match(screen.frame, /p8qq +Running/u);
      assert.doesNotMatch(screen.frame, /web-7d9f-x2k4/u);
      await screen.type(',tier');
      assert.match(screen.frame, /hides \d+ pods: nothing matches/u);
      await screen.press('escape', 'w');
      assert.match(screen.frame, /~ .*web-7d9f-p8qq/u);
    });
  });

  test('is closed by q, so that 3 then shows the list of changes', async () => {
    const keys = Object.fromEntries(stuckRollout(startMs).map(({ key, value }) => [key, value]));
    await withScreen({ client: new FakeClient({ ...demoCluster, keys }).up() }, async (screen) => {
      await screen.press('0', ':');
      await screen.type('tail shop');
      await screen.press('return');
      assert.match(screen.frame, /╭ Pods ─ shop/u);
      await screen.press('q');
      assert.match(screen.frame, /╭ Overview/u);
      await screen.press('3');
      assert.match(screen.frame, /Watch ─ everything/u);
    });
  });

  test('filters pods and changes by node, marks the changes, and clears them', async () => {
    const { key: oldKey, value: old } = replica('web-7d9f-old', 0, readyStatus(0));
    const client = new FakeClient({ ...demoCluster, keys: { [oldKey]: old } }).up();
    await withScreen({ client }, async (screen) => {
      const create = (name: string, nodeName: string): void => {
        const { key, value } = storeObject(
          'Pod',
          name,
          startMs,
          {},
          { spec: { nodeName }, status: waitingStatus(startMs) },
        );
        client.write(key, value, screen.clock.nowMs());
      };
      await screen.press('p');
      await see(screen, /shop\/web.*Changes ─/su);
      create('near', 'n1');
      create('far', 'n10');
      await see(screen, /Changes ─.*\+ near.*\+ far/su);
      await screen.press('/', ...'node:n1', '\r', 'm');
      create('next', 'n1');
      await see(screen, /^(?!.*far).*Changes ─.*\+ near.*═ marker.*\+ next/su);
      await screen.press('C');
      assert.match(screen.frame, /^(?!.*\+ ne).*earlier changes are hidden/su);
      await screen.press('0');
      await see(screen, /\+ pods shop\/next/u);
      await screen.press('p', 'escape');
      await see(screen, /^(?!.*far).*\+ near.*\+ next/su);
    });
  });

  test('does not claim that nothing has changed while Watch follows other keys', async () => {
    const client = new FakeClient({ ...demoCluster, keys: {} }).up();
    await withScreen({ client }, async (screen) => {
      await screen.press(':', ...'watch /locks/', '\r');
      await see(screen, /Watch ─ \/locks\//u);
      const { key, value } = replica('web-7d9f-new', startMs, readyStatus(startMs));
      client.write(key, value, screen.clock.nowMs());
      await screen.press('p');
      await see(screen, /Only keys below \/locks\/ are watched.*unknown, because/su);
      await screen.advance(2_000);
      assert.doesNotMatch(screen.frame, /none|since|history begins/u);
      await screen.press('W');
      await see(screen, /^(?!.*unknown, because).*Changes ─/su);
    });
  });

  test('shows that the message of a cause is cut, if it gets no further line', async () => {
    const message =
      'Container image "registry.example/shop/storefront:1.1" is not present with pull policy of Never';
    const state = { waiting: { reason: 'ErrImageNeverPull', message } };
    const status = { phase: 'Pending', containerStatuses: [{ name: 'app', state }] };
    const keys = Object.fromEntries(
      Array.from({ length: 12 }, (_, at) => {
        const metadata = { name: 'storefront-567776b684-gw7f5', namespace: `team-${at}`, uid: `${at}` };
        const spec = { nodeName: 'm1', containers: [{ name: 'app' }] };
        const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec, status });
        return [`/registry/pods/${metadata.namespace}/${metadata.name}`, pod];
      }),
    );
    await withScreen({ client: new FakeClient({ ...demoCluster, keys }).up() }, async (screen) => {
      await screen.press('p');
      await see(screen, /ErrImageNeverPull/u);
      assert.match(screen.frame, /ErrImageNeverPull.*Container image.*…/u);
      assert.doesNotMatch(screen.frame, /Container image +[·│](?!.*\n.*is not present)/u);
    });
  });

  test('starts when etcd responds again, if it was opened during an outage', async () => {
    const keys = Object.fromEntries(stuckRollout(startMs).map(({ key, value }) => [key, value]));
    const client = new FakeClient({ ...demoCluster, keys }).up();
    await withScreen({ client }, async (screen) => {
      client.down(startMs);
      await screen.press('p');
      await see(screen, /not followed/u);
      client.up();
      await see(screen, /web-7d9f-p8qq +CrashLoopBackOff/u);
    });
  });

  test('opens and filters a workload that is laid out over several turns, also while paused', async () => {
    const { key, value } = replica('web-5c8b-', 0, readyStatus(0));
    const many = Array.from({ length: 300 }, (_, at) => ({ key: `${key}${at}`, value }));
    const keys = Object.fromEntries(
      [...stuckRollout(startMs), ...many].map((each) => [each.key, each.value]),
    );
    await withScreen({ client: new FakeClient({ ...demoCluster, keys }).up() }, async (screen) => {
      await screen.press('p');
      await see(screen, /303 pods.*OOMKilled/su);
      await screen.press('space', 'return');
      await see(screen, /paused.*web-5c8b-0 .*↓ 2\d\d.*esc back/su);
      await screen.press('/');
      await screen.type('5c8b-299');
      await see(screen, /^(?!.*p8qq).*web-5c8b-299 +Running/su);
      await screen.press('escape', 'escape', 'space');
      await see(screen, /^(?!.*esc back).*live.*303 pods.*OOMKilled/su);
    });
  });

  test('shows, lists and saves the changes of the selection and of its namespace', async (t) => {
    const file = `${await emptyFolder(t)}/tail.jsonl`;
    const keys = Object.fromEntries(stuckRollout(startMs).map(({ key, value }) => [key, value]));
    const client = new FakeClient({ ...demoCluster, keys }).up();
    await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
      await screen.press(':', ...'tail shop', '\r');
      await see(screen, /OOMKilled.*Changes ─ pods of shop.*none since/su);
      await screen.press('up');
      await see(screen, /OOMKilled.*Changes ─ shop\/web.*none since/su);
      for (const path of ['shop/web-7d9f-new', 'shop/cart-a1-x', 'bank/web-7d9f-far']) {
        client.write(`/registry/pods/${path}`, replica(path.slice(5), 0, readyStatus(0)).value, startMs);
      }
      await see(
        screen,
        /^(?!.*7d9f-far).*● shop\/cart.*Changes ─ shop\/web.*web-7d9f-new.*Other changes.*cart-a1-x/su,
      );
      await screen.click(
        5,
        screen.lines.findIndex((line) => line.includes('Changes ─ shop/web')),
      );
      assert.match(screen.frame, /^(?!.*(?:cart|7d9f-far)).*changes of shop\/web.*web-7d9f-new/su);
      await screen.press('escape', 'G');
      await see(screen, /Changes ─ shop\/cart.*cart-a1-x.*Other changes.*web-7d9f-new/su);
      await screen.press(':');
      await screen.type(`export ${file}`);
      await screen.press('return');
      await see(screen, /Saved 2 changes/u);
      assert.match(await readFile(file, 'utf8'), /^(?!.*bank\/).*web-7d9f-new.*cart-a1-x/su);
      client.write('/registry/pods/shop/web-5c8b-aaaa', undefined, startMs);
      await screen.press('/', ...'deleted');
      await see(screen, /^(?!.*cart).*Changes ─ pods of shop \/deleted.*web-5c8b-aaaa +deleted/su);
      await screen.press('escape', 'p');
      assert.match(screen.frame, /^(?!.*7d9f-far).*changes of pods of shop.*web-7d9f-new.*cart-a1-x/su);
      await screen.press('W');
      assert.match(screen.frame, /everything.*7d9f-far/su);
    });
  });

  test('shows all changes until a workload is selected, and folds the repeats of failing pods', async () => {
    const keys = Object.fromEntries(stuckRollout(startMs).map(({ key, value }) => [key, value]));
    const client = new FakeClient({ ...demoCluster, keys }).up();
    const write = (name: string, status: Parameters<typeof replica>[2]): void => {
      const { key, value } = replica(name, startMs, status);
      client.write(key, value, startMs);
    };
    await withScreen({ client }, async (screen) => {
      await screen.press(':', ...'tail', '\r');
      await see(screen, /OOMKilled.*Changes ─ all pods/su);
      const failing = ['web-7d9f-a', 'web-7d9f-b', 'web-7d9f-c'];
      for (const name of failing) {
        write(name, readyStatus(startMs));
      }
      write('cart-a1-x', readyStatus(startMs));
      for (const name of [...failing, ...failing, ...failing]) {
        write(name, crashingStatus(startMs));
        write(name, readyStatus(startMs));
      }
      const all = /Changes ─ all pods.*\+ cart-a1-x.*web-7d9f-\* +×9 .*OOMKilled.*web-7d9f-c +×3 /su;
      await see(screen, all);
      await screen.press('up');
      await see(screen, /Changes ─ shop\/web.*×9.*esc all workloads/su);
      await screen.press('escape');
      await see(screen, all);
    });
  });

  test('finds the words of a pod, and of its workload', async () => {
    const objects = [...stuckRollout(startMs), replica('cart-a1-x', 0, readyStatus(0))];
    const keys = Object.fromEntries(objects.map(({ key, value }) => [key, value]));
    await withScreen(
      { client: new FakeClient({ ...demoCluster, keys }).up(), columns: 160 },
      async (screen) => {
        await screen.press('p');
        await see(screen, /shop\/cart/u);
        for (const word of ['kubectl-set', '1.5.0', 'quota', 'memory', '(old)']) {
          await screen.type(`:filter ${word}`);
          await screen.press('return');
          assert.match(screen.frame, /^(?!.*shop\/cart).*✖ shop\/web/su, word);
        }
      },
    );
  });

  test('has the whole screen only until another pane is chosen', async () => {
    const keys = Object.fromEntries(stuckRollout(startMs).map(({ key, value }) => [key, value]));
    const client = new FakeClient({ ...demoCluster, keys }).up();
    await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
      await screen.press(':', ...'tail', '\r');
      assert.doesNotMatch(screen.frame, /╭ Keys/u);
      await screen.press('1');
      assert.match(screen.frame, /╭ Keys.*╭ Directory/su);
    });
  });

  test('shows the last log line of the run that crashed, as safe text', async (t) => {
    const tree = await createHostTree();
    t.after(tree.remove);
    const log = (...texts: readonly string[]) =>
      texts.map((text) => `2026-11-21T09:00:10Z stderr F ${text}\n`).join('');
    const directory = '/var/log/pods/shop_web-7d9f-p8qq_uid-web-7d9f-p8qq/app';
    await tree.write({
      [`${directory}/2.log`]: log('an earlier run'),
      [`${directory}/3.log`]: log('starting', 'fatal: \x1b[2Jno database', ''),
    });
    const elsewhere = replica('cart-a1-x', startMs, crashingStatus(startMs));
    const keys = Object.fromEntries(
      [...stuckRollout(startMs), elsewhere].map(({ key, value }) => [key, value]),
    );
    const client = new FakeClient({ ...demoCluster, keys }).up();
    await withScreen({ client, environment: { ETCDSCOPE_ROOT: tree.root } }, async (screen) => {
      await screen.press('p', 'i');
      await see(screen, /1 crash log on this host.*p8qq.*log fatal: \\\S+no database/su);
      await screen.press('i');
      await see(screen, /^(?!.*fatal).*p8qq/su);
    });
  });

  test('masks the last log line before it cuts it', async (t) => {
    const tree = await createHostTree();
    t.after(tree.remove);
    // Only the `@`, which is beyond the cut, makes this a password.
    const line = `fatal: postgres://app:${'QZJ'.repeat(200)}@db/app`;
    await tree.write({
      '/var/log/pods/shop_web-7d9f-p8qq_uid-web-7d9f-p8qq/app/3.log': `2026-11-21T09:00:10Z stderr F ${line}\n`,
    });
    const keys = Object.fromEntries(stuckRollout(startMs).map(({ key, value }) => [key, value]));
    const client = new FakeClient({ ...demoCluster, keys }).up();
    await withScreen({ client, environment: { ETCDSCOPE_ROOT: tree.root } }, async (screen) => {
      await screen.press('p', 'i');
      await see(screen, /log fatal: postgres:\/\/app:••••@db\/app/u);
    });
  });

  test('says so where there is no Kubernetes', async () => {
    const client = new FakeClient({ ...demoCluster, keys: { '/config/a': '1' } }).up();
    await withScreen({ client }, async (screen) => {
      await screen.advance(1_000);
      await screen.press('3', 'p');
      assert.match(screen.frame, /╭ Watch.*There are no pods to follow/su);
      assert.doesNotMatch(screen.frame, /p:Pods/u);
      await screen.press(':', ...'tail', '\r');
      await see(screen, /No Kubernetes/u);
    });
  });
});
