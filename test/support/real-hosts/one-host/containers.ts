/** Clusters in containers: a Compose project on Docker, and containers of `podman run`. */

import { posix } from 'node:path';
import { stringify } from 'yaml';
import type { RealHost } from '../lab.js';
import type { Cluster, Member } from './cluster.js';
import { images, writeFile } from './hosts.js';
import type { EtcdService, Layout } from './layouts.js';
import { describeOnOwnNetwork, formatVariables, memberNumbers } from './settings.js';

type Engine = 'docker' | 'podman';

function listCommands(engine: Engine, container: string, endpoint = 'http://127.0.0.1:2379') {
  const inspect = (format: string) => `${engine} inspect -f '${format}' ${container}`;
  return {
    // Only the network of the container is entered, because `exec` would be an event of the engine, and is slow.
    etcdctl: `nsenter -n -t "$(${inspect('{{.State.Pid}}')})" /opt/judge/etcdctl --endpoints ${endpoint}`,
    pid: inspect('{{.State.Pid}}'),
    hasFailed: `[ "$(${inspect('{{.RestartCount}} {{.State.ExitCode}}')})" != '0 0' ]`,
    stop: `${engine} stop ${container}`,
    start: `${engine} start ${container}`,
  };
}

/** A volume that was made again has the same name, but another time of birth. */
const listInventory = (engine: Engine): string => `${engine} ps -aq --no-trunc | sort
  ${engine} volume ls -q | sort | xargs -r ${engine} volume inspect -f '{{.Mountpoint}}' | xargs -r stat -c '%n %w'`;

export const locateComposeFile = (project: string): string => `/srv/${project}/compose.yaml`;

export const buildCompose = (project: string): string => `docker compose -f ${locateComposeFile(project)}`;

const isNamedVolume = (source: string): boolean => !source.includes('/');

const findSource = ({ definition }: EtcdService): string | undefined => definition.volumes?.[0].split(':')[0];

export function writeComposeFile(project: string, { members, otherServices }: Layout): string {
  const volumes = members.flatMap((member) => findSource(member) ?? []).filter(isNamedVolume);
  const file = {
    services: {
      ...Object.fromEntries(members.map(({ service, definition }) => [service, definition])),
      ...otherServices,
    },
    volumes: Object.fromEntries(volumes.map((name) => [name, {}])),
  };
  return writeFile(locateComposeFile(project), stringify(file, { version: '1.1', lineWidth: 0 }));
}

/** Returns the path of a service's volume on the host, and the command that removes the volume. */
function locateVolume(project: string, source: string) {
  if (isNamedVolume(source)) {
    const name = `${project}_${source}`;
    return { path: `/var/lib/docker/volumes/${name}/_data`, remove: `docker volume rm ${name}` };
  }
  const path = posix.resolve('/srv', project, source);
  return { path, remove: `rm -r ${path}` };
}

function describeService(project: string, member: EtcdService): Member {
  const { service, definition, memberName, endpoint } = member;
  const owner = definition.container_name ?? `${project}-${service}-1`;
  const source = findSource(member);
  const volume = source === undefined ? undefined : locateVolume(project, source);
  const subdirectory = definition.image === images.bitnami ? '/data' : '';
  return {
    name: memberName,
    owner,
    ...(volume && { dataDirectory: `${volume.path}${subdirectory}` }),
    commands: {
      ...listCommands('docker', owner, endpoint),
      wipe: `docker stop ${owner}; docker rm ${owner}; ${volume?.remove ?? 'true'}
        ${buildCompose(project)} up -d ${service}`,
    },
  };
}

export const describeProject = (host: RealHost, project: string, layout: Layout): Cluster => ({
  host,
  name: project,
  members: layout.members.map((member) => describeService(project, member)),
  commands: {
    create: `${writeComposeFile(project, layout)}\n${buildCompose(project)} up -d`,
    inventory: `${listInventory('docker')}; cat ${locateComposeFile(project)}`,
    remove: `${buildCompose(project)} down --volumes --timeout 0; rm -rf /srv/${project} /tmp/etcddata?`,
  },
});

/** Only the last member publishes a port, and only the first has a restart policy. */
function runWithPodman(number: number): string {
  const variables = formatVariables({ ...describeOnOwnNetwork(number), ETCD_DATA_DIR: '/etcd-data' });
  const ownFlags = { 1: '--restart always', 3: '-p 32379:2379' }[number] ?? '';
  return `podman run -d --name store-${number} --network store --network-alias etcd${number} ${ownFlags} \\
    -v data${number}:/etcd-data ${variables.map((each) => `-e ${each}`).join(' ')} ${images.etcd} etcd`;
}

export const describePodmanCluster = (host: RealHost): Cluster => ({
  host,
  name: 'store',
  members: memberNumbers.map((number) => ({
    name: `node${number}`,
    owner: `store-${number}`,
    dataDirectory: `/var/lib/containers/storage/volumes/data${number}/_data`,
    commands: {
      ...listCommands('podman', `store-${number}`),
      wipe: `podman rm -f store-${number}; podman volume rm data${number}; ${runWithPodman(number)}`,
    },
  })),
  commands: {
    create: ['podman network create store', ...memberNumbers.map(runWithPodman)].join('\n'),
    inventory: listInventory('podman'),
    remove: 'podman rm -af -t 0; podman volume rm -a; podman network rm store',
  },
});
