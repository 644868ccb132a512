import { collectAll } from '../../../../base/collections.js';
import type { Container } from '../../../../host/containers/container.js';
import { listContainerdContainers } from '../../../../host/containers/containerd.js';
import { listDockerContainers } from '../../../../host/containers/docker.js';
import { listPodmanContainers } from '../../../../host/containers/podman.js';
import { type HostFiles, oncePerHost, readText } from '../../../../host/host-files.js';
import { listRunningPrograms, type RunningProgram } from '../../../../host/processes/running-program.js';
import { findCall } from '../../../../host/program-call.js';
import type { HostEtcd } from '../../../distributions/installation.js';
import { describeContainer } from './container.js';
import { findCandidate, type Instance } from './instance.js';
import { describeProcess } from './process.js';

/** Lists the containers of etcd, running or not, and then its other processes. */
export async function listInstances(host: HostFiles): Promise<readonly Instance[]> {
  const programs = await listPrograms(host);
  const containers = await listContainers(host);
  const others = programs.filter((program) => !containers.some((each) => each.program === program));
  return [...containers, ...(await Promise.all(others.map((program) => describeProcess(host, program))))];
}

/** Reads no process on a host without containers. */
export const listContainers = oncePerHost(async (host): Promise<readonly Instance[]> => {
  const containers = [];
  for (const list of [listDockerContainers, listPodmanContainers, listContainerdContainers]) {
    containers.push(...(await collectAll(list(host))));
  }
  const describing = containers.map(async (container) =>
    describeContainer(host, container, await findProgramIn(host, container)),
  );
  return (await Promise.all(describing)).filter((instance) => instance !== undefined);
});

export async function listContainerMembers(host: HostFiles): Promise<readonly HostEtcd[]> {
  return (await listContainers(host)).flatMap((instance) => findCandidate(instance)?.etcd ?? []);
}

export const listPrograms = oncePerHost(
  async (host): Promise<readonly RunningProgram[]> =>
    (await listRunningPrograms(host, 'etcd')).filter(({ args }) =>
      findCall('etcd', ['etcd', ...args], new Map()),
    ),
);

/** Both witnesses are needed: a user can name a cgroup after a container, and a recorded pid can be reused. */
async function findProgramIn(host: HostFiles, { id, pid }: Container) {
  const cgroup = await readText(host, `/proc/${pid}/cgroup`);
  return cgroup.includes(id)
    ? (await listPrograms(host)).find((program) => program.cgroup === cgroup)
    : undefined;
}
