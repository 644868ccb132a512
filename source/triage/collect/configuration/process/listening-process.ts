/** Examines the process that listens on etcd's ports. */

import { findProcesses } from '../../../../host/kernel-files.js';
import { isSameSocket } from '../../../../host/network/flag-urls.js';
import {
  findSocketHolders,
  type HostProcess,
  listListeningSockets,
} from '../../../../host/network/sockets.js';
import { findFreeze } from '../../services/frozen-processes.js';
import { listListeners, type Member } from '../member.js';
import type { Result } from '../result.js';
import { isMemberProcess } from './holders.js';

export async function findListeningProcess(member: Member): Promise<HostProcess | undefined> {
  const listeners = listListeners(member);
  const socket = (await listListeningSockets()).find((each) =>
    listeners.some((url) => isSameSocket(url, each)),
  );
  return socket && (await findSocketHolders([socket.link])).get(socket.link);
}

export async function checkFrozen(member: Member): Promise<readonly Result[]> {
  const holder = await findListeningProcess(member);
  const [etcd] = holder === undefined ? [] : await findProcesses('/proc', ['etcd'], [holder.pid]);
  const freeze = etcd && (await findFreeze('', etcd, 'the etcd process'));
  return holder !== undefined && freeze !== undefined && (await isMemberProcess(member, holder))
    ? [freeze]
    : [];
}
