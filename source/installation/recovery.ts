/**
 * Says how to bring a cluster back that has lost its quorum, for each kind of installation. Every line can be
 * copied as it stands: it is a command, or a comment that begins with `#`.
 */

import { shellWord } from '../../node-core/ports/shell-word.js';
import { safeText } from '../presentation/safe-text.js';
import {
  formatCommand,
  formatEtcdCommand,
  listSettings,
  type MemberAddress,
  placeholder,
} from './etcd-settings.js';
import type { HostEtcd } from './installation.js';

export interface SurvivingHost {
  readonly member: MemberAddress;
  /** A command that succeeds once the member answers reads again. */
  readonly healthCommand: string;
}

/** The procedure of the tool that manages etcd. Undefined when etcd itself has to be started differently. */
export function ownRecovery({ installation }: HostEtcd): readonly string[] | undefined {
  switch (installation.kind) {
    case 'openshift':
      return [
        '# OpenShift has a script for this on its control plane hosts:',
        'ls /usr/local/bin/*-restore.sh',
      ];
    case 'talos':
      return [
        '# Talos starts a new cluster from the snapshot. First reset the other control plane machines:',
        'talosctl bootstrap --recover-from=SNAPSHOT --nodes ADDRESS',
      ];
    case 'rke1':
      return [
        '# Where cluster.yml is. RKE looks for the snapshot in /opt/rke/etcd-snapshots of the host:',
        'rke etcd snapshot-restore --name SNAPSHOT',
      ];
    case 'kops':
      return ['# etcd-manager restores its own backups: follow the guide of kops for etcd.'];
    default:
      return undefined;
  }
}

/**
 * Starts one member as a cluster of its own, with all its data. The data is copied first.
 * @param etcd the settings of the member. Undefined when they are not known
 */
export function describeReset(etcd: HostEtcd | undefined, host: SurvivingHost): readonly string[] {
  const { member, healthCommand } = host;
  const wait = `until ${healthCommand}; do sleep 1; done`;
  const directory = findDataDirectory(etcd, member);
  const data = toWord(directory ?? unknownDirectory);
  const copy = `cp -a ${data} ${data}.before`;
  switch (etcd?.installation.kind) {
    case 'k3s':
    case 'rke2': {
      const { service, program, directory, config, stop } = rancherOf(etcd);
      return [
        ...stop,
        '# The reset refuses to run while config.yaml or config.yaml.d names another server.',
        `[ ! -f ${config} ] || \\`,
        `  sed -i.before -E '/^"?server"?:/d' ${config}`,
        ...chain(
          [`cp -a ${directory}/server/db ${directory}/server/db.before`],
          [`${program} server --cluster-reset --data-dir=${directory}`],
        ),
        `systemctl start ${service}`,
      ];
    }
    case 'kubeadm':
    case 'static-pod': {
      const manifest = toWord(etcd.installation.manifest);
      return [
        ...stopStaticPod(etcd.installation.manifest),
        ...chain(
          [copy],
          [
            String.raw`sed 's/^\( *\)- etcd$/&\n\1- --force-new-cluster/' /root/etcd.yaml \ `.trimEnd(),
            `  > ${manifest}`,
          ],
          [wait],
          [`cp /root/etcd.yaml ${manifest}`],
        ),
      ];
    }
    case 'service': {
      const { unit } = etcd.installation;
      return [
        `systemctl stop ${unit}`,
        ...chain(
          [copy],
          ['systemctl set-environment ETCD_FORCE_NEW_CLUSTER=true'],
          [`systemctl start ${unit}`],
          [wait],
          ['systemctl unset-environment ETCD_FORCE_NEW_CLUSTER'],
          [`systemctl restart ${unit}`],
        ),
      ];
    }
    default:
      return [
        '# Stop etcd there, and copy its data directory. Then start it once with the flags that it had,',
        '# and with --force-new-cluster:',
        ...formatEtcdCommand([
          ...listSettings(member, etcd),
          ...(directory === undefined ? [['data-dir', unknownDirectory] as const] : []),
          ['force-new-cluster', 'true'],
        ]),
        '# When this read has no error, stop etcd, and start it as before, without --force-new-cluster:',
        healthCommand,
      ];
  }
}

/**
 * Stops a member that still runs, and keeps its data. It must not run any more when another member starts a
 * cluster of its own, because both would take themselves for the same cluster.
 */
export function describeStop(etcd: HostEtcd | undefined, member: MemberAddress): readonly string[] {
  const directory = findDataDirectory(etcd, member);
  switch (etcd?.installation.kind) {
    case 'k3s':
    case 'rke2':
      return rancherOf(etcd).stop;
    case 'kubeadm':
    case 'static-pod':
      return stopStaticPod(etcd.installation.manifest);
    case 'service': {
      const data = toWord(directory ?? unknownDirectory);
      return [`systemctl stop ${etcd.installation.unit}`, `mv ${data} ${data}.before`];
    }
    default:
      return ['# Stop etcd there, and move its data directory away.'];
  }
}

/**
 * Joins commands, so that each runs only when those before it succeeded. After a restore that failed, etcd would start
 * an empty cluster.
 */
const chain = (...commands: readonly (readonly string[])[]): readonly string[] =>
  commands.flatMap((lines, index) =>
    index === commands.length - 1 ? lines : [...lines.slice(0, -1), `${lines.at(-1)} && \\`],
  );

const stopStaticPod = (manifest: string): readonly string[] => [
  `mv ${toWord(manifest)} /root/etcd.yaml`,
  "while crictl ps -q --name '^etcd$' | grep -q .; do sleep 1; done",
];

/**
 * Has another server of k3s or RKE2 join the cluster again, which the reset has left with one member. Without the URL of
 * that member in its configuration, it would start a cluster of its own.
 * @param host the address of the member that the reset has left
 */
export function describeRejoin(etcd: HostEtcd, host: string): readonly string[] | undefined {
  if (etcd.installation.kind !== 'k3s' && etcd.installation.kind !== 'rke2') {
    return undefined;
  }
  const { service, program, directory, config, stop } = rancherOf(etcd);
  const port = program === 'rke2' ? 9345 : 6443;
  return [
    ...stop,
    `mv ${directory}/server/db ${directory}/server/db.before`,
    `mkdir -p /etc/rancher/${program} && touch ${config}`,
    `chmod 600 ${config}`,
    `sed -i.before -E '/^"?(server|token|cluster-init)"?:/d' \\`,
    `  ${config}`,
    `echo ${toWord(`server: https://${host}:${port}`)} >> ${config}`,
    `echo "token: $(cat ${directory}/server/token)" >> \\`,
    `  ${config}`,
    ...(program === 'k3s'
      ? ['# If /etc/systemd/system/k3s.service has another --server, write this one there, too.']
      : []),
    `systemctl start ${service}`,
  ];
}

function rancherOf({ installation, settings }: HostEtcd) {
  const program = installation.kind === 'rke2' ? 'rke2' : 'k3s';
  const data = settings?.get('data-dir')?.replace(/\/server\/db\/etcd\/?$/u, '');
  const directory =
    installation.kind === 'rke2' ? installation.dataDirectory : (data ?? '/var/lib/rancher/k3s');
  const service = program === 'rke2' ? 'rke2-server' : 'k3s';
  return {
    program,
    service,
    directory: toWord(directory),
    config: `/etc/rancher/${program}/config.yaml`,
    // The containers of RKE2 go on without its service, and etcd is one of them.
    stop: [`systemctl stop ${service}`, ...(program === 'rke2' ? ['rke2-killall.sh'] : [])],
  };
}

const unknownDirectory = `${placeholder}data`;

const toWord = (text: string): string => shellWord(safeText(text));

/** Undefined when the settings of the members are not known. */
export function findDataDirectory(etcd: HostEtcd | undefined, member: MemberAddress): string | undefined {
  return listSettings(member, etcd).find(([name]) => name === 'data-dir')?.[1];
}

export interface RestoredHost {
  readonly member: MemberAddress;
  /** All members of the new cluster, each as `name=url`. */
  readonly cluster: readonly string[];
  readonly snapshot: string;
  /** Tells the new cluster from the old one, so that members of both never talk to each other. */
  readonly token: string;
  /** True when etcd is installed on the host already, so that only its data is replaced. */
  readonly isInstalled: boolean;
}

/** Raised above every revision that a client can have seen, as Kubernetes and etcd recommend. */
const bump = 1_000_000_000;

/** Creates the data directory of one member from the snapshot, and starts etcd on it. */
export function describeRestore(etcd: HostEtcd | undefined, host: RestoredHost): readonly string[] {
  const { member, cluster, snapshot, token, isInstalled } = host;
  const directory = findDataDirectory(etcd, member);
  const data = toWord(directory ?? `${member.name}.etcd`);
  const restore = formatCommand(`etcdscope snapshot restore ${toWord(snapshot)}`, [
    ['name', member.name],
    ...(directory === undefined ? [] : [['data-dir', directory] as const]),
    ['initial-cluster', cluster.join()],
    ['initial-cluster-token', token],
    ['bump-revision', String(bump)],
    ['mark-compacted', undefined],
    // The old data was moved next to it, and may be later. A question would read the lines that are pasted after this.
    ['yes', undefined],
  ]);
  const control = findControl(etcd);
  if (control !== undefined && isInstalled) {
    return [
      ...control.stop,
      `mv ${data} ${data}.before`,
      ...chain(restore, [`chown -R --reference=${data}.before ${data}`], [control.start]),
    ];
  }
  return [
    ...(isInstalled ? ['# Stop etcd, if it runs, and move its data directory away.'] : []),
    ...chain(restore, formatEtcdCommand(listSettings(member, etcd))),
  ];
}

/** The commands that stop and start etcd, where it has settings of its own. */
function findControl(
  etcd: HostEtcd | undefined,
): { readonly stop: readonly string[]; readonly start: string } | undefined {
  switch (etcd?.installation.kind) {
    case 'service': {
      const { unit } = etcd.installation;
      return { stop: [`systemctl stop ${unit}`], start: `systemctl start ${unit}` };
    }
    case 'static-pod': {
      const { manifest } = etcd.installation;
      return { stop: stopStaticPod(manifest), start: `mv /root/etcd.yaml ${toWord(manifest)}` };
    }
    default:
      return undefined;
  }
}
