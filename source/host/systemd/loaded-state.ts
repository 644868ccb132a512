import { readEnvironment } from '../../base/current-run.js';
import { oncePerHost } from '../host-files.js';
import { isThisMachine, readOutput } from '../programs.js';

/** The state of a service in the memory of systemd, which its files do not show. */
export interface LoadedState {
  /** True if the unit's file or a drop-in has changed since systemd read it. A start would use the old settings. */
  readonly needsReload: boolean;
  /** `restarting`: the program does not run, and systemd starts it after `RestartSec`, or after another unit. */
  readonly activity: 'active' | 'restarting' | 'stopped';
  /** The time that a start may take, such as `1min 30s`. Undefined if it has no limit. */
  readonly startTimeout: string | undefined;
  /** `WatchdogSec` and `RuntimeMaxSec`, in the same form. */
  readonly watchdog: string | undefined;
  readonly runtimeMax: string | undefined;
  /** Such as `start` or `running`. */
  readonly subState: string | undefined;
  /** Such as `notify`. */
  readonly type: string | undefined;
  /** The main process, if systemd ignores the notifications of its children. */
  readonly notifierPid: number | undefined;
}

const timeoutMs = 1_500;

/**
 * Asks systemd about a service. `unit` has no `.service`. Undefined below another root directory, for a unit that
 * systemd does not know, and if systemd does not respond.
 */
export const readLoadedState = oncePerHost(async (host, unit: string): Promise<LoadedState | undefined> => {
  if (!(await isThisMachine(host)) || !(await host.exists('/run/systemd/system'))) {
    return undefined;
  }
  const properties =
    '--property=LoadState,SubState,Job,NeedDaemonReload,Type,NotifyAccess,MainPID,TimeoutStartUSec,WatchdogUSec,RuntimeMaxUSec';
  const command = ['systemctl', 'show', properties, '--', `${unit}.service`];
  return parseLoadedState((await readOutput(command, readEnvironment(), timeoutMs)) ?? '');
});

export function parseLoadedState(output: string): LoadedState | undefined {
  if (!/^LoadState=(?!not-found)/mu.test(output)) {
    return undefined;
  }
  const find = (name: string) => new RegExp(`^${name}=([\\w. -]{1,40})$`, 'mu').exec(output)?.[1];
  // No limit is `infinity` or `0`.
  const findLimit = (name: string) => find(`${name}USec`)?.match(/^[1-9].*/u)?.[0];
  return {
    needsReload: /^NeedDaemonReload=yes$/mu.test(output),
    activity: parseActivity(output),
    startTimeout: findLimit('TimeoutStart'),
    watchdog: findLimit('Watchdog'),
    runtimeMax: findLimit('RuntimeMax'),
    subState: find('SubState'),
    type: find('Type'),
    notifierPid: (/^NotifyAccess=(?:main|exec)$/mu.test(output) && Number(find('MainPID'))) || undefined,
  };
}

function parseActivity(output: string): LoadedState['activity'] {
  if (/^SubState=(?:auto-restart|\w+-before-auto-restart)/mu.test(output)) {
    return 'restarting';
  }
  if (!/^SubState=(?:dead|failed)/mu.test(output)) {
    return 'active';
  }
  return /^Job=[1-9]/mu.test(output) ? 'restarting' : 'stopped';
}
