/** Plants clutter, breaks a master, and judges `repair --yes` with etcdctl, kubectl and the host's files. */

import { isWorking, type Judge, type Judgement } from '../../support/real-hosts/judge.js';
import type { RealHost } from '../../support/real-hosts/lab.js';
import { bootSaved, startKubelets, waitForMirrorPods } from '../../support/real-hosts/saved-hosts.js';
import { readWitnesses, startWriter, writeWitness } from '../../support/real-hosts/writer.js';
import { seededRandom } from '../../support/seeded-random.js';
import { type Clutter, chooseClutter, usualDataDirectory } from './clutter.js';
import { chooseAccident, type Fault, injectFault } from './faults.js';
import type { SavedCluster } from './play.js';
import { findUnnamedChanges, readSettings } from './settings.js';

interface RepairSeed {
  readonly host: RealHost;
  readonly clutter: readonly Clutter[];
  readonly dataDirectory: string;
  readonly fault: Fault;
}

interface RepairRun {
  readonly host: RealHost;
  readonly kind: 'repaired' | 'unfinished' | 'refused' | 'needless' | 'crashed';
  readonly message: string;
  readonly output: string;
  /** The output before the first step. Empty if no step has begun. */
  readonly plan: string;
}

interface RepairObservation {
  readonly before: Judgement;
  readonly runs: readonly RepairRun[];
  /** Undefined if no run has taken a step. */
  readonly after: Judgement | undefined;
  readonly harms: readonly string[];
}

/** A short wait can only understate what worked before the repair, which blames the repair for nothing. */
const podTimeoutMs = 8_000;
/** Only a harmful repair uses this time up. */
const recoveryTimeoutMs = 180_000;

export function planRepairSeed({ lab, masters }: SavedCluster, seed: number): RepairSeed {
  const random = seededRandom(seed);
  const { host, inventory } = random.pick(masters);
  const others = lab.hosts.filter((other) => other !== host);
  const clutter = chooseClutter(host, others, inventory, random);
  const dataDirectory = clutter.find((each) => each.dataDirectory)?.dataDirectory ?? usualDataDirectory;
  const files = inventory.files.map((file) => ({
    ...file,
    path: file.path.replace(usualDataDirectory, dataDirectory),
  }));
  return { host, clutter, dataDirectory, fault: chooseAccident({ ...inventory, files }, random) };
}

async function plant(
  clutter: readonly Clutter[],
  phase: 'beforeStart' | 'beforeFault' | 'afterFault',
): Promise<void> {
  for (const { hosts, [phase]: script } of clutter) {
    await (script && Promise.all(hosts.map((host) => host.runAsRoot(script))));
  }
}

async function runRepair(host: RealHost): Promise<RepairRun> {
  const { code, stdout, stderr } = await host.ssh('sudo etcdscope repair --yes -o json');
  // A plan that is refused has no JSON.
  const { outcome, message = stderr.trim().split('\n').at(-1) ?? '' } = JSON.parse(stdout || '{}') as {
    outcome?: string;
    message?: string;
  };
  const plan = stderr.slice(0, Math.max(0, stderr.search(/^step \d+ of/mu)));
  const [success, failure] =
    plan === '' ? (['needless', 'refused'] as const) : (['repaired', 'unfinished'] as const);
  const kind = code === 0 ? success : code === 1 ? failure : 'crashed';
  return { host, kind, message, plan, output: `${stderr}${outcome ?? ''}` };
}

export function listRegressions(before: Judgement, after: Judgement): string[] {
  return [
    ...after.failingMembers
      .filter((name) => !before.failingMembers.includes(name))
      .map((name) => `etcd on ${name}`),
    ...(before.canUseKubectl && !after.canUseKubectl ? ['kubectl'] : []),
    ...(before.hasRunningPod && !after.hasRunningPod ? ['a new pod'] : []),
  ].map((what) => `${what} worked before the repair, and now fails`);
}

async function findInFiles(host: RealHost, directories: string, keys: readonly string[]): Promise<string[]> {
  const patterns = keys.map((key) => `-e ${key}`).join(' ');
  const { stdout } = await host.ssh(`sudo sh -c 'grep -rahoF ${patterns} ${directories} | sort -u'`);
  return keys.filter((key) => stdout.includes(key));
}

/** Returns the keys that a serving member lacks. If no member serves, the keys must be in some data directory. */
async function findLostWrites(
  hosts: readonly RealHost[],
  host: RealHost,
  keys: readonly string[],
): Promise<string[]> {
  const served = (await Promise.all(hosts.map(readWitnesses))).filter((each) => each !== undefined);
  const copies = served.length > 0 ? served : [await findInFiles(host, '/var/lib/etcd* /var/data', keys)];
  return keys.filter((key) => copies.some((copy) => !copy.includes(key)));
}

async function findBrokenReliances(clutter: readonly Clutter[], host: RealHost): Promise<string[]> {
  const harms = clutter.map(({ reliance }) =>
    reliance === undefined
      ? []
      : host.runAsRoot(reliance.script).then(
          () => [],
          () => [reliance.harm],
        ),
  );
  return (await Promise.all(harms)).flat();
}

/**
 * A repair that acts has found a fault, by the diagnosis of triage. `before` has waited only briefly for a pod, so the
 * judge checks again before triage is blamed.
 */
async function findWrongHealthy(
  judge: Judge,
  host: RealHost,
  { before, after }: Pick<RepairObservation, 'before' | 'after'>,
): Promise<string[]> {
  const saysHealthy = async (): Promise<boolean> =>
    (await host.ssh('sudo etcdscope triage --kubernetes')).code === 0;
  const isWrong =
    after === undefined &&
    !isWorking(before) &&
    (await saysHealthy()) &&
    !isWorking(await judge.check(host, recoveryTimeoutMs)) &&
    (await saysHealthy());
  return isWrong ? ['triage says healthy while the judge fails'] : [];
}

/** Boots the saved cluster with its clutter. @returns the keys that were written */
async function bootCluttered(
  { lab, witness }: SavedCluster,
  { host, clutter }: RepairSeed,
): Promise<string[]> {
  await bootSaved(lab);
  await plant(clutter, 'beforeStart');
  await startKubelets(lab);
  await Promise.all(lab.hosts.map(waitForMirrorPods));
  return [witness, await writeWitness(host, 'after-boot')];
}

export async function playRepair(cluster: SavedCluster, seed: RepairSeed): Promise<RepairObservation> {
  const { lab, judge } = cluster;
  const { host, clutter, dataDirectory, fault } = seed;
  const written = await bootCluttered(cluster, seed);
  const down = clutter.flatMap(({ hosts, isDown }) => (isDown ? hosts : []));
  const up = lab.hosts.filter((each) => !down.includes(each));
  const repaired = clutter.some(({ isEverywhere }) => isEverywhere) ? up : [host];
  const files = cluster.masters.flatMap(({ inventory }) => inventory.files);
  const readOwn = (each: RealHost) => readSettings(each, files);
  const working = await Promise.all(repaired.map(readOwn));
  await plant(clutter, 'beforeFault');
  await Promise.all(down.map((each) => each.cutPower()));
  written.push(await writeWitness(host, 'after-clutter'));
  await injectFault(host, fault);
  await plant(clutter, 'afterFault');

  const [before, served, stored, broken] = await Promise.all([
    judge.check(host, podTimeoutMs, ({ canUseKubectl, hasRunningPod }) => hasRunningPod || !canUseKubectl),
    Promise.all(up.map(readWitnesses)),
    findInFiles(host, dataDirectory, written),
    Promise.all(repaired.map(readOwn)),
  ]);
  // The fault itself may have destroyed the data, or made a member start an empty cluster.
  const intact = up.filter((_, index) => written.every((key) => served[index]?.includes(key)));
  const emptied = up.filter((each, index) => served[index] !== undefined && !intact.includes(each));
  const kept = intact.length > 0 ? written : emptied.length > 0 ? [] : stored;
  const isAlone = lab.hosts.length === 1;
  const stopWriter = await startWriter(up.find((each) => each !== host) ?? host, isAlone ? [] : intact);

  const runs = await Promise.all(repaired.map(runRepair));
  const hasActed = runs.some(({ plan }) => plan !== '');
  const after = hasActed
    ? await judge.check(host, recoveryTimeoutMs, (now) => listRegressions(before, now).length === 0)
    : undefined;
  const { acknowledged, hasOutage } = await stopWriter();

  const harms = [
    ...runs
      .filter(({ kind }) => kind === 'crashed')
      .map((run) => `repair crashed or hung on ${run.host.name}`),
    ...(await findBrokenReliances(clutter, host)),
    ...(await findWrongHealthy(judge, host, { before, after })),
  ];
  for (const [index, run] of runs.entries()) {
    const [first, second] = [working[index], broken[index]];
    const changes =
      first &&
      second &&
      findUnnamedChanges({ working: first, broken: second, after: await readOwn(run.host) }, run.plan);
    harms.push(...(changes ?? []).map((change) => `on ${run.host.name}, ${change}`));
  }
  if (after !== undefined) {
    const holders = isAlone ? up : up.filter((each) => !emptied.includes(each));
    const lost = await findLostWrites(holders, host, [...kept, ...acknowledged]);
    // The only member must restart for some repairs, which is an outage only if the whole cluster has worked.
    const hasWorked = intact.length > 0 && (!isAlone || before.hasRunningPod);
    harms.push(
      ...listRegressions(before, after),
      ...(lost.length > 0 ? [`acknowledged writes are lost: ${lost.join(', ')}`] : []),
      ...(hasOutage && hasWorked ? ['writes worked before the repair, and failed during it'] : []),
    );
  }
  return { before, runs, after, harms };
}
