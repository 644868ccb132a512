/** Examines the processes that hold etcd's ports or the lock of its database. */

import { stat } from 'node:fs/promises';
import { findLockHolder } from '../../../../../node-core/shared/file-lock.js';
import { distributionOf, supervisorOf } from '../../../../etcd/distributions/registry.js';
import { describeRunner } from '../../../../etcd/distributions/runner-name.js';
import { tryRead } from '../../../../host/failed-reads.js';
import { findProcesses } from '../../../../host/kernel-files.js';
import { formatAddress, isSameSocket } from '../../../../host/network/flag-urls.js';
import {
  findSocketHolders,
  type HostProcess,
  listListeningSockets,
  readProcess,
} from '../../../../host/network/sockets.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import { findFreeze } from '../../services/frozen-processes.js';
import { hostCause, listListeners, type Member, type Result, type Results } from '../member.js';

export async function checkHolders(member: Member): Promise<Results> {
  const listeners = listListeners(member);
  const taken = (await listListeningSockets()).flatMap((socket) => {
    const listener = listeners.find((each) => isSameSocket(each, socket));
    return listener === undefined ? [] : { socket, listener };
  });
  const holders = await findSocketHolders(taken.map(({ socket }) => socket.link));
  const lockPid = await findDatabaseHolder(member);
  const results = new Map<number | string, Result>();
  for (const { socket, listener } of taken) {
    const holder = holders.get(socket.link);
    if (holder === undefined) {
      results.set(
        'unknown',
        `the process that listens on port ${socket.port}: this user or container does not see it`,
      );
    } else if (holder.pid !== lockPid && !isOwn(member, holder) && !results.has(holder.pid)) {
      results.set(
        holder.pid,
        hostCause('port-in-use', {
          title: `${describeProcess(holder)} holds port ${socket.port}`,
          evidence: [
            `it listens on ${formatAddress(socket)}${describeUnit(holder)}`,
            `${describeSetting(member.sources, listener.flag)} needs ${formatAddress(listener)}`,
          ],
          details: { kind: 'port-holder' },
        }),
      );
    }
  }
  // A process that has the data and a port of the member is the member, however it was started.
  const mayServe = taken.some(({ socket }) => (holders.get(socket.link)?.pid ?? lockPid) === lockPid);
  const lock =
    lockPid === undefined || mayServe || listeners.length === 0
      ? undefined
      : await checkLockHolder(member, lockPid);
  return [...results.values(), lock];
}

const databaseOf = (dataDirectory: string | undefined): string => `${dataDirectory}/member/snap/db`;

export async function findDatabaseHolder({ host, etcd }: Member): Promise<number | undefined> {
  const path = etcd.dataDirectory && (await host.actualPath(databaseOf(etcd.dataDirectory)));
  // The asynchronous call comes first, so that a dead mount cannot block the thread.
  return path && (await tryRead(path, () => stat(path))) ? findLockHolder(path) || undefined : undefined;
}

async function checkLockHolder(member: Member, pid: number): Promise<Result | undefined> {
  const holder = await readProcess(pid);
  return isOwn(member, holder)
    ? undefined
    : hostCause('data-locked', {
        title: `${describeProcess(holder)} has locked the database`,
        evidence: `it holds the lock of ${databaseOf(member.etcd.dataDirectory)}${describeUnit(holder)}, and none of the member's ports`,
        details: { kind: 'lock-holder' },
      });
}

/** False for another etcd that has taken the member's ports. */
export const isMemberProcess = async (member: Member, holder: HostProcess): Promise<boolean> =>
  isOwn(member, holder) || holder.pid === (await findDatabaseHolder(member));

/**
 * Finds the member's etcd, also after an edit of its data directory or of its ports. Undefined if this user does not see
 * it.
 */
export async function findMemberProcess(member: Member): Promise<HostProcess | undefined> {
  const pid = await findDatabaseHolder(member);
  const mayListen = member.view.hasNetwork && member.launch?.hasHostNetwork !== false;
  let holder = pid === undefined ? undefined : await readProcess(pid);
  holder ??= mayListen ? await findListeningProcess(member) : undefined;
  if (holder?.name !== 'etcd' || holder.isExiting) {
    return undefined;
  }
  return holder.pid === pid || member.isServing === true || isOwn(member, holder) ? holder : undefined;
}

/** A process outside the host's root has that root in the paths of its arguments and variables. */
export const removeRoot = ({ view }: Member, words: readonly string[]): readonly string[] =>
  words.map((word) => word.replace(`=${view.root}/`, '=/'));

/** Recognizes the member's own etcd also before it has opened its data, and after the data was moved. */
function isOwn(member: Member, holder: HostProcess): boolean {
  const { etcd, launch } = member;
  const { installation, dataDirectory } = etcd;
  const { etcdUnit } = supervisorOf(etcd);
  if (etcdUnit !== undefined && findUnit(holder) === `${etcdUnit}.service`) {
    return true;
  }
  const given = removeRoot(member, holder.args);
  const args = launch?.args ?? [];
  const hasOwnArguments = args.length > 0 && args.every((arg) => given.includes(arg));
  const hasOwnData = holder.openFiles.some((path) => path.endsWith(`${databaseOf(dataDirectory)} (deleted)`));
  const isEtcd = holder.name === 'etcd';
  return (
    // An etcd in a restart loop is often seen in this state. Any other process is about to release everything.
    holder.isExiting ||
    hasOwnArguments ||
    hasOwnData ||
    holder.name.startsWith(installation.kind) ||
    (isEtcd && dataDirectory === undefined)
  );
}

const describeProcess = ({ name, pid }: HostProcess): string =>
  `${name === 'etcd' ? 'another etcd' : name} (pid ${pid})`;

const findUnit = ({ cgroup }: HostProcess): string | undefined => /\/([^/\n]+\.service)$/mu.exec(cgroup)?.[1];

function describeUnit(holder: HostProcess): string {
  const unit = findUnit(holder);
  return unit === undefined ? '' : ` and belongs to ${unit}`;
}

export async function findListeningProcess(member: Member): Promise<HostProcess | undefined> {
  const listeners = listListeners(member);
  const socket = (await listListeningSockets()).find((each) =>
    listeners.some((url) => isSameSocket(url, each)),
  );
  return socket && (await findSocketHolders([socket.link])).get(socket.link);
}

export async function checkFrozen(member: Member): Promise<Result | undefined> {
  const holder = await findListeningProcess(member);
  const [etcd] = holder === undefined ? [] : await findProcesses('/proc', ['etcd'], [holder.pid]);
  const freeze = etcd && (await findFreeze('', etcd, 'the etcd process'));
  return holder && freeze && (await isMemberProcess(member, holder)) ? freeze : undefined;
}

/** The cgroup freezer holds a paused container, and only its runtime should thaw it. */
export function checkPaused({ etcd }: Member): Result | undefined {
  return etcd.container?.state === 'paused' && distributionOf(etcd.installation).isContainer
    ? hostCause('cgroup-frozen', {
        title: 'its container is paused',
        evidence: describeRunner(etcd) ?? '',
        details: { kind: 'paused-container' },
      })
    : undefined;
}
