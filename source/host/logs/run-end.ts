/** Reads from systemd's own lines in the journal why a run of a unit has ended. */

import type { Entry } from './entry.js';

export type RunEnd = EndReason & {
  /** The line of systemd that says so. */
  readonly entry: Entry;
};

/** The limits of a unit at which systemd ends a run. */
export const unitLimits = ['start-timeout', 'time-limit', 'watchdog'] as const;
export type UnitLimit = (typeof unitLimits)[number];

export type EndReason =
  | {
      /** `planned`: somebody has stopped or restarted the unit. */
      readonly reason: 'planned' | UnitLimit | 'oom-kill';
    }
  /** The signal's name has no `SIG`. systemd has not sent it. */
  | { readonly reason: 'signal'; readonly signal: string }
  /** systemd also reports an end by SIGTERM as code 0. */
  | { readonly reason: 'exit'; readonly code: number };

const reasons = [
  // Not `Stopped`, which systemd also writes before it restarts a unit that has failed.
  ['planned', /^Stopping /u],
  ['start-timeout', /\bstart(?:-pre|-post)? operation timed out/iu],
  ['time-limit', /: Service reached runtime time limit/u],
  ['watchdog', /: Watchdog timeout \(limit /u],
] as const;

/** Returns undefined while the run continues, and for a log without systemd's lines. */
export function findRunEnd(entries: readonly Entry[]): RunEnd | undefined {
  const lines = entries.filter(({ kind }) => kind === 'systemd');
  const find = (pattern: RegExp) => lines.find(({ message }) => pattern.test(message));
  // The first reason decides: after a timeout or a request to stop, systemd kills a process that does not end.
  const [first] = lines.flatMap((entry) => parseEnd(entry) ?? []);
  // The line about the SIGKILL may come before the line about the OOM killer.
  const oomKill = first?.reason === 'planned' ? undefined : find(/: Failed with result 'oom-kill'/u);
  if (oomKill !== undefined) {
    return { reason: 'oom-kill', entry: oomKill };
  }
  if (first !== undefined) {
    return first;
  }
  // systemd writes no `Stopping` for a unit that is still starting, such as an etcd that waits for a quorum.
  const stopped = find(/scheduled restart job|scheduling restart/iu) ? undefined : find(/^Stopped /u);
  if (stopped !== undefined) {
    return { reason: 'planned', entry: stopped };
  }
  const success = find(/: (?:Deactivated successfully|Succeeded)\./u);
  return success && { reason: 'exit', code: 0, entry: success };
}

function parseEnd(entry: Entry): RunEnd | undefined {
  const [reason] = reasons.find(([, pattern]) => pattern.test(entry.message)) ?? [];
  if (reason !== undefined) {
    return { reason, entry };
  }
  const [, how, number, name = ''] =
    /: main process exited, code=(exited|killed|dumped), status=(\d{1,3})\/([\w+]{1,30})/iu.exec(
      entry.message,
    ) ?? [];
  if (how === undefined) {
    return undefined;
  }
  return how === 'exited'
    ? { reason: 'exit', code: Number(number), entry }
    : { reason: 'signal', signal: name, entry };
}

/** Returns a clause such as "it was killed by SIGKILL". */
export function describeRunEnd(end: EndReason): string {
  switch (end.reason) {
    case 'planned':
      return 'it was stopped on request';
    case 'start-timeout':
      return 'systemd ended it, because its start took longer than TimeoutStartSec';
    case 'time-limit':
      return 'systemd ended it, because it ran longer than RuntimeMaxSec';
    case 'watchdog':
      return 'systemd ended it, because it did not report within WatchdogSec';
    case 'oom-kill':
      return 'the kernel killed it for lack of memory';
    case 'signal':
      return `it was killed by SIG${end.signal}`;
    case 'exit':
      return end.code === 0 ? 'it exited without an error' : `it exited with code ${end.code}`;
  }
}
