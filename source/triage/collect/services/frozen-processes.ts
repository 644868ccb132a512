/** Finds processes that a signal has stopped, or whose cgroup is frozen. */

import { readEnvironment } from '../../../base/current-run.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findCgroupUnit, listCgroups } from '../../../host/cgroups.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findProcesses, readKernelFile } from '../../../host/kernel-files.js';
import { isInstalled } from '../../../host/programs.js';
import type { StartCause } from '../../evidence/start/cause.js';
import type { FrozenCgroup } from '../../evidence/start/details.js';

/** Examines the main process of a service. Other processes of its cgroup, such as shims, have other names. */
export async function findFrozenService(
  host: HostFiles,
  unit: string,
  name: string,
): Promise<StartCause | undefined> {
  const root = (await host.actualPath('/')).replace(/\/$/u, '');
  const groups = ['', '/systemd'].map(
    (at) => `${root}/sys/fs/cgroup${at}/system.slice/${unit}.service/cgroup.procs`,
  );
  // A service may be in another slice, and then all processes are searched.
  const pids = (await Promise.all(groups.map(readKernelFile))).join('\n').match(/\d+/gu)?.map(Number);
  const processes = await findProcesses(`${root}/proc`, [unit, `${unit}d`], pids);
  return (await Promise.all(processes.map((each) => findFreeze(root, each, name)))).find(Boolean);
}

/**
 * @param root the directory that has `proc` and `sys`, without a slash at its end
 * @param name such as `the kubelet`
 */
export async function findFreeze(
  root: string,
  { pid, isFrozen }: { readonly pid: number; readonly isFrozen: boolean },
  name: string,
): Promise<StartCause | undefined> {
  const cause = { concerns: 'host', title: `${name} is frozen` } as const;
  const freezers = await listFreezers(root, pid);
  if (freezers.length > 0) {
    const states = freezers.map(({ file, frozen }) => `${file} is ${frozen}`);
    return {
      ...cause,
      id: 'cgroup-frozen',
      evidence: safeText(`the cgroup freezer holds process ${pid}: ${states.join(', and ')}`),
      details: { kind: 'frozen-cgroups', cgroups: await Promise.all(freezers.map(describeCgroup)) },
    };
  }
  return isFrozen
    ? {
        ...cause,
        id: 'process-frozen',
        evidence: `process ${pid} has the state T: a signal has stopped it`,
        details: { kind: 'stopped-process', pid, name },
      }
    : undefined;
}

/** `own` is 1 if the cgroup itself was frozen, and not only its parent. */
const freezerFiles = [
  { version: 2, own: 'cgroup.freeze', control: 'cgroup.freeze', frozen: '1', thawed: '0' },
  { version: 1, own: 'freezer.self_freezing', control: 'freezer.state', frozen: 'FROZEN', thawed: 'THAWED' },
] as const;

type Freezer = Awaited<ReturnType<typeof listFreezers>>[number];

/** Lists the frozen cgroups that hold a process, the outermost first. Its own state does not show them. */
export async function listFreezers(root: string, pid: number) {
  const candidates = (await listCgroups(root, pid, 'freezer')).flatMap((directory) =>
    freezerFiles.map(async ({ own, control, ...values }) =>
      (await readKernelFile(`${directory}/${own}`)).trim() === '1'
        ? [{ ...values, directory, file: `${directory.slice(root.length)}/${control}` }]
        : [],
    ),
  );
  return (await Promise.all(candidates)).flat();
}

/** The client of each runtime, and the name of a container's cgroup. */
const runtimes = [
  ['ctr', /\/cri-containerd-([\da-f]{64})\.scope$/u],
  ['docker', /\/docker[-/]([\da-f]{64})(?:\.scope)?$/u],
] as const;

async function describeCgroup({ version, directory, file, thawed }: Freezer): Promise<FrozenCgroup> {
  const cgroup = { file, thawed, unit: version === 2 ? findCgroupUnit(directory) : undefined };
  for (const [client, pattern] of runtimes) {
    const id = pattern.exec(directory)?.[1];
    if (id !== undefined && (await isInstalled(client, readEnvironment()))) {
      return { ...cgroup, container: { client, id } };
    }
  }
  return { ...cgroup, container: undefined };
}
