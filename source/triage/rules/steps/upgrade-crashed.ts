import { message, type Text } from '../../../messages/message.js';
import { onOtherHost } from '../../../messages/typed-command.js';
import type { NewerEntryCrash } from '../../evidence/cluster/newer-entry.js';
import { namesOf } from '../../evidence/cluster/responding-members.js';

/** Says what to do about the members that may have crashed on the WAL entry of a newer member. */
export function adviseUpgradeOfCrashed({ isSeen, others, versions }: NewerEntryCrash): Text {
  if (others.length === 0) {
    return 'upgrade the member on this host. That loses nothing, and needs no new cluster';
  }
  const [hosts, them] = others.length === 1 ? ['host', 'it'] : ['hosts', 'them'];
  const lead = isSeen
    ? 'upgrade the member on this host'
    : `${versions}. A member with 3.4 can crash on the WAL entries of a newer member`;
  return message`${lead}. On the ${hosts} of ${namesOf(others)}, run ${onOtherHost('triage')}. If it reports such a crash, upgrade ${them} ${isSeen ? 'too' : 'to 3.5'}. That loses nothing, and needs no new cluster`;
}
