import { endProgramCommand } from '../../../etcd/distributions/steps/pods.js';
import { markRestart, message, setting, type Text } from '../../../messages/message.js';
import { hostCommand, onExamined } from '../../../messages/typed-command.js';
import type { StartCause } from '../../evidence/start/cause.js';
import type { CauseId, CorrectableMessageId } from '../../evidence/start/cause-ids.js';
import type { Advice } from '../../result/finding.js';
import { buildStep } from '../advice.js';

/** The correction of each cause that a known log message shows. */
export const messageAdvice: Readonly<Record<CorrectableMessageId, Text>> = {
  'unit-sandbox': message`check that each path in ReadWritePaths=, BindPaths= and similar settings of the unit exists, and run "${hostCommand('systemctl', 'daemon-reload')}"`,
  'disk-full':
    'free space or inodes on the file system of the data directory. Do not remove anything below member/',
  'read-only-directory': 'look for disk errors in dmesg, check the file system, and mount it read-write',
  'disk-error': 'read dmesg, and copy the data directory to a healthy disk before you repair the file system',
  'out-of-memory': 'free memory on this host, or raise the memory limit of etcd',
  'open-files': 'raise LimitNOFILE in the unit of etcd, or of the container runtime',
  'address-missing':
    'put an address of this host into the URLs that etcd listens on. If the host has moved, also change the certificates and the peer URL of the member',
  'port-in-use': message`find that process with "${hostCommand('ss', '-ltnp')}", and stop it or give it another port`,
  'port-forbidden': 'allow the port in SELinux or AppArmor, or use a port above 1023',
  'data-locked': 'stop the other etcd that uses this data directory',
  'key-mismatch': 'put the matching key in place, or issue the certificate again',
  'certificate-file':
    'put the file in place, readable for the user of etcd and mounted into its container; or correct the flag that names it',
  'config-file': 'correct the file that --config-file names',
  'wrong-owner':
    'make the user of etcd the owner of the data directory, with mode 700. If the owner is right, check SELinux and the mount',
  'version-mismatch': message`start the version that wrote the data. To return to the older version, then run "${onExamined('downgrade', 'enable', 'VERSION')}", which shows the steps`,
  'newer-entry':
    'install the next minor version of etcd on this host, such as 3.5 after 3.4. The entry is in its WAL, so its present version crashes at each start. Other members with that version need the same upgrade',
  'cluster-version': 'start the minor version of etcd that the other members run',
  'v2-data': message`go back to etcd 3.5, with ${setting('enable-v2')}. "${onExamined('check', 'upgrade', '3.6')}" then shows how to remove the v2 data`,
  'leftover-learners': message`after an upgrade to 3.6: go back to 3.5.26 or later, which repairs the member list, then upgrade again. Otherwise raise ${setting('max-learners')}`,
  'member-list': message`add this member to the cluster if it is not listed, and set ${setting('initial-cluster')} to exactly the listed members`,
  'peers-unreachable': message`check that the members in ${setting('initial-cluster')} run, the network to their peer ports, and the peer certificates`,
  'initial-cluster': message`list the member in ${setting('initial-cluster')} once, with its ${setting('name')} and its ${setting('initial-advertise-peer-urls')}`,
  'duplicate-name': message`give each member a unique ${setting('name')}, and all members a new discovery token`,
  'unknown-flag':
    'remove or correct the flag. 3.6 has dropped --enable-v2 and --proxy*, and 3.7 all --experimental-* flags',
  'conflicting-flags':
    'keep only one of the two settings. Remove each flag that is also set as an ETCD_* variable, and keep its value in the variable',
  'invalid-flag': 'correct the setting that the message names',
  'other-token':
    'give k3s or RKE2 the token with which the cluster was created. It is the file server/token in the data directory of another server, or in a backup',
  'missing-file': 'put the file in place, or correct the setting that names it',
  'cannot-execute':
    'check that the program exists and is built for this CPU, and that the user and the directories of its unit exist',
  'certificate-expired': 'check the clocks of the members, and renew the peer certificates that have expired',
  'certificate-authority': message`sign the peer certificates of all members with a CA that is in the ${setting('peer-trusted-ca-file')} of every member`,
  'certificate-names':
    'issue a new peer certificate for the member with that address, and include the address in its SANs',
  'certificate-rejected':
    'check the dates, the SANs and the CA of the peer certificate, and that it allows both server and client use. The log of a peer says which check failed',
  'peer-scheme': message`on each member, set ${setting('listen-peer-urls')} back to the scheme in the member list, and restart it${markRestart()}. To switch the scheme once there is a quorum, run "${onExamined('member', 'update', 'NAME', 'PEER_URL')}" and restart, one member at a time`,
  'database-locked':
    'stop any other process that has member/snap/db open. If there is none, wait: a large database takes minutes on a slow disk',
  'not-a-member':
    'if the host was renamed, give it its former name back. Otherwise let it join again, or run the only server once with --cluster-reset',
  'no-quorum':
    'start the other members. If they run, check the network to their peer ports, and the peer certificates',
  'kubelet-swap': message`turn swap off with "${hostCommand('swapoff', '-a')}", and in /etc/fstab; or set failSwapOn: false in the configuration of the kubelet`,
  'kubelet-certificate': message`make a new kubelet.conf with "${hostCommand('kubeadm', 'kubeconfig', 'user')}": kubeadm’s "certs renew" does not renew it. "Kubelet client certificate rotation fails" in Kubernetes’ page "Troubleshooting kubeadm" has the steps`,
  'kubelet-kubeconfig': message`restore its kubeconfig and the certificate that it names, or create a new kubelet.conf with "${hostCommand('kubeadm', 'kubeconfig', 'user')}". It is normal that bootstrap-kubelet.conf is missing`,
  'runtime-without-cri':
    'remove "cri" from disabled_plugins in /etc/containerd/config.toml, correct what containerd logs about that plugin, and restart containerd. It must be 1.6 or later',
  'runtime-down': 'start the container runtime, or give the kubelet the socket on which it listens',
  'kubelet-flag': 'remove the flag from the unit, the environment files or the configuration of the kubelet',
  'kubelet-cgroup-v1': 'boot with cgroup v2, or set failCgroupV1: false in the configuration of the kubelet',
  'kubelet-config': 'correct or restore its configuration file. You can copy it from another node',
  'kubelet-checkpoint':
    'move the file that the message names out of /var/lib/kubelet, and restart the kubelet. It writes a new file; pods with pinned CPUs or devices need a restart afterwards',
  'kubelet-cgroups':
    'if the message names a reserved cgroup, create it or correct the kubelet’s setting. If it names drivers or controllers, give the kubelet and the container runtime the same cgroup driver, and enable those controllers',
  'invalid-manifest': 'correct the manifest',
  'image-missing':
    'correct the image in the manifest, make the registry reachable, or import the image on this host',
  'pod-not-created': 'correct the error in the message, in the manifest or in the container runtime',
  'probe-failed': message`compare the address of the probe in the manifest with ${setting('listen-metrics-urls')}. If they agree, etcd was unhealthy or too slow: check the disk, or raise failureThreshold`,
  'stopped-repeatedly':
    'give the kubelet and the container runtime the same cgroup driver (SystemdCgroup in /etc/containerd/config.toml), and check the probes in the manifest',
  'unit-environment': 'restore the file that EnvironmentFile= names in the unit',
  'unit-dependency': message`find that unit with "${hostCommand('systemctl', '--failed')}". It is often the mount of the data disk`,
  'start-limit': 'reset its start limit',
  'oom-killed':
    'raise the memory limit of etcd, or free memory on this host. Large range requests are the usual reason',
};

/** The correction of a cause without details. */
export function adviseById(cause: StartCause): Advice {
  if (cause.id === 'start-pending') {
    return buildStep(
      'wait up to two minutes, because the kubelet is slow while the API server hangs without etcd. Or end the API server, which the kubelet starts again',
      endProgramCommand('kube-apiserver'),
    );
  }
  const texts: Partial<Record<CauseId, Text>> = {
    ...messageAdvice,
    'unknown-failure': 'read its log, and copy the data directory before you change anything in it',
  };
  return { next: texts[cause.id] ?? '' };
}
