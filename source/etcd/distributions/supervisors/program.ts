import { type HostCommand, hostCommand } from '../../../messages/typed-command.js';
import type { Supervisor } from './supervisor.js';
import { noSteps, stopping } from './supervisor.js';

/**
 * Another program runs etcd, so the steps stop and start the unit of that program.
 * @param endEtcd ends an etcd that outlives the unit
 */
export function superviseProgram(
  unit: string,
  observed: Omit<Supervisor, keyof typeof noSteps>,
  endEtcd?: HostCommand,
): Supervisor {
  const stopUnit = hostCommand('systemctl', 'stop', unit);
  const stop = () => [
    ...(endEtcd === undefined ? [] : [{ text: 'Stop the program that runs etcd', command: stopUnit }]),
    { ...stopping, command: endEtcd ?? stopUnit },
  ];
  const start = () => [
    { text: 'Start etcd', command: hostCommand('systemctl', 'start', '--no-block', unit) },
  ];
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
