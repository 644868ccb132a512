import { join } from 'node:path';
import { capitalize } from '../../../base/text/sentence.js';
import { findValue } from '../../../host/probe-result.js';
import { leaseBytes } from '../../../keyspace/leases/pile.js';
import { editProse, message, setting } from '../../../messages/message.js';
import { placeSettings } from '../../../messages/render.js';
import { onExamined } from '../../../messages/typed-command.js';
import { describeSmallerQuota, revokeUnusedAdvice } from '../../../triage/advise.js';
import { nameSnapshot } from '../../../triage/evidence/cluster/default-arguments.js';
import { findRespondingMembers } from '../../../triage/evidence/cluster/responding-members.js';
import {
  findSmallerQuota,
  measureKnownUse,
  type SmallerQuota,
} from '../../../triage/evidence/cluster/storage.js';
import { findLocal } from '../../../triage/evidence/host/own-member.js';
import { describeFillingLeases } from '../../../triage/evidence/writes/lease-space.js';
import { type Finding, listSteps } from '../../../triage/result/finding.js';
import { hasChoice } from '../choices.js';
import type { FindRemedy, Refusal, Remedy, RemedyContext } from '../remedy.js';

export const findSpaceRemedy: FindRemedy = (finding, context) => {
  if (hasChoice(context.choices)) {
    return undefined;
  }
  const leases = describeFillingLeases(context.etcd);
  const revoke = { text: capitalize(revokeUnusedAdvice.next), commands: revokeUnusedAdvice.commands };
  const afterwards = [...(leases === undefined ? [] : [revoke]), ...adviseCompaction(context)];
  switch (finding?.code) {
    case 'nospace-alarm': {
      const smaller = findSmallerQuota(context.etcd);
      if (smaller !== undefined) {
        return refuseToDropHistory(finding, context, smaller);
      }
      if (leases !== undefined && areLeasesOverQuota(context)) {
        const again = { text: 'Then free the space', commands: [onExamined('repair')] };
        return { reason: `leases alone fill the quota: ${leases}`, options: [revoke, again] };
      }
      const command = onExamined('reclaim', '--snapshot', join(context.directory, 'before-reclaim.db'));
      const steps = [{ text: 'Free space, and disarm the alarm', command }];
      return { title: 'Free space, so that the cluster accepts writes again', steps, afterwards };
    }
    case 'stale-nospace-alarm': {
      const steps = [{ text: 'Disarm the alarm', command: onExamined('disarm', 'NOSPACE') }];
      return { title: 'Disarm NOSPACE, so that the cluster accepts writes again', steps, afterwards };
    }
    default:
      return undefined;
  }
};

/** `reclaim` drops the history, which a quota that the other members have already would spare. */
function refuseToDropHistory({ next }: Finding, { etcd }: RemedyContext, smaller: SmallerQuota): Refusal {
  // The last step of the finding disarms the alarm.
  const raise = listSteps(next).slice(0, -1);
  return {
    reason: `${describeSmallerQuota(smaller)}, and repair changes no quota`,
    options: [
      ...raise.map((step) => ({ text: editProse(step, 0, capitalize), commands: [] })),
      { text: 'Then disarm the alarm', commands: [onExamined('disarm', 'NOSPACE')] },
      {
        text: 'Or, if no member may restart now, drop the history',
        commands: [onExamined('reclaim', '--snapshot', nameSnapshot(etcd))],
      },
    ],
  };
}

/** True if not even a defragmentation can end the alarm. */
function areLeasesOverQuota({ etcd }: RemedyContext): boolean {
  const bytes = (findValue(etcd.leases)?.count ?? 0) * leaseBytes.min;
  return findRespondingMembers(etcd).some((each) => bytes >= (measureKnownUse(each)?.bytes ?? Infinity));
}

/** Advises auto-compaction if it is off. Kubernetes needs none, because its API server compacts every five minutes. */
function adviseCompaction({ etcd, kubernetes }: RemedyContext): NonNullable<Remedy['afterwards']> {
  const retention = findLocal(etcd)?.etcd?.settings?.get('auto-compaction-retention') ?? '0';
  const hasLittleHistory = describeFillingLeases(etcd, 0.8) !== undefined;
  return kubernetes !== undefined || hasLittleHistory || !/^0*[a-z]*$/u.test(retention)
    ? []
    : [
        {
          text: message`On each member’s host: turn on auto-compaction, unless a client compacts. Otherwise the history fills the database again. Set ${placeSettings(message`${setting('auto-compaction-retention', '1h')}`, findLocal(etcd)?.etcd?.settingPlace)}, and restart one member at a time`,
          commands: [],
        },
      ];
}
