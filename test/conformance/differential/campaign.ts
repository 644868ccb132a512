import { inspect } from 'node:util';
import { type Program, printProgram } from '../../support/wire/random-program.js';
import { type Divergence, Lane } from './lane.js';
import { programOf } from './programs.js';
import { shrink } from './shrink.js';

export interface CampaignOptions {
  readonly programs: number;
  /** Seed of the first program. The others have the following numbers. */
  readonly firstSeed: number;
  /** Number of groups of servers that run programs at the same time. Most of the time is spent waiting. */
  readonly lanes: number;
  readonly onProgress: (played: number) => void;
  /** Called for each program that shows a difference. The campaign continues unless this throws. */
  readonly onDifference: (report: string) => void;
}

const shrinkTries = 300;

/** Runs programs with consecutive seeds. */
export async function runCampaign(options: CampaignOptions): Promise<void> {
  let next = 0;
  let isOver = false;
  const playLane = async () => {
    const lane = await Lane.open();
    try {
      while (next < options.programs && !isOver) {
        const seed = options.firstSeed + next;
        next += 1;
        const report = await differenceOf(lane, programOf(seed), `seed ${seed}`);
        if (report !== undefined) {
          options.onDifference(report);
        }
        options.onProgress(next);
      }
    } finally {
      isOver = true;
      await lane.close();
    }
  };
  const results = await Promise.allSettled(Array.from({ length: options.lanes }, playLane));
  const failed = results.find((result) => result.status === 'rejected');
  if (failed !== undefined) {
    throw failed.reason;
  }
}

/** @returns a description of the difference with a shortened program, or undefined if there is none */
export async function differenceOf(lane: Lane, program: Program, name: string): Promise<string | undefined> {
  const divergence = await playSafely(lane, program);
  if (divergence === undefined) {
    return undefined;
  }
  const shows = async (smaller: Program) => (await playSafely(lane, smaller))?.from === divergence.from;
  const smallest = await shrink(program, shows, shrinkTries);
  const shown = (await playSafely(lane, smallest)) ?? divergence;
  return describe(shown, smallest, name);
}

/** If a server cannot run a program to its end, this is a difference, too. */
async function playSafely(lane: Lane, program: Program): Promise<Divergence | undefined> {
  try {
    return await lane.play(program);
  } catch (error) {
    return { from: 'node-core', where: 'not played to the end', ours: String(error), theirs: undefined };
  }
}

function describe({ from, where, ours, theirs }: Divergence, program: Program, name: string): string {
  return [
    `node-core differs from etcd ${from} in the program of ${name}, at ${where}`,
    `node-core: ${inspect(ours, { depth: 8 })}`,
    `etcd ${from}: ${inspect(theirs, { depth: 8 })}`,
    'The program, cut down; save it and play it with "npm run differential -- --replay FILE":',
    printProgram(program),
  ].join('\n');
}
