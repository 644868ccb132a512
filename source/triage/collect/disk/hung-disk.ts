/** Finds out whether the disk of this host's member completes no I/O. */

import { setTimeout as pause } from 'node:timers/promises';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { duration } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { hangMs } from '../../../host/disk-probe.js';
import { type HostFiles, hungDiskCode } from '../../../host/host-files.js';
import { readKernelFile } from '../../../host/kernel-files.js';
import { readThreads } from '../../../host/load/resources.js';
import { observe } from '../../../host/observe.js';
import { findValue } from '../../../host/probe-result.js';
import type { StartCause } from '../../evidence/start/cause.js';
import { findMemberProcess } from '../load/host-load.js';
import { listFreezers } from '../services/frozen-processes.js';

/** @param isSilent true if the member does not serve. Its threads are then watched too */
export async function findHungDisk(
  host: HostFiles,
  etcd: HostEtcd,
  isSilent: boolean,
): Promise<StartCause | undefined> {
  const { dataDirectory, walDirectory } = etcd;
  if (dataDirectory === undefined) {
    return undefined;
  }
  const directories = [dataDirectory, walDirectory ?? []].flat().join(' or ');
  if ((await host.actualPath(dataDirectory).then(() => undefined, errorCode)) === hungDiskCode) {
    return reportHang(
      `a read of one block in ${directories} has not returned in ${duration(hangMs)}`,
      'stuck-read',
    );
  }
  const found = isSilent
    ? await observe('the search for its process', findMemberProcess(host, etcd))
    : undefined;
  const pid = findValue(findValue(found));
  const wait = pid && (await findStuckThread(pid));
  return typeof wait === 'string'
    ? reportHang(
        `reads of ${directories} return, but a thread of process ${pid} has waited in the kernel for ${duration(hangMs)} (state D${/\D/u.test(wait) ? `, ${wait}` : ''})`,
        'stuck-thread',
      )
    : undefined;
}

const reportHang = (evidence: string, kind: 'stuck-read' | 'stuck-thread'): StartCause => ({
  id: 'disk-hung',
  concerns: 'host',
  title: 'its disk does not respond',
  evidence: safeText(evidence),
  details: { kind },
});

const pollMs = 200;
/**
 * The time since which each blocked thread has not run. It is kept between probes, so that the inspector need not wait
 * again.
 */
let waitingSinceMs: ReadonlyMap<string, number> = new Map();

/**
 * Finds a thread that stays in uninterruptible sleep, as when only writes hang. Returns the kernel function in which
 * it waits. Returns at once if no thread is in that state.
 * @param root the directory that has `proc` and `sys`, without a slash at its end
 */
export async function findStuckThread(
  pid: number,
  root = '',
  clock = { nowMs: () => performance.now(), pause: (ms: number): Promise<void> => pause(ms) },
): Promise<string | undefined> {
  // The freezer of cgroup v1 and a memory limit hold threads in the same state.
  if ((await listFreezers(root, pid)).length > 0) {
    return undefined;
  }
  const blocked = await listBlocked(root, pid);
  waitingSinceMs = new Map(blocked.map(({ key }) => [key, waitingSinceMs.get(key) ?? clock.nowMs()]));
  for (let left = blocked; left.length > 0;) {
    const stuck = left.find(({ key }) => clock.nowMs() - (waitingSinceMs.get(key) ?? Infinity) >= hangMs);
    if (stuck !== undefined) {
      return stuck.wait;
    }
    await clock.pause(pollMs);
    left = (await listBlocked(root, pid)).filter(({ key }) => blocked.some((each) => each.key === key));
  }
  return undefined;
}

/**
 * Lists the threads in uninterruptible sleep. The key has the count of runs, so it changes whenever the thread runs.
 */
async function listBlocked(root: string, pid: number) {
  const tasks = `${root}/proc/${pid}/task`;
  const threads = [...(await readThreads(tasks))]
    .filter(([, { isBlocked }]) => isBlocked)
    .map(async ([id, { runs }]) => ({
      key: `${id} ${runs}`,
      wait: await readKernelFile(`${tasks}/${id}/wchan`),
    }));
  return (await Promise.all(threads)).filter(({ wait }) => !wait.includes('mem_cgroup'));
}
