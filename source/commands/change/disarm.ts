import { type AlarmKind, alarmKinds } from '../../actions/plans/disarm-plan.js';
import { prepareDisarm } from '../../actions/prepare/prepare-plan.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { confirmAndRunPlan, gateFlags } from './run-maintenance.js';

export const disarmCommand: Command = {
  name: 'disarm',
  summary: 'clear an alarm, so that etcd accepts writes again',
  description: 'The alarm is cleared only if its cause is gone.',
  operands: '[NOSPACE|CORRUPT]',
  flags: gateFlags,
  examples: {
    'etcdscope disarm --dry-run': 'check whether the NOSPACE alarm, which is the default, can be cleared',
    'etcdscope disarm CORRUPT': 'compare the data of all members, and clear the alarm if it is the same',
  },
  run: (invocation) => {
    const alarm = parseAlarmKind(invocation.operands[0] ?? 'NOSPACE');
    return withClient(invocation, (client, target) => disarmAlarm(client, target, alarm, invocation));
  },
};

export async function disarmAlarm(
  client: EtcdClient,
  target: ConnectionTarget,
  alarm: AlarmKind,
  invocation: Invocation,
): Promise<number> {
  const { io } = invocation;
  const ports = { client, signal: io.signal, nowMs: io.now, readHost: target.readHost };
  return confirmAndRunPlan(client, await prepareDisarm(ports, alarm, target.contextName), target, invocation);
}

function parseAlarmKind(argument: string): AlarmKind {
  const kind = alarmKinds.find((each) => each === argument.toUpperCase());
  if (kind === undefined) {
    throw new UsageError(`unknown alarm ${JSON.stringify(argument)}; use ${alarmKinds.join(' or ')}`);
  }
  return kind;
}
