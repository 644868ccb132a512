import { stat } from 'node:fs/promises';
import { basename, isAbsolute } from 'node:path';
import { explainError } from '../../../base/errors/explain-error.js';
import { byteSize, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { resolveBackup } from '../../../etcd/backup-store/backup-fetcher.js';
import { isS3Url } from '../../../etcd/s3/location.js';
import { listSnapshots } from '../../../etcd/snapshots/list-snapshots.js';
import { observe } from '../../../host/observe.js';
import { findValue } from '../../../host/probe-result.js';
import type { BackupSurvey } from '../../../keyspace/storage/key-use.js';
import { isReadWhole } from '../../../keyspace/storage/kind-storage.js';
import { surveyFile } from '../../../keyspace/storage/survey-file.js';
import { createKeyring } from '../../../kubernetes/encryption/create-keyring.js';
import type { Keyring } from '../../../kubernetes/encryption/keyring.js';
import { checkedBackup, withServedData } from '../../../local/served-data.js';
import { findHostEtcd } from '../../../triage/evidence/host/own-member.js';
import { probeCluster } from '../../../triage/probe.js';
import { LocalEvidence, listOtherStores } from '../../../triage/probe-backups.js';
import { fetcherOf } from '../../shared/backup-fetcher.js';
import { type CommandIo, type Invocation, parseTextFlag } from '../../shared/command.js';
import { write } from '../../shared/output/write.js';
import { withProgress } from '../../shared/progress.js';
import type { OpenObjects } from '../open-objects.js';

/** More than this is read only with `--yes`. */
const freeBytes = 1_000_000_000;
const listingMs = 60_000;

interface Found {
  readonly path: string;
  readonly bytes: number;
  readonly problem?: string;
}

/** Reads which keys the kept backups need. Undefined when no place of backups is known. */
export async function readBackups(
  objects: OpenObjects,
  keyring: Keyring,
  invocation: Invocation,
): Promise<readonly BackupSurvey[] | undefined> {
  const { flags, io } = invocation;
  const places = await findPlaces(objects, invocation);
  if (places.length === 0) {
    return undefined;
  }
  const found: Found[] = [];
  for (const path of places) {
    if (!isAbsolute(path) && path !== flags.get('backups')) {
      found.push(refuse(path, 'its backups are downloaded only if --backups names it'));
      continue;
    }
    const listing = listPlace(path, io).catch((error) => [refuse(path, explainError(error))]);
    const listed = await observe(`listing ${path}`, listing, listingMs);
    found.push(...(findValue(listed) ?? [refuse(path, 'it does not respond')]));
  }
  const bytes = found.reduce((sum, each) => sum + each.bytes, 0);
  const isAgreed = bytes <= freeBytes || flags.has('yes');
  await write(
    io.stderr,
    isAgreed && bytes > 0 ? `Reading ${formatCount(found.length, 'backup')}, ${byteSize(bytes)}.\n` : '',
  );
  // Values name their key, so no KMS has to be asked, unless a name stands for several keys.
  const hasNamesakes = keyring.entries.some(({ keys }) =>
    keys.some(({ position }) => position !== undefined),
  );
  const byName = hasNamesakes ? keyring : { ...keyring, decrypt: createKeyring({ kind: 'none' }).decrypt };
  const surveys: BackupSurvey[] = [];
  for (const {
    path,
    problem = isAgreed ? undefined : `add --yes to read ${byteSize(bytes)} of backups`,
  } of found) {
    surveys.push(
      problem === undefined
        ? await readBackup(path, byName, objects.source.root, invocation)
        : { path, kinds: [], problem },
    );
  }
  return surveys;
}

const refuse = (path: string, problem: string): Found => ({ path, bytes: 0, problem });

/** The given place, the places that `snapshot save --dir` has used, and the distribution's places. */
async function findPlaces(
  { client, target }: OpenObjects,
  { flags, io }: Invocation,
): Promise<readonly string[]> {
  const given = parseTextFlag(flags, 'backups');
  const named = given === undefined ? [] : [resolveBackup(given)];
  if (target.file !== undefined) {
    return named;
  }
  const probed = await probeCluster({ client, readHost: target.readHost, nowMs: io.now, signal: io.signal });
  const local = new LocalEvidence({ environment: io.env, endpoints: client.endpoints });
  const evidence = await local.add(probed);
  const urls = [(await local.findKnown(evidence))?.store];
  const stores = await listOtherStores({ environment: io.env, etcd: findHostEtcd(evidence), urls }, given);
  return [...new Set([...named, ...(evidence.backups ?? []).map(({ path }) => path), ...stores])];
}

async function listPlace(place: string, io: CommandIo): Promise<readonly Found[]> {
  const stats = isS3Url(place) ? undefined : await stat(place);
  if (stats?.isDirectory() === false) {
    return [{ path: place, bytes: stats.size }];
  }
  const files = await (stats === undefined ? listStore(place, io) : listSnapshots(place, io.signal));
  // A restored cluster has a new id and its old keys, so the backups of other ids count, too.
  return files
    .filter(({ kind }) => kind !== 'foreign')
    .flatMap((file): readonly Found[] => {
      if (file.kind === 'broken') {
        return [refuse(file.path, file.reason)];
      }
      // Gardener's deltas may need a key that their full snapshot does not, and the reverse.
      return file.kind === 'chain' && file.deltas > 0 ? [file, file.full] : [file];
    });
}

/** Keeps objects with unknown names, because a skipped object might need a key. */
async function listStore(url: string, io: CommandIo) {
  const { requireStoredSnapshots } = await import('../../../etcd/backup-store/inspect-stored.js');
  return (
    await withProgress(io, (task) => requireStoredSnapshots(url, { ...task, environment: io.env }, true))
  ).files;
}

async function readBackup(
  path: string,
  keyring: Keyring,
  root: string,
  { io, flags }: Invocation,
): Promise<BackupSurvey> {
  try {
    return await withProgress(io, ({ signal, onProgress }) => {
      const task = {
        signal,
        fetcher: fetcherOf({ io, flags }),
        onProgress: (text: string) => onProgress(`${safeText(basename(path))}: ${text}`),
      };
      return withServedData(path, checkedBackup, task, async (client, { salvage }) => {
        const kinds = await surveyFile(client, async () => keyring, { ...task, now: io.now }, root);
        const lack = kinds.every(isReadWhole) ? undefined : 'only a part of it can be read';
        return { path, kinds, problem: salvage === undefined ? lack : 'it is damaged' };
      });
    });
  } catch (error) {
    io.signal.throwIfAborted();
    return { path, kinds: [], problem: explainError(error) };
  }
}
