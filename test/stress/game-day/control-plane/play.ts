/** Plays one seed of the game that breaks a control plane: several faults in turn, each undone before the next. */

import { readSeedArguments, reportSeed } from '../seed-process.js';
import { Transcript } from '../transcript.js';
import type { ControlPlaneFault, Stage } from './faults/fault.js';
import { Master } from './master.js';
import { choosePlan, type Plan } from './plan.js';
import { Referee } from './referee.js';
import { createWorkload } from './workload.js';

const { seed, program, faultName } = readSeedArguments();
const transcript = new Transcript();
let installed: Master | undefined;

async function playFault(fault: ControlPlaneFault, stage: Stage, referee: Referee): Promise<void> {
  referee.round = fault.name;
  transcript.note(`fault ${fault.name}`);
  const trouble = await fault.cause(stage);
  if (trouble.surface !== undefined) {
    await referee.judgeTrouble(trouble, false);
    transcript.note('the fault surfaces');
    await trouble.surface();
  }
  const commands = await referee.judgeTrouble(trouble, fault.isOutage);
  await referee.type(commands);
  if (trouble.hasRemedyCommand) {
    await referee.judgeRepair();
  }
  transcript.note(`the game undoes ${fault.name}`);
  await trouble.undo();
  await referee.judgeSound(trouble);
}

async function play(plan: Plan): Promise<readonly string[]> {
  const master = await Master.install(plan, program);
  installed = master;
  await master.boot();
  await createWorkload(master, plan);
  const referee = new Referee(master, transcript);
  await referee.judgeSound();
  for (const fault of plan.faults) {
    await playFault(fault, { master, plan }, referee);
  }
  return [];
}

await reportSeed(play(choosePlan(seed, faultName)), transcript, () => {
  transcript.quoteLog("etcd's log", installed?.supervisor.output ?? '');
  transcript.quoteLog("the API server's log", installed?.apiServer.output ?? '');
});
