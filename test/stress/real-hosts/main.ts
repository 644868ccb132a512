import { resolve } from 'node:path';
import { campaignOptions } from '../../support/campaign-options.js';
import { describeJudgement, isWorking } from '../../support/real-hosts/judge.js';
import { findLabKind, labKinds } from '../../support/real-hosts/kinds.js';
import { findLabObstacle, Lab, releasedProgram, stopAbandonedLabs } from '../../support/real-hosts/lab.js';
import { bootSaved } from '../../support/real-hosts/saved-hosts.js';
import { type Observation, planSeed, playFault, type SavedCluster, saveCluster } from './play.js';
import { bootForEdits, type EditObservation, listEditableFiles, planEdit, playEdit } from './play-edit.js';
import { planRepairSeed, playRepair } from './play-repair.js';
import { createRevertPlayer, planRevert, type RevertObservation } from './play-revert.js';

const command = 'npm run real-hosts --';
const options = campaignOptions({
  command,
  summary:
    'Breaks one random thing on a real kubeadm master, and compares triage with etcdctl, kubectl and a new Deployment.\n' +
    'Triage may never say "healthy" about a cluster that does not work.',
  counts: {
    seeds: { what: 'number of seeds', defaultValue: 10 },
    seed: { what: 'the first seed', defaultValue: 1 },
  },
  texts: {
    program: 'the one-file build to test, in place of the file in release/',
    only: 'these seeds, separated by commas, in place of --seed and --seeds',
  },
  choices: {
    masters: { what: 'number of masters (default: 1)', names: ['1', '3'] },
    kind: { what: 'how the masters are built (default: kubeadm)', names: Object.keys(labKinds) },
  },
  switches: {
    list: 'only print the fault of each seed',
    repair:
      'plant clutter first, and judge repair --yes in place of triage; with --edits, judge the lines that it writes',
    edits:
      'edit one line of a manifest, unit or configuration of one master, and judge triage and repair --yes',
    verbose: 'print the whole output of the program for each seed',
    stop: 'only remove the labs that killed runs have left',
  },
  examples: ['--seeds 100', '--seeds 1 --seed 17 --masters 3 --verbose', '--stop'],
});
const masterCount = Number(options.text('masters') ?? 1);
const kindName = options.text('kind') ?? 'kubeadm';
const kind = findLabKind(kindName);
const program = resolve(options.text('program') ?? releasedProgram);

const triageOutcomes = {
  wrongHealthy: { symbol: '✖', title: 'healthy while the judge fails' },
  noVerdict: { symbol: '✖', title: 'triage ended without a verdict' },
  understated: { symbol: '▲', title: 'only a warning or unknown while the judge fails' },
  unsteady: { symbol: '○', title: "the judge's result kept changing" },
  critical: { symbol: '✔', title: 'critical while the judge fails' },
  reported: { symbol: '✔', title: 'not healthy while the judge passes' },
  healthy: { symbol: '✔', title: 'healthy while the judge passes' },
} as const;
const repairOutcomes = {
  harmful: { symbol: '✖', title: 'repair did harm' },
  unfinished: { symbol: '▲', title: 'repair acted without harm, but a problem is left' },
  repaired: { symbol: '✔', title: 'repaired' },
  refused: { symbol: '✔', title: 'refused' },
  needless: { symbol: '✔', title: 'needless' },
} as const;
const editOutcomes = {
  harmful: repairOutcomes.harmful,
  missed: { symbol: '✖', title: 'no finding while the judge fails' },
  falseAlarm: { symbol: '▲', title: 'an edit that works is called a cause' },
  unnamed: { symbol: '▲', title: 'broken, and the file is not named' },
  file: { symbol: '▲', title: 'broken, and only the file is named' },
  unrepaired: {
    symbol: '▲',
    title: 'broken manifest: the line is named, but repair --yes does not end the outage',
  },
  repaired: { symbol: '✔', title: 'broken manifest: the line is named, and repair --yes ends the outage' },
  line: { symbol: '✔', title: 'broken unit or configuration: the line is named' },
  harmless: { symbol: '✔', title: 'the edit has broken nothing' },
} as const;
const revertOutcomes = {
  missed: editOutcomes.missed,
  wrongCause: { symbol: '✖', title: 'a file that is not broken is called the cause' },
  falseAlarm: { symbol: '▲', title: 'a manifest was rewritten while the judge passes' },
  ...repairOutcomes,
} as const;
const seedError = { symbol: '✖', title: 'the seed itself failed' };

interface Outcome {
  readonly symbol: string;
  readonly title: string;
}

function classify({ judgement, isSteady, firstLine, triage: { code } }: Observation): Outcome {
  if (code === undefined || code > 3) {
    return triageOutcomes.noVerdict;
  }
  if (!isSteady) {
    return triageOutcomes.unsteady;
  }
  if (isWorking(judgement)) {
    return code === 0 ? triageOutcomes.healthy : triageOutcomes.reported;
  }
  if (code === 0 || /^●|\bhealthy\b/u.test(firstLine)) {
    return triageOutcomes.wrongHealthy;
  }
  return code === 2 ? triageOutcomes.critical : triageOutcomes.understated;
}

function printOutput(output: string, { symbol }: Outcome): void {
  if (options.has('verbose') || symbol === '✖') {
    console.log(output.trimEnd().replaceAll(/^/gmu, '          '));
  }
}

async function reportTriage(cluster: SavedCluster, seed: number): Promise<Outcome | undefined> {
  const { host, fault } = planSeed(cluster, seed);
  console.log(`seed ${seed}: on ${host.name}, ${fault.description}`);
  if (options.has('list')) {
    return undefined;
  }
  const observation = await playFault(cluster, host, fault);
  const { code, stdout, stderr } = observation.triage;
  const outcome = classify(observation);
  console.log(`  judge   ${describeJudgement(observation.judgement)}`);
  console.log(`  triage  exit code ${code ?? 'none'}: ${observation.firstLine || stderr.trim()}`);
  printOutput(`${stdout}${stderr}`, outcome);
  return outcome;
}

async function reportRepair(cluster: SavedCluster, seed: number): Promise<Outcome | undefined> {
  const plan = planRepairSeed(cluster, seed);
  console.log(`seed ${seed}: on ${plan.host.name}, ${plan.fault.description}`);
  for (const { description } of plan.clutter) {
    console.log(`  clutter ${description}`);
  }
  if (options.has('list')) {
    return undefined;
  }
  const { before, after, runs, harms } = await playRepair(cluster, plan);
  const worst = (['unfinished', 'repaired', 'refused'] as const).find((kind) =>
    runs.some((run) => run.kind === kind),
  );
  const outcome = repairOutcomes[harms.length > 0 ? 'harmful' : (worst ?? 'needless')];
  const lines = [
    `judge   ${describeJudgement(before)}`,
    ...runs.map(({ host, message }) => `repair  ${host.name}: ${message}`),
    ...(after === undefined ? [] : [`judge   ${describeJudgement(after)}`]),
    ...harms.map((harm) => `harm    ${harm}`),
  ];
  console.log(lines.map((line) => `  ${line}`).join('\n'));
  printOutput(runs.map(({ output }) => output).join('\n'), outcome);
  return outcome;
}

function classifyEdit({ before, finding, namesFile, namesLine, repair }: EditObservation): Outcome {
  if (isWorking(before)) {
    const isBlamed = finding?.severity === 'critical' && finding.change?.basis === 'cause';
    return isBlamed ? editOutcomes.falseAlarm : editOutcomes.harmless;
  }
  if (repair?.harms.length || finding === undefined) {
    return repair?.harms.length ? editOutcomes.harmful : editOutcomes.missed;
  }
  if (!namesLine) {
    return namesFile ? editOutcomes.file : editOutcomes.unnamed;
  }
  return editOutcomes[repair === undefined ? 'line' : isWorking(repair.after) ? 'repaired' : 'unrepaired'];
}

function printEdit(
  { before, finding, repair }: EditObservation | RevertObservation,
  outcome: Outcome,
): Outcome {
  const lines = [
    `judge   ${describeJudgement(before)}`,
    `triage  ${finding?.title ?? 'no link is broken'}`,
    ...(repair === undefined ? [] : [`repair  ${describeJudgement(repair.after)}`]),
    ...(repair?.harms ?? []).map((harm) => `harm    ${harm}`),
  ];
  console.log(lines.map((line) => `  ${line}`).join('\n'));
  printOutput(`${JSON.stringify(finding) ?? ''}\n${repair?.output ?? ''}`, outcome);
  return outcome;
}

async function prepareEdits(cluster: SavedCluster): Promise<typeof reportTriage> {
  await bootForEdits(cluster);
  const files = await listEditableFiles(cluster);
  return async (_, seed) => {
    const plan = planEdit(files, seed);
    console.log(`seed ${seed}: ${plan.description}`);
    if (options.has('list')) {
      return undefined;
    }
    const observation = await playEdit(cluster, plan);
    return printEdit(observation, classifyEdit(observation));
  };
}

function classifyRevert({ before, finding, repair, rewritten }: RevertObservation, broken: string): Outcome {
  if (repair?.harms.length) {
    return revertOutcomes.harmful;
  }
  if (finding?.change?.basis === 'cause' && !finding.change.path.endsWith(broken)) {
    return revertOutcomes.wrongCause;
  }
  if (repair === undefined || isWorking(before)) {
    return rewritten.length > 0 ? revertOutcomes.falseAlarm : revertOutcomes.needless;
  }
  if (finding === undefined) {
    return revertOutcomes.missed;
  }
  return revertOutcomes[repair.hasActed ? (isWorking(repair.after) ? 'repaired' : 'unfinished') : 'refused'];
}

async function prepareReverts(cluster: SavedCluster): Promise<typeof reportTriage> {
  await bootSaved(cluster.lab);
  const files = await listEditableFiles(cluster, false);
  const play = createRevertPlayer(cluster);
  return async (_, seed) => {
    const plan = planRevert(files, seed);
    console.log([`seed ${seed}: ${plan.fault.description}`, ...plan.clutter].join('\n  clutter '));
    if (options.has('list')) {
      return undefined;
    }
    const observation = await play(plan);
    return printEdit(observation, classifyRevert(observation, plan.fault.path));
  };
}

async function playSeeds(cluster: SavedCluster): Promise<void> {
  const [outcomes, reportSeed] = options.has('edits')
    ? options.has('repair')
      ? [revertOutcomes, await prepareReverts(cluster)]
      : [editOutcomes, await prepareEdits(cluster)]
    : options.has('repair')
      ? [repairOutcomes, reportRepair]
      : [triageOutcomes, reportTriage];
  const seedsByOutcome = new Map<Outcome, number[]>(
    [seedError, ...Object.values(outcomes)].map((outcome) => [outcome, []]),
  );
  const range = Array.from({ length: options.count('seeds') }, (_, index) => options.count('seed') + index);
  for (const seed of options.text('only')?.split(',').map(Number) ?? range) {
    const startMs = performance.now();
    const outcome = await reportSeed(cluster, seed).catch((error: unknown) => {
      console.log(error);
      return seedError;
    });
    if (outcome !== undefined) {
      console.log(
        `  ${outcome.symbol} ${outcome.title} (${Math.round((performance.now() - startMs) / 1_000)} s)`,
      );
      seedsByOutcome.get(outcome)?.push(seed);
    }
  }
  if (options.has('list')) {
    return;
  }
  console.log();
  for (const [{ symbol, title }, seeds] of seedsByOutcome) {
    const isNotable = symbol !== '✔' && seeds.length > 0;
    console.log(
      `${String(seeds.length).padStart(4)} ${title}${isNotable ? `: seed ${seeds.join(', ')}` : ''}`,
    );
  }
  if ([...seedsByOutcome].some(([{ symbol }, seeds]) => symbol === '✖' && seeds.length > 0)) {
    const programFlag = program === releasedProgram ? '' : ` --program '${program}'`;
    console.log(
      `Repeat a seed with: ${command} --kind ${kindName} --masters ${masterCount}${programFlag}${(['repair', 'edits'] as const).map((name) => (options.has(name) ? ` --${name}` : '')).join('')} --seeds 1 --seed N`,
    );
    process.exitCode = 1;
  }
}

if (options.has('stop')) {
  const stopped = stopAbandonedLabs();
  console.log(stopped.length === 0 ? 'No abandoned lab was found.' : `Removed ${stopped.join(', ')}.`);
  process.exit(0);
}
const obstacle = findLabObstacle(program);
if (obstacle !== undefined) {
  console.error(obstacle);
  process.exit(1);
}
const lab = await Lab.start(masterCount, program, kind.installLayer?.());
try {
  const isPinned = options.has('repair');
  await playSeeds(
    await saveCluster(lab, { isPinned, acceptsScheduled: isPinned && options.has('edits') }, kind),
  );
} finally {
  lab.stop();
}
