/** Plays one seed: causes a disagreement, judges triage on each host, corrects the fault, and judges triage again. */

import type { Machine } from '../game-day/cluster.js';
import { Typist } from '../game-day/operator/typist.js';
import { readSeedArguments, reportSeed } from '../game-day/seed-process.js';
import { Transcript } from '../game-day/transcript.js';
import { type Case, type Check, isAffected, judgeFault, judgeHealth, type Violate } from './judge.js';
import { endFault, findCorrection } from './operator.js';
import { formatReport, formatTriage, type Report, runTriage } from './report.js';
import { chooseScenario, verboseVariable } from './scenario.js';
import { type Stage, setStage } from './stage.js';
import {
  awaitFault,
  awaitWhole,
  formatPaths,
  isRunning,
  Keys,
  listBrokenPaths,
  listWarnings,
} from './truth.js';

const { seed, program, faultName } = readSeedArguments();
const scenario = chooseScenario(seed, faultName);
const { disagreement, layout, moment } = scenario;
const transcript = new Transcript<string>();
const machines: Machine[] = [];

const violateOn =
  ({ host }: Machine): Violate =>
  (check: Check, text) =>
    transcript.violate(`${check} on ${host.name}`, text);

function noteMembers(): void {
  for (const machine of machines) {
    const { host, supervisor } = machine;
    const state = supervisor.process?.isReady === true ? 'has served' : 'has not served';
    transcript.note(`${host.name} ${isRunning(machine) ? `runs, and ${state}` : 'does not run'}`);
    const failure = supervisor.output
      .split('\n')
      .findLast((line) => /"level":"fatal"| C \| |failed to verify flags|error verifying flags/u.test(line));
    transcript.quote([...listWarnings(supervisor.output), failure?.slice(0, 600) ?? ''].join('\n'));
  }
}

async function triageEachHost(): Promise<readonly Report[]> {
  const reports = await Promise.all(machines.map((machine) => runTriage(layout, machine)));
  for (const report of reports) {
    const { host } = report.machine;
    transcript.note(`triage on ${host.name} exits with ${report.code}`);
    transcript.quote(formatReport(report));
    if (process.env[verboseVariable] !== undefined && report.code !== 0) {
      transcript.quote((await host.capture(formatTriage(layout))).output);
    }
  }
  return reports;
}

async function causeDisagreement(stage: Stage, keys: Keys): Promise<void> {
  if (moment === 'later' && !(await awaitWhole(stage, keys))) {
    throw new Error('the cluster is not whole before the change');
  }
  transcript.note(
    `${disagreement.name} on ${stage.odd.host.name}; its partner is ${stage.partner.host.name}`,
  );
  await disagreement.cause(stage);
  if (moment !== 'later') {
    for (const { supervisor } of machines) {
      supervisor.boot();
    }
  } else if (disagreement.needsNoRestart !== true) {
    await stage.restartOdd();
  }
}

async function playFault(stage: Stage, keys: Keys): Promise<void> {
  const before = await awaitFault(stage, keys);
  transcript.note(`broken paths: ${formatPaths(before)}`);
  noteMembers();
  const reports = await triageEachHost();
  // A path that has come up in the meantime was only slow.
  const after = listBrokenPaths(machines);
  const paths = before.filter((one) => after.some((other) => formatPaths([one]) === formatPaths([other])));
  const needsNewData = disagreement.foundsOtherCluster === true && moment === 'founding';
  const fault: Case = { stage, disagreement, paths, needsNewData };
  const guides: Report[] = [];
  for (const report of reports) {
    const violate = violateOn(report.machine);
    await judgeFault(fault, report, violate);
    const guide = findCorrection(fault, report, reports);
    guides.push(...(guide === undefined ? [] : [guide]));
    if (guide === undefined && report.problems.length > 0 && isAffected(fault, report)) {
      violate(
        'leads-to-correction',
        `the steps of the first finding do not lead to ${disagreement.correction}`,
      );
    }
  }
  // The seed has failed if no steps lead to the correction. The rest of it can still show more.
  transcript.note('the operator corrects the fault');
  const guide = guides.find(({ machine }) => machine === stage.odd) ?? guides[0];
  await endFault(fault, guide, new Typist(transcript));
}

async function play(): Promise<readonly string[]> {
  const stage = await setStage(scenario, program, machines);
  const keys = new Keys(stage);
  await causeDisagreement(stage, keys);
  const isIgnored = disagreement.ignoredAt?.includes(moment) === true;
  if (!isIgnored) {
    await playFault(stage, keys);
  }
  if (!(await awaitWhole(stage, keys))) {
    const text = `the cluster is not whole; broken paths: ${formatPaths(listBrokenPaths(machines))}`;
    if (isIgnored) {
      throw new Error(`etcd does not ignore the change: ${text}`);
    }
    violateOn(stage.odd)('progress', text);
    noteMembers();
    return [];
  }
  transcript.note('the cluster is whole');
  for (const report of await triageEachHost()) {
    const violate = violateOn(report.machine);
    judgeHealth(report, violate);
    const missing = await keys.countMissing(report.machine);
    if (missing > 0) {
      violate('no-loss', `${missing} acknowledged keys are missing`);
    }
  }
  return [];
}

function quoteLogs(): void {
  for (const { host, supervisor } of transcript.violations.length === 0 ? machines : []) {
    transcript.quoteLog(`etcd's log on ${host.name}`, supervisor.output);
  }
}

await reportSeed(play(), transcript, quoteLogs);
