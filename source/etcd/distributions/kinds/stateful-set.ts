import { markRestart, message, safeMessage, setting } from '../../../messages/message.js';
import type { Distribution } from '../distribution.js';
import type { StatefulSet } from '../installation.js';
import { describePodJoin } from '../procedures/stateful-set.js';
import { wordRenewal } from '../renewal.js';
import { superviseStatefulSet } from '../supervisors/stateful-set.js';

export const defineStatefulSet = (set: StatefulSet): Distribution => ({
  supervise: () => superviseStatefulSet(set),
  isManaged: true,
  addsMembers: false,
  renewal: wordRenewal(
    (it) =>
      message`renew ${it} in its Secret with the tool that created ${it}, then restart the pod${markRestart()}`,
  ),
  quota: safeMessage`${setting('quota-backend-bytes')} in the StatefulSet ${set.name}`,
  describeJoin: (host) => describePodJoin(set, host),
});
