/** Starts a pod of a StatefulSet as a new member. */

import { message } from '../../../messages/message.js';
import { renderPlain } from '../../../messages/render.js';
import { comment, type Script, userShell } from '../../../messages/script.js';
import type { StatefulSet } from '../installation.js';
import { findPod } from '../pod-names.js';
import { kubectlFor, nameSetCluster } from '../supervisors/stateful-set.js';
import type { NewHost } from './script.js';

/**
 * The steps follow the addition of the member, because etcd stores a member id at its first start on an empty volume.
 * They replace the volume even if it looks empty: each failed start may have stored the id of the removed member.
 */
export function describePodJoin(set: StatefulSet, { member, cluster }: NewHost): Script {
  const pod = findPod(member.peerUrls);
  if (pod === undefined) {
    return [];
  }
  const others = new Set(cluster.map((pair) => pair.split('=')[0])).size - 1;
  const strategy = '{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}';
  return [
    comment(`In another terminal, start the pod ${pod.name} on a new volume. ${nameSetCluster(set)}.`),
    comment('If an operator or a GitOps tool would undo a change of the StatefulSet, pause it first.'),
    comment('If initial-cluster-state is not in its arguments or variables, set it to existing first.'),
    ...(pod.ordinal < others ? [] : [comment('The steps are for a pod that exists. They add no replica.')]),
    comment(
      `These commands stop unless ${pod.name} is the only pod that is not ready. They turn off rolling updates,`,
    ),
    comment('set the state to existing, retain the old volumes, and delete the pod with its claims.'),
    // The block has no comments, because an interactive zsh would fail on them.
    userShell(['(', 'set -e', ...listJoinLines(set, pod.name, others), ')']),
    comment('Set the state to existing in your manifest or chart values too.'),
    comment(
      `Only after ${pod.name} is promoted, allow rolling updates again if you had them. That restarts the other pods one by one:`,
    ),
    comment(message`${kubectlFor(set, 'patch', `statefulset/${set.name}`, '-p', strategy)}`),
  ];
}

function listJoinLines(set: StatefulSet, pod: string, others: number): readonly string[] {
  const kubectl = renderPlain(kubectlFor(set));
  const owner = `statefulset/${set.name}`;
  return [
    // These checks stop the steps in a healthy cluster with the same names, and if they are pasted again later.
    `ready=$(${kubectl} get pod ${pod} -o jsonpath='{.status.conditions[?(@.type=="Ready")].status}')`,
    `test "$ready" != True || { echo '${pod} is ready, so nothing was changed' >&2; exit 1; }`,
    `${kubectl} wait ${owner} --for=jsonpath='{.status.readyReplicas}'=${others} --timeout=10s`,
    // A rolling update begins at the highest ordinal, and would restart a pod that the quorum needs.
    `${kubectl} patch ${owner} -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'`,
    // etcd refuses a flag together with its variable, so the setting is changed where it is.
    `${kubectl} get ${owner} -o jsonpath='{.spec.template}' |`,
    String.raw`  sed -E 's/(cluster-state(=| |",")|CLUSTER_STATE","value":")new/\1existing/; s/.*/{"spec":{"template":&}}/' |`,
    `  ${kubectl} patch ${owner} --type=merge --patch-file=/dev/stdin`,
    // The pod may also mount a claim that is not its own, such as the backups of Bitnami's chart.
    `for claim in $(${kubectl} get ${owner} -o jsonpath='{.spec.volumeClaimTemplates[*].metadata.name}'); do`,
    `  volume=$(${kubectl} get pvc "$claim-${pod}" --ignore-not-found -o jsonpath='{.spec.volumeName}')`,
    `  test -z "$volume" || volume=$(${kubectl} get pv "$volume" --ignore-not-found -o name)`,
    `  test -z "$volume" || ${kubectl} patch "$volume" -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
    `  ${kubectl} delete pvc "$claim-${pod}" --ignore-not-found --wait=false`,
    'done',
    `${kubectl} delete pod ${pod} --timeout=2m`,
  ];
}
