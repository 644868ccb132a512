import { percent } from '../../base/text/quantities.js';
import { memberLabel, type RespondingMember } from '../../triage/etcd/responding-members.js';
import { measureQuotaUse } from '../../triage/etcd/rules/storage.js';
import type { PlanCheck } from './plan.js';
import { cautionCheck, failCheck, passCheck } from './plan-checks.js';

/** The shares of a quota that a plan may use, and the words of its check. */
interface RoomLimits {
  /** Above this share the check warns. */
  readonly much: number;
  /** Above this share it fails. */
  readonly max: number;
  /** The noun for the action, such as `copy`. */
  readonly action: string;
  /** How to free space. */
  readonly advice: string;
}

/** Checks that a member has room for data, because etcd refuses all writes once its database is full. */
export function checkQuotaRoom(responding: RespondingMember, growth: number, limits: RoomLimits): PlanCheck {
  const name = memberLabel(responding.member);
  const use = measureQuotaUse(responding);
  const { dbSize, dbSizeInUse = dbSize, quota } = responding.status;
  if (use === undefined) {
    return quota.kind === 'none'
      ? passCheck(`${name} has no quota`)
      : cautionCheck(`the quota of ${name} is not known: the ${limits.action} may fill it`);
  }
  const share = Math.max(dbSize, dbSizeInUse + growth) / use.bytes;
  const text = `${name} will use about ${percent(share)} of its quota`;
  if (share > limits.max) {
    return failCheck(`${text}: ${limits.advice}`);
  }
  if (use.assumed) {
    return cautionCheck(`${text}, if it is the default one`);
  }
  return share > limits.much ? cautionCheck(text) : passCheck(text);
}
