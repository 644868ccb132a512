import type { MemberRemoveResponse } from '../../../../proto/generated/etcdserverpb.js';
import type { Send } from '../cluster/cluster.js';
import { type Context, requireOperands } from '../context.js';
import { badArguments, badFeature } from '../exit-error.js';
import { quote } from '../go/format.js';
import { parseInteger } from '../go/parse-integer.js';
import type { Printer } from '../printers/printer.js';

function parseMemberId(context: Context): bigint {
  const [text] = requireOperands(context, 1, 'member ID is not provided');
  return parseInteger(text, 'Uint', 16, (reason) =>
    badArguments(`bad member ID arg (${reason}), expecting ID in Hex`),
  );
}

function parsePeerUrls({ flags }: Context): string[] {
  if (flags.string('peer-urls') === '') {
    throw badArguments('member peer urls not provided');
  }
  return flags.string('peer-urls').split(',');
}

export async function add(context: Context): Promise<void> {
  const { operands, flags } = context;
  const hints = operands
    .filter((each) => /^http/iu.test(each))
    .map((url) => `, did you mean --peer-urls=${url}`);
  const [name] = requireOperands(
    context,
    1,
    operands.length === 0 ? 'member name not provided' : `too many arguments${hints.join('')}`,
  );
  const request = { peerURLs: parsePeerUrls(context), isLearner: flags.bool('learner') };
  const details = { name, peer_urls: request.peerURLs.join() };
  const response = await (await context.connect()).change(details, (client, options) =>
    client.cluster.memberAdd(request, options),
  );
  await context.print(context.printer.memberAdd(response));
  if (context.isSimple) {
    const members = response.members.flatMap((member) =>
      member.peerURLs.map((url) => `${member.id === response.member?.id ? name : member.name}=${url}`),
    );
    const variables = {
      NAME: name,
      INITIAL_CLUSTER: members.join(),
      INITIAL_ADVERTISE_PEER_URLS: details.peer_urls,
      INITIAL_CLUSTER_STATE: 'existing',
    };
    await context.say(
      Object.entries(variables)
        .map(([variable, value]) => `\nETCD_${variable}=${quote(value)}`)
        .join(''),
    );
  }
}

async function changeMember(
  context: Context,
  id: bigint,
  change: Parameters<Printer['memberChange']>[2],
  send: Send<MemberRemoveResponse>,
): Promise<void> {
  const response = await (await context.connect()).change({ member: id.toString(16) }, send);
  await context.print(context.printer.memberChange(response, id, change));
}

export async function remove(context: Context): Promise<void> {
  const id = parseMemberId(context);
  await changeMember(context, id, 'removed from', (client, options) =>
    client.cluster.memberRemove(id, options),
  );
}

export async function update(context: Context): Promise<void> {
  const request = { id: parseMemberId(context), peerURLs: parsePeerUrls(context) };
  await changeMember(context, request.id, 'updated in', (client, options) =>
    client.cluster.memberUpdate(request, options),
  );
}

export async function promote(context: Context): Promise<void> {
  const id = parseMemberId(context);
  await changeMember(context, id, 'promoted in', (client, options) =>
    client.cluster.memberPromote(id, options),
  );
}

export async function list(context: Context): Promise<void> {
  const consistency = context.flags.string('consistency');
  if (consistency !== 'l' && consistency !== 's') {
    throw badFeature(`unknown consistency flag ${quote(consistency)}`);
  }
  const request = { linearizable: consistency === 'l' };
  const response = await (await context.connect()).request((client, options) =>
    client.cluster.memberList(request, options),
  );
  await context.print(context.printer.memberList(response));
}

export async function moveLeader(context: Context): Promise<void> {
  const [text] = requireOperands(context, 1, 'move-leader command needs 1 argument');
  const target = parseInteger(text, 'Uint', 16, badArguments);
  const cluster = await context.connect();
  const { endpoints } = cluster.settings;
  for (const member of endpoints.map((endpoint) => cluster.only(endpoint))) {
    const { header, leader } = await member.request((client, options) => client.maintenance.status(options));
    if (header?.memberId === leader) {
      const response = await member.change({ member: target.toString(16) }, (client, options) =>
        client.maintenance.moveLeader(target, options),
      );
      return context.print(context.printer.moveLeader(response, leader, target));
    }
  }
  throw badArguments(`no leader endpoint given at [${endpoints.join(' ')}]`);
}
