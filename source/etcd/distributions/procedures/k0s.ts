/** The procedures of k0s. It has no reset: a lost quorum is restored from a backup, which needs no quorum. */

import { safeText } from '../../../base/text/safe-text.js';
import type { MemberAddress } from '../etcd-settings.js';
import { hiddenSetting, type Installation } from '../installation.js';
import {
  chain,
  continueLines,
  formatFlags,
  type LostQuorum,
  mentionFlags,
  type NewHost,
  newDirectory,
  onHostOf,
  onSurvivor,
  type Procedure,
  toWord,
} from './script.js';

type K0s = Extract<Installation, { readonly kind: 'k0s' }>;

const stop = 'systemctl stop k0scontroller';
const backups = '/root/k0s-backup-$(date +%F)';
const tokenFile = '/etc/k0s/join-token';

const findDirectory = ({ unitFlags = [] }: K0s): string =>
  unitFlags.find(([name]) => name === 'data-dir')?.[1] ?? '/var/lib/k0s';

const formatDirectoryFlag = (k0s: K0s): string => toWord(`--data-dir=${findDirectory(k0s)}`);

/** `k0s restore` refuses a directory with data, and a controller with data does not join. */
function moveData(k0s: K0s): string {
  const data = `${findDirectory(k0s)}/etcd`;
  return `{ test ! -e ${toWord(data)} || mv ${toWord(data)} ${newDirectory(data)}; }`;
}

export function describeK0sRecovery(k0s: K0s, lost: LostQuorum): Procedure {
  const directory = formatDirectoryFlag(k0s);
  return {
    title: `Restore a backup of ${safeText(lost.survivor.name)}, then have the other controllers join it`,
    manual: 'k0s, "Backup/Restore": https://docs.k0sproject.io/stable/backup/',
    steps: [
      {
        text: `${onSurvivor(lost)}, while k0s runs: save a backup`,
        lines: [
          `# If that fails, copy the newest earlier backup into ${backups}.`,
          ...chain(
            `mkdir -p -m 700 ${backups}`,
            `test -z "$(ls -A ${backups})"`,
            `k0s backup ${directory} --save-path=${backups}`,
          ),
        ],
      },
      ...lost.others.map((other) => ({
        text: `${onHostOf(other)}, if it still runs: stop it. If this prints "ok", it has a quorum: do not continue`,
        // No other host can ask this member.
        lines: chain(`! k0s kubectl ${directory} --request-timeout=10s get --raw /readyz/etcd`, stop),
      })),
      {
        text: `${onSurvivor(lost)}: keep the old data aside, restore the backup, and start k0s`,
        lines: chain(
          `gzip -t ${backups}/k0s_backup_*.tar.gz`,
          stop,
          moveData(k0s),
          `k0s restore ${directory} ${backups}/k0s_backup_*.tar.gz`,
          // The step does nothing when it is typed again.
          `mkdir -p ${backups}/restored`,
          `mv ${backups}/*.tar.gz ${backups}/restored`,
          'systemctl start k0scontroller',
        ),
      },
      ...lost.others.flatMap((other) => [
        {
          text: `${onSurvivor(lost)}: create a token for ${safeText(other.name)}`,
          lines: createToken(k0s, other),
        },
        { text: `${onHostOf(other)}, or a new one: have it join`, lines: join(k0s) },
      ]),
    ],
  };
}

const createToken = (k0s: K0s, { name }: MemberAddress): readonly string[] => [
  `# Copy the output to ${tokenFile}.new on the host of ${safeText(name)}.`,
  `k0s token create ${formatDirectoryFlag(k0s)} --role=controller --expiry=1h`,
];

/** The copied token is removed, so that the step does nothing when it is typed again, or on another host. */
function join(k0s: K0s): readonly string[] {
  const { unitFlags = [] } = k0s;
  return [
    '# It needs the same k0s version and k0s.yaml as this host, with its own addresses. Old data is kept aside.',
    ...mentionFlags(unitFlags.filter(([, value]) => value === hiddenSetting)),
    ...chain(
      `test -s ${tokenFile}.new`,
      `{ ! systemctl cat k0scontroller >/dev/null 2>&1 || ${stop}; }`,
      `install -m 600 ${tokenFile}.new ${tokenFile}`,
      continueLines('k0s install controller --force', [
        `--token-file=${tokenFile}`,
        ...formatFlags(unitFlags),
      ]),
      moveData(k0s),
      `rm ${tokenFile}.new`,
      'k0s start',
    ),
  ];
}

/** Follows "Remove or replace a controller" and "Manual Install". */
export function describeK0sJoin(k0s: K0s, { member }: NewHost): readonly string[] {
  const kubectl = `k0s kubectl ${formatDirectoryFlag(k0s)}`;
  return [
    '# On a controller that works. LOST-NODE is the controller that was lost, if there is one:',
    `${kubectl} delete --ignore-not-found node LOST-NODE`,
    `${kubectl} delete controlnode.autopilot.k0sproject.io LOST-NODE`,
    ...createToken(k0s, member),
    `# ${onHostOf(member)}:`,
    ...join(k0s),
  ];
}
