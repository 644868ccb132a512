import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { explainError } from '../../base/errors/explain-error.js';
import { duration, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { KeyCheck } from '../../etcd/distributions/key-check.js';
import { WriteError } from '../../etcd/files/write-guard.js';
import { ArchiveError, DamagedFileError } from '../../etcd/snapshots/errors.js';
import type { SnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { countSnapshot } from '../../etcd/snapshots/survey-snapshot.js';
import { type Digest, isSameDigest, readDigest, withServedData } from '../../local/served-data.js';
import { ServerFailureError } from '../../local/server-failure.js';
import { findEtcdProgram, findLackOfSpace, type Trial, tryRestore } from '../../local/trial-restore.js';
import { checkKeys } from '../../triage/probe-backups.js';
import { fetcherOf } from '../shared/backup-fetcher.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { createKeyringOpener, readKeyringFlags } from '../shared/keyring.js';
import { tokenFlag } from '../shared/keyring-flags.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter, type Result } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { withProgress } from '../shared/progress.js';
import { withSnapshot } from './open-snapshot.js';
import { verifySnapshot } from './verify.js';

const failed = 1;
const unreadable = 2;
/** Says nothing about the backup. */
const notTried = 3;

interface Outcome extends Trial {
  readonly tookMs: number;
  readonly expected: Digest;
  readonly keyCheck: KeyCheck;
}

/**
 * `snapshot drill FILE`: restores the file into a member of its own, compares what it serves with the file, and
 * removes everything.
 */
export async function runDrill(invocation: Invocation, path: string): Promise<number> {
  const { io, flags } = invocation;
  const startedMs = io.now();
  let hasBegun = false;
  let outcome: Outcome;
  try {
    await readKeyringFlags(invocation);
    const etcd = flags.has('etcd') ? await findEtcdProgram(io.env['PATH']) : undefined;
    outcome = await withSnapshot(path, invocation, async (file) => {
      const lack = await findLackOfSpace(file.database.size);
      if (lack !== undefined) {
        throw new ArchiveError(lack);
      }
      hasBegun = true;
      const { expected, keyCheck } = await readFile(file, invocation);
      const trial = await withProgress(io, (task) =>
        tryRestore(file, { ...task, etcd, revision: expected.revision }),
      );
      return { ...trial, tookMs: io.now() - startedMs, expected, keyCheck };
    });
  } catch (error) {
    const isOfBackup = hasBegun
      ? !isOwnFailure(error)
      : error instanceof Error && error.cause instanceof DamagedFileError;
    return isOfBackup
      ? reportFailure(error, 'this backup would not bring the cluster back', failed, io)
      : reportFailure(error, `the drill could not ${hasBegun ? 'finish' : 'start'}`, notTried, io);
  }
  await createPrinter(invocation).print(describeDrill(path, outcome));
  if (!isSameDigest(outcome.expected, outcome.restored)) {
    return failed;
  }
  return outcome.keyCheck.result === 'unreadable' ? unreadable : 0;
}

/** A restore fails with these if the disk does, or if the snapshot is of a newer etcd than this program knows. */
const restoreErrors: ReadonlySet<string> = new Set(['RestoreError', 'WalWriteError']);

/** Errors of the system, such as a full disk, and defects of the program are not expected errors. */
const isOwnFailure = (error: unknown): boolean =>
  !(error instanceof ExpectedError) ||
  error instanceof ServerFailureError ||
  error instanceof WriteError ||
  restoreErrors.has(error.cause instanceof Error ? error.cause.name : error.name);

async function reportFailure(error: unknown, what: string, code: number, io: CommandIo): Promise<number> {
  io.signal.throwIfAborted();
  await writeHint(io, `etcdscope: ${what}: ${safeText(explainError(error))}\n`);
  return code;
}

/** Reads all of the file, and what a server should serve from it. */
async function readFile(
  file: SnapshotFile,
  invocation: Invocation,
): Promise<Pick<Outcome, 'expected' | 'keyCheck'>> {
  const openKeyring = createKeyringOpener(invocation);
  const { totalKey } = await verifySnapshot(file, invocation, countSnapshot);
  return withProgress(invocation.io, (task) =>
    withServedData(
      file.path,
      {},
      { ...task, fetcher: fetcherOf(invocation) },
      async (client, { revision }) => {
        task.onProgress('hashing the keys of the file');
        const digest = await readDigest(client, revision, task.signal);
        const check = await checkKeys(client, () => openKeyring(client), { ...task, now: invocation.io.now });
        // A token that does not open the stored configuration is a wrong key, not a missing one.
        const isWrongToken = invocation.flags.has(tokenFlag.name) && check.lacksConfiguration === true;
        return {
          expected: { ...digest, keys: totalKey },
          keyCheck: isWrongToken ? { ...check, result: 'unreadable' } : check,
        };
      },
    ),
  );
}

const keySigns = { plain: '', readable: '✔', unreadable: '✖', unknown: '?' };

const successes = {
  plain: 'This backup brings the cluster back.',
  readable: 'This backup brings the cluster back.',
  unreadable:
    'This backup brings etcd back, but Kubernetes cannot read it with these keys: keep the configuration of its time.',
  unknown: 'This backup brings etcd back; whether Kubernetes can read it is not known.',
};

function describeDrill(path: string, { server, tookMs, expected, restored, keyCheck }: Outcome): Result {
  const isGood = isSameDigest(expected, restored);
  const compare = (what: string, want: string, have: string): string =>
    want === have ? `  ✔ ${what} ${want}` : `  ✖ ${what} ${have}, and the file has ${want}`;
  const lines = [
    `${safeText(path)}: ${server} started on it, and serves`,
    compare('revision', formatNumber(expected.revision), formatNumber(restored.revision)),
    compare('keys', formatNumber(expected.keys), formatNumber(restored.keys)),
    compare('HashKV', String(expected.hash), String(restored.hash)),
    ...keyCheck.details.map((detail) => `  ${keySigns[keyCheck.result]} ${detail}`),
    isGood
      ? `${successes[keyCheck.result]} The drill took ${duration(tookMs)}, and its data is removed.`
      : 'This backup would not bring the cluster back: use another one. The data of the drill is removed.',
  ];
  return {
    json: () => ({
      path,
      good: isGood && keyCheck.result !== 'unreadable',
      server,
      tookMs,
      file: { ...expected },
      restored: { ...restored },
      encryption: keyCheck.result,
      encryptionDetails: keyCheck.details,
    }),
    text: () => linesText(lines),
  };
}
