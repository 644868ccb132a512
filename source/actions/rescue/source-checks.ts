/** Checks for what new data would lack besides its later writes, although nobody has asked to give that up. */

import { join } from 'node:path';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { locateWal } from '../../../node-core/shared/wal-location.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { machineHostFiles } from '../../host/host-files.js';
import { readAuthEnabled } from '../../host/member-data/membership.js';
import { findSecondWal } from '../../host/member-data/second-wal.js';
import { readV2Keys } from '../../host/member-data/v2-keys.js';
import { withFile } from '../../host/read-file.js';
import { message, setting, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, doubtCheck, failCheck } from '../plans/plan-checks.js';
import type { LocalMember } from './local-member.js';
import { factsOf, type OwnData } from './own-data.js';
import { readKeptIdentities } from './own-identity.js';
import type { DataFacts } from './source-data.js';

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
  const kept = isMoved ? (await readKeptIdentities(member)).map(({ directory }) => directory) : [];
  return [
    ...(goesBack ? [] : await checkSecondWal(member.directories)),
    ...(await checkAuthentication(replacement, kept)),
    ...(await checkV2Keys(replacement, kept, signal)),
  ];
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
  { member, own, source, goesBack, dropsAuth }: Replacement,
  kept: readonly string[],
): Promise<readonly PlanCheck[]> {
  if (source === undefined || source.isAuthEnabled) {
    return [];
  }
  const states = [
    await readOwnAuthentication(member.directories.data, own),
    ...(await Promise.all(kept.map((directory) => readAuthentication(join(directory, 'member/snap'))))),
  ];
  const effect = `off in the ${goesBack ? 'restored data' : 'salvage'}: every client that can connect gets full access`;
  const advice = message`To require a login afterwards, check the users and roles, and run ${onExamined('auth', 'enable')}`;
  if (states.includes('on') || source.salvage?.hasLostAuth === true) {
    const loss = `authentication was on, and is ${effect}`;
    return [dropsAuth === true ? cautionCheck(message`${loss}. ${advice}`) : refuseLoss(loss, '--drop-auth')];
  }
  // Most clusters have no authentication, so a damaged database alone does not hold up their restore.
  const [state] = states;
  return goesBack && typeof state === 'object'
    ? [
        cautionCheck(
          message`authentication is unknown in the present database (${state.unknown}), and ${effect}. ${advice}`,
        ),
      ]
    : [];
}

/** `unknown` is the reason. */
type Authentication = 'on' | 'off' | { readonly unknown: string };

/** The data that was read has the changes of the WAL, too. A partial salvage may lack what the database still says. */
async function readOwnAuthentication(data: string, own: OwnData): Promise<Authentication> {
  const facts = factsOf(own);
  if (facts?.isAuthEnabled === true || facts?.salvage?.hasLostAuth === true) {
    return 'on';
  }
  return facts !== undefined && facts.salvage?.isComplete !== false
    ? 'off'
    : readAuthentication(join(data, 'member/snap'));
}

/** Authentication is off if there is no database. Never rejects. */
export async function readAuthentication(snapDirectory: string): Promise<Authentication> {
  const read = () => withFile(join(snapDirectory, 'db'), (file) => openDatabase(file).then(readAuthEnabled));
  try {
    // A running etcd may reuse a page while it is read.
    return (await read().catch(read)) ? 'on' : 'off';
  } catch (error) {
    return errorCode(error) === 'ENOENT' ? 'off' : { unknown: dropPeriod(safeText(explainError(error))) };
  }
}

export const describeV2Keys = (key: string, directory: string): string =>
  safeText(`${directory} has keys of the v2 API, such as ${key.slice(0, 60)}`);

async function checkV2Keys(
  { member: { directories, etcd }, own, goesBack, dropsV2Keys }: Replacement,
  kept: readonly string[],
  signal: AbortSignal,
): Promise<readonly PlanCheck[]> {
  const isServed = etcd?.settings?.get('enable-v2') === 'true';
  const places = [
    ...(own.kind === 'none' ? [] : [directories]),
    ...kept.map((data) => ({ data, wal: undefined })),
  ];
  for (const { data, wal } of places) {
    const paths = { snap: join(data, 'member/snap'), wal: locateWal(data, wal) };
    const { keys, isComplete } = await readV2Keys(paths, signal);
    const [key] = keys;
    if (key === undefined && (isComplete || !isServed)) {
      continue;
    }
    const found =
      key === undefined
        ? `the WAL of ${safeText(data)} cannot be read to its end, and may have keys of the v2 API`
        : describeV2Keys(key, data);
    const loss = `${found}, which would stay only in the old data`;
    if (dropsV2Keys === true) {
      return [cautionCheck(loss)];
    }
    const keeping = goesBack
      ? 'copy them while etcd runs on that data'
      : message`stop etcd on all hosts, and start one member with sound data once with ${setting('force-new-cluster')}`;
    return [refuseLoss(message`${loss} (to keep them, ${keeping})`, '--drop-v2-keys')];
  }
  return [];
}
