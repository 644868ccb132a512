import {
  type AlarmMember,
  AlarmRequest_AlarmAction,
  AlarmType,
  DowngradeRequest_DowngradeAction,
  type DowngradeResponse,
} from '../../../../proto/generated/etcdserverpb.js';
import type { Send } from '../cluster/cluster.js';
import { type Context, requireOperands } from '../context.js';
import { badArguments, generalError } from '../exit-error.js';
import { enumName } from '../go/format.js';
import { parseInteger } from '../go/parse-integer.js';

export async function compact(context: Context): Promise<void> {
  const [text] = requireOperands(context, 1, 'compaction command needs 1 argument');
  const revision = parseInteger(text, 'Int', 10, generalError);
  const request = {
    revision: Math.min(Number(revision), Number.MAX_SAFE_INTEGER),
    physical: context.flags.bool('physical'),
  };
  await (await context.connect()).change({ compact_revision: request.revision }, (client, options) =>
    client.kv.compact(request, options),
  );
  await context.say(`compacted revision ${revision}`);
}

const readAlarms = async (context: Context) =>
  (await context.connect()).request((client, options) => client.maintenance.alarm({}, options));

export async function listAlarms(context: Context): Promise<void> {
  requireOperands(context, 0, 'alarm list command accepts no arguments');
  await context.print(context.printer.alarm(await readAlarms(context)));
}

export async function disarm(context: Context): Promise<void> {
  requireOperands(context, 0, 'alarm disarm command accepts no arguments');
  const cluster = await context.connect();
  const alarms: AlarmMember[] = [];
  for (const { memberID, alarm } of (await readAlarms(context)).alarms) {
    const request = { action: AlarmRequest_AlarmAction.DEACTIVATE, memberID, alarm };
    const details = { member: memberID.toString(16), alarm: enumName(AlarmType, alarm) };
    alarms.push(
      ...(await cluster.change(details, (client, options) => client.maintenance.alarm(request, options)))
        .alarms,
    );
  }
  await context.print(context.printer.alarm({ header: undefined, alarms }));
}

export const validateDowngrade = async (context: Context) =>
  downgrade(context, 'validate', parseVersion(context));
export const enableDowngrade = async (context: Context) =>
  downgrade(context, 'enable', parseVersion(context));
export const cancelDowngrade = (context: Context) => downgrade(context, 'cancel', '');

function parseVersion(context: Context): string {
  const [version] = requireOperands(
    context,
    1,
    context.operands.length === 0 ? 'TARGET_VERSION not provided' : 'too many arguments',
  );
  if (version === '') {
    throw badArguments('target version not provided');
  }
  return version;
}

async function downgrade(
  context: Context,
  name: 'validate' | 'enable' | 'cancel',
  version: string,
): Promise<void> {
  const { VALIDATE: validate, ENABLE: enable, CANCEL: cancel } = DowngradeRequest_DowngradeAction;
  const request = { action: { validate, enable, cancel }[name], version };
  const send: Send<DowngradeResponse> = (client, options) => client.maintenance.downgrade(request, options);
  const cluster = await context.connect();
  const response = await (name === 'validate' ? cluster.request(send) : cluster.change({ version }, send));
  await context.print(context.printer.downgrade(response, name));
}
