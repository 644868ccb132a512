import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { openServed } from '../../../support/node-core/served-file.js';
import { seededRandom } from '../../../support/seeded-random.js';
import { loadActs } from '../judge/marks.js';
import { cleanupOf, listFailures, type Outcome } from '../outcome.js';
import { Truth } from '../truth.js';
import { Court, judgeShare, knownShareMin } from './court.js';
import { backupName } from './play.js';

/** Judges the kept files of a control plane again. The server of each data directory stands in for its member. */
export async function replayControlPlane(root: string, seed: number): Promise<Outcome> {
  const record = {
    truth: Truth.load(join(root, 'truth.jsonl')),
    acts: loadActs(join(root, 'acts.json')),
    backupPath: join(root, backupName),
    catchUp: () => Promise.resolve(),
  };
  const court = new Court(record, seededRandom(seed), 40);
  for (const name of readdirSync(root).filter((each) => /^m\d$/u.test(each))) {
    await using cleanup = new AsyncDisposableStack();
    const directory = join(root, name);
    const { client } = await openServed(cleanupOf(cleanup), directory);
    await court.judgeMember({ name, directory, client, isServed: true });
  }
  const failures = [...listFailures(court.cases), ...judgeShare(court.cases, knownShareMin)];
  return { cases: court.cases, failures, directory: undefined };
}
