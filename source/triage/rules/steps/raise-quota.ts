import { message, setting, type Text } from '../../../messages/message.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel, namesOf } from '../../evidence/cluster/responding-members.js';
import type { SmallerQuota } from '../../evidence/cluster/storage.js';
import { belongsHere } from '../../evidence/host/shared-host.js';
import { appendRestart } from './member-commands.js';

/** `m1 has a smaller quota than m2 and m3` */
export const describeSmallerQuota = ({ members, model }: SmallerQuota): string =>
  `${namesOf(members)} ${members.length === 1 ? 'has' : 'have'} a smaller quota than ${namesOf(model)}`;

export function adviseEqualQuota(evidence: ClusterEvidence, { members, bytes }: SmallerQuota): Text {
  const hosts =
    members.length === 1
      ? `the host of ${namesOf(members)}`
      : `the hosts of ${namesOf(members)}, one at a time`;
  const isHere = members.every((member) => belongsHere(evidence, member));
  const place = isHere
    ? `for ${namesOf(members)}${members.length === 1 ? '' : ', one at a time'}`
    : `on ${hosts}`;
  return message`${place}, set ${setting('quota-backend-bytes', String(bytes))}, and ${appendRestart('restart etcd', evidence, members, members.map(memberLabel))}`;
}
