/** The process of one seed. It changes the network and the mounts, so it runs only in the namespaces that `run-seeds.ts` makes. */

import { readlinkSync } from 'node:fs';
import { waitUntil } from './limits.js';
import type { SeedResult } from './run-seeds.js';
import type { Transcript } from './transcript.js';

const seedLimitMs = 720_000;

export function readSeedArguments(): { seed: number; program: string; faultName: string | undefined } {
  const [seed, program = '', outerNetwork, faultName] = process.argv.slice(2);
  if (outerNetwork === undefined || outerNetwork === readlinkSync('/proc/self/ns/net')) {
    throw new Error('play.ts needs namespaces of its own; run "npm run game-day"');
  }
  return { seed: Number(seed), program, faultName };
}

async function failLate(): Promise<never> {
  await waitUntil(seedLimitMs, () => false, 1_000);
  throw new Error('the seed did not end');
}

/** Prints the `SeedResult` as JSON, and exits. `playing` resolves to its `leftDown`. */
export async function reportSeed(
  playing: Promise<readonly string[]>,
  transcript: Transcript<string>,
  quoteLogs: () => void,
): Promise<void> {
  const outcome = await Promise.race([playing, failLate()]).then(
    (leftDown) => ({ leftDown }),
    (error: unknown) => ({
      leftDown: [],
      error: error instanceof Error ? (error.stack ?? error.message) : String(error),
    }),
  );
  if ('error' in outcome || transcript.violations.length > 0) {
    quoteLogs();
  }
  const { violations, situations, lines } = transcript;
  const result: SeedResult = { ...outcome, violations, situations, transcript: lines };
  // The exit ends the pid namespace, and with it all hosts.
  process.stdout.write(JSON.stringify(result), () => process.exit(0));
}
