/** The procedure of OpenShift, whose operator adds and removes the members. */

import { safeText } from '../../../base/text/safe-text.js';
import { message } from '../../../messages/message.js';
import { comment, type Script } from '../../../messages/script.js';
import { onOtherHost } from '../../../messages/typed-command.js';
import {
  beginWith,
  chain,
  continueLines,
  type LostQuorum,
  mentionUntested,
  type NewHost,
  newDirectory,
  onHostOf,
  onSurvivor,
  type Procedure,
  type ProcedureStep,
  peerAddressOf,
  requireThat,
  toWord,
} from './script.js';
import {
  markRestored,
  nameRestore,
  prepareSource,
  requireSnapshot,
  restoreDirectory,
  unknownBackup,
} from './source.js';

const script = (name: string): string => `sudo -E /usr/local/bin/${name}.sh`;
const admin = 'Where oc is logged in to this cluster as cluster-admin';

const setOverrides = (value: string): string =>
  `oc patch etcd/cluster --type=merge -p '{"spec":{"unsupportedConfigOverrides":${value}}}'`;

const disableQuorumGuard = setOverrides('{"useUnsupportedUnsafeNonHANonProductionUnstableEtcd":true}');
const awaitRestore = [disableQuorumGuard, 'oc adm wait-for-stable-cluster', setOverrides('null')];

const copyData = `sudo cp -a /var/lib/etcd ${newDirectory('/home/core/etcd')}`;

const untested = mentionUntested(
  'OpenShift',
  'https://docs.redhat.com/en/documentation/openshift_container_platform/4.19/html/etcd/backing-up-and-restoring-etcd-data',
);

export const describeOpenShiftRecovery = (lost: LostQuorum): Procedure =>
  lost.source === undefined
    ? restoreQuorum(lost)
    : {
        title: nameRestore(lost),
        manual: 'OpenShift, "Restoring to a previous cluster state"',
        steps: beginWith(untested, restoreSource(lost, lost.source)),
      };

/** cluster-restore.sh unpacks the static pods' resources, which only cluster-backup.sh saves next to its snapshot. */
function prepareResources(source: string): { readonly origin: string; readonly command: string } {
  const archive = `${restoreDirectory}/static_kuberesources.tar.gz`;
  const saved =
    source === unknownBackup
      ? 'RESOURCES'
      : source.replace(/^((?:\/.*)?\/)snapshot(_[^/]+)\.db$/u, '$1static_kuberesources$2.tar.gz');
  return saved === source
    ? {
        origin:
          'Red Hat documents this only for backups of cluster-backup.sh. The static pods keep their present resources.',
        command: `tar -czf ${archive} -C /etc/kubernetes static-pod-resources`,
      }
    : {
        origin: `${safeText(saved)} is the archive that cluster-backup.sh saved with the snapshot.`,
        command: `cp ${toWord(saved)} ${archive}`,
      };
}

function restoreSource(lost: LostQuorum, source: string): readonly ProcedureStep[] {
  const snapshot = `${restoreDirectory}/snapshot.db`;
  const { origin, command } = prepareResources(source);
  const hasScript = requireThat(
    'test -x /usr/local/bin/disable-etcd.sh',
    'This version needs more steps: follow its manual.',
  );
  return [
    ...beginWith(comment(origin), prepareSource(lost, snapshot, [command])),
    ...lost.others.map((other) => ({
      text: `${onHostOf(other)}, if it still runs: stop etcd, and keep a copy of its data`,
      lines: [
        comment('Open SSH sessions to all control plane hosts first, because the API stops.'),
        ...chain(script('disable-etcd'), copyData),
      ],
    })),
    {
      text: 'Here, over SSH: keep a copy of the data, and restore the snapshot. It must be from the same z-stream release',
      lines: chain(
        requireSnapshot(snapshot),
        hasScript,
        script('disable-etcd'),
        copyData,
        `${script('cluster-restore')} ${restoreDirectory}`,
        markRestored(snapshot),
      ),
    },
    {
      text: `${admin}, once the API responds: turn the quorum guard off until the control plane is stable`,
      lines: awaitRestore,
    },
  ];
}

function restoreQuorum(lost: LostQuorum): Procedure {
  const name = safeText(lost.survivor.name);
  return {
    title: `Restore the quorum from the data of ${name}`,
    manual: 'OpenShift, "Quorum restoration"',
    steps: beginWith(untested, [
      ...lost.others.map((other) => ({
        text: `${onHostOf(other)}, if it still runs: keep a copy of its data`,
        lines: [copyData],
      })),
      {
        text: `${onSurvivor(lost)}: keep a copy of the data, and restore the quorum. Nodes that are online join by themselves`,
        lines: chain('test -x /usr/local/bin/quorum-restore.sh', copyData, script('quorum-restore')),
      },
      {
        text: `${admin}: delete and create again each machine that is offline, one at a time, never that of ${name}`,
        lines: [
          comment(
            'Without the Machine API: "oc delete node NODE", then install the host as it was installed before.',
          ),
          'oc get machines -n openshift-machine-api -o wide',
          'oc delete machine -n openshift-machine-api OFFLINE-MACHINE',
        ],
      },
      {
        text: `${admin}: wait for the control plane, up to 15 minutes`,
        lines: ['oc adm wait-for-stable-cluster'],
      },
      {
        text: `On the control plane hosts, only if ${name} has no quorum-restore.sh or its data is damaged: restore a backup`,
        lines: [
          comment(
            message`If its data is damaged, first run ${onOtherHost('recover')} on its host, which may salvage the later writes.`,
          ),
          comment(
            'Follow "Restoring to a previous cluster state" of your version: older ones have more steps.',
          ),
          comment(
            'DIRECTORY needs both files of cluster-backup.sh, from the same z-stream release, under their names:',
          ),
          comment('snapshot_*.db and static_kuberesources_*.tar.gz. Open SSH sessions to all hosts first.'),
          comment(`  on each host:  ${script('disable-etcd')} && ${copyData}`),
          comment(`  on ${name}:  ${script('cluster-restore')} /home/core/DIRECTORY`),
          ...awaitRestore.map((line) => comment(`  ${line}`)),
        ],
      },
    ]),
  };
}

/** Follows "Replacing an unhealthy etcd member whose etcd pod is crashlooping". */
export function describeOpenShiftJoin({ member }: NewHost): Script {
  // `mkdir` fails if the commands are typed again.
  const kept = '/var/lib/etcd.before-$(date +%F)';
  return [
    untested,
    comment(
      `If the machine of ${safeText(member.name)} is lost or new, create it as that page says. The operator adds the member.`,
    ),
    comment(
      'If only its etcd fails, keep the machine. As root on that host, stop the pod and keep its data aside:',
    ),
    ...chain(
      requireThat(
        `ip -o address | grep -qF ${toWord(` ${peerAddressOf(member)}/`)}`,
        `This is not the host of ${member.name}.`,
      ),
      `mkdir -m 700 ${kept}`,
      `mv /etc/kubernetes/manifests/etcd-pod.yaml /var/lib/etcd/* ${kept}`,
    ),
    comment(`${admin}, have the operator deploy that pod again:`),
    disableQuorumGuard,
    ...chain(
      continueLines(
        'oc delete secret -n openshift-etcd',
        ['peer', 'serving', 'serving-metrics'].map((role) => toWord(`etcd-${role}-${member.name}`)),
      ),
    ),
    `oc patch etcd/cluster --type=merge -p '{"spec":{"forceRedeploymentReason":"recovery-'"$(date +%s)"'"}}'`,
    setOverrides('null'),
  ];
}
