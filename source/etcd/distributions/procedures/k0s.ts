/** The procedures of k0s. It has no reset: a lost quorum is restored from a backup, which needs no quorum. */

import { posix } from 'node:path';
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

const usualConfig = '/etc/k0s/k0s.yaml';

const findFlag = ({ unitFlags = [] }: K0s, flag: string): string | undefined =>
  unitFlags.find(([name]) => name === flag)?.[1];

const findDirectory = (k0s: K0s): string => findFlag(k0s, 'data-dir') ?? '/var/lib/k0s';

const formatDirectoryFlag = (k0s: K0s): string => toWord(`--data-dir=${findDirectory(k0s)}`);

function moveAside(k0s: K0s, name: 'etcd' | 'pki'): string {
  const path = `${findDirectory(k0s)}/${name}`;
  return `{ test ! -e ${toWord(path)} || mv ${toWord(path)} ${newDirectory(path)}; }`;
}

/** k0s runs with its defaults if the usual file is missing, but `k0s backup` then fails. */
const writeMissingConfig = (k0s: K0s): readonly (readonly string[])[] =>
  (findFlag(k0s, 'config') ?? usualConfig) === usualConfig
    ? [
        [
          `{ test -e ${usualConfig} || { k0s config create > ${backups}.yaml && \\`,
          `  install -D -m 600 ${backups}.yaml ${usualConfig}; }; }`,
        ],
      ]
    : [];

/** `k0s backup` archives the configuration under its own name, but `k0s restore` opens `k0s.yaml`. */
function prepareArchive(k0s: K0s): { readonly commands: readonly string[]; readonly archive: string } {
  const saved = `${backups}/k0s_backup_*.tar.gz`;
  const config = findFlag(k0s, 'config') ?? usualConfig;
  const copy = `${backups}/restore.tar`;
  return posix.basename(config) === 'k0s.yaml'
    ? { commands: [`tar -tzf ${saved} k0s.yaml >/dev/null`], archive: saved }
    : {
        commands: [
          `gzip -dc ${saved} > ${copy}`,
          `cp ${toWord(config)} ${backups}/k0s.yaml`,
          `tar -rf ${copy} -C ${backups} k0s.yaml`,
          `gzip -f ${copy}`,
        ],
        archive: `${copy}.gz`,
      };
}

export function describeK0sRecovery(k0s: K0s, lost: LostQuorum): Procedure {
  const directory = formatDirectoryFlag(k0s);
  const { commands, archive } = prepareArchive(k0s);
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
            ...writeMissingConfig(k0s),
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
          ...commands,
          stop,
          // `k0s restore` refuses a directory with data.
          moveAside(k0s, 'etcd'),
          `k0s restore ${directory} ${archive}`,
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
    '# So is pki/: if k0s.yaml names files of your own in there, copy them elsewhere and correct their paths first.',
    ...mentionFlags(unitFlags.filter(([, value]) => value === hiddenSetting)),
    ...chain(
      `test -s ${tokenFile}.new`,
      `{ ! systemctl cat k0scontroller >/dev/null 2>&1 || ${stop}; }`,
      `install -m 600 ${tokenFile}.new ${tokenFile}`,
      continueLines('k0s install controller --force', [
        `--token-file=${tokenFile}`,
        ...formatFlags(unitFlags),
      ]),
      // A controller ignores its token if it has a database. Up to 1.29.11, 1.30.7 and 1.31.3 it does so if it has
      // the CA's key, and then starts an empty cluster.
      moveAside(k0s, 'etcd'),
      moveAside(k0s, 'pki'),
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
