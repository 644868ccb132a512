/** The commands for a new member that is a pod, besides the steps of its StatefulSet. */

import type { Pod } from '../../etcd/distributions/pod-names.js';
import { showPodLog } from '../../etcd/distributions/supervisors/stateful-set.js';
import { message } from '../../messages/message.js';
import { comment, type Script, userShell } from '../../messages/script.js';
import { onExamined } from '../../messages/typed-command.js';
import { planPortForwards, replacePodCommand } from '../../triage/advise.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isOutOfReach } from '../../triage/evidence/cluster/member-state.js';
import type { NewMember } from './plan.js';

/** A member that has started must keep its volume, because the leader remembers which entries it has. */
export const describeStartedPod = ({ name, set }: Pod): Script => [
  comment(
    message`${name} has joined, and keeps its volume. If it does not run, see why: ${showPodLog(set, name)}`,
  ),
];

/** Returns the commands that a replacement needs first. Undefined unless other pods lack a port forward. */
export function describeMissingForwards(evidence: ClusterEvidence, lost: MemberEvidence): Script | undefined {
  const forwards = planPortForwards(evidence, lost);
  return forwards === undefined || !evidence.members.some((each) => each !== lost && isOutOfReach(each))
    ? undefined
    : [
        comment('Forward a port to each other pod, and run the replacement again when they are open:'),
        ...forwards.toOthers,
        { ...replacePodCommand(lost), endpoints: forwards.endpoints },
      ];
}

/** Returns the lines that let this host see the new pod's progress. Empty if it needs no port forward. */
export function describeForwarding(
  evidence: ClusterEvidence,
  { name, peerUrls }: NewMember,
  clientUrls: readonly string[],
): Script {
  const forwards = planPortForwards(evidence, { peerUrls, clientUrls });
  if (forwards === undefined) {
    return [];
  }
  const { toOthers, toNewPod, endpoints, areNamed } = forwards;
  const promotion = { ...onExamined('member', 'add', name, peerUrls.join(), '--wait'), endpoints };
  return [
    comment('Forward a port to the pod as soon as it runs, so that its data can be checked.'),
    ...toOthers,
    userShell([`for try in $(seq 100); do ${toNewPod} && break; sleep 3; done &`]),
    ...(areNamed ? [] : [comment(message`Then have it promoted: ${promotion}`)]),
  ];
}
