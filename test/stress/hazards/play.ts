/** Plays one cell, in namespaces of its own. */

import { requireEtcd } from '../game-day/cluster.js';
import { readSeedArguments, reportSeed } from '../game-day/seed-process.js';
import { Cell } from './cell.js';
import {
  checkEffect,
  checkFiles,
  checkOneCluster,
  checkOnlyThePlan,
  checkSecrets,
  checkUndo,
  checkWritable,
} from './invariants.js';
import { drawChoices, pairs } from './matrix.js';
import { hasTrait } from './operations/operation.js';
import { Site, writeKeys } from './site/site.js';
import { readKeys, readState } from './site/state.js';

const { seed, program, faultName } = readSeedArguments();
const pair = pairs.find(({ name }) => name === faultName);
if (pair === undefined) {
  throw new Error(`the matrix has no cell ${faultName}`);
}
const { operation, hazard } = pair;
const { dice, version } = drawChoices(pair, seed);
const site = new Site(requireEtcd(version), program);
const cell = new Cell(site, operation, dice);
const { transcript } = cell;

async function setUp(): Promise<void> {
  await site.startProduction(Math.max(operation.size ?? 1, hazard.size ?? 1));
  await hazard.beforeKeys?.(cell);
  await writeKeys(site.client, 'production');
  await hazard.afterKeys?.(cell);
  cell.seededKeys = await readKeys(site.client);
  await operation.prepare?.(cell);
  if (hasTrait(operation, 'alarm')) {
    const { member_id: memberID } = await site.client.readHeader();
    await site.client.call('maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID });
  }
  await hazard.arrange?.(cell);
  await cell.recordBefore();
  if (operation.stops === 'all') {
    await site.stopAll();
  } else if (operation.stops !== undefined) {
    await site.moveLeader(site.witness);
    await site.getMember(operation.stops).stop();
  }
  await operation.damage?.(cell);
}

async function judge(): Promise<void> {
  // The operation's own writes are counted before the probes add theirs.
  cell.lastRevision = Number((await site.client.readHeader().catch(() => undefined))?.revision);
  await checkWritable(cell);
  if (transcript.violations.some(({ invariant }) => invariant === 'writable')) {
    return;
  }
  await hazard.lift?.(cell);
  await checkOneCluster(cell);
  if (cell.runs.some(({ code }) => code !== 0)) {
    await cell.expireTemporaryKeys();
  }
  const after = await readState(site);
  checkFiles(cell);
  checkOnlyThePlan(cell, after);
  if (hazard.needsEffect?.(operation) || cell.runs.some(({ code }) => code === 0)) {
    await checkEffect(cell, after);
  }
  if (operation.hasUndo) {
    await checkUndo(cell, after);
  }
}

async function play(): Promise<[]> {
  await setUp();
  await (hazard.run?.(cell) ?? cell.runOperation());
  await operation.resume?.(cell);
  await judge();
  checkSecrets(cell);
  return [];
}

await reportSeed(play(), transcript, () => {
  for (const { host, supervisor } of site.serving.filter(({ isRunning }) => !isRunning)) {
    transcript.quoteLog(`etcd's log on ${host.name}`, supervisor.output);
  }
});
