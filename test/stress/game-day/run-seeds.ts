/** Plays seeds in parallel, each in a process with its own network, mounts and pids. */

import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readlinkSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { findEtcd } from '../../support/etcd/etcd-binaries.js';
import { kubernetesBinary } from '../../support/kubernetes/api-server.js';
import { sourceFlags } from '../../support/program/source-flags.js';
import { unitPath } from './hosts/unit-file.js';
import { versions } from './scenario.js';
import type { Situation, Violation } from './transcript.js';

export interface SeedResult {
  readonly violations: readonly Violation[];
  /** A failure of the game itself. */
  readonly error?: string;
  /** The hosts that exist, but for whose member the program offered nothing. */
  readonly leftDown: readonly string[];
  readonly situations: readonly Situation[];
  readonly transcript: readonly string[];
}

/** A kind of seed. */
export interface Game {
  /** The module that plays one seed. */
  readonly entry: URL;
  /** The command line that chooses this game. */
  readonly command: string;
  describe(seed: number, fault: string | undefined): string;
}

export interface Campaign {
  readonly game: Game;
  readonly program: string;
  /** The name of the fault of all seeds. Undefined if each seed chooses one. */
  readonly fault: string | undefined;
  readonly jobs: number;
  readonly isVerbose: boolean;
}

/** A seed waits most of its time. */
export const defaultJobs = Math.min(12, 3 * availableParallelism());

const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

/** Returns the reason why the game cannot be played on this machine, if there is one. */
export function findObstacle(): string | undefined {
  const missing = versions.find((version) => findEtcd(version) === undefined);
  const needs: readonly (readonly [isMet: boolean, reason: string])[] = [
    [process.getuid?.() === 0, 'root'],
    [
      spawnSync('unshare', [...namespaces, 'ip', 'link', 'add', 'type', 'veth']).status === 0,
      'namespaces and the program ip',
    ],
    [existsSync(unitPath), "Debian's package etcd-server"],
    [missing === undefined, `etcd ${missing}; scripts/build-etcd.sh builds it`],
    [existsSync(kubernetesBinary('kubeadm')), 'kubeadm; scripts/install-kubernetes.sh installs it'],
  ];
  const unmet = needs.find(([isMet]) => !isMet);
  return unmet && `the game day needs ${unmet[1]}`;
}

/** All processes of the seed end with this one, however it ends. */
export async function playSeed(
  entry: URL,
  seed: number,
  { program, fault }: Pick<Campaign, 'program' | 'fault'>,
): Promise<SeedResult> {
  const node = [
    process.execPath,
    ...sourceFlags,
    fileURLToPath(entry),
    String(seed),
    program,
    readlinkSync('/proc/self/ns/net'),
    ...(fault === undefined ? [] : [fault]),
  ];
  // The shell is pid 1, and reaps orphans.
  const args = [
    '--pdeathsig=KILL',
    'unshare',
    ...namespaces,
    'bash',
    '-c',
    '"$@"; exit',
    'game-day',
    ...node,
  ];
  // Linux shares the CPU between sessions. In one session, all seeds together would get as much as one typed command.
  const child = spawn('setpriv', args, { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
  try {
    const result = JSON.parse(stdout) as SeedResult;
    return result.error === undefined ? result : { ...result, error: `${stderr}${result.error}` };
  } catch {
    return {
      violations: [],
      leftDown: [],
      situations: [],
      transcript: [],
      error: `the game ended without a result: ${stderr}`,
    };
  }
}

export async function runSeeds(
  seeds: readonly number[],
  campaign: Campaign,
  onResult: (seed: number, result: SeedResult) => void,
): Promise<void> {
  const queue = seeds.values();
  const work = async (): Promise<void> => {
    for (const seed of queue) {
      onResult(seed, await playSeed(campaign.game.entry, seed, campaign));
    }
  };
  await Promise.all(Array.from({ length: Math.max(1, campaign.jobs) }, work));
}

export const hasFailed = ({ violations, error }: SeedResult): boolean =>
  violations.length > 0 || error !== undefined;

/** One line for a clean seed. A failure also has its reasons, the transcript and the command that repeats it. */
export function formatResult(seed: number, result: SeedResult, { game, fault, isVerbose }: Campaign): string {
  const { violations, error, leftDown, transcript } = result;
  const isFailure = hasFailed(result);
  const remark = leftDown.length > 0 && !isFailure ? `; nothing was offered for ${leftDown.join(', ')}` : '';
  return [
    `${isFailure ? '✖' : '✔'} seed ${seed}: ${game.describe(seed, fault)}${remark}`,
    ...violations.map(({ invariant, text }) => `  ✖ ${invariant}: ${text}`),
    ...(error === undefined ? [] : [`  ✖ the game itself failed: ${error}`]),
    ...(isFailure || isVerbose ? transcript : []),
    ...(isFailure
      ? [
          `  Repeat it with: ${game.command} --seeds 1 --seed ${seed}${fault === undefined ? '' : ` --fault ${fault}`}`,
        ]
      : []),
  ].join('\n');
}

/** One line for each kind of situation, with the number of times that the seeds have met it. */
export function formatSituations(situations: readonly Situation[]): readonly string[] {
  const kinds = [...new Set(situations.map(({ kind }) => kind))].toSorted();
  return kinds.map((kind) => {
    const details = situations.filter((each) => each.kind === kind).map(({ detail }) => detail);
    const counts = [...new Set(details)]
      .toSorted()
      .map((detail) => `${detail}: ${details.filter((each) => each === detail).length}`);
    return `${String(details.length).padStart(4)} × ${kind} (${counts.join('; ')})`;
  });
}
