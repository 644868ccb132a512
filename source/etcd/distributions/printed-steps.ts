import { onExamined, type TypedCommand } from '../../messages/typed-command.js';
import { type HostEtcd, keyOf } from './installation.js';
import { distributionOf, supervisorOf } from './registry.js';
import { toCommand } from './steps/remedy-step.js';

export const markControl = (
  command: TypedCommand,
  action: 'stop' | 'start',
  etcd: HostEtcd,
): TypedCommand => ({
  ...command,
  controls: { action, member: keyOf(etcd) },
});

export const listStopCommands = (etcd: HostEtcd): readonly TypedCommand[] =>
  supervisorOf(etcd)
    .stop()
    // etcd may still run although its manifest is parked.
    .filter(({ changes }) => changes === undefined || etcd.parkedManifest === undefined)
    .map((step) => markControl(toCommand(step), 'stop', etcd));

/** @param state `stopped`: after the commands of `listStopCommands`. `down`: the member has ended in any other way */
export function listStartCommands(
  etcd: HostEtcd,
  state: 'stopped' | 'down' | 'running',
): readonly TypedCommand[] {
  const { start, wake, restart } = supervisorOf(etcd);
  const builders = { stopped: start, down: wake, running: restart };
  return builders[etcd.parkedManifest === undefined ? state : 'stopped']().map((step) =>
    markControl(toCommand(step), 'start', etcd),
  );
}

/** The arguments by which `repair`, `rescue` and `rejoin` choose this member among the local members. */
export const selectMember = ({ dataDirectory }: Pick<HostEtcd, 'dataDirectory'>): readonly string[] =>
  dataDirectory === undefined ? [] : ['--data-dir', dataDirectory];

export function createRescueCommand(etcd: HostEtcd | undefined, ...args: readonly string[]): TypedCommand {
  const isContainer = etcd !== undefined && distributionOf(etcd.installation).isContainer;
  return onExamined('rescue', ...args, ...(isContainer ? selectMember(etcd) : []));
}
