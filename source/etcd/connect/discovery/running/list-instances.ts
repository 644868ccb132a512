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

interface ContainerInstance extends Instance {
  readonly containerId: string;
}

/** Lists the containers of etcd, running or not, and then its other processes. */
export async function listInstances(host: HostFiles): Promise<readonly Instance[]> {
  const programs = await listPrograms(host);
  const containers = await listContainers(host);
  // The record of a container in a restart loop may have another pid by now.
  const isInContainer = (program: RunningProgram): boolean =>
    containers.some(
      (each) => program.cgroup.includes(each.containerId) && (each.program ?? program) === program,
    );
  const others = programs.filter((program) => !isInContainer(program));
  return [...containers, ...(await Promise.all(others.map((program) => describeProcess(host, program))))];
}

/** Reads no process on a host without containers. */
export const listContainers = oncePerHost(async (host): Promise<readonly ContainerInstance[]> => {
  const containers: Container[] = [];
  for (const list of [listDockerContainers, listPodmanContainers, listContainerdContainers]) {
    containers.push(...(await collectAll(list(host))));
  }
  const describing = containers.map(async (container) => {
    // `podman kube play` labels all containers of a pod with one unit.
    const unit = containers.some((each) => each !== container && each.unit === container.unit)
      ? undefined
      : container.unit;
    const instance = await describeContainer(
      host,
      { ...container, unit },
      await findProgramIn(host, container),
    );
    return instance && { ...instance, containerId: container.id };
  });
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
