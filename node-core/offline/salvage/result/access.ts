/** Carries over the users, roles and alarms of a salvage, of which some may be lost. */

import type { BucketName } from '../../../formats/schema/buckets.js';
import { decodeProposal } from '../../../server/proposals/proposal-codec.js';
import type { MemberState } from '../../../server/state.js';
import { AuthRecords } from '../../../storage/auth/auth-records.js';
import { hasRole, nameOf, rootName } from '../../../storage/auth/directory.js';
import type { Backend } from '../../../storage/backend/types.js';
import type { Evidence, Reconstruction } from '../reconstruction/reconstruct.js';
import { Rules, ruleBuckets } from '../reconstruction/rules.js';
import type { Result } from './result.js';

export function carryOverAccess(
  { state, rules }: Reconstruction,
  evidence: Evidence,
  target: Backend,
): Pick<Result, 'doubts' | 'hasLostAuth'> {
  const lost = ruleBuckets.filter((name) => state.buckets.get(name)?.isWhole !== true);
  const logged = lost.length === 0 ? undefined : replayAlone(evidence);
  for (const name of ruleBuckets) {
    addMissing(name, rules.state.backend, target);
    if (logged !== undefined && lost.includes(name)) {
      addMissing(name, logged.backend, target);
    }
  }
  const records = new AuthRecords(target);
  const doubts: string[] = [];
  if (lost.includes('auth')) {
    const now = records.readEnabled() ? 'on' : 'off';
    doubts.push(
      `The record of whether authentication was on is lost, and it is ${now} now: check that before clients connect.`,
    );
  }
  if (lost.includes('authUsers') || lost.includes('authRoles')) {
    doubts.push('Users or roles were on damaged pages, so some may be missing or outdated: check them.');
  }
  const hasRoot = records.readUsers().some((user) => nameOf(user) === rootName && hasRole(user, rootName));
  const hasLostAuth = records.readEnabled() ? !hasRoot : hasRoot && lost.includes('auth');
  if (records.readEnabled() && !hasRoot) {
    records.writeEnabled(false);
    doubts.push(
      'The user root is lost, so authentication is turned off: add root, and enable it before clients connect.',
    );
  }
  return { doubts, hasLostAuth };
}

/** Applies all changes that the WAL has to a cluster without users. Their callers cannot be checked there. */
function replayAlone({ outline, openStores }: Evidence): MemberState {
  const rules = new Rules(openStores(new Map()));
  const { auth, backend } = rules.state;
  let isEnabled = false;
  for (const entry of [...outline.authEntries.values(), ...outline.alarmEntries.values()]) {
    rules.apply(entry);
    isEnabled = auth.isEnabled || (isEnabled && decodeProposal(entry.data).kind !== 'authDisable');
    auth.disable();
  }
  new AuthRecords(backend).writeEnabled(isEnabled);
  return rules.state;
}

function addMissing(name: BucketName, from: Backend, to: Backend): void {
  for (const { key, value } of from.range(name, {})) {
    if (to.get(name, key) === undefined) {
      to.put(name, key, value);
    }
  }
}
