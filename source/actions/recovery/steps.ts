/** The commands that `recover`, `rescue` and `rejoin` print. They only run etcdscope, and stop and start a service. */

import type { HostEtcd } from '../../etcd/distributions/installation.js';
import { listStartCommands, listStopCommands } from '../../etcd/distributions/printed-steps.js';
import { chain, type ProcedureStep } from '../../etcd/distributions/procedures/script.js';
import { supervisorOf } from '../../etcd/distributions/registry.js';
import { toCommand } from '../../etcd/distributions/steps/remedy-step.js';
import { startUnits, stopUnits } from '../../etcd/distributions/steps/units.js';
import { message } from '../../messages/message.js';
import { comment, type Script, type ShellCode } from '../../messages/script.js';
import { onExamined, onOtherHost, type TypedCommand } from '../../messages/typed-command.js';

/** Commands are not indented, so that they can be copied as they are. */
export const formatSteps = (steps: readonly ProcedureStep[]): Script =>
  steps.flatMap(({ text, lines }, at) => [
    ...(at === 0 ? [] : ['']),
    comment(message`${at + 1}. ${text}:`),
    ...lines,
  ]);

/**
 * Joins the commands with `&&`. The shell then reads all of them before the first prompts, so a pasted line cannot
 * answer a confirmation.
 */
const chainCommands = (commands: readonly (ShellCode | undefined)[]): Script =>
  chain(...commands.filter((command) => command !== undefined));

/** Without the parentheses, `|| true` would hide the failure of an earlier command. */
const groupCommand = (command: TypedCommand): ShellCode =>
  command.program === 'shell' ? message`(${command})` : command;

export interface StoppedRun {
  /** The etcdscope command that needs the member stopped. */
  readonly command: TypedCommand;
  /**
   * True to begin with a dry run. If the operator pastes the lines again later, the dry run fails before a member of a
   * working cluster is stopped.
   */
  readonly isGuarded: boolean;
  /** A command to run after the member has started again. */
  readonly afterStart?: TypedCommand;
}

/** Returns the lines that stop this host's member and the units of its control plane, run a command, and start them again. */
export function runWhileStopped(
  etcd: HostEtcd | undefined,
  { command, isGuarded, afterStart }: StoppedRun,
): Script {
  const start = etcd === undefined ? [] : listStartCommands(etcd, 'stopped');
  if (etcd === undefined || start.length === 0) {
    return [comment('Stop etcd first, and start it as before afterwards.'), command];
  }
  const stop = listStopCommands(etcd);
  const guard = isGuarded && stop.length > 0 ? message`${command} --dry-run` : undefined;
  const before = [...stopUnits(etcd.controlPlaneUnits).map(toCommand), ...stop];
  const after = [...start, ...startUnits(etcd.controlPlaneUnits).map(toCommand)];
  return chainCommands([guard, ...before.map(groupCommand), command, ...after.map(groupCommand), afterStart]);
}

/** Returns the lines that start this host's member on new data. The units of its control plane restart with it. */
export function startLines(etcd: HostEtcd | undefined, afterStart?: TypedCommand): Script {
  const start = etcd === undefined ? [] : listStartCommands(etcd, 'down');
  const hint = start.length === 0 ? [comment('Start etcd with the flags that it had.')] : [];
  const units = etcd?.controlPlaneUnits;
  const all = [...stopUnits(units).map(toCommand), ...start, ...startUnits(units).map(toCommand)];
  const reason = units
    ? [comment('The control plane restarts too, because it may have cached other data.')]
    : [];
  return [...hint, ...reason, ...chainCommands([...all.map(groupCommand), afterStart])];
}

/** True for a static pod whose manifest is in its place. */
export const isStartedByKubelet = (etcd: HostEtcd | undefined): boolean =>
  supervisorOf(etcd).manifest !== undefined && etcd?.parkedManifest === undefined;

export interface FormerMember {
  readonly label: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/**
 * Returns the step that brings a member of the old cluster into the rescued cluster.
 * @param rescuedUrls the peer URLs of the rescued member, which a host without data may not know
 * @param flags the flags of `rejoin` that repeat the operator's choices for the rescue
 */
export function describeRejoining(
  { label, name, peerUrls }: FormerMember,
  rescuedUrls: readonly string[],
  flags: readonly string[] = [],
): ProcedureStep {
  const addition = onOtherHost('member', 'add', name || 'NAME', peerUrls.join() || 'PEER_URL', '--wait');
  return {
    text: `On the host of ${label}, if it still exists: have it join the new cluster`,
    lines: [
      onOtherHost('rejoin', ...rescuedUrls.slice(0, 1), ...flags),
      comment(message`For a new host in its place, on a member that runs: ${addition}`),
    ],
  };
}

/** Ends a refusal on a host whose distribution manages etcd. */
export const distributionAdvice = message`${onExamined('recover')} prints its procedure for a backup or a lost quorum, ${onExamined('member', 'replace', 'NAME')} for one lost member, and ${onExamined('member', 'add', 'NAME', 'PEER_URL', '--wait')} for a removed member`;
