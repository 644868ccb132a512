/** The procedures of k3s and RKE2, which share their code for etcd. */

import { posix } from 'node:path';
import { safeText } from '../../../base/text/safe-text.js';
import { message } from '../../../messages/message.js';
import { comment, type Script } from '../../../messages/script.js';
import { type HostCommand, hostCommand, onOtherHost } from '../../../messages/typed-command.js';
import type { MemberAddress } from '../etcd-settings.js';
import { hiddenSetting, type Installation, type RancherServer, type UnitFlag } from '../installation.js';
import {
  beginWith,
  chain,
  continueLines,
  formatFlags,
  type LostQuorum,
  mentionFlags,
  mentionUntested,
  type NewHost,
  newDirectory,
  onHostOf,
  onSurvivor,
  type Procedure,
  type ProcedureStep,
  peerAddressOf,
  peerHostOf,
  requireThat,
  toWord,
} from './script.js';
import { markRestored, nameRestore, prepareSource, requireSnapshot, restoreDirectory } from './source.js';

export type RancherInstallation = Extract<Installation, { readonly kind: 'k3s' | 'rke2' }>;

interface Rancher extends RancherServer {
  readonly kind: 'k3s' | 'rke2';
  readonly dataDirectory: string;
  readonly db: string;
}

const manuals = {
  k3s: {
    name: 'K3s',
    restore: 'https://docs.k3s.io/cli/etcd-snapshot',
    join: 'https://docs.k3s.io/datastore/ha-embedded',
  },
  rke2: {
    name: 'RKE2',
    restore: 'https://docs.rke2.io/datastore/backup_restore',
    join: 'https://docs.rke2.io/install/ha',
  },
};

const snapshot = `${restoreDirectory}/snapshot.db`;

function addDefaults(installation: RancherInstallation): Rancher {
  const { kind, dataDirectory = `/var/lib/rancher/${kind}` } = installation;
  return {
    kind,
    dataDirectory,
    db: `${dataDirectory}/server/db`,
    unit: kind === 'k3s' ? kind : 'rke2-server',
    configFile: `/etc/rancher/${kind}/config.yaml`,
    filesWithServer: [],
    unitFlags: [],
    ...installation.server,
  };
}

export function describeRancherRecovery(installation: RancherInstallation, lost: LostQuorum): Procedure {
  const rancher = addDefaults(installation);
  const { survivor, others, source } = lost;
  const { name, restore } = manuals[rancher.kind];
  return {
    title:
      source === undefined
        ? `Reset the cluster to ${safeText(survivor.name)}, then have the other servers join it`
        : nameRestore(lost),
    manual: `${name}, "Snapshot Restore Steps"`,
    steps: beginWith(mentionUntested(name, restore), [
      ...prepareSource(lost, snapshot),
      ...others.map((other) => ({
        text: `${onHostOf(other)}, if it still runs: stop it`,
        lines: chain(...checkMember(rancher, other), ...stop(rancher)),
      })),
      describeReset(rancher, lost),
      ...others.map((other) => ({
        text: `${onHostOf(other)}: keep its data and snapshots aside, and have it join`,
        lines: describeRejoin(rancher, other, peerHostOf(survivor)),
      })),
    ]),
  };
}

/**
 * Succeeds only on the member's own host. A reset and a join both give the member a new name, so the commands
 * after this check do nothing when they are typed again.
 */
function checkMember(
  { db }: Rancher,
  { name }: MemberAddress,
  ...otherFiles: readonly string[]
): readonly (readonly string[])[] {
  const words = [name, `${db}/etcd/name`, ...otherFiles].map(toWord).join(' ');
  const reason = `This is not the host of ${name}, or its data was already replaced.`;
  return name === '' ? [] : [requireThat(`grep -qsxF -e ${words}`, reason)];
}

/** The installer of RKE2 uses /opt/rke2/bin if /usr/local is read-only or a mount, and leaves PATH as it is. */
function findUnusualDirectory({ program }: Rancher): string | undefined {
  const directory = program && posix.dirname(program);
  return !directory || ['/usr/bin', '/usr/local/bin'].includes(directory) ? undefined : directory;
}

/** For any server, because another host may have the programs in a usual directory. */
function extendPath(rancher: Rancher): readonly string[] {
  const directory = findUnusualDirectory(rancher);
  return directory === undefined ? [] : [`PATH="$PATH":${toWord(directory)}`];
}

const locateProgram = (rancher: Rancher, name: string): string =>
  posix.join(findUnusualDirectory(rancher) ?? '', name);

/** The server starts again even if the rotation fails. */
export function formatRancherRenewal(installation: RancherInstallation): string {
  const rancher = addDefaults(installation);
  const flags = formatFlags(rancher.unitFlags.filter(([name]) => name === 'data-dir' || name === 'config'));
  const rotate = [toWord(locateProgram(rancher, rancher.kind)), 'certificate rotate', ...flags].join(' ');
  return `systemctl stop ${toWord(rancher.unit)} && ${rotate}; systemctl start ${toWord(rancher.unit)}`;
}

export function endRke2Containers(installation: RancherInstallation): HostCommand {
  const rancher = addDefaults(installation);
  return hostCommand(
    'env',
    `RKE2_DATA_DIR=${rancher.dataDirectory}`,
    locateProgram(rancher, 'rke2-killall.sh'),
  );
}

/** The containers of RKE2 outlive its service, and etcd is one of them. The script finds them by the directory. */
function stop(rancher: Rancher): readonly string[] {
  const { kind, unit, dataDirectory } = rancher;
  const stopUnit = `systemctl stop ${toWord(unit)}`;
  return [
    ...extendPath(rancher),
    ...(kind === 'rke2'
      ? [
          'type rke2 rke2-killall.sh >/dev/null',
          stopUnit,
          `RKE2_DATA_DIR=${toWord(dataDirectory)} rke2-killall.sh`,
        ]
      : ['type k3s >/dev/null', stopUnit]),
  ];
}

function describeReset(rancher: Rancher, lost: LostQuorum): ProcedureStep {
  const { configFile, filesWithServer } = rancher;
  const files = lost.isSurvivorHere ? filesWithServer : [configFile, `${configFile}.d/`];
  const flags = lost.isSurvivorHere ? rancher.unitFlags : adaptFlags(rancher.unitFlags, lost.survivor);
  return {
    text: `${onSurvivor(lost)}: keep a copy of the data, reset the cluster, and start it`,
    lines: [
      ...(files.length === 0
        ? []
        : [
            comment(
              `First remove the key "server" from ${safeText(files.join(' and '))}: the reset refuses to run with it.`,
            ),
          ]),
      ...(lost.isSurvivorHere
        ? []
        : [
            comment(
              message`The flags are derived from this host. "${onOtherHost('recover')}" on that host prints the flags of its unit.`,
            ),
          ]),
      ...mentionFlags(flags.filter(([, value]) => value === hiddenSetting)),
      ...(lost.source === undefined
        ? []
        : [
            comment(
              'The restore needs the server token from the time of that data. If it has changed, set the key "token".',
            ),
          ]),
      ...reset(rancher, lost, flags),
    ],
  };
}

function reset(rancher: Rancher, { survivor, source }: LostQuorum, flags: readonly UnitFlag[]): Script {
  const { kind, unit, db } = rancher;
  const data = toWord(`${db}/etcd`);
  // A reset renames the member and writes reset-flag before it starts etcd. Both would prevent a retry.
  const oldName = `${db}/name-before-reset`;
  const isRestore = source !== undefined;
  return chain(
    // A host that has lost its data has no name either.
    ...(isRestore ? [requireSnapshot(snapshot)] : checkMember(rancher, survivor, oldName)),
    ...stop(rancher),
    ...(isRestore
      ? [[`{ test ! -e ${data} || \\`, `  cp -a ${data} ${newDirectory(db)}; }`]]
      : [`cp -a ${data} ${newDirectory(db)}`, `echo ${toWord(survivor.name)} > ${toWord(oldName)}`]),
    `rm -f ${toWord(`${db}/reset-flag`)}`,
    // A shell does not have the unit's flags. Without them the member gets another name and peer URL.
    continueLines(`${kind} server --cluster-reset`, [
      ...(isRestore ? [`--etcd-s3=false --cluster-reset-restore-path=${snapshot}`] : []),
      ...formatFlags(flags),
    ]),
    `rm -f ${toWord(oldName)}`,
    ...(isRestore ? [markRestored(snapshot)] : []),
    `systemctl start ${toWord(unit)}`,
  );
}

const isOfOneHost = ([name]: UnitFlag): boolean => /^(?:node-.*|(?:advertise|bind)-address)$/u.test(name);

/** The flags for another server. Its member is named after its node, and its peer URL has the node's address. */
function adaptFlags(flags: readonly UnitFlag[], member: MemberAddress): readonly UnitFlag[] {
  const own: readonly UnitFlag[] = [
    ['node-ip', peerAddressOf(member)],
    ['node-name', member.name.replace(/-[\da-f]{8}$/u, '')],
  ];
  return [
    ...flags.filter((flag) => !isOfOneHost(flag)),
    ...own.filter(([name]) => flags.some(([each]) => each === name)),
  ];
}

const formatJoinUrl = ({ kind }: Rancher, host: string): string =>
  `https://${host}:${kind === 'rke2' ? 9345 : 6443}`;

/** A server without data and without this key starts a new, empty cluster. */
const checkServerKey = ({ configFile }: Rancher): readonly string[] =>
  continueLines(`grep -rqsE '^([^#]*[{,])? *"?server"?: *.?https:'`, [
    `${toWord(configFile)} ${toWord(`${configFile}.d`)}`,
  ]);

function describeServerKey(rancher: Rancher, host: string): Script {
  const { configFile, filesWithServer, dataDirectory } = rancher;
  const others = filesWithServer.filter((file) => file !== configFile);
  return [
    comment(
      `First set these keys in ${safeText(configFile)}, each on a line of its own. Nothing starts without "server".`,
    ),
    comment(`  server: ${safeText(formatJoinUrl(rancher, host))}`),
    comment(`  token: the text of ${safeText(dataDirectory)}/server/token on a server that works`),
    comment(
      `A "server" in ${safeText(others.join(', ') || `${configFile}.d/`)} or a --server in the unit overrides it: change that too.`,
    ),
  ];
}

const moveData = (rancher: Rancher, member: MemberAddress): Script =>
  chain(
    ...checkMember(rancher, member),
    checkServerKey(rancher),
    ...stop(rancher),
    // The manual removes the directory, and with it db/snapshots.
    `mv ${toWord(rancher.db)} ${newDirectory(rancher.db)}`,
  );

const describeRejoin = (rancher: Rancher, member: MemberAddress, host: string): Script => [
  ...describeServerKey(rancher, host),
  ...moveData(rancher, member),
  ...chain(checkServerKey(rancher), `systemctl start ${toWord(rancher.unit)}`),
];

export function describeRancherJoin(installation: RancherInstallation, host: NewHost): Script {
  const rancher = addDefaults(installation);
  const { kind, dataDirectory, configFile, unit } = rancher;
  const kubectl =
    kind === 'k3s'
      ? 'k3s kubectl'
      : `${toWord(`${dataDirectory}/bin/kubectl`)} --kubeconfig=/etc/rancher/rke2/rke2.yaml`;
  return [
    mentionUntested(manuals[kind].name, manuals[kind].join),
    comment('On a server that works. LOST-NODE is the node of the lost member, if it is still listed:'),
    ...chain(...extendPath(rancher), `${kind} --version`),
    ...['get nodes', 'delete node LOST-NODE'].flatMap((words) =>
      chain(...extendPath(rancher), `${kubectl} ${words}`),
    ),
    comment(`${onHostOf(host.member)}, with the other keys of ${safeText(configFile)} as on this host:`),
    ...describeServerKey(rancher, host.otherHost),
    comment(`If it has no ${kind} yet, install the VERSION that was printed:`),
    ...describeInstallation(rancher, host.member),
    comment('If it was this member before, keep its data and snapshots aside:'),
    ...moveData(rancher, host.member),
    comment('In both cases:'),
    ...chain(checkServerKey(rancher), `systemctl enable --now ${toWord(unit)}`),
  ];
}

/** The installer writes a new unit, which would drop the flags of an earlier installation. */
function describeInstallation(rancher: Rancher, member: MemberAddress): Script {
  const { kind, unitFlags } = rancher;
  const flags = adaptFlags(unitFlags, member);
  const untold = unitFlags.filter(
    (flag) => flag[1] === hiddenSetting || !flags.some(([name]) => name === flag[0]),
  );
  return kind === 'k3s'
    ? [
        ...mentionFlags(untold),
        ...chain(...extendPath(rancher), '! command -v k3s', [
          'curl -sfL https://get.k3s.io | \\',
          ...continueLines(
            '  INSTALL_K3S_VERSION=VERSION INSTALL_K3S_SKIP_ENABLE=true sh -s - server',
            formatFlags(flags),
          ),
        ]),
      ]
    : [
        ...mentionFlags(unitFlags),
        ...chain(
          ...extendPath(rancher),
          '! command -v rke2',
          'curl -sfL https://get.rke2.io | INSTALL_RKE2_VERSION=VERSION sh -',
        ),
      ];
}
