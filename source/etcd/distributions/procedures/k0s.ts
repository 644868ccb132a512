/** The procedures of k0s. It has no reset, so even the survivor's own data is restored as a backup. */

import { safeText } from '../../../base/text/safe-text.js';
import { message } from '../../../messages/message.js';
import { comment, type Script } from '../../../messages/script.js';
import { withoutCluster } from '../../../messages/typed-command.js';
import type { MemberAddress } from '../etcd-settings.js';
import { hiddenSetting, type Installation } from '../installation.js';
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
  requireThat,
  toWord,
} from './script.js';
import { markRestored, nameRestore, prepareSource, requireSnapshot, restoreDirectory } from './source.js';

export type K0s = Extract<Installation, { readonly kind: 'k0s' }>;

export const usualK0sUnit = 'k0scontroller';

const referTo = (page: string) =>
  mentionUntested('k0s', `https://docs.k0sproject.io/stable/${page}/`, 'cluster with workers');

const snapshotName = 'etcd-snapshot.db';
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

const systemctl = (verb: string, { unit = usualK0sUnit }: K0s): string => `systemctl ${verb} ${toWord(unit)}`;

/** `k0s backup` asks etcd for a snapshot, which a member that has restarted without a quorum does not serve. */
function saveOwnData(k0s: K0s, lost: LostQuorum, directory: string): ProcedureStep {
  const snapshot = `${directory}/${snapshotName}`;
  return {
    text: `${onSurvivor(lost)}: stop k0s, and save its data as a checked snapshot`,
    lines: chain(
      requireThat(
        `test ! -e ${snapshot}.restored`,
        'This was already done today. To repeat it, rename /root/k0s-backup-DATE.',
      ),
      `mkdir -p -m 700 ${directory}`,
      systemctl('stop', k0s),
      message`${withoutCluster('snapshot', 'save')} ${snapshot} --file ${toWord(`${findDirectory(k0s)}/etcd`)}`,
    ),
  };
}

/** `k0s restore` needs only the snapshot and k0s.yaml, and skips what else an archive lacks (k0s: pkg/backup). */
function restore(k0s: K0s, directory: string): Script {
  const config = findFlag(k0s, 'config') ?? usualConfig;
  const copy = `${directory}/k0s.yaml`;
  return [
    comment(
      'The certificates in pki/ stay as they are. If they were lost too, restore an archive of "k0s backup" instead.',
    ),
    ...chain(
      requireSnapshot(`${directory}/${snapshotName}`),
      // k0s runs with its defaults if the usual file is missing.
      config === usualConfig
        ? `{ if test -e ${config}; then cat ${config}; else k0s config create; fi; } > ${copy}`
        : `cp ${toWord(config)} ${copy}`,
      `tar -czf ${directory}/restore.tar.gz -C ${directory} ${snapshotName} k0s.yaml`,
      systemctl('stop', k0s),
      // `k0s restore` refuses a directory with data.
      moveAside(k0s, 'etcd'),
      `k0s restore ${formatDirectoryFlag(k0s)} ${directory}/restore.tar.gz`,
      markRestored(`${directory}/${snapshotName}`),
      systemctl('start', k0s),
    ),
  ];
}

const stopOther = (k0s: K0s, { hasQuorum }: LostQuorum, other: MemberAddress): ProcedureStep =>
  hasQuorum
    ? { text: `${onHostOf(other)}: stop it`, lines: [systemctl('stop', k0s)] }
    : {
        text: `${onHostOf(other)}, if it still runs: stop it. If this prints "ok", it has a quorum: do not continue`,
        // No other host can ask this member.
        lines: chain(
          `! k0s kubectl ${formatDirectoryFlag(k0s)} --request-timeout=10s get --raw /readyz/etcd`,
          systemctl('stop', k0s),
        ),
      };

export function describeK0sRecovery(k0s: K0s, lost: LostQuorum): Procedure {
  const { source } = lost;
  const directory = source === undefined ? '/root/k0s-backup-$(date +%F)' : restoreDirectory;
  return {
    title:
      source === undefined
        ? `Restore the data of ${safeText(lost.survivor.name)}, then have the other controllers join it`
        : nameRestore(lost),
    manual: 'k0s, "Backup/Restore"',
    steps: beginWith(referTo('backup'), [
      ...prepareSource(lost, `${directory}/${snapshotName}`),
      ...lost.others.map((other) => stopOther(k0s, lost, other)),
      ...(source === undefined ? [saveOwnData(k0s, lost, directory)] : []),
      {
        text: `${onSurvivor(lost)}: keep the old data aside, restore the snapshot, and start k0s`,
        lines: restore(k0s, directory),
      },
      ...lost.others.flatMap((other) => [
        {
          text: `${onSurvivor(lost)}: create a token for ${safeText(other.name)}`,
          lines: createToken(k0s, other),
        },
        { text: `${onHostOf(other)}, or a new one: have it join`, lines: join(k0s) },
      ]),
    ]),
  };
}

const createToken = (k0s: K0s, { name }: MemberAddress): Script => [
  comment(`Copy the output to ${tokenFile}.new on the host of ${safeText(name)}.`),
  `k0s token create ${formatDirectoryFlag(k0s)} --role=controller --expiry=1h`,
];

/** `k0s install --force` writes the unit without its variables. They may be secrets, so they are not printed. */
function keepVariables({ unit = usualK0sUnit }: K0s): readonly string[] {
  const file = toWord(`/etc/systemd/system/${unit}.service`);
  const dropIns = `/etc/systemd/system/${usualK0sUnit}.service.d`;
  return [
    `{ ! grep -qs '^Environment' ${file} || { \\`,
    `  install -D -m 600 /dev/null ${dropIns}/00-kept.conf && \\`,
    `  grep -E '^(.Service.$|Environment)' ${file} \\`,
    `    > ${dropIns}/00-kept.conf; }; }`,
  ];
}

/** The copied token is removed, so that the step does nothing when it is typed again, or on another host. */
function join(k0s: K0s): Script {
  const { unitFlags = [] } = k0s;
  // A controller that is stopped while it waits for etcd leaves a failed unit, which `k0s start` refuses.
  const start = `systemctl start ${usualK0sUnit}`;
  return [
    comment(
      'It needs the same k0s version and k0s.yaml as this host, with its own addresses. Old data is kept aside.',
    ),
    comment(
      'So is pki/: if k0s.yaml names files of your own in there, copy them elsewhere and correct their paths first.',
    ),
    comment(
      'A drop-in keeps the variables of its unit, such as a proxy. On a new host, give them to "k0s install" as --env.',
    ),
    ...mentionFlags(unitFlags.filter(([, value]) => value === hiddenSetting)),
    ...chain(
      requireThat(
        `test -s ${tokenFile}.new`,
        `This host has no new token. If this step has used it, only this is left: ${start}`,
      ),
      // `k0s install` enables its own unit, which may have another name.
      `{ ! ${systemctl('cat', k0s)} >/dev/null 2>&1 || ${systemctl('disable --now', k0s)}; }`,
      keepVariables(k0s),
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
      start,
    ),
  ];
}

/** Follows "Remove or replace a controller" and "Manual Install". */
export function describeK0sJoin(k0s: K0s, { member }: NewHost): Script {
  const kubectl = `k0s kubectl ${formatDirectoryFlag(k0s)}`;
  return [
    referTo('remove_controller'),
    comment('On a controller that works. LOST-NODE is the controller that was lost, if there is one:'),
    `${kubectl} delete --ignore-not-found node LOST-NODE`,
    `${kubectl} delete controlnode.autopilot.k0sproject.io LOST-NODE`,
    ...createToken(k0s, member),
    comment(`${onHostOf(member)}:`),
    ...join(k0s),
  ];
}
