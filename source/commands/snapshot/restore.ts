import { shellWord } from '../../../node-core/shared/shell-word.js';
import { requireMountedVolumes } from '../../actions/rescue/volume-checks.js';
import type { Json } from '../../base/text/json-output.js';
import { formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { isS3Url } from '../../etcd/s3/location.js';
import {
  type Restored,
  type RestoreTarget,
  removeKilledRestore,
  requireFreeTarget,
  restoreSnapshot,
  withEarlyCheck,
} from '../../etcd/snapshots/restore-snapshot.js';
import { listBumpFlags } from '../../etcd/snapshots/revision-bump.js';
import { readSnapshotFacts } from '../../etcd/snapshots/snapshot-facts.js';
import { renderForCaller } from '../../messages/caller.js';
import { onOtherHost, withoutCluster } from '../../messages/typed-command.js';
import { type FlagValues, type Invocation, parseTextFlag, UsageError } from '../shared/command.js';
import { parseCountFlag } from '../shared/numbers.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { withProgress } from '../shared/progress.js';
import { findRestoreHost, fitToHost } from './host-settings.js';
import { parseRestoredMember } from './initial-cluster.js';
import { confirmOverLaterData } from './later-data.js';
import { toReadableError, withSnapshot } from './open-snapshot.js';
import { checkRestoreAlone } from './restore-alone.js';

/** These checks need the client and much of triage, but only a host with a member needs the checks. */
const loadMemberChecks = () => import('./restore-checks.js');

/**
 * `snapshot restore FILE`: creates a data directory that etcd starts with. The flags are etcdutl's.
 * @param again the arguments that run the same command again
 */
export function runRestore(invocation: Invocation, path: string, again: readonly string[]): Promise<number> {
  if (invocation.flags.has('skip-hash-check')) {
    return restore(invocation, path, again, undefined);
  }
  return withEarlyCheck(path, invocation.io.signal, (check) => restore(invocation, path, again, check));
}

async function restore(
  invocation: Invocation,
  path: string,
  again: readonly string[],
  earlyCheck: RestoreTarget['earlyCheck'],
): Promise<number> {
  const { io, flags } = invocation;
  const host = await findRestoreHost(invocation);
  const member = parseRestoredMember(flags, host.configured?.etcd);
  const given: RestoreTarget = {
    member,
    bumpRevision: parseBumpFlag(flags),
    dataDirectory: parseTextFlag(flags, 'data-dir') ?? `${member.name}.etcd`,
    walDirectory: parseTextFlag(flags, 'wal-dir'),
    skipsHashCheck: flags.has('skip-hash-check'),
    earlyCheck,
    host: host.host,
  };
  await requireMountedVolumes({ data: given.dataDirectory, wal: given.walDirectory });
  await removeKilledRestore(given);
  if (isS3Url(path)) {
    // No download is spent on a restore that cannot begin.
    await requireFreeTarget(given).catch((error: unknown) => Promise.reject(toReadableError(error, path)));
  }
  const { restored, target } = await withSnapshot(path, invocation, async (file) => {
    const { peerUrls } = await readSnapshotFacts(file);
    const check = async () =>
      host.configured === undefined
        ? []
        : (await loadMemberChecks()).checkRestoreOnHost(file, given, invocation);
    const isBesideMember = host.configured === undefined && host.hostEtcd?.dataDirectory !== undefined;
    const warnings = isBesideMember
      ? await (await loadMemberChecks()).checkRestoreBesideMember(file, invocation)
      : await check();
    const alone = await checkRestoreAlone({ file, target: given, host, again }, invocation);
    const fitted = await fitToHost(given, host, peerUrls, invocation);
    await writeHint(io, linesText([...fitted.notes, ...warnings, ...alone]));
    if (await confirmOverLaterData({ file, target: given, host, again }, invocation)) {
      await check();
    }
    const result = await withProgress(io, (task) => restoreSnapshot(file, fitted.target, task));
    await fitted.finish();
    return { restored: result, target: fitted.target };
  });
  await createPrinter(invocation).print({
    json: () => restoredJson(restored),
    text: () => linesText(describeRestored(restored, target)),
  });
  return 0;
}

function restoredJson(restored: Restored): Json {
  const { dataDirectory, revision, keys, leases, alarms } = restored;
  const ids = { member: hexId(restored.memberId), cluster: hexId(restored.clusterId) };
  // No bucket is ever skipped. The field stays for scripts that read it.
  return { dataDir: dataDirectory, revision, keys, leases, alarms, ...ids, skippedBuckets: [] };
}

function describeRestored(
  restored: Restored,
  { member, walDirectory, bumpRevision }: RestoreTarget,
): string[] {
  const { revision, keys, leases, alarms } = restored;
  const ids = `member ${hexId(restored.memberId)} of cluster ${hexId(restored.clusterId)}`;
  const wal = walDirectory === undefined ? [] : ['--wal-dir', walDirectory];
  const directories = ['--data-dir', restored.dataDirectory, ...wal, '--name', member.name];
  const flags = safeText(directories.map(shellWord).join(' '));
  const others = [...member.peerUrls.keys()].filter((name) => name !== member.name);
  return [
    `restored ${formatCount(keys, 'key')} and ${formatCount(leases, 'lease')} at revision ${formatNumber(revision)} into ` +
      `${safeText(restored.dataDirectory)}, as ${ids}`,
    ...(alarms === 0
      ? []
      : [
          `the snapshot has a raised alarm, which is still raised after the restore: once etcd runs, run ${renderForCaller(onOtherHost('triage'))} on its host`,
        ]),
    ...(others.length === 0
      ? []
      : [
          `restore the same snapshot for ${safeText(others.join(', '))}, too, each with its own --name, the same --initial-cluster and token, and ${listBumpFlags(bumpRevision).join(' ')}; start them only if all report revision ${formatNumber(revision)}`,
        ]),
    // A complete command would start etcd without TLS, and serve the data to every user of this host.
    `start etcd on it with the listen URLs and certificates that it had, and with ${flags}`,
    ...(walDirectory === undefined
      ? [`or look at it without etcd: ${renderForCaller(withoutCluster('open', restored.dataDirectory))}`]
      : []),
  ];
}

function parseBumpFlag(flags: FlagValues): number {
  const bump = parseCountFlag(flags, 'bump-revision', 0);
  if (bump > 0 !== flags.has('mark-compacted')) {
    throw new UsageError(
      '--bump-revision N and --mark-compacted go together: one without the other is unsafe',
    );
  }
  return bump;
}
