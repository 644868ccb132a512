import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { jsonText } from '../../base/text/json-output.js';
import { isExact } from '../../local/salvage/groups.js';
import { salvageJson } from '../../local/salvage/json.js';
import { formatSections, listSalvage, summarizeSalvage } from '../../local/salvage/text.js';
import type { DataStep } from '../plans/plan.js';

export function auditSalvage(salvage: Salvage, includesGuesses: boolean): DataStep['details'] {
  const { isComplete, counts } = salvage;
  const extent = isComplete ? 'complete' : 'partial';
  return {
    salvage: isExact(salvage) ? 'exact' : extent,
    proven_keys: counts.proven,
    unverified_keys: counts.unverified,
    stale_keys: counts.stale,
    lost_keys: counts.lost,
    guessed_keys: includesGuesses ? counts.guessed : 0,
  };
}

/** Saves the full lists next to the old data. @returns a clause that says where they are */
export async function writeSalvageReport(salvage: Salvage, directory: string): Promise<string> {
  const options = { mode: 0o600, flush: true };
  const path = join(directory, 'salvage.txt');
  await makeDirectory(directory);
  await writeFile(path, `${formatSections(listSalvage(salvage)).join('\n')}\n`, options);
  await writeFile(join(directory, 'salvage.json'), `${jsonText(salvageJson(salvage))}\n`, options);
  return `${summarizeSalvage(salvage)}, see ${path}`;
}
