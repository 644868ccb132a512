/** The parts that procedures are written with. */

import { shellWord } from '../../../../node-core/shared/shell-word.js';
import { safeText } from '../../../base/text/safe-text.js';
import { joinTexts, type Text } from '../../../messages/message.js';
import { comment, type Script, type ScriptLine, type ShellCode } from '../../../messages/script.js';
import type { MemberAddress } from '../etcd-settings.js';
import { hiddenSetting, type UnitFlag } from '../installation.js';

export interface ProcedureStep {
  /** Begins with the place, such as `Here: ` or `On the host of m2: `. Has no final colon. */
  readonly text: Text;
  readonly lines: Script;
}

export interface Procedure {
  readonly title: string;
  /** The manual's page that the steps come from. */
  readonly manual: string;
  readonly steps: readonly ProcedureStep[];
}

export interface LostQuorum {
  /** The wall time, for the names of new backups. */
  readonly nowMs?: number;
  /** The data directory of this host's member. */
  readonly dataDirectory?: string | undefined;
  /** The member whose data the cluster continues with. */
  readonly survivor: MemberAddress;
  readonly isSurvivorHere: boolean;
  readonly others: readonly MemberAddress[];
  /** A backup or an older data directory that replaces the survivor's data, as `--file` reads it on this host. */
  readonly source?: string | undefined;
  /** Set if `source` is the damaged data directory of this host's member. */
  readonly salvage?: {
    /** Stops an etcd whose failed starts would change the files while they are read. */
    readonly stop: readonly ShellCode[];
    /** A backup to which the WAL is applied. */
    readonly base: string | undefined;
  };
  /** True if the cluster works, and goes back to `source`. */
  readonly hasQuorum?: boolean;
}

export interface NewHost {
  readonly member: MemberAddress;
  /** All members of the cluster, the new one included, each as `name=url`. */
  readonly cluster: readonly string[];
  /** The address of a host whose member runs. */
  readonly otherHost: string;
  /** The version of etcd that the cluster runs, if it is known. */
  readonly version: string | undefined;
}

export const toWord = (text: string): string => shellWord(safeText(text));

export const onHostOf = ({ name }: MemberAddress): string => `On the host of ${safeText(name)}`;

export const onSurvivor = ({ survivor, isSurvivorHere }: LostQuorum): string =>
  isSurvivorHere ? 'Here' : onHostOf(survivor);

/** The host of the member's peer URL, as a URL has it: an IPv6 address is in brackets. */
export const peerHostOf = ({ peerUrls: [url = ''] }: MemberAddress): string =>
  /^\w+:\/\/(.+?)(?::\d+)?\/?$/u.exec(url)?.[1] ?? 'ADDRESS';

export const peerAddressOf = (member: MemberAddress): string => peerHostOf(member).replace(/^\[|\]$/gu, '');

/**
 * Joins commands, so that each runs only when the commands before it succeeded. A list is one command of
 * several lines.
 */
export function chain(...commands: readonly (ShellCode | readonly Text[])[]): Script {
  const whole = commands.map((command) => joinTexts([command].flat(), '\n'));
  return whole.length === 0 ? [] : [joinTexts(whole, ' && \\\n')];
}

/** Formats one command with each argument on its own line. */
export const continueLines = (command: string, args: readonly string[]): readonly string[] =>
  [command, ...args.map((each) => `  ${each}`)].map((line, index) =>
    index < args.length ? `${line} \\` : line,
  );

/** A new directory for old data. Its name is unique, so a command that is typed twice overwrites nothing. */
export const newDirectory = (prefix: string): string => `"$(mktemp -d ${toWord(`${prefix}.before-XXXXXX`)})"`;

export const formatFlags = (flags: readonly UnitFlag[]): readonly string[] =>
  flags.filter(([, value]) => value !== hiddenSetting).map(([name, value]) => toWord(`--${name}=${value}`));

/** Names the flags whose values may be secrets, or hold for this host only. */
export function mentionFlags(flags: readonly UnitFlag[]): Script {
  const names = [...new Set(flags.map(([name]) => `--${safeText(name)}`))];
  return names.length === 0
    ? []
    : [comment(`This host's unit also has ${names.join(' ')}. Add them with the values for that host.`)];
}

/** A check for a chain. It says why the chain ends, which `test` and `grep -q` do not. */
export const requireThat = (test: string, otherwise: string): readonly string[] => [
  `{ ${test} || \\`,
  `  ! echo ${toWord(otherwise)} >&2; }`,
];

export const mentionUntested = (distribution: string, url: string, setting = 'cluster'): ScriptLine =>
  comment(`These steps were never run on a real ${distribution} ${setting}. Compare them with ${url}`);

export const beginWith = (
  first: ScriptLine | Script,
  steps: readonly ProcedureStep[],
): readonly ProcedureStep[] =>
  steps.map((step, index) => (index === 0 ? { ...step, lines: [first, step.lines].flat() } : step));
