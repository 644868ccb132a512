import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { Member } from '../../../proto/generated/etcdserverpb.js';
import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import { describeNoMembers } from '../../triage/evidence/sql-store/store.js';
import type { Command, Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';

export const membersCommand: Command = {
  name: 'members',
  summary: 'list the members with their ids, names, URLs and learner status',
  operands: '',
  isListing: () => true,
  flags: [formatFlag],
  examples: { 'etcdscope members': 'print the member list as the responding endpoint knows it' },
  run: (invocation) => withClient(invocation, (client) => showMembers(client, invocation)),
};

/** Reads the list without quorum, because the list is needed most when there is none. */
async function showMembers(client: EtcdClient, { flags, io }: Invocation): Promise<number> {
  const capabilities = await client.readCapabilities({ signal: io.signal });
  if (!capabilities.listsMembers) {
    throw new ExpectedError(
      capabilities.hasRaft
        ? `${capabilities.name} responds, which does not list the members: name their own URLs with --endpoints`
        : `${describeNoMembers(capabilities)}: ${renderForCaller(onExamined('status'))} shows its size and revision`,
    );
  }
  const { header, members } = await client.cluster.memberList({ linearizable: false }, { signal: io.signal });
  const rows = members.map(memberRow);
  await createPrinter({ flags, io }, 'table').print({
    json: () => ({ clusterId: hexId(header?.clusterId ?? 0n), members: members.map(memberJson) }),
    text: () => linesText(rows.map((row) => row.join(', '))),
    table: () => ({ columns: ['ID', 'STATE', 'NAME', 'PEER URLS', 'CLIENT URLS', 'LEARNER'], rows }),
  });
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
