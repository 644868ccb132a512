import type { Container } from '../../../../host/containers/container.js';
import { listContainerdContainers } from '../../../../host/containers/containerd.js';
import { listDockerContainers } from '../../../../host/containers/docker.js';
import { listPodmanContainers } from '../../../../host/containers/podman.js';
import { type HostFiles, readText } from '../../../../host/host-files.js';
import { listRunningPrograms, type RunningProgram } from '../../../../host/processes/running-program.js';
import { findCall } from '../../../../host/program-call.js';
import type { HostEtcd } from '../../../distributions/installation.js';
import type { Candidate } from '../candidate.js';
import { describeContainer } from './container.js';
import { findCandidate, type Instance } from './instance.js';
import { describeProcess } from './process.js';

/** Lists the containers of etcd, running or not, and then its other processes. */
export async function listInstances(host: HostFiles): Promise<readonly Instance[]> {
  const programs = await listMembers(host);
  const containers = await describeContainers(host, async () => programs);
  const others = programs.filter((program) => !containers.some((each) => each.program === program));
  return [...containers, ...(await Promise.all(others.map((program) => describeProcess(host, program))))];
}

export const listCandidates = async (host: HostFiles): Promise<readonly Candidate[]> =>
  (await listInstances(host)).flatMap((instance) => findCandidate(instance) ?? []);

/** Reads no process on a host without containers. */
export const listContainers = (host: HostFiles): Promise<readonly Instance[]> =>
  describeContainers(host, () => listMembers(host));

export async function listContainerMembers(host: HostFiles): Promise<readonly HostEtcd[]> {
  return (await listContainers(host)).flatMap((instance) => findCandidate(instance)?.etcd ?? []);
}

const listMembers = async (host: HostFiles): Promise<readonly RunningProgram[]> =>
  (await listRunningPrograms(host, 'etcd')).filter(({ args }) =>
    findCall('etcd', ['etcd', ...args], new Map()),
  );

async function describeContainers(host: HostFiles, listPrograms: () => Promise<readonly RunningProgram[]>) {
  const instances = [];
  let programs: readonly RunningProgram[] | undefined;
  for (const list of [listDockerContainers, listPodmanContainers, listContainerdContainers]) {
    for await (const container of list(host)) {
      programs ??= await listPrograms();
      const program = await findProgramIn(host, container, programs);
      const instance = await describeContainer(host, container, program);
      instances.push(...(instance === undefined ? [] : [{ ...instance, program }]));
    }
  }
  return instances;
}

/** Both witnesses are needed: a user can name a cgroup after a container, and a recorded pid can be reused. */
async function findProgramIn(host: HostFiles, { id, pid }: Container, programs: readonly RunningProgram[]) {
  const cgroup = await readText(host, `/proc/${pid}/cgroup`);
  return cgroup.includes(id) ? programs.find((program) => program.cgroup === cgroup) : undefined;
}
