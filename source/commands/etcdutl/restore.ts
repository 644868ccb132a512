import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { locateWal } from '../../../node-core/shared/wal-location.js';
import { hexId } from '../../base/text/quantities.js';
import {
  type RestoreTarget,
  removeKilledRestore,
  restoreSnapshot,
} from '../../etcd/snapshots/restore-snapshot.js';
import { type SnapshotFile, sha256 } from '../../etcd/snapshots/snapshot-file.js';
import type { Call } from '../etcdctl/command-line/command-table.js';
import type { Flags } from '../etcdctl/command-line/flags.js';
import { badArguments, type ExitError, generalError } from '../etcdctl/exit-error.js';
import { quote } from '../etcdctl/go/format.js';
import { withProgress } from '../shared/progress.js';
import { parseRestoredMember } from '../snapshot/initial-cluster.js';
import { withSnapshot } from '../snapshot/open-snapshot.js';
import { changeDirectory, writeLogLine } from './audit.js';
import { requireFile } from './require-file.js';

/** Takes nothing from this host's etcd, unlike `etcdscope snapshot restore`. */
export async function runRestore(call: Call): Promise<void> {
  const { operands, flags, io } = call;
  const [path, extra] = operands;
  if (path === undefined || extra !== undefined) {
    throw badArguments('snapshot restore requires exactly one argument');
  }
  const target = parseTarget(flags);
  const { dataDirectory, walDirectory } = target;
  const isRerun = await removeKilledRestore(target);
  if ((await readdir(dataDirectory).catch(() => [])).some((name) => name !== 'lost+found')) {
    throw generalError(`data-dir ${quote(dataDirectory)} not empty or could not be read`);
  }
  if (walDirectory !== undefined && existsSync(walDirectory) && !isRerun) {
    throw generalError(`wal-dir ${quote(walDirectory)} exists`);
  }
  const places = {
    path,
    'wal-dir': locateWal(dataDirectory, walDirectory),
    'data-dir': dataDirectory,
    'snap-dir': join(dataDirectory, 'member', 'snap'),
  };
  await writeLogLine(io, 'restoring snapshot', places);
  await requireFile(path, 'open');
  const { clusterId, members } = await changeDirectory(call, dataDirectory, () =>
    withSnapshot(path, { io }, (file) =>
      withProgress(io, (task) => restoreSnapshot(file, target, task)).catch(async (error: unknown) => {
        throw (target.skipsHashCheck ? undefined : await findHashFault(file, io.signal)) ?? error;
      }),
    ),
  );
  for (const { id, peerUrls } of members) {
    await writeLogLine(io, 'added member', {
      'cluster-id': hexId(clusterId),
      'local-member-id': '0',
      'added-peer-id': hexId(id),
      'added-peer-peer-urls': peerUrls,
      'added-peer-is-learner': false,
    });
  }
  await writeLogLine(io, 'restored snapshot', places);
}

const memberFlags = ['name', 'initial-cluster', 'initial-cluster-token', 'initial-advertise-peer-urls'];

function parseTarget(flags: Flags): RestoreTarget {
  const bumpRevision = flags.int('bump-revision');
  if (bumpRevision > 0 !== flags.bool('mark-compacted')) {
    throw badArguments('--mark-compacted required if --revision-bump > 0');
  }
  const name = flags.string('name');
  if (!flags.list('initial-cluster').some((each) => each.trim().startsWith(`${name}=`))) {
    throw generalError(`couldn't find local name ${quote(name)} in the initial cluster configuration`);
  }
  const dataDirectory = flags.string('data-dir') || `${name}.etcd`;
  const wal = flags.string('wal-dir');
  return {
    member: parseRestoredMember(new Map(memberFlags.map((flag) => [flag, flags.string(flag)]))),
    bumpRevision,
    dataDirectory,
    walDirectory: wal === '' || join(wal) === locateWal(dataDirectory) ? undefined : wal,
    skipsHashCheck: flags.bool('skip-hash-check'),
  };
}

/** etcdutl checks the hash first, so it reports any damage as a wrong hash. */
async function findHashFault(file: SnapshotFile, signal: AbortSignal): Promise<ExitError | undefined> {
  if (!file.hasHash) {
    return generalError('snapshot missing hash but --skip-hash-check=false');
  }
  const [expected, actual] = [await file.readHash(), await sha256(file.database, signal)];
  return actual.equals(expected)
    ? undefined
    : generalError(`expected sha256 [${expected.join(' ')}], got [${actual.join(' ')}]`);
}
