import { boundHeap } from '../../../base/heap-bounds.js';
import { byteSize, formatNumber } from '../../../base/text/quantities.js';
import { createPacedReads } from '../../../keyspace/paced-reads.js';
import { listKeyUses } from '../../../keyspace/storage/key-use.js';
import { isReadWhole, type StorageSurvey } from '../../../keyspace/storage/kind-storage.js';
import { listOldVersions } from '../../../keyspace/storage/old-versions.js';
import { countKinds, type RegistryPorts } from '../../../keyspace/storage/read-types.js';
import { surveyStorage, unlimitedBudget } from '../../../keyspace/storage/survey.js';
import type { Keyring } from '../../../kubernetes/encryption/keyring.js';
import { confirmExtent, unfinishedExitCode } from '../../read/run-key-search.js';
import { readApiServerImage } from '../../shared/api-server-image.js';
import type { Invocation } from '../../shared/command.js';
import { createPrinter } from '../../shared/output/printer.js';
import { withProgress } from '../../shared/progress.js';
import { type OpenObjects, withObjects } from '../open-objects.js';
import { parseWholeClusterFormat } from '../whole-cluster-format.js';
import { readBackups } from './read-backups.js';
import { type StorageReport, storageJson } from './report.js';
import { storageText } from './text.js';

/** `kube storage`: how each kind is stored, and what follows for keys and upgrades. */
export async function runKubeStorage(invocation: Invocation, operands: readonly string[]): Promise<number> {
  const printer = createPrinter(
    invocation,
    parseWholeClusterFormat('storage', ['json', 'simple'], invocation, operands),
  );
  return withObjects(invocation, async (objects) => {
    const keyring = await objects.target.openKeyring(objects.client);
    const survey = await readSurvey(objects, keyring, invocation);
    // Backups matter only for a key that the cluster itself could do without.
    const hasUnusedKey = listKeyUses(survey, undefined).some(({ removable }) => removable !== 'no');
    const needsBackups = hasUnusedKey || invocation.flags.has('backups');
    const backups = needsBackups ? await readBackups(objects, keyring, invocation) : undefined;
    const report: StorageReport = {
      survey,
      backups,
      keys: listKeyUses(survey, backups),
      oldVersions: listOldVersions(survey),
      commandFlags: objects.target.commandFlags,
    };
    const history = await objects.past.readJsonFields();
    await printer.print({
      json: () => ({ ...storageJson(report), ...history }),
      text: () => storageText(report, invocation.io.stdout.columns),
    });
    return survey.kinds.every(isReadWhole) ? 0 : unfinishedExitCode;
  });
}

async function readSurvey(
  { client, target, source: { root, revision } }: OpenObjects,
  keyring: Keyring,
  invocation: Invocation,
): Promise<StorageSurvey> {
  const { io } = invocation;
  const reads = createPacedReads(client, io);
  const everyValue = { mode: 'exact', pattern: '', value: Buffer.alloc(0), kept: 0 } as const;
  await confirmExtent({ ...everyValue, prefix: root, revision }, reads, invocation);
  const apiServerImage = revision === undefined ? await readApiServerImage(target, io) : undefined;
  boundHeap();
  return withProgress(io, async ({ signal, onProgress }) => {
    const ports: RegistryPorts = {
      ...reads,
      root,
      pastRevision: revision,
      keyring,
      apiServerImage,
      signal,
      progress: (step) =>
        onProgress(
          step.kind === 'reading'
            ? `read ${formatNumber(step.keys)} of ${formatNumber(step.of)} objects, ${byteSize(step.bytes)}`
            : 'counting objects',
        ),
    };
    return surveyStorage(await countKinds(ports), unlimitedBudget, ports);
  });
}
