/** Says what to type on the host of a new member. */

import { posix } from 'node:path';
import { takesList } from '../../../node-core/shared/config-keys.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { safeText } from '../../base/text/safe-text.js';
import type { SettingForm, SettingPlace } from '../../host/setting-place.js';
import { message } from '../../messages/message.js';
import { comment, fileLine, type Script, type ScriptLine } from '../../messages/script.js';
import { findKey, formatSetting } from '../../messages/setting-text.js';
import { hostCommand, onOtherHost } from '../../messages/typed-command.js';
import {
  formatEtcdCommand,
  listHiddenSettings,
  listSettings,
  placeholder,
  type Setting,
} from './etcd-settings.js';
import type { HostEtcd, Installation } from './installation.js';
import { chain, type NewHost, onHostOf, toWord } from './procedures/script.js';
import { distributionOf, supervisorOf } from './registry.js';

/**
 * True when the tool that installs etcd also adds the member to the cluster when a host joins. Nobody else
 * has to add it before.
 */
export function addsMembersItself(installation: Installation | undefined): boolean {
  const { isManaged, addsMembers = isManaged } = distributionOf(installation);
  return addsMembers;
}

/**
 * @param like the member on this host, whose settings the new member gets. undefined when they are not known
 */
export function describeNewHost(
  like: HostEtcd | undefined,
  host: NewHost,
  installation = like?.installation,
): Script {
  const { describeJoin, isManaged } = distributionOf(installation);
  if (describeJoin === undefined) {
    return describeEtcd(like, host);
  }
  return [
    ...(isManaged ? [] : [mentionRejoin(host, like)]),
    ...(addsMembersItself(installation) ? [] : mentionHidden(like)),
    ...describeJoin(host, listJoinSettings(like, host)),
  ];
}

const mentionRejoin = ({ member }: NewHost, like: HostEtcd | undefined): ScriptLine =>
  comment(
    message`If the host of ${safeText(member.name)} still has etcd's ${supervisorOf(like).manifest === undefined ? 'unit' : 'manifest'}, run "${onOtherHost('rejoin')}" there instead.`,
  );

const formatNames = (form: SettingForm, flags: readonly string[]): string =>
  safeText(flags.map((flag) => formatSetting(form, flag)).join(form === 'key' ? ', ' : ' '));

function mentionHidden(like: HostEtcd | undefined, form: SettingForm = 'flag'): Script {
  const hidden = listHiddenSettings(like);
  return hidden.length === 0
    ? []
    : [comment(`Add these ${form}s as on the other members: ${formatNames(form, hidden)}`)];
}

function mentionExceptions({ form, exceptions }: SettingPlace, settings: readonly Setting[]): Script {
  const twice = exceptions.filter((flag) => settings.some(([name]) => name === flag));
  const names = formatNames(form === 'flag' ? 'variable' : 'flag', twice);
  return twice.length === 0
    ? []
    : [
        comment(
          `etcd refuses a flag together with its variable. Unlike on this host, do not also set: ${names}`,
        ),
      ];
}

function listJoinSettings(like: HostEtcd | undefined, { member, cluster }: NewHost): readonly Setting[] {
  const [name, ...others] = listSettings(member, like);
  return [
    ...(name === undefined ? [] : [name]),
    ['initial-cluster', cluster.join()],
    ['initial-cluster-state', 'existing'],
    ...others,
  ];
}

/** With old data etcd ignores the `--initial-*` flags, and starts as the member of the cluster that it was in. */
function checkEmpty(settings: readonly Setting[]): readonly string[] {
  const values = new Map(settings);
  const data = values.get('data-dir') ?? `${values.get('name')}.etcd`;
  const wal = values.get('wal-dir');
  return [
    `test ! -e ${toWord(`${data}/member`)}`,
    ...(wal === undefined ? [] : [`! ls ${toWord(wal)}/*.wal 2>/dev/null`]),
  ];
}

function describeEtcd(like: HostEtcd | undefined, host: NewHost): Script {
  const settings = listJoinSettings(like, host);
  const isIncomplete = settings.some(([, value]) => value.startsWith(placeholder));
  const etcd = host.version === undefined ? 'etcd' : `etcd ${safeText(host.version)}`;
  return [
    comment(`${onHostOf(host.member)}: start ${etcd} with an empty data directory.`),
    mentionRejoin(host, like),
    ...(isIncomplete
      ? [comment(`Write the paths of its certificates in place of ${placeholder}, as on the other members.`)]
      : []),
    ...(like?.settings === undefined
      ? [comment('Add the other flags of the running members, such as their timeouts.')]
      : []),
    ...mentionHidden(like, like?.settingPlace?.form),
    ...describeSettings(like, settings),
  ];
}

function describeSettings(like: HostEtcd | undefined, settings: readonly Setting[]): Script {
  const place = like?.settingPlace;
  const { etcdUnit: unit, manifest } = supervisorOf(like);
  const command = chain(...checkEmpty(settings), formatEtcdCommand(settings));
  if (place === undefined || (place.form === 'variable' && !(place.isLaunched && unit !== undefined))) {
    return [
      ...command,
      comment('The same as variables, for the settings file of a service:'),
      ...formatVariables(settings).map(fileLine),
    ];
  }
  const withoutUnit = manifest === undefined ? 'etcd' : "etcd's manifest";
  const launcher = unit === undefined ? withoutUnit : `${safeText(unit)}.service`;
  const install = [
    comment(`Install ${launcher} and any certificates as on this host.`),
    ...mentionExceptions(place, settings),
  ];
  if (place.form === 'flag') {
    return [...install, comment(`Give ${launcher} the flags of this command:`), ...command];
  }
  // All other lines are comments, so that the whole text is a valid file, and starts nothing in a shell.
  // etcd creates its WAL directory by renaming another, so it writes to the parent.
  const values = new Map(settings);
  const [data, wal] = [values.get('data-dir'), values.get('wal-dir')];
  const directories = [...new Set([data ?? [], wal === undefined ? [] : posix.dirname(wal)].flat())].map(
    toWord,
  );
  const user = safeText(like?.user ?? 'etcd');
  return [
    ...install,
    ...(directories.length === 0
      ? []
      : [
          comment(
            `Make sure that ${user} can write to ${directories.join(' and ')}, and finds no old data or WAL.`,
          ),
        ]),
    comment(
      `Save these lines as ${place.file === undefined ? `an EnvironmentFile of ${launcher}` : safeText(place.file)}:`,
    ),
    ...(place.form === 'key' ? formatConfigFile : formatVariables)(settings).map(fileLine),
    ...(unit === undefined ? [] : [describeUnitStart(unit, settings)]),
  ];
}

/** The check is a part of the command, so that it runs as root too. Another user may not see the old data. */
function describeUnitStart(unit: string, settings: readonly Setting[]): ScriptLine {
  const script = [...checkEmpty(settings), `systemctl start ${toWord(unit)}`].join(' && ');
  return comment(
    message`Then enable the unit, and start it unless it has old data: ${hostCommand('sh', '-c', script)}`,
  );
}

/** Writes the lines of an environment file, which systemd and a shell read alike. */
export const formatVariables = (settings: readonly Setting[]): readonly string[] =>
  settings.map(([flag, value]) => {
    const text = safeText(value);
    // systemd does not understand the shell's way to put a single quote between single quotes.
    const word = text.includes("'") ? `"${text.replaceAll(/["$`\\]/gu, '\\$&')}"` : shellWord(text);
    return formatSetting('variable', flag, word);
  });

/** Writes the lines of etcd's configuration file. With such a file, etcd ignores flags and variables. */
function formatConfigFile(settings: readonly Setting[]): readonly string[] {
  return [...Map.groupBy(settings, ([flag]) => findKey(flag).section)].flatMap(([section, inner]) => {
    const lines = inner.map(
      ([flag, value]) => `${findKey(flag).key}: ${formatYamlValue(flag, safeText(value))}`,
    );
    return section === '' ? lines : [`${section}:`, ...lines.map((line) => `  ${line}`)];
  });
}

/** etcd refuses a value of the wrong type, such as a quoted number, or a number for a text. */
function formatYamlValue(flag: string, value: string): string {
  const quote = (text: string) => `'${text.replaceAll("'", "''")}'`;
  if (takesList(flag)) {
    return `[${value.split(',').map(quote).join(', ')}]`;
  }
  const isText = /^(?:name|auto-compaction-retention|.*-(?:dir|file))$/u.test(flag);
  const isNumberOrSwitch =
    /^(?:[+-]?\d[\d_.]*(?:e[+-]?\d+)?|0x[\da-f]+|true|false|yes|no|on|off|y|n)$/iu.test(value);
  return isNumberOrSwitch && !isText ? value : quote(value);
}
