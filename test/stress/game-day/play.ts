/** Plays one seed of the game that breaks etcd. */

import { Diagnoses } from './checks/diagnoses.js';
import { KeptWrites } from './checks/kept-writes.js';
import { Referee } from './checks/referee.js';
import { Writer } from './checks/writer.js';
import { type Machine, requireLogin, startCluster } from './cluster.js';
import { Sabotage } from './faults/sabotage.js';
import type { World } from './interruptions/changes.js';
import { Interrupter } from './interruptions/interrupter.js';
import { waitUntil } from './limits.js';
import { restartFailing } from './operator/between-steps.js';
import { Operator } from './operator/operator.js';
import { Shell } from './operator/shell.js';
import { Typist } from './operator/typist.js';
import { setUpLaptop } from './places/laptop.js';
import { addUser } from './places/user.js';
import { KeyErrand } from './prompts/errand.js';
import { listReturnable, moveLeader, returnMembers } from './prompts/members.js';
import { Prompts } from './prompts/prompts.js';
import { chooseScenario, places, type Scenario } from './scenario.js';
import { readSeedArguments, reportSeed } from './seed-process.js';
import { Transcript } from './transcript.js';

/** The operator gives up on a host whose member still does not work after this many careful rounds there. */
const visitsPerHost = 2;
const restartLimitMs = 10_000;

const { seed, program, faultName } = readSeedArguments();
const transcript = new Transcript();
const allMachines: Machine[] = [];

const listExisting = (): Machine[] => allMachines.filter(({ host }) => host.link !== 'gone');

async function causeFaults(
  scenario: Scenario,
  writer: Writer,
  keptWrites: KeptWrites,
  diagnoses: Diagnoses,
): Promise<Sabotage> {
  const { dice, layout, login, voters, fault } = scenario;
  const candidates = listExisting().filter(({ isLearner }) => !isLearner);
  const own = dice.pick(candidates);
  const others = dice.shuffle(candidates.filter((machine) => machine !== own));
  const learner = allMachines.find(({ isLearner }) => isLearner);
  const act = new Sabotage(
    { layout, login, writer, keptWrites, diagnoses, transcript },
    learner !== undefined && dice.isOneIn(3) ? learner : own,
  );
  const running = [own, ...others].find(({ supervisor }) => supervisor.process !== undefined);
  if (running !== undefined) {
    await act.write(running);
    if (scenario.hasBackups) {
      await act.backUp(running, listExisting());
    }
  }
  await fault.cause({ scenario, own, others, learner, majority: Math.ceil(voters / 2), act, dice });
  for (const { supervisor } of allMachines) {
    supervisor.willFailOnce = scenario.hasFailingStart;
  }
  diagnoses.hasFailingStart = scenario.hasFailingStart;
  return act;
}

/** The operator begins at the seed's place. The rounds on the hosts then do what is left. Returns the laptop, if any. */
async function playOpening(
  operator: Operator,
  shell: Shell,
  diagnoses: Diagnoses,
  own: Machine,
  scenario: Scenario,
): Promise<Machine | undefined> {
  const { place } = scenario;
  const { errand, wantsRestore, causes, criticalRule, problemRule } = diagnoses.trouble ?? {};
  if (wantsRestore === true) {
    await operator.restore(own);
    return undefined;
  }
  const isAway = place !== 'member' && place !== 'user';
  transcript.count('the operator begins', places[place]);
  const laptop = isAway ? await setUpLaptop(scenario, program, allMachines, own) : undefined;
  if (laptop !== undefined) {
    await shell.addLaptop(laptop);
  }
  // Only root on the host can name the cause, and only until something is changed.
  if (place !== 'member' && (causes ?? criticalRule ?? problemRule) !== undefined) {
    await operator.examine(own);
  }
  for (const words of [errand, place === 'member' ? undefined : 'triage']) {
    if (
      words !== undefined &&
      operator.interruptedMachine === undefined &&
      transcript.violations.length === 0
    ) {
      await operator.playOpening(laptop ?? own, words);
    }
  }
  return laptop;
}

/** Returns the hosts that are worth a visit. */
async function listOpen({ machines, referee }: World, diagnoses: Diagnoses): Promise<readonly Machine[]> {
  const working = await referee.findWorking();
  const unrepaired = await diagnoses.findUnrepaired();
  const down = machines.filter((each) => !working.includes(each) || each === unrepaired);
  // A host with a working member comes last: triage there may know what to do about the others.
  return down.length > 0 ? [...down, ...working.slice(0, 1)] : [];
}

/** After the first round, the operator goes where a member does not work, as an alert would tell. */
async function playRounds(
  operator: Operator,
  world: World,
  diagnoses: Diagnoses,
  prompts: Prompts,
  { carelessRounds, hasFailingStart }: Scenario,
): Promise<void> {
  const { machines, act } = world;
  const visits: Machine[] = [];
  const countVisits = (machine: Machine): number => visits.filter((each) => each === machine).length;
  // A start that fails is one more fault on its host, and may come after the last visit there.
  const countAllowed = ({ supervisor }: Machine): number =>
    visitsPerHost +
    (diagnoses.trouble?.hasTwoStages ? 1 : 0) +
    // A plan that is dropped at its prompt costs a visit.
    (prompts.hasChanged ? 1 : 0) +
    (hasFailingStart && !supervisor.willFailOnce ? 1 : 0);
  let machine: Machine | undefined = operator.interruptedMachine ?? act.operatorMachine;
  for (let round = 0; machine !== undefined && transcript.violations.length === 0; round++) {
    const isCareless = round < carelessRounds && operator.interruptedMachine === undefined;
    transcript.note(`round ${round + 1} on ${machine.host.name}${isCareless ? ', careless' : ''}`);
    visits.push(...(isCareless ? [] : [machine]));
    const { quorumMachine: suggested, isIdle } = await operator.playRound(machine, isCareless);
    if (operator.interruptedMachine !== undefined) {
      // An interruption is a new fault, so each host gets its visits again.
      visits.length = 0;
      machine = operator.interruptedMachine;
      continue;
    }
    await waitUntil(restartLimitMs, () => machines.every(({ supervisor }) => !supervisor.isRestarting));
    if (!isCareless || isIdle) {
      await act.letTimePass();
    }
    const open = (await listOpen(world, diagnoses)).toSorted(
      (one, other) => countVisits(one) - countVisits(other),
    );
    const next: Machine | undefined = [...(suggested === undefined ? [] : [suggested]), ...open].find(
      (each) => countVisits(each) < countAllowed(each),
    );
    machine = next ?? (isCareless && !isIdle ? machine : undefined);
  }
}

/** The state after a fault that has ended without a violation. */
interface Repaired {
  readonly world: World;
  readonly shell: Shell;
  readonly prompts: Prompts;
  readonly laptop: Machine | undefined;
  readonly leftDown: readonly Machine[];
}

/** Returns undefined after a violation. */
async function playFault(
  scenario: Scenario,
  writer: Writer,
  keptWrites: KeptWrites,
): Promise<Repaired | undefined> {
  const diagnoses = new Diagnoses(transcript);
  const act = await causeFaults(scenario, writer, keptWrites, diagnoses);
  const machines = listExisting();
  const referee = new Referee(machines, scenario.layout, writer, keptWrites, diagnoses, transcript);
  const world = { machines, act, writer, referee, transcript };
  const prompts = new Prompts(world);
  const { returning, movesLeader, slowPrompt, usesYes, prefersBackup } = scenario.prompts;
  prompts.schedule(
    [
      ...(returning === 'none' ? [] : [returnMembers(world, scenario)]),
      ...(movesLeader ? [moveLeader(world)] : []),
    ],
    slowPrompt,
  );
  const typist = new Typist(transcript, (machine, line) => prompts.visit(machine, line));
  const interrupter = new Interrupter(world, scenario.interruptions);
  const shell = new Shell(scenario, typist, interrupter, transcript);
  // No operator is there before the election that follows a fault.
  await referee.findWorking();
  const operator = new Operator({
    machines,
    shell,
    referee,
    diagnoses,
    transcript,
    dice: scenario.dice,
    interrupter,
    usesYes,
    // Only a plan that must not run may go back to the backup, because a survivor has later writes.
    prefersBackup: () => prefersBackup && scenario.hasBackups && listReturnable(world).length > 0,
    letTimePass: () => act.letTimePass(),
    restartFailing: (machine) => restartFailing(world, machine),
  });
  const laptop = await playOpening(operator, shell, diagnoses, act.operatorMachine, scenario);
  await playRounds(operator, world, diagnoses, prompts, scenario);
  // A violation ends the rounds early, so the state that is left would only repeat it.
  if (transcript.violations.length > 0) {
    return undefined;
  }
  const leftDown = await referee.checkEnd(() => typist.killServers());
  return transcript.violations.length > 0 ? undefined : { world, shell, prompts, laptop, leftDown };
}

async function playErrand(
  scenario: Scenario,
  { world, shell, prompts, laptop, leftDown }: Repaired,
): Promise<void> {
  const working = world.machines.filter((machine) => !leftDown.includes(machine));
  const [member] = working;
  if (member === undefined) {
    return;
  }
  // The laptop may name a member that is gone, or that is left in another cluster.
  const machine = laptop !== undefined && working.length === allMachines.length ? laptop : member;
  const game = {
    gateway: member.gateway,
    machine,
    shell,
    prompts,
    moveLeader: moveLeader(world),
    transcript,
  };
  const errand = new KeyErrand(game, scenario.prompts.errand);
  await errand.play();
  // The printed transaction comes through a pipe, from which etcdctl would also read the password.
  if (machine === laptop && scenario.place === 'variables' && scenario.login === 'none') {
    await errand.writeWithEtcdctl();
  }
}

/** Returns the names of the hosts for whose member the program offered nothing. */
async function play(scenario: Scenario): Promise<readonly string[]> {
  const { fault, login, place } = scenario;
  const flags = { ...(login !== 'none' && { 'bcrypt-cost': '4' }), ...fault.flags };
  const shape = { ...scenario, flags, ...(fault.unstarted && { unstarted: fault.unstarted }) };
  await startCluster(shape, program, allMachines, (host) => fault.prepare?.(host, scenario));
  if (login !== 'none') {
    await requireLogin(allMachines);
  }
  if (place === 'user') {
    await Promise.all(allMachines.map(({ host }) => addUser(host)));
  }
  const writer = new Writer(scenario.layout.keyPrefix, transcript);
  const keptWrites = new KeptWrites(writer, transcript);
  for (const machine of allMachines) {
    void writer.writeForever(machine);
  }
  const repaired = await playFault(scenario, writer, keptWrites);
  if (repaired === undefined) {
    return [];
  }
  await playErrand(scenario, repaired);
  const { second } = scenario;
  if (second === undefined || repaired.leftDown.length > 0 || transcript.violations.length > 0) {
    return repaired.leftDown.map(({ host }) => host.name);
  }
  transcript.note(`the second fault: ${second.fault.name}`);
  transcript.count('a second fault', second.fault.name);
  // The checks of the first fault end here.
  writer.listeners.length = 0;
  const again = await playFault(second, writer, new KeptWrites(writer, transcript, keptWrites));
  return again?.leftDown.map(({ host }) => host.name) ?? [];
}

function quoteLogs(): void {
  for (const { host, supervisor } of listExisting()) {
    transcript.quoteLog(`etcd's log on ${host.name}`, supervisor.output);
  }
}

await reportSeed(play(chooseScenario(seed, faultName)), transcript, quoteLogs);
