import { explainError } from '../../base/errors/explain-error.js';
import { databasePathOf, defragmentDatabase } from '../../etcd/snapshots/defragment-database.js';
import type { Call } from '../etcdctl/command-line/command-table.js';
import { generalError } from '../etcdctl/exit-error.js';
import { formatBytes } from '../etcdctl/go/format.js';
import { withProgress } from '../shared/progress.js';
import { toReadableError } from '../snapshot/open-snapshot.js';
import { changeDirectory, writeLogLine } from './audit.js';
import { requireFile } from './require-file.js';

/** Refuses the directory of a running member, where etcdutl waits for it to stop. */
export async function runDefrag(call: Call): Promise<void> {
  const { flags, io } = call;
  if (!flags.isGiven('data-dir')) {
    throw generalError('required flag(s) "data-dir" not set');
  }
  const directory = flags.string('data-dir');
  const path = databasePathOf(directory);
  const { before, after } = await requireFile(path)
    .then(() =>
      changeDirectory(call, directory, () => withProgress(io, (task) => defragmentDatabase(directory, task))),
    )
    .catch((error: unknown) => {
      const reason = explainError(toReadableError(error, path));
      throw generalError(`Failed to defragment etcd data[${directory}] (${reason})`);
    });
  await writeLogLine(io, 'finished defragmenting directory', {
    path,
    'current-db-size-bytes-diff': after - before,
    'current-db-size-bytes': after,
    'current-db-size': formatBytes(after),
  });
}
