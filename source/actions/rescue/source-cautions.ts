import { join } from 'node:path';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { machineHostFiles } from '../../host/host-files.js';
import { readAuthEnabled } from '../../host/member-data/membership.js';
import { findSecondWal } from '../../host/member-data/second-wal.js';
import { withFile } from '../../host/read-file.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import type { LocalMember } from './local-member.js';

/** @param snapshot undefined for a rescue from the member's own data */
export async function listSourceCautions(
  { data, wal }: LocalMember['directories'],
  snapshot: { readonly isAuthEnabled: boolean | undefined } | undefined,
): Promise<readonly PlanCheck[]> {
  if (snapshot === undefined) {
    const second = await findSecondWal(machineHostFiles('/'), data, wal);
    if (second === undefined || wal === undefined) {
      return [];
    }
    const text = message`${safeText(second)} has a second WAL, which is not used. If the database belongs to it, ${safeText(wal)} may bring back discarded writes: see ${onExamined('triage')} first`;
    return [cautionCheck(text)];
  }
  if (snapshot.isAuthEnabled === true) {
    return [];
  }
  const present = await describeAuthentication(join(data, 'member/snap/db'));
  if (present === undefined) {
    return [];
  }
  const restored =
    snapshot.isAuthEnabled === false
      ? 'off in the restored data:'
      : 'unknown in the restored data: if it is off,';
  const text = message`authentication is ${present}, and ${restored} every client that can connect gets full access. To require a login afterwards, check the users and roles, and run ${onExamined('auth', 'enable')}`;
  return [cautionCheck(text)];
}

/** Returns undefined if authentication is off, or if there is no database to replace. */
async function describeAuthentication(path: string): Promise<string | undefined> {
  const read = () => withFile(path, (file) => openDatabase(file).then(readAuthEnabled));
  try {
    // A running etcd may reuse a page while it is read.
    return (await read().catch(read)) ? 'on now' : undefined;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'ENOENT'
      ? undefined
      : `unknown in the present database (${dropPeriod(safeText(explainError(error)))})`;
  }
}
