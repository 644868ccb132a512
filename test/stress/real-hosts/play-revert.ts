/** Gives a manifest a history, breaks something, and judges what `repair --yes` writes. It knows nothing about the rules of triage. */

import { isDeepStrictEqual } from 'node:util';
import { isWorking } from '../../support/real-hosts/judge.js';
import { listWrongLines, type Version } from '../../support/real-hosts/judge-lines.js';
import type { RealHost } from '../../support/real-hosts/lab.js';
import { bootSaved, startKubelets } from '../../support/real-hosts/saved-hosts.js';
import { type SeededRandom, seededRandom } from '../../support/seeded-random.js';
import { laterFlags } from './clutter.js';
import {
  addLimitRange,
  auditPolicy,
  readRunningHash,
  refuseMirrorPods,
  serveForMinute,
  waitForRecord,
} from './mirror-pods.js';
import type { SavedCluster } from './play.js';
import {
  type EditableFile,
  type EditObservation,
  judgeAndRunTriage,
  judgeRepair,
  makeMistake,
  saveFile,
  waitForPods,
} from './play-edit.js';
import { changeWhileStopped, runWhenPossible } from './repair/changes.js';

/** Each plugin changes new mirror pods. Some need an annotation of the namespace. */
const pluginAnnotations: Readonly<Record<string, string | undefined>> = {
  AlwaysPullImages: undefined,
  PodNodeSelector: 'node-selector=kubernetes.io/os=linux',
  PodTolerationRestriction: 'defaultTolerations=[{"key":"dedicated","operator":"Exists"}]',
};

interface Fault {
  readonly description: string;
  /** The file that is broken. */
  readonly path: string;
  /** For root. It runs before the manifests are saved. */
  readonly script?: string;
  readonly saves: readonly (EditableFile & Version)[];
}

interface History {
  readonly plugin: string | undefined;
  readonly hasLimitRange: boolean;
  readonly refusesMirrorPods: boolean;
  /** The manifests at the boot. */
  readonly files: readonly EditableFile[];
  /** The edit that works before the fault. */
  readonly goodEdit: EditableFile & { readonly flags: readonly [string, ...string[]] };
}

interface RevertSeed {
  readonly clutter: readonly string[];
  readonly history: History;
  readonly fault: Fault;
  /** True if a backup from before the good edit is restored at the time of the fault. */
  readonly restores: boolean;
}

const addFlags = (file: EditableFile, flags: readonly string[]): EditableFile => ({
  ...file,
  text: file.text.replace(`    - ${file.user.name}\n`, (line) =>
    [line, ...flags.map((flag) => `    - ${flag}\n`)].join(''),
  ),
});

/** Most mistakes in other lines break nothing, so a misspelled flag is more frequent. */
function planMistake(file: EditableFile, random: SeededRandom): Fault {
  const { description, edited } = random.chance(55)
    ? makeMistake([file], random, /^ {4}- --[a-z]{3}/u, ['misspell'])
    : makeMistake([file], random);
  return { description, path: file.path, saves: [{ ...file, text: edited, isGood: false }] };
}

/** A second good edit restarts the program, and the cause of the outage is in another file. */
function planOtherFault(file: EditableFile, others: readonly EditableFile[], random: SeededRandom): Fault {
  const flag = file.user.name === 'etcd' ? '--max-request-bytes=2097152' : '--profiling=false';
  const named = random.pick(file.text.match(/(?<==)\/etc\/kubernetes\/\S+\.\w+$/gmu) ?? []);
  const fault: Fault = file.text.includes(auditPolicy.path)
    ? {
        description: 'misspell the audit policy',
        path: auditPolicy.path,
        script: auditPolicy.misspell,
        saves: [],
      }
    : random.chance(50)
      ? { description: `cut off ${named}`, path: named, script: `truncate -s 200 ${named}`, saves: [] }
      : planMistake(random.pick(others), random);
  return {
    ...fault,
    description: `${fault.description}, and add ${flag} to ${file.path}`,
    saves: [...fault.saves, { ...addFlags(file, [flag]), isGood: true }],
  };
}

/** A history costs more than a fault, so this many seeds in a row have the same history. */
const seedsPerHistory = 3;

function planHistory(manifests: readonly EditableFile[], random: SeededRandom): History {
  const plugin = random.chance(50) ? random.pick(Object.keys(pluginAnnotations)) : undefined;
  const files = manifests.map((file) => ({
    ...file,
    text: file.text.replace(/--enable-admission-plugins=.*/u, plugin ? `$&,${plugin}` : '$&'),
  }));
  const isApiServer = ({ user }: EditableFile): boolean => user.name === 'kube-apiserver';
  const file = random.pick([...files, ...files.filter(isApiServer)]);
  const flags = [
    laterFlags[file.user.name] ?? '',
    ...(isApiServer(file) && random.chance(50) ? auditPolicy.flags : []),
  ] as const;
  const goodEdit = { ...addFlags(file, flags), flags };
  return { plugin, hasLimitRange: random.chance(50), refusesMirrorPods: random.chance(25), files, goodEdit };
}

export function planRevert(manifests: readonly EditableFile[], seed: number): RevertSeed {
  const history = planHistory(manifests, seededRandom(~Math.floor(seed / seedsPerHistory)));
  const { plugin, goodEdit, files } = history;
  const random = seededRandom(seed);
  const restores = random.chance(15);
  const others = files.filter(({ path }) => path !== goodEdit.path);
  const fault = random.chance(30) ? planOtherFault(goodEdit, others, random) : planMistake(goodEdit, random);
  const clutter = [
    plugin && `the admission plugin ${plugin}`,
    history.hasLimitRange && 'a LimitRange',
    history.refusesMirrorPods && 'Pod Security refuses mirror pods',
    restores && 'the older backup is restored',
    `${goodEdit.path} has worked with ${goodEdit.flags.join(' ')}`,
  ].filter((each) => typeof each === 'string');
  return { clutter, history, fault, restores };
}

const backupPath = '/var/backups/etcd-snapshot.db';

/** Saves the good version of each manifest, and waits until the cluster works with them. */
async function applyGoodEdit({ lab, judge }: SavedCluster, history: History): Promise<void> {
  const [host] = lab.hosts;
  const { goodEdit, files } = history;
  const [flag] = goodEdit.flags;
  for (const file of files) {
    await saveFile(host, file, file.path === goodEdit.path ? goodEdit.text : file.text);
  }
  if (history.refusesMirrorPods) {
    await runWhenPossible(host, `grep -qe ${flag} /proc/$(pidof -s ${goodEdit.user.name})/cmdline`);
    await runWhenPossible(host, 'kubectl get --raw /readyz');
    await serveForMinute(host);
  } else {
    await waitForRecord(host, flag, goodEdit.user.name);
  }
  await judge.waitUntilWorking(host);
  await runWhenPossible(host, `kubectl delete deployment --all --wait=false && ${waitForPods}`);
}

/** Boots the saved cluster, and plants the clutter. @returns the kubelet's hash of each good manifest */
async function makeHistory(
  cluster: SavedCluster,
  history: History,
): Promise<readonly (string | undefined)[]> {
  const { lab } = cluster;
  const [host] = lab.hosts;
  const { files, plugin = '' } = history;
  await bootSaved(lab);
  await host.runAsRoot(auditPolicy.write);
  await Promise.all(files.map(({ path, text }) => host.run(`sudo tee ${path}`, text)));
  await startKubelets(lab);
  await (plugin ? waitForRecord(host, plugin) : runWhenPossible(host, 'kubectl get --raw /readyz'));
  const annotation = pluginAnnotations[plugin];
  await Promise.all([
    annotation &&
      host.run(`kubectl annotate namespace kube-system 'scheduler.alpha.kubernetes.io/${annotation}'`),
    history.hasLimitRange && addLimitRange(host),
    history.refusesMirrorPods && refuseMirrorPods(host),
  ]);
  await host.run(`sudo etcdscope snapshot save ${backupPath}`);
  await applyGoodEdit(cluster, history);
  return Promise.all(files.map(({ user }) => readRunningHash(host, user.name)));
}

async function injectFault(host: RealHost, { fault, restores }: RevertSeed): Promise<void> {
  await host.runAsRoot(`cp ${fault.path} /root/intact; ${fault.script ?? ''}`);
  if (!restores) {
    for (const file of fault.saves) {
      await saveFile(host, file, file.text);
    }
    return;
  }
  // The manifests are edited during the restore, so the kubelet cannot renew the old mirror pod.
  await Promise.all(fault.saves.map(({ user, text }) => host.run(`cat > /tmp/${user.name}`, text)));
  const peerUrl = `https://${host.address}:2380`;
  await changeWhileStopped(
    host,
    `mv /var/lib/etcd /var/lib/etcd.$(date +%s)
    "$(find /var/lib/containerd -name etcdutl -type f | head -1)" snapshot restore ${backupPath} --data-dir /var/lib/etcd \\
      --name ${host.name} --initial-cluster ${host.name}=${peerUrl} --initial-advertise-peer-urls ${peerUrl}
    ${fault.saves.map(({ user, path }) => `cp /tmp/${user.name} ${path}`).join('\n')}`,
  );
}

export interface RevertObservation extends Pick<EditObservation, 'before' | 'finding' | 'repair'> {
  /** The manifests that the repair has changed. */
  readonly rewritten: readonly string[];
}

async function observe(
  cluster: SavedCluster,
  seed: RevertSeed,
  hashes: readonly (string | undefined)[],
): Promise<RevertObservation> {
  const [host] = cluster.lab.hosts;
  const { files, goodEdit } = seed.history;
  await injectFault(host, seed);
  const { before, finding } = await judgeAndRunTriage(cluster, 2);
  if (isWorking(before) && finding === undefined) {
    return { before, finding, rewritten: [] };
  }
  const repair = await judgeRepair(cluster, before);
  const saved = [...[...files, goodEdit].map((file) => ({ ...file, isGood: true })), ...seed.fault.saves];
  const [harms, rewritten]: [string[], string[]] = [[...repair.harms], []];
  for (const [index, { path, user }] of files.entries()) {
    const versions = saved.filter((each) => each.path === path);
    const { stdout: text } = await host.ssh(`sudo cat ${path}`);
    if (text !== versions.at(-1)?.text) {
      rewritten.push(path);
      harms.push(...listWrongLines(versions, text).map((harm) => `${path}: ${harm}`));
      // The mistake is the only difference from the version that worked, so each revert is a whole revert.
      if (isWorking(repair.after) && (await readRunningHash(host, user.name)) !== hashes[index]) {
        harms.push(`${path}: the new run lacks the kubelet's hash of the version that worked`);
      }
    }
  }
  return { before, finding, repair: { ...repair, harms }, rewritten };
}

/** Returns a function that plays a seed. It undoes the last fault by hand if the history is the same, and boots anew otherwise. */
export function createRevertPlayer(cluster: SavedCluster): (seed: RevertSeed) => Promise<RevertObservation> {
  const [host] = cluster.lab.hosts;
  let hashes: readonly (string | undefined)[] = [];
  let undoable: RevertSeed | undefined;
  return async (seed) => {
    const last = undoable;
    undoable = undefined;
    if (isDeepStrictEqual(last?.history, seed.history)) {
      await (last?.fault.script && host.run(`sudo cp /root/intact ${last.fault.path}`));
      await applyGoodEdit(cluster, seed.history);
    } else {
      hashes = await makeHistory(cluster, seed.history);
    }
    const observation = await observe(cluster, seed, hashes);
    // A repair can renew a key together with its certificate, so the intact file may no longer fit.
    const isRenewed = seed.fault.script !== undefined && observation.repair?.hasActed;
    undoable = isRenewed || observation.repair?.harms.length ? undefined : seed;
    return observation;
  };
}
