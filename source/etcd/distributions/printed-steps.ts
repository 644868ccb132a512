import { onExamined, type TypedCommand } from '../../messages/typed-command.js';
import type { HostEtcd } from './installation.js';
import { distributionOf, supervisorOf } from './registry.js';
import { toCommand } from './steps/remedy-step.js';

export const listStopCommands = (etcd: HostEtcd): readonly TypedCommand[] =>
  supervisorOf(etcd)
    .stop()
    // etcd may still run although its manifest is parked.
    .filter(({ changes }) => changes === undefined || etcd.parkedManifest === undefined)
    .map(toCommand);

/** @param state `stopped`: after the commands of `listStopCommands`. `down`: the member has ended in any other way */
export function listStartCommands(
  etcd: HostEtcd,
  state: 'stopped' | 'down' | 'running',
): readonly TypedCommand[] {
  const { start, wake, restart } = supervisorOf(etcd);
  const builders = { stopped: start, down: wake, running: restart };
  return builders[etcd.parkedManifest === undefined ? state : 'stopped']().map(toCommand);
}

export function createRescueCommand(etcd: HostEtcd | undefined, ...args: readonly string[]): TypedCommand {
  const data = distributionOf(etcd?.installation).isContainer ? etcd?.dataDirectory : undefined;
  return onExamined('rescue', ...args, ...(data === undefined ? [] : ['--data-dir', data]));
}
