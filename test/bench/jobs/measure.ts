import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bundle } from '../../support/program/bundle.js';
import { measureRun, type Usage } from '../support/measure-run.js';
import { memoryUse } from '../support/process-usage.js';
import { median } from '../support/statistics.js';
import { WatchedScreen } from '../support/watched-screen.js';
import type { Session, Side } from './job.js';
import type { Stage } from './stage.js';

type Cost = Pick<Usage, 'seconds' | 'residentMegabytes'>;

export interface Measurement extends Cost {
  /** The hash of the result. */
  readonly result: string;
}

/** A short command that changes nothing is repeated within these bounds, and the median counts. */
const roundsMax = 5;
const repeatSeconds = 0.7;

export async function measureSide(side: Side, stage: Stage): Promise<Measurement> {
  const { prepare = '', run, result, isChange } = side;
  const costs: Cost[] = [];
  const isRepeatable = typeof run === 'string' && isChange !== true;
  const sumSeconds = () => costs.reduce((sum, { seconds }) => sum + seconds, 0);
  do {
    await stage.run(prepare);
    costs.push(await (typeof run === 'string' ? measureScript(run, stage) : measureSession(run, stage)));
  } while (isRepeatable && costs.length < roundsMax && sumSeconds() < repeatSeconds);
  return {
    seconds: median(costs.map(({ seconds }) => seconds)),
    residentMegabytes: Math.max(...costs.map(({ residentMegabytes }) => residentMegabytes)),
    result: await stage.run(`{ ${result}\n} >result; test -s result && sha256sum <result`),
  };
}

async function measureScript(script: string, { toArguments, env, directory }: Stage): Promise<Cost> {
  const args = toArguments(`exec >out 2>errors\n${script}`);
  return measureRun({ command: 'bash', args, env, hasChildren: true }).catch(async () => {
    throw new Error(`${script} failed: ${(await readFile(join(directory, 'errors'), 'utf8')).slice(-500)}`);
  });
}

/** The questions that the inspector may ask, depending on the size, and the keys that agree. */
const prompts: readonly (readonly [question: RegExp, answer: (match: RegExpExecArray) => string])[] = [
  [/Type (\S+) to confirm:/u, ([, name]) => `${name}\r`],
  [/or none to skip the snapshot/u, () => '\x15none\r'],
  [/esc stops and keeps the matches/u, () => '\r'],
];

const stepBoundMs = 300_000;

async function measureSession(session: Session, { env, directory }: Stage): Promise<Cost> {
  const defaultTimeouts = { ETCDCTL_DIAL_TIMEOUT: '', ETCDCTL_COMMAND_TIMEOUT: '' };
  const screen = new WatchedScreen([bundle, '--write'], { ...defaultTimeouts, ...env }, 70);
  let residentBytes = 0;
  const timer = setInterval(() => {
    residentBytes = Math.max(residentBytes, memoryUse(screen.pid).residentBytes);
  }, 50);
  try {
    let seconds = 0;
    for (const [keys, until] of session) {
      const startedMs = performance.now();
      screen.type(keys);
      await answerUntil(screen, until);
      seconds = (performance.now() - startedMs) / 1_000;
    }
    await writeFile(join(directory, 'out'), screen.text());
    return { seconds, residentMegabytes: residentBytes / 1e6 };
  } finally {
    clearInterval(timer);
    await screen.close();
  }
}

async function answerUntil(screen: WatchedScreen, end: RegExp): Promise<void> {
  const patterns = [end, ...prompts.map(([question]) => question)];
  const isShown = (pattern: RegExp) => pattern.test(screen.text());
  while (!isShown(end)) {
    await screen.until(`to see ${end}`, () => patterns.some(isShown), stepBoundMs);
    for (const [question, answer] of prompts) {
      const match = question.exec(screen.text());
      if (match !== null && !isShown(end)) {
        screen.type(answer(match));
        await screen.until(`not to see ${question}`, () => !isShown(question));
      }
    }
  }
}
