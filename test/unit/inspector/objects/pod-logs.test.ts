import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { PodFollower } from '../../../../source/host/logs/follow/pod-follower.js';
import type { LoggedPod } from '../../../../source/host/logs/pod-log.js';
import { handleKey } from '../../../../source/inspector/app/input/keyboard.js';
import { eventually } from '../../../support/eventually.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, type Screen, startMs, withScreen } from '../../../support/inspector/harness.js';
import { objectsCluster } from './objects-cluster.js';

const line = (text: string, tag = 'stdout F', second = 10): string =>
  `2026-11-21T09:00:${second}.000000001Z ${tag} ${text}\n`;

async function createRoot(t: TestContext, files: Readonly<Record<string, string>>): Promise<string> {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write(
    Object.fromEntries(Object.entries(files).map(([path, text]) => [`/var/log/pods/${path}`, text])),
  );
  return tree.root;
}

const web: LoggedPod = { namespace: 'shop', name: 'web', uid: 'u1', isStatic: false };

async function readTexts(root: string, pod: LoggedPod) {
  const runs: string[][] = [];
  for (const run of ['previous', 'latest'] as const) {
    const follower = new PodFollower(() => machineHostFiles(root), {
      root: '/var/log/pods',
      pod,
      run,
      tail: 200,
    });
    if (!(await follower.open())) {
      return 'absent';
    }
    const texts = new Map(follower.containers.map((name) => [name, [] as string[]]));
    for (let block = await follower.read(); block !== undefined; block = await follower.read()) {
      for (const { container, text } of block) {
        texts.get(container)?.push(text);
      }
    }
    runs.push(...texts.values());
    await follower.close();
  }
  return runs;
}

test('the last two runs of each container are read, across partial lines and a rotation', async (t) => {
  const root = await createRoot(t, {
    'shop_web_u1/app/8.log': line('too old'),
    'shop_web_u1/app/9.log': line('panic'),
    'shop_web_u1/app/10.log.20261121-090000': line('be', 'stdout P') + line('warning', 'stderr F'),
    'shop_web_u1/app/10.log': line('gun'),
    'shop_web_u1/proxy/0.log': Array.from({ length: 50_000 }, (_, at) => line(String(at))).join(''),
    'shop_web_u0/app/11.log': line('an earlier pod of this name'),
  });
  const last = Array.from({ length: 200 }, (_, at) => String(49_800 + at));
  assert.deepEqual(await readTexts(root, web), [['panic'], ['warning', 'begun'], last]);
});

test('a static pod has the logs of its newest manifest', async (t) => {
  const root = await createRoot(t, {
    [`shop_web_${'a'.repeat(32)}/app/0.log`]: line('new', 'stdout F', 20),
    [`shop_web_${'b'.repeat(32)}/app/4.log`]: line('old'),
  });
  assert.deepEqual(await readTexts(root, { ...web, isStatic: true }), [['new']]);
  assert.equal(await readTexts(root, web), 'absent');
});

test('names from the cluster do not lead out of the directory', async (t) => {
  const root = await createRoot(t, {
    'shop_web_u1/app/0.log': '',
    '../other_web_u1/app/0.log': line('private'),
  });
  for (const names of [{ namespace: '../other' }, { uid: 'u1/../../other_web_u1' }]) {
    assert.equal(await readTexts(root, { ...web, ...names }), 'absent');
  }
});

test('l shows the end of the log as safe text, in the table and in the pod tail', async (t) => {
  const name = 'web-6d4b75cb6d-8s7mn';
  const root = await createRoot(t, {
    [`shop_${name}_uid-of-${name}/main/0.log`]:
      line('filler').repeat(100) + line('last \x1b]0;title\x07 words'),
  });
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client, environment: { ETCDSCOPE_ROOT: root } }, async (screen) => {
    const enter = async (text: string): Promise<void> => {
      await screen.type(text);
      await screen.press('return');
    };
    const see = (pattern: RegExp) =>
      eventually(String(pattern), async () => {
        await screen.advance(300);
        return pattern.test(screen.frame);
      });
    await enter(':pods shop');
    await enter('/batch');
    await screen.press('l');
    await see(/This host has no logs of the pod.*node-b/su);
    await enter(':pods shop /8s7mn');
    await screen.press('l');
    await see(/last \\\S+title\\\S+ words/u);
    await screen.press('escape');
    await enter(':tail shop');
    await see(/ImagePullBackOff/u);
    await enter('/8s7mn');
    await screen.press('l');
    await see(/logs of shop\/web-6d4b75cb6d-8s7mn.*words/su);
  });
});

async function see(screen: Screen, pattern: RegExp): Promise<void> {
  await eventually(String(pattern), async () => {
    await screen.advance(300);
    return pattern.test(screen.frame);
  });
}

const webDirectory = (end: string): string => `shop_web-6d4b75cb6d-${end}_uid-of-web-6d4b75cb6d-${end}`;

test('the page follows while etcd is down, and stands still while the user has scrolled up', async (t) => {
  const directory = `${webDirectory('8s7mn')}/main`;
  const root = await createRoot(t, {
    [`${directory}/0.log`]: line('panic: old'),
    [`${directory}/1.log`]: line('started', 'stdout F', 20),
  });
  const append = (text: string) => appendFile(`${root}/var/log/pods/${directory}/1.log`, text);
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client, environment: { ETCDSCOPE_ROOT: root } }, async (screen) => {
    await screen.type(':pods shop /8s7mn');
    await screen.press('return');
    assert.match(screen.lines.at(-1) ?? '', /l logs/u);
    client.down(screen.clock.nowMs());
    await screen.press('l');
    await see(screen, /following.*panic: old.*▲ the container restarted.*started/su);
    await append(Array.from({ length: 100 }, (_, at) => line(`request ${at}.`)).join(''));
    await see(screen, /request 99\./u);
    await screen.press('up');
    await append(line('flood').repeat(5_000) + line('newest'));
    await eventually('the flood is read', async () => {
      await screen.advance(300);
      return screen.inspector.runtime.getState().objects.logs?.lines.at(-1)?.text === 'newest';
    });
    assert.match(screen.frame, /paused.*request 98\./su);
    assert.equal(screen.inspector.runtime.getState().objects.logs?.lines.length, 1_000);
    await screen.press('G');
    assert.match(screen.frame, /following.*newest/su);
  });
});

test('l on a Deployment merges the logs of its pods on this host', async (t) => {
  const root = await createRoot(t, {
    [`${webDirectory('2x9lq')}/main/0.log`]: line('one', 'stdout F', 11) + line('three', 'stdout F', 13),
    [`${webDirectory('8s7mn')}/main/0.log`]: line('two', 'stdout F', 12),
    'shop_batch-29384720-x7k2p_uid-of-batch-29384720-x7k2p/main/0.log': line('foreign'),
  });
  for (const [host, expected] of [
    [root, /deployment shop\/web: its 2 pods on this host.*2x9lq one.*8s7mn two.*2x9lq three/su],
    [await createRoot(t, {}), /kubectl -n shop logs -f deployment\/web/u],
  ] as const) {
    const client = new FakeClient(objectsCluster).up();
    await withScreen({ client, columns: 120, environment: { ETCDSCOPE_ROOT: host } }, async (screen) => {
      await screen.type(':deploy');
      await screen.press('return', 'l');
      await see(screen, expected);
      assert.doesNotMatch(screen.frame, /foreign/u);
    });
  }
});

test('the page has the time and the container of each line, and wraps long lines', async (t) => {
  const at = (seconds: number, text: string): string =>
    `${new Date(startMs - seconds * 1_000).toISOString()} stderr F ${text}\n`;
  const root = await createRoot(t, {
    [`${webDirectory('8s7mn')}/main/0.log`]: at(50, 'fatal: DATABASE_URL is not set'),
    [`${webDirectory('8s7mn')}/main/1.log`]: at(20, `starting with ${'--flag=value '.repeat(9)}--last`),
    [`${webDirectory('8s7mn')}/proxy/0.log`]: at(60, 'listening') + at(10, 'upstream refused'),
  });
  for (const [columns, rows] of [
    [80, 24],
    [120, 40],
  ] as const) {
    const client = new FakeClient(objectsCluster).up();
    await withScreen({ client, columns, rows, environment: { ETCDSCOPE_ROOT: root } }, async (screen) => {
      await screen.type(':pods shop /8s7mn');
      await screen.press('return', 'l');
      assertGolden(screen, `objects-logs-${columns}x${rows}`);
    });
  }
});

test('JSON lines are shown as text, f shows them raw, and p shows the previous run', async (t) => {
  const directory = `${webDirectory('8s7mn')}/main`;
  const slow =
    '{"level":"warn","ts":"2026-11-21T09:00:20Z","caller":"a.go:1","msg":"slow \\u001b[2J","id":18446744073709551615,"error":"no leader"}';
  const routine = JSON.stringify({ level: 'info', msg: 'started', flags: 'x'.repeat(90), last: 'needle' });
  const root = await createRoot(t, {
    [`${directory}/0.log`]: line('panic: first'),
    [`${directory}/1.log`]: [routine, slow, '{"broken', '{"a":1}']
      .map((text) => line(text, 'stderr F', 20))
      .join(''),
  });
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client, columns: 100, environment: { ETCDSCOPE_ROOT: root } }, async (screen) => {
    await screen.type(':pods shop /8s7mn');
    await screen.press('return', 'l');
    await see(
      screen,
      /info {2}started {2}flags=x+….*warn {2}slow \\\S+2J {2}error="no leader" id=18446744073709551615 /su,
    );
    assert.match(
      screen.frame,
      /^(?!.*(?:needle|a\.go)).*\{"broken.*\{"a":1\}.*p previous run {2}f raw JSON/su,
    );
    await screen.press('/', ...'needle');
    assert.match(screen.frame, /last=needle/u);
    await screen.press('escape', 'f');
    assert.match(screen.frame, /"caller":"a\.go:1"/u);
    await screen.press('p');
    assert.match(screen.frame, /^(?!.*broken).*previous run.*panic: first.*p current run/su);
    await appendFile(`${root}/var/log/pods/${directory}/2.log`, line('third run', 'stderr F', 30));
    await see(screen, /^(?!.*(?:panic|third)).*previous run.*broken/su);
    await screen.press('p');
    await see(screen, /following.*third run/su);
  });
});

test('the log of a static pod is followed across a restart, without etcd', async (t) => {
  const directory = `kube-system_kube-apiserver-m1_${'a'.repeat(32)}/kube-apiserver`;
  const root = await createRoot(t, { [`${directory}/0.log`]: line('unknown \x1b[2Jflag') });
  await withScreen(
    { client: new FakeClient(objectsCluster), environment: { ETCDSCOPE_ROOT: root } },
    async (screen) => {
      const see = (pattern: RegExp) =>
        eventually(String(pattern), () => screen.advance(500).then(() => pattern.test(screen.frame)));
      const log = {
        name: 'kube-apiserver',
        source: { kind: 'component', program: 'kube-apiserver' },
      } as const;
      screen.inspector.runtime.dispatch({ to: 'objects', event: { type: 'host-log-wanted', log } });
      await see(/log of kube-apiserver.*unknown \S+2Jflag/su);
      await appendFile(`${root}/var/log/pods/${directory}/1.log`, line('serving', 'stderr F', 20));
      await see(/flag.*next run.*serving/su);
      assert.equal(screen.frame.match(/2Jflag/gu)?.length, 1);
    },
  );
});

test('the page of a host log waits for a log that does not exist yet', async (t) => {
  const directory = `kube-system_kube-scheduler-m1_${'a'.repeat(32)}/kube-scheduler`;
  const root = await createRoot(t, { [`${directory}/other`]: '' });
  await withScreen(
    { client: new FakeClient(objectsCluster), environment: { ETCDSCOPE_ROOT: root } },
    async (screen) => {
      const see = (pattern: RegExp) =>
        eventually(String(pattern), () => screen.advance(500).then(() => pattern.test(screen.frame)));
      const log = { name: 'scheduler', source: { kind: 'component', program: 'kube-scheduler' } } as const;
      const { runtime } = screen.inspector;
      runtime.dispatch({ to: 'objects', event: { type: 'host-log-wanted', log } });
      assert.deepEqual(
        handleKey(runtime.getState(), { name: 'q', text: 'q' }),
        [{ to: 'objects', event: { type: 'page-left' } }],
        'q would cancel the read, and not quit',
      );
      await see(/▲ .*has no log of kube-scheduler/u);
      await appendFile(`${root}/var/log/pods/${directory}/0.log`, line('serving'));
      await see(/serving/u);
      assert.doesNotMatch(screen.frame, /has no log/u);
    },
  );
});
