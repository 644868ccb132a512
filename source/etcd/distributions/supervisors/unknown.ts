import { message } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { controlUnits } from '../steps/operations.js';
import type { SupervisedMember, Supervisor } from './supervisor.js';
import { findLogOutput, noSteps, showLogFile } from './supervisor.js';

/** The host has etcd's settings, but no file says what starts etcd. */
export const superviseUnknown = (member: SupervisedMember): Supervisor => ({
  ...noSteps,
  commands: {
    status: hostCommand('pgrep', '-l', '-x', 'etcd'),
    log: showLogFile(findLogOutput(member)) ?? 'the output of the program that starts etcd',
    restart: 'stop etcd, and start it as before',
  },
  // OpenRC writes a file with the name of the service.
  log: { kind: 'file', path: findLogOutput(member) ?? '/var/log/etcd.log' },
});

/** Nothing is known about the hosts of the members, so the commands name the usual alternatives. */
export const remoteSupervisor: Supervisor = {
  ...superviseUnknown({}),
  commands: {
    status: message`${hostCommand('systemctl', 'status', 'etcd')}, or ${hostCommand('crictl', 'ps', '-a', '--name', 'etcd')}`,
    log: message`${hostCommand('journalctl', '-u', 'etcd')}, or /var/log/pods/*etcd*/etcd/*.log`,
    restart: message`${controlUnits('restart', ['etcd'])}, or stop its container: the kubelet starts it again`,
  },
};
