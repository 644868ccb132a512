import { shellWord } from '../../../../node-core/shared/shell-word.js';
import { safeText } from '../../../base/text/safe-text.js';
import {
  type HostCommand,
  hostCommand,
  shellCommand,
  type TypedCommand,
} from '../../../messages/typed-command.js';
import { controlUnits } from '../steps/operations.js';
import { restartPods } from '../steps/pods.js';
import type { Condition, RemedyStep } from '../steps/remedy-step.js';
import {
  findLogOutput,
  noSteps,
  type SupervisedMember,
  type Supervisor,
  starting,
  stopping,
} from './supervisor.js';

export const reloadUnits: RemedyStep = {
  text: 'Reload the units',
  command: controlUnits('daemon-reload', []),
};

/** @param lines settings of `[Service]`, without quotes or `%` */
export function addDropIn(unit: string, name: string, lines: readonly string[]): readonly TypedCommand[] {
  const directory = `/etc/systemd/system/${unit}.service.d`;
  // systemd applies the drop-ins in the order of their names.
  const file = shellWord(safeText(`${directory}/zz-${name}.conf`));
  return [
    hostCommand('mkdir', '-p', directory),
    shellCommand(`printf '[Service]\\n${lines.join('\\n')}\\n' | tee ${file}`),
    reloadUnits.command,
  ];
}

export function superviseUnit(unit: string, member: SupervisedMember): Supervisor {
  const start = (until?: Condition): readonly RemedyStep[] => [
    ...(member.needsReload ? [reloadUnits] : []),
    {
      text: 'Reset the start limit of etcd',
      command: controlUnits('reset-failed', [unit]),
      // systemd unloads a stopped unit that has not failed.
      acceptedCodes: [1],
    },
    // Without --no-block, systemctl waits until etcd has a quorum.
    {
      text: 'Start etcd',
      command: controlUnits('restart', [unit], '--no-block'),
      ...starting,
      until,
    },
  ];
  return {
    ...observeUnit(unit, member),
    etcdUnit: unit,
    isRepairable: true,
    stop: () => [{ ...stopping, command: controlUnits('stop', [unit]) }],
    start,
    wake: start,
    restart: start,
    startWithPods: (programs, until) => [...restartPods(programs), ...start(until)],
  };
}

export const observeUnit = (unit: string, member: SupervisedMember) => ({
  unit,
  commands: {
    status: hostCommand('systemctl', 'status', unit),
    log: hostCommand('journalctl', '-u', unit, '-n', '100'),
    restart: controlUnits('restart', [unit]),
  },
  log: { kind: 'journal', unit, file: findLogOutput(member) } as const,
});

export const enableUnit = (unit: string): RemedyStep => ({
  text: `Enable ${safeText(unit)}.service`,
  command: controlUnits('enable', [unit]),
});

export const showJournal = (unit: string, isHere = true): TypedCommand => ({
  ...hostCommand('journalctl', '-u', unit, '-n', '100'),
  log: isHere ? { name: unit, source: { kind: 'journal', unit } } : 'elsewhere',
});

export const showService = (unit: string, isHere = true): readonly TypedCommand[] => [
  hostCommand('systemctl', 'status', unit),
  showJournal(unit, isHere),
];

/**
 * Another program runs etcd, so the steps stop and start the unit of that program.
 * @param endEtcd ends an etcd that outlives the unit
 */
export function superviseProgram(
  unit: string,
  observed: Omit<Supervisor, keyof typeof noSteps>,
  endEtcd?: HostCommand,
): Supervisor {
  const stopUnit = controlUnits('stop', [unit]);
  const stop = () => [
    ...(endEtcd === undefined ? [] : [{ text: 'Stop the program that runs etcd', command: stopUnit }]),
    { ...stopping, command: endEtcd ?? stopUnit },
  ];
  const start = () => [{ text: 'Start etcd', command: controlUnits('start', [unit], '--no-block') }];
  return {
    ...noSteps,
    ...observed,
    stopsApiServer: true,
    stop,
    start,
    wake: start,
    restart: () => [...stop(), ...start()],
  };
}
