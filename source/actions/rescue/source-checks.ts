/** Checks for what new data would lack besides its later writes, although nobody has asked to give that up. */

import { safeText } from '../../base/text/safe-text.js';
import { machineHostFiles } from '../../host/host-files.js';
import { findSecondWal } from '../../host/member-data/second-wal.js';
import { joinTexts, message, setting, type Text } from '../../messages/message.js';
import { hostCommand, onExamined } from '../../messages/typed-command.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, doubtCheck, failCheck } from '../plans/plan-checks.js';
import type { LocalMember } from './local-member.js';
import { findAuthentication, findV2Keys, listOldData, mayBelongTo, type OldData } from './old-data.js';
import { factsOf, type OwnData } from './own-data.js';
import { listKeptPlaces } from './own-identity.js';
import type { DataFacts } from './source-data.js';
import { listDirectories } from './swap.js';

export interface AcceptedLosses {
  readonly dropsAuth?: boolean;
  readonly dropsV2Keys?: boolean;
}

export interface Replacement extends AcceptedLosses {
  readonly member: Pick<LocalMember, 'directories' | 'etcd' | 'name' | 'peerUrls'>;
  readonly own: OwnData;
  /** Undefined while the new data cannot be read. */
  readonly source: Pick<DataFacts, 'isAuthEnabled' | 'salvage'> | undefined;
  /** True for a snapshot or a past moment. */
  readonly goesBack: boolean;
}

export async function checkSourceLosses(
  replacement: Replacement,
  signal: AbortSignal,
): Promise<readonly PlanCheck[]> {
  const { member, own, goesBack } = replacement;
  // The operator may have moved the data aside, and etcd may have started on the empty directory since.
  const isMoved = goesBack && (own.kind === 'none' || factsOf(own)?.revision === 1);
  const kept = isMoved ? await listKeptData(member) : [];
  const { data: path, wal: walDirectory } = member.directories;
  const present = { files: machineHostFiles('/'), path, walDirectory };
  return [
    ...(goesBack ? [] : await checkSecondWal(member.directories)),
    ...(await checkAuthentication(replacement, present, kept)),
    ...(await checkV2Keys(replacement, own.kind === 'none' ? kept : [present, ...kept], signal)),
  ];
}

async function listKeptData({
  directories: { data },
  peerUrls,
}: Replacement['member']): Promise<readonly OldData[]> {
  const found = await listOldData(machineHostFiles('/'), listKeptPlaces(data), data);
  return found.filter(
    (each) => each.path !== data && each.facts?.revision !== 1 && mayBelongTo(each, peerUrls),
  );
}

async function checkSecondWal({ data, wal }: LocalMember['directories']): Promise<readonly PlanCheck[]> {
  const second = await findSecondWal(machineHostFiles('/'), data, wal);
  if (second === undefined || wal === undefined) {
    return [];
  }
  const text = message`${safeText(second)} has a second WAL, which is not used. If the database belongs to it, ${safeText(wal)} may bring back discarded writes: see ${onExamined('triage')} first`;
  return [doubtCheck('second-wal', text)];
}

const refuseLoss = (loss: Text, flag: string): PlanCheck => ({
  ...failCheck(message`${loss}. To accept that, add ${flag}`),
  acceptedBy: flag,
});

/** The present users are not carried over, because the restore may be meant to take back a lock-out. */
async function checkAuthentication(
  { own, source, goesBack, dropsAuth }: Replacement,
  present: OldData,
  kept: readonly OldData[],
): Promise<readonly PlanCheck[]> {
  if (source === undefined || source.isAuthEnabled) {
    return [];
  }
  // The data that was read has the changes of the WAL, too. A partial salvage may lack what the database still says.
  const facts = factsOf(own);
  const isReadWhole = facts !== undefined && facts.salvage?.isComplete !== false;
  const trace = await findAuthentication(isReadWhole ? kept : [present, ...kept]);
  const wasEnabled = facts?.isAuthEnabled || facts?.salvage?.hasLostAuth || source.salvage?.hasLostAuth;
  const effect = `off in the ${goesBack ? 'restored data' : 'salvage'}: every client that can connect gets full access`;
  const advice = message`To require a login afterwards, check the users and roles, and run ${onExamined('auth', 'enable')}`;
  if (wasEnabled === true || trace.kind === 'found') {
    const loss = `authentication was on, and is ${effect}`;
    return [dropsAuth === true ? cautionCheck(message`${loss}. ${advice}`) : refuseLoss(loss, '--drop-auth')];
  }
  // Most clusters have no authentication, so a damaged database alone does not hold up their restore.
  return goesBack && trace.kind === 'unknown'
    ? [cautionCheck(message`${trace.text}, and ${effect}. ${advice}`)]
    : [];
}

async function checkV2Keys(
  { member, goesBack, dropsV2Keys }: Replacement,
  directories: readonly OldData[],
  signal: AbortSignal,
): Promise<readonly PlanCheck[]> {
  const trace = await findV2Keys(directories, signal);
  if (trace.kind === 'absent') {
    return [];
  }
  const loss = `${trace.text}, which would stay only in the old data`;
  const isServed = member.etcd?.settings?.get('enable-v2') === 'true';
  if (trace.kind === 'unknown' && !isServed) {
    // The plan of a salvage describes the damage itself.
    return goesBack ? [cautionCheck(loss)] : [];
  }
  if (dropsV2Keys === true) {
    return [cautionCheck(loss)];
  }
  const keeping = goesBack ? 'copy them while etcd runs on that data' : adviseForcedCluster(member);
  return [refuseLoss(message`${loss} (to keep them, ${keeping})`, '--drop-v2-keys')];
}

/** After a crash, the flag can leave a member that never starts again. etcd fixed that in 3.5.36, 3.6.17 and 3.7.4. */
function adviseForcedCluster({ directories }: Replacement['member']): Text {
  const copies = listDirectories(directories).map(
    (path) => message`${hostCommand('cp', '-a', path, `${path}.before-force`)}`,
  );
  return message`stop etcd on all hosts, and choose one member with sound data. Copy its data directory first, because the next step can damage it; here: ${joinTexts(copies, ' and ')}. Then start that member once with ${setting('force-new-cluster')}`;
}
