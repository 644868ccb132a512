/** Finds a client port at which etcd accepts no more connections. etcd logs nothing then, and serves no metrics there. */

import { sumOf } from '../../../../base/collections.js';
import { formatCount, formatNumber } from '../../../../base/text/quantities.js';
import { formatAddress, isSameSocket } from '../../../../host/network/flag-urls.js';
import {
  type ClientConnections,
  countConnections,
  findSocketHolders,
  type ListeningSocket,
  readFileUse,
} from '../../../../host/network/sockets.js';
import { reservedFiles } from '../../../evidence/load/shortage.js';
import { listListeners, type Member } from '../member.js';
import { isMemberProcess } from '../process/holders.js';
import { hostCause, type Result } from '../result.js';

/** Connections come and go while the kernel lists them, so a count can be a little too low. */
const fullRatio = 0.99;
const namedClientsMax = 3;

/** A port is full only if connections wait in its backlog, and the process is at its limit. */
export async function checkConnectionLimit(
  member: Member,
  sockets: readonly ListeningSocket[],
): Promise<Result | undefined> {
  const urls = listListeners(member).filter(({ flag }) => flag.includes('client'));
  const waiting = sockets.filter(
    (socket) => socket.hasBacklog && urls.some((url) => isSameSocket(url, socket)),
  );
  const holders = await findSocketHolders(waiting.map(({ link }) => link));
  const counted = await Promise.all(
    waiting.map(async (socket) => {
      const clients = await countConnections(socket);
      return { socket, clients, accepted: sumOf(clients, (each) => each.accepted) };
    }),
  );
  const [fullest] = counted.toSorted((one, other) => other.accepted - one.accepted);
  const holder = fullest && holders.get(fullest.socket.link);
  const files = holder && (await isMemberProcess(member, holder)) ? await readFileUse(holder.pid) : undefined;
  if (fullest === undefined || files === undefined) {
    return undefined;
  }
  const { socket, clients, accepted } = fullest;
  const state = `new connections to ${formatAddress(socket)} wait in its backlog`;
  if (accepted >= fullRatio * (files.limit - reservedFiles)) {
    const limit = `its limit of ${formatNumber(files.limit)} open files allows ${formatNumber(files.limit - reservedFiles)}`;
    return reportFull(
      socket,
      clients,
      accepted,
      `${state}: etcd has accepted ${formatNumber(accepted)}, and ${limit}`,
    );
  }
  return files.open >= fullRatio * files.limit
    ? reportFull(
        socket,
        clients,
        files.open,
        `${state}: etcd has ${formatNumber(files.open)} of ${formatNumber(files.limit)} files open`,
      )
    : undefined;
}

/** @param used the connections or files that have reached the limit. A client is blamed only for most of them */
function reportFull(
  { port }: ListeningSocket,
  clients: readonly ClientConnections[],
  used: number,
  state: string,
): Result {
  const culprit = clients.find(({ accepted }) => accepted > used / 2);
  const named = clients
    .slice(0, namedClientsMax)
    .map(({ host, count }) => `${formatCount(count, 'connection')} from ${host}`);
  const more = clients.length - named.length;
  return hostCause('open-files', {
    title: `it accepts no more connections${culprit === undefined ? '' : `, and ${formatNumber(culprit.count)} come from ${culprit.host}`}`,
    evidence: [state, ...named, ...(more > 0 ? [formatCount(more, 'more address', 'more addresses')] : [])],
    details: { kind: 'full-port', port, culprit: culprit?.host },
    isOutOfConnections: true,
  });
}
