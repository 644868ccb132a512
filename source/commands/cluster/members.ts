/** `etcdscope members`: prints the member list. */

import type { Member } from '../../../proto/generated/etcdserverpb.js';
import { jsonText } from '../../base/text/json-output.js';
import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { Command, Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { formatFlag, parseOutputFormat } from '../shared/output/format.js';
import { tableText } from '../shared/output/table.js';
import { write } from '../shared/output/write.js';

export const membersCommand: Command = {
  name: 'members',
  summary: 'list the members: ids, names, URLs, learners',
  operands: '',
  minOperands: 0,
  maxOperands: 0,
  connects: true,
  flags: [formatFlag],
  examples: [{ line: 'etcdscope members', does: 'the members, as the one that responds knows them' }],
  run: (invocation) => withClient(invocation, (client) => showMembers(client, invocation)),
};

/** Reads the list without quorum, because the list is needed most when there is none. */
async function showMembers(client: EtcdClient, { flags, io }: Invocation): Promise<number> {
  const answer = await client.cluster.memberList({ linearizable: false }, { signal: io.signal });
  const format = parseOutputFormat(flags, 'table');
  if (format === 'json') {
    const clusterId = hexId(answer.header?.clusterId ?? 0n);
    await write(io.stdout, `${jsonText({ clusterId, members: answer.members.map(memberJson) })}\n`);
  } else if (format === 'simple') {
    await write(io.stdout, answer.members.map((member) => `${memberRow(member).join(', ')}\n`).join(''));
  } else {
    const columns = ['ID', 'STATE', 'NAME', 'PEER URLS', 'CLIENT URLS', 'LEARNER'];
    await write(
      io.stdout,
      tableText(
        columns.map((title) => ({ title })),
        answer.members.map(memberRow),
      ),
    );
  }
  return 0;
}

function memberJson({ id, name, peerURLs, clientURLs, isLearner }: Member) {
  return { id: hexId(id), name, peerUrls: peerURLs, clientUrls: clientURLs, isLearner };
}

/** A member that was added but has never started has no name yet. */
function memberRow({ id, name, peerURLs, clientURLs, isLearner }: Member): string[] {
  return [
    hexId(id),
    name === '' ? 'unstarted' : 'started',
    safeText(name),
    safeText(peerURLs.join(',')),
    safeText(clientURLs.join(',')),
    String(isLearner),
  ];
}
