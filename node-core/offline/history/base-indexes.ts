/**
 * etcd 3.4 saves its consistent index only with changes of keys. So its backup may also have the leases and the alarms
 * of later entries, up to the next such change.
 */

import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmRequest,
} from '../../../proto/generated/etcdserverpb.js';
import { decodeProposal } from '../../server/proposals/proposal-codec.js';
import { AlarmStore } from '../../storage/alarm/alarm-store.js';
import { AuthStore } from '../../storage/auth/auth-store.js';
import { noTokens } from '../../storage/auth/no-tokens.js';
import { FileBackend } from '../open/file-backend.js';
import type { Backup } from './backups.js';
import { replayAuthEntry } from './solver/admission.js';
import type { Base } from './solver/base.js';
import { Op, type Program } from './solver/program.js';

/** A backup that is further ahead of its index contradicts the WAL, and cannot be a base. */
const searchedStepsMax = 100;

/** Lists the entries that may be the last one of a backup, ascending. Some may lie after the next change of a key. */
export function listBaseIndexes(program: Program, { backend }: Backup, base: Base): number[] {
  const indexes = [base.index];
  // The releases that always save the index save its term, too.
  if (backend.consistent.term !== 0) {
    return indexes;
  }
  const alarms = new AlarmStore(backend);
  /** The leases and the alarms that the backup does not have as the entries so far leave them. */
  const differing = new Set<number | string>();
  const first = program.positionOf(base.index);
  for (let step = first; step < Math.min(program.stepCount, first + searchedStepsMax); step += 1) {
    const op = program.firstOp.get(step);
    const kind = program.kind.get(op);
    const note = (name: number | string, agrees: boolean) => {
      if (agrees) {
        differing.delete(name);
      } else {
        differing.add(name);
      }
      if (differing.size === 0) {
        indexes.push(program.index.get(step));
      }
    };
    const rule = kind === Op.rule ? decodeProposal(program.readEntry(step).data) : undefined;
    if (kind === Op.grant || kind === Op.revoke) {
      note(program.number.get(op), base.leases.has(program.number.get(op)) === (kind === Op.grant));
    } else if (rule?.kind === 'alarm') {
      const { action, memberID, alarm } = AlarmRequest.decode(rule.body);
      const isRaised = alarms.list(alarm).some((raised) => raised.memberID === memberID);
      if (action !== AlarmAction.GET) {
        note(`${alarm} ${memberID}`, isRaised === (action === AlarmAction.ACTIVATE));
      }
    } else if (rule !== undefined && lacksAuthEntry(base, program.readEntry(step).data)) {
      break;
    }
  }
  return indexes;
}

function lacksAuthEntry({ database }: Base, data: Uint8Array): boolean {
  const auth = new AuthStore(new FileBackend({ database }), noTokens);
  const { revision, isEnabled } = auth;
  replayAuthEntry(auth, data);
  return auth.revision !== revision || auth.isEnabled !== isEnabled;
}
