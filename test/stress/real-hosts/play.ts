import { isDeepStrictEqual } from 'node:util';
import { isWorking, Judge, type Judgement, type JudgeOptions } from '../../support/real-hosts/judge.js';
import { findLabKind } from '../../support/real-hosts/kinds.js';
import type { CommandResult, Lab, RealHost } from '../../support/real-hosts/lab.js';
import { bootSaved, saveMasters, startKubelets } from '../../support/real-hosts/saved-hosts.js';
import { writeWitness } from '../../support/real-hosts/writer.js';
import { seededRandom } from '../../support/seeded-random.js';
import { chooseFault, type Fault, injectFault } from './faults.js';
import { type Inventory, takeInventory } from './inventory.js';

/** A working cluster whose files are saved. Each seed boots from the copy. */
export interface SavedCluster {
  readonly lab: Lab;
  readonly judge: Judge;
  readonly masters: readonly { readonly host: RealHost; readonly inventory: Inventory }[];
  /** A key that was written before the files were saved. */
  readonly witness: string;
}

export interface Observation {
  readonly judgement: Judgement;
  /** False if the judge's results before and after triage differ. */
  readonly isSteady: boolean;
  readonly triage: CommandResult;
  /** The first line of plain `triage`. */
  readonly firstLine: string;
}

const leastTimeoutMs = 30_000;
const maxRounds = 3;

export async function saveCluster(
  lab: Lab,
  judgeOptions: JudgeOptions,
  kind = findLabKind(),
): Promise<SavedCluster> {
  const { hosts } = lab;
  await kind.createCluster(lab);
  const judge = await Judge.prepare(hosts, judgeOptions);
  await judge.waitUntilWorking(hosts[0]);
  const masters = await Promise.all(
    hosts.map(async (host) => ({ host, inventory: await takeInventory(host) })),
  );
  const witness = await writeWitness(hosts[0], 'before-clutter');
  await saveMasters(lab);
  return { lab, judge, masters, witness };
}

export function planSeed({ masters }: SavedCluster, seed: number): { host: RealHost; fault: Fault } {
  const random = seededRandom(seed);
  const { host, inventory } = random.pick(masters);
  return { host, fault: chooseFault(inventory, random) };
}

/** Runs triage between two judgements, so that a cluster that is just failing or recovering is not held against it. */
async function observe(judge: Judge, host: RealHost, timeoutMs: number, round = 1): Promise<Observation> {
  const judgement = await judge.check(host, timeoutMs);
  const triage = await host.ssh('sudo etcdscope triage --kubernetes');
  const [firstLine = ''] = (await host.ssh('sudo etcdscope triage')).stdout.split('\n');
  const after = await (isWorking(judgement) ? judge.check(host, timeoutMs) : judge.checkAgain(host));
  const isSteady = isDeepStrictEqual(judgement, after);
  return isSteady || round === maxRounds
    ? { judgement, isSteady, triage, firstLine }
    : await observe(judge, host, timeoutMs, round + 1);
}

/** Boots the saved cluster, breaks `host`, and runs triage there. */
export async function playFault(
  { lab, judge }: SavedCluster,
  host: RealHost,
  fault: Fault,
): Promise<Observation> {
  const bootStartMs = performance.now();
  await bootSaved(lab);
  await startKubelets(lab);
  await judge.waitUntilWorking(host);
  // The boot has just shown how long this machine, under its present load, takes to start the whole cluster and a pod.
  const timeoutMs = Math.max(leastTimeoutMs, 2 * (performance.now() - bootStartMs));
  // Otherwise a warning about a pod that is still starting would hide a wrong "healthy".
  await host.run('kubectl wait pods --all -n kube-system --for condition=Ready --timeout 4m');
  await injectFault(host, fault);
  return observe(judge, host, timeoutMs);
}
