/** Plays one seed: starts a cluster, causes the fault, waits for its effect, and judges triage. */

import { setTimeout as pause } from 'node:timers/promises';
import type { TriageResult } from '../../support/triage/run-triage.js';
import type { Machine } from '../game-day/cluster.js';
import type { Host } from '../game-day/hosts/host.js';
import { waitUntil } from '../game-day/limits.js';
import { readSeedArguments, reportSeed } from '../game-day/seed-process.js';
import { Transcript } from '../game-day/transcript.js';
import type { Effect } from './faults.js';
import { judgeTriage } from './judge.js';
import { Interval, readMetrics } from './metrics.js';
import { chooseScenario, type Settings, settingsVariable } from './scenario.js';
import { type Stage, startStage } from './stage.js';

const shortestIntervalMs = 2_000;
const effectLimitMs = 20_000;

const { seed, program } = readSeedArguments();
const settings = JSON.parse(process.env[settingsVariable] ?? '') as Settings;
const scenario = chooseScenario(seed, settings);
const transcript = new Transcript<'right-cause'>();
const machines: Machine[] = [];

/** Rejects if the fault has no effect, so that such a seed is never counted against triage's rules. */
async function awaitEffect({ url, certificate }: Stage, { unit, minimum, measure }: Effect): Promise<void> {
  const first = await readMetrics(url, certificate);
  await pause(shortestIntervalMs);
  let figure = Number.NaN;
  const isMet = async (): Promise<boolean> => {
    figure = measure(new Interval(first, await readMetrics(url, certificate)));
    return figure >= minimum;
  };
  if (!(await waitUntil(effectLimitMs, isMet, 1_000))) {
    throw new Error(`the fault has too little effect: ${figure} ${unit}, and ${minimum} are needed`);
  }
  transcript.note(`effect: ${figure.toFixed(1)} ${unit}`);
}

async function checkTriage(host: Host, culprits: readonly string[]): Promise<void> {
  const { code, output } = await host.capture('etcdscope triage -w json 2>/dev/null');
  const { findings } = JSON.parse(output) as TriageResult;
  const { isRight, reason } = judgeTriage({ code, findings }, scenario.fault.code, culprits);
  if (isRight) {
    transcript.note(reason);
  } else {
    transcript.violate('right-cause', reason);
  }
}

async function play(): Promise<readonly string[]> {
  const stage = await startStage(scenario, program, `${settings.cgroupPrefix}-${seed}`, machines);
  const { effect, culprits = [] } = await scenario.fault.cause(stage, scenario);
  await awaitEffect(stage, effect);
  if (settings.script === undefined) {
    await checkTriage(stage.host, culprits);
  }
  const script = settings.script ?? (settings.showsText ? 'etcdscope triage' : undefined);
  if (script !== undefined) {
    const { code, output } = await stage.host.capture(script);
    transcript.lines.push(output.trimEnd());
    transcript.note(`exit code ${code}`);
  }
  return [];
}

function quoteLog(): void {
  if (transcript.violations.length === 0) {
    transcript.quoteLog("etcd's log", machines[scenario.affected]?.supervisor.output ?? '');
  }
}

await reportSeed(play(), transcript, quoteLog);
