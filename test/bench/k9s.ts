import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { kubernetesBinary } from '../support/kubernetes/api-server.js';
import { createCluster } from '../support/real-hosts/kubeadm.js';
import { findLabObstacle, Lab, type RealHost } from '../support/real-hosts/lab.js';
import type { Bench, Goal } from './bench.js';
import { fillMasterWalIfWanted } from './support/full-wal.js';
import { chooseRounds } from './support/rounds.js';
import { median } from './support/statistics.js';
import { WatchedScreen } from './support/watched-screen.js';

const rounds = chooseRounds(5);
/** By then the start is over, with its garbage. */
const settleMs = 45_000;
/** New workloads change a pod every second. By then the kubelet retries a failing container only every five minutes. */
const backOffMs = 330_000;
/** At rest, the inspector examines the host every five minutes. The window has that once. */
const restMs = 300_000;

const peerCommand = 'k9s -n shop -c pods --splashless';
const tailCommand = 'etcdscope tail pods -n shop';
/** The shortcut that opens each view of the inspector. */
const views = { Overview: '', Keys: '1', 'the pod tail': 'p' };
/** Overview has room for only the worst pods, and their order changes. */
const failingPod = /CrashLoopBackOff|ErrImagePull|ImagePullBackOff|CreateContainerConfigError/u;

const cpuGoal = { must: 3.5, aim: 1 };
const startGoal = { must: 1.1, aim: 1 };
const memoryGoal = { must: 1.45, aim: 1.2 };

/** Both programs run over ssh at 120×40. At rest they run at the same time, so that they see the same changes. */
export const k9s: Bench = {
  name: 'k9s',
  summary: 'start, CPU at rest and memory on a real master with eleven workloads, next to k9s',
  async run(report) {
    const obstacle = findLabObstacle();
    if (obstacle !== undefined) {
      throw new Error(obstacle);
    }
    using cleanup = new DisposableStack();
    const lab = cleanup.adopt(await Lab.start(1), (started) => started.stop());
    const [host] = lab.hosts;
    await Promise.all([createCluster(lab), installK9s(host)]);
    await fillMasterWalIfWanted(host);
    await startShop(host);
    const compare = (what: string, unit: string, goal: Goal, ours = 0, peer = 0): void =>
      report({ what, unit, goal, ours, peer, peerName: 'k9s', better: 'less' });
    const [peerMs, inspectorMs, tailMs] = await measureStarts(host, [peerCommand, 'etcdscope', tailCommand]);
    compare('start to a failing pod', 'ms', startGoal, inspectorMs, peerMs);
    compare('  with tail pods', 'ms', startGoal, tailMs, peerMs);
    for (const [view, shortcut] of Object.entries(views)) {
      const [peer, ours] = await measureRests(host, shortcut);
      compare(`CPU at rest in ${view}`, '%', cpuGoal, ours?.cpuPercent, peer?.cpuPercent);
      compare('  resident', 'MB', memoryGoal, ours?.residentMegabytes, peer?.residentMegabytes);
    }
  },
};

/** Without this setting, k9s asks GitHub for its newest release. */
async function installK9s(host: RealHost): Promise<void> {
  await host.run('sudo install /dev/stdin /usr/local/bin/k9s', await readFile(kubernetesBinary('k9s')));
  await host.run(
    'sudo install -D -m 600 /dev/stdin /root/.config/k9s/config.yaml',
    'k9s: {skipLatestRevCheck: true}\n',
  );
}

interface Workloads {
  readonly items: readonly { readonly metadata: { readonly name: string; readonly namespace?: string } }[];
}

async function startShop(host: RealHost): Promise<void> {
  const file = new URL('../fixtures/failing-workloads.json', import.meta.url);
  const all: Workloads = JSON.parse(await readFile(file, 'utf8'));
  const items = all.items.filter(({ metadata }) => (metadata.namespace ?? metadata.name) === 'shop');
  await host.run('kubectl apply -f -', JSON.stringify({ ...all, items }));
  await host.run('kubectl -n shop wait --for condition=available --timeout 5m deployment/web');
  await host.run('kubectl -n shop wait --for condition=failed --timeout 5m job/fails');
  await pause(backOffMs);
}

interface Session extends AsyncDisposable {
  /** The program's process id on the host. */
  readonly pid: string;
  readonly screen: WatchedScreen;
  readonly startMs: number;
}

/** Logs in, and then starts the program by a key, so that the login does not count. */
async function openSession(host: RealHost, command: string): Promise<Session> {
  const [program, args] = host.loginCommand();
  const script = `export KUBECONFIG=/etc/kubernetes/admin.conf; echo pid $$ waits; read; exec /usr/local/bin/${command}`;
  const screen = new WatchedScreen([...args, '-t', `sudo bash -c '${script}'`], {}, 40, program);
  const findPid = () => /pid (\d+) waits/u.exec(screen.text())?.[1];
  try {
    await screen.until('for the login', () => findPid() !== undefined);
    const [pid = '', typedMs] = [findPid(), performance.now()];
    screen.type('\r');
    const shownMs = await screen.until('for a failing pod', () => failingPod.test(screen.text()));
    const close = () => host.run(`sudo kill -KILL ${pid}`).then(() => screen.close());
    return { pid, screen, startMs: shownMs - typedMs, [Symbol.asyncDispose]: close };
  } catch (error) {
    await screen.close();
    throw error;
  }
}

/** The first round fills the page cache and the discovery cache of k9s, and does not count. */
async function measureStarts(host: RealHost, commands: readonly string[]): Promise<readonly number[]> {
  const timesMs = commands.map((): number[] => []);
  for (let round = 0; round <= rounds; round += 1) {
    for (const [index, command] of commands.entries()) {
      await using session = await openSession(host, command);
      timesMs[index]?.push(session.startMs);
    }
  }
  return timesMs.map((each) => median(each.slice(1)));
}

/** One view at a time, because all inspectors wake at the full second, and many would slow each other down. */
async function measureRests(host: RealHost, shortcut: string) {
  await using peer = await openSession(host, peerCommand);
  await using ours = await openSession(host, 'etcdscope');
  ours.screen.type(shortcut);
  await pause(settleMs);
  return await Promise.all(
    [peer, ours].map(async ({ pid }) => {
      const before = await readUsage(host, pid);
      await pause(restMs);
      const { cpuMs, atMs, residentMegabytes } = await readUsage(host, pid);
      return { cpuPercent: (100 * (cpuMs - before.cpuMs)) / (atMs - before.atMs), residentMegabytes };
    }),
  );
}

/** The CPU time includes all threads, and the child processes that have ended. No child runs for long. */
async function readUsage(host: RealHost, pid: string) {
  const text = await host.run(`cat /proc/${pid}/stat /proc/${pid}/status`);
  const ticks = text.split(') ')[1]?.split(' ').slice(11, 15) ?? [];
  return {
    atMs: performance.now(),
    cpuMs: 10 * ticks.reduce((sum, each) => sum + Number(each), 0),
    residentMegabytes: (Number(/^VmRSS:\s+(\d+) kB/mu.exec(text)?.[1]) * 1024) / 1e6,
  };
}
