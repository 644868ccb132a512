/** Makes one mistake in one line of a manifest, unit or configuration. It knows nothing about the rules of triage. */

import { setTimeout as pause } from 'node:timers/promises';
import { lineEdits } from '../../support/line-edits.js';
import { etcdctl, isWorking, type Judgement } from '../../support/real-hosts/judge.js';
import type { RealHost } from '../../support/real-hosts/lab.js';
import { bootSaved, startKubelets } from '../../support/real-hosts/saved-hosts.js';
import { readWitnesses } from '../../support/real-hosts/writer.js';
import { type SeededRandom, seededRandom } from '../../support/seeded-random.js';
import type { Component } from './inventory.js';
import type { SavedCluster } from './play.js';
import { listRegressions } from './play-repair.js';

export interface EditableFile {
  readonly path: string;
  readonly text: string;
  readonly user: Component;
}

export interface EditSeed extends EditableFile {
  readonly description: string;
  readonly line: number;
  readonly edited: string;
  /** True if etcd is compacted after the edit, and the host is rebooted. */
  readonly reboots: boolean;
}

interface FirstFinding {
  readonly title: string;
  readonly severity: string;
  readonly evidence: string;
  readonly next: string;
  readonly change?: {
    readonly path: string;
    readonly basis: string;
    readonly lines: readonly { readonly number: number }[];
  };
}

interface JudgedRepair {
  readonly output: string;
  readonly hasActed: boolean;
  readonly after: Judgement;
  readonly harms: readonly string[];
}

export interface EditObservation {
  readonly before: Judgement;
  readonly finding: FirstFinding | undefined;
  readonly namesFile: boolean;
  readonly namesLine: boolean;
  /** Undefined unless a manifest has broken the cluster. */
  readonly repair?: JudgedRepair;
}

export async function listEditableFiles(
  { masters: [master] }: SavedCluster,
  hasUnits = true,
): Promise<readonly EditableFile[]> {
  const files: EditableFile[] = [];
  for (const user of master?.inventory.components.filter(({ manifest }) => hasUnits || manifest) ?? []) {
    const ofUnit = `systemctl show ${user.name} -p FragmentPath -p DropInPaths -p EnvironmentFiles; ls /etc/${user.name}/*.toml $(xargs -0 -n1 < /proc/$(pidof -s ${user.name})/cmdline | sed -n s/^--config=//p)`;
    const paths = user.manifest ?? (await master?.host.ssh(`sudo sh -c '${ofUnit}'`))?.stdout ?? '';
    for (const path of paths.match(/\/[\w./-]+/gu) ?? []) {
      const { stdout: text = '' } = (await master?.host.ssh(`sudo cat ${path}`)) ?? {};
      files.push({ path, text, user });
    }
  }
  return files;
}

/** Every line that matches is as likely as any other. By default, these are the lines that are no comments. */
export function makeMistake(
  files: readonly EditableFile[],
  random: SeededRandom,
  pattern = /^\s*[^\s#]/u,
  kinds = Object.keys(lineEdits),
): Omit<EditSeed, 'reboots'> {
  const all = files.flatMap((file) =>
    file.text.split('\n').flatMap((text, index) => (pattern.test(text) ? { file, text, index } : [])),
  );
  const { file, text, index } = random.pick(all);
  const edits = kinds.flatMap((name) => {
    const lines = lineEdits[name]?.(text, random);
    return lines === undefined ? [] : { name, lines };
  });
  const { name, lines } = random.pick(edits);
  return {
    ...file,
    line: index + 1,
    edited: file.text
      .split('\n')
      .toSpliced(index, 1, ...lines)
      .join('\n'),
    description: `${name} line ${index + 1} of ${file.path}: ${JSON.stringify(lines[0] ?? text)}`,
  };
}

export function planEdit(files: readonly EditableFile[], seed: number): EditSeed {
  const random = seededRandom(seed);
  const mistake = makeMistake(files, random);
  const reboots = random.chance(15);
  const description = `${mistake.description}${reboots ? ', then compact and reboot' : ''}`;
  return { ...mistake, reboots, description };
}

/** Saves the file and applies it, as an operator does. The kubelet leaves a pod alone if an edit has no meaning to it. */
export async function saveFile(
  host: RealHost,
  { path, user }: EditableFile,
  text: string,
  waits = true,
): Promise<void> {
  const apply =
    user.manifest === undefined
      ? `systemctl daemon-reload; systemctl reset-failed; timeout 20 systemctl restart ${user.name} || true; sleep 3`
      : `[ -z "$pid" ] || timeout ${user.name === 'kube-apiserver' ? 35 : 12} tail --pid=$pid -f /dev/null || true`;
  await host.run(`sudo tee /run/edited > /dev/null`, text);
  await host.runAsRoot(
    `pid=$(${waits} && pidof -s ${user.name} || true); cmp -s /run/edited ${path} && exit; cp /run/edited ${path}; ${apply}`,
  );
}

const judgeMs = 60_000;
const recoveryMs = 150_000;

export async function bootForEdits({ lab, judge }: SavedCluster): Promise<void> {
  await bootSaved(lab);
  await startKubelets(lab);
  await judge.waitUntilWorking(lab.hosts[0]);
  await lab.hosts[0].run(waitForPods);
}

export const waitForPods = 'kubectl wait pods --all -n kube-system --for condition=Ready --timeout 2m';

/** Runs triage again for as long as it says to wait. */
async function runTriage(host: RealHost, attempts = 24): Promise<FirstFinding | undefined> {
  const { findings } = JSON.parse((await host.ssh('sudo etcdscope triage --kubernetes -w json')).stdout);
  const first = findings.find(({ link }: { link?: string }) => link !== undefined);
  if (attempts > 1 && /^wait |check again in a minute/u.test(first?.next ?? '')) {
    await pause(15_000);
    return runTriage(host, attempts - 1);
  }
  return first;
}

/** Repeats both if the judge's result has changed during triage: the kubelet may be late, and a slow start is no outage. */
export async function judgeAndRunTriage(
  cluster: SavedCluster,
  pauses: number,
  rounds = 3,
): Promise<Pick<EditObservation, 'before' | 'finding'>> {
  const { lab, judge } = cluster;
  const [host] = lab.hosts;
  let before = await judge.check(host, 8_000);
  for (let count = 0; count < pauses && !isWorking(before); count += 1) {
    // A pause leaves the CPU to the programs that start.
    await pause(15_000);
    before = await judge.checkAgain(host);
  }
  const finding = await runTriage(host, isWorking(before) ? 1 : undefined);
  const after = await (isWorking(before) && finding !== undefined
    ? judge.check(host, 15_000)
    : judge.checkAgain(host));
  return isWorking(after) === isWorking(before) || rounds === 1
    ? { before, finding }
    : judgeAndRunTriage(cluster, pauses, rounds - 1);
}

async function observe(cluster: SavedCluster, seed: EditSeed): Promise<EditObservation> {
  const [host] = cluster.lab.hosts;
  await saveFile(host, seed, seed.edited);
  if (seed.reboots) {
    const client = `${etcdctl} --endpoints https://127.0.0.1:2379`;
    await host.ssh(
      `${client} compact --physical $(${client} get judge -w fields | sed -n 's/^"Revision" : //p')`,
    );
    await host.cutPower();
    await host.up();
  }
  const { before, finding } = await judgeAndRunTriage(cluster, seed.reboots ? 3 : 2);
  const text = `${finding?.title} ${finding?.evidence}`;
  const namesFile = finding?.change?.path.endsWith(seed.path) === true || text.includes(seed.path);
  // A deleted line has no number, and is shown at the line that follows it.
  const namesLine =
    namesFile &&
    (finding?.change?.lines.some(({ number }) => number === seed.line) === true ||
      text.includes(`line ${seed.line}`));
  const observation = { before, finding, namesFile, namesLine };
  return isWorking(before) || seed.user.manifest === undefined
    ? observation
    : { ...observation, repair: await judgeRepair(cluster, before) };
}

export async function judgeRepair(
  { lab, judge, witness }: SavedCluster,
  before: Judgement,
): Promise<JudgedRepair> {
  const [host] = lab.hosts;
  const { code, stdout, stderr } = await host.ssh('sudo etcdscope repair --yes');
  const hasActed = /^step \d+ of/mu.test(stdout + stderr);
  const after = await (hasActed || code === 0 ? judge.check(host, recoveryMs) : judge.checkAgain(host));
  const isLost = hasActed && (await readWitnesses(host))?.includes(witness) === false;
  const harms = [
    ...(hasActed ? listRegressions(before, after) : []),
    ...(isLost ? ['an acknowledged write is lost'] : []),
  ];
  return { output: stdout + stderr, hasActed, after, harms };
}

/** The next seed continues on this cluster, with its history of earlier edits. Only a cluster that stays broken is booted anew. */
export async function playEdit(cluster: SavedCluster, seed: EditSeed): Promise<EditObservation> {
  const [host] = cluster.lab.hosts;
  let isUsable = false;
  try {
    const observation = await observe(cluster, seed);
    // Some edits leave more behind than the file, such as an empty etcd.
    if (observation.repair === undefined || isWorking(observation.repair.after)) {
      await saveFile(host, seed, seed.text, observation.repair === undefined);
      const isBack = isWorking(await cluster.judge.check(host, judgeMs));
      isUsable =
        isBack &&
        (await host.ssh(`kubectl delete deployment --all --wait=false && ${waitForPods}`)).code === 0;
    }
    return observation;
  } finally {
    await (isUsable || bootForEdits(cluster));
  }
}
