import { type HostFiles, listNames, readText } from '../host-files.js';
import type { LogSource } from '../logs/log-source.js';
import { parseVariables } from '../shell-words.js';
import { parseComposeLabels } from './compose.js';
import type { Container, NetworkAttachment, PublishedPort } from './container.js';
import {
  entriesAt,
  isMountingPlugin,
  itemsAt,
  parseUid,
  readJson,
  textAt,
  textsAt,
  valueAt,
} from './records.js';

async function listRoots(host: HostFiles): Promise<readonly string[]> {
  const configured = textAt(await readJson(host, '/etc/docker/daemon.json'), 'data-root');
  return configured ? [configured] : ['/var/lib/docker', '/var/snap/docker/common/var-lib-docker'];
}

/** Lists the directories of a Compose project's named volumes, whether a container uses them or not. */
export async function listProjectVolumes(host: HostFiles, project: string): Promise<readonly string[]> {
  const listing = (await listRoots(host)).map(async (root) =>
    (await listNames(host, `${root}/volumes`))
      .filter((name) => name.startsWith(`${project}_`))
      .map((name) => `${root}/volumes/${name}/_data`),
  );
  return (await Promise.all(listing)).flat();
}

/** Lists the containers of Docker and Compose, without the containers of Kubernetes pods. */
export async function* listDockerContainers(host: HostFiles): AsyncIterable<Container> {
  for (const root of await listRoots(host)) {
    for (const id of await listNames(host, `${root}/containers`)) {
      const config = await readJson(host, `${root}/containers/${id}/config.v2.json`);
      if (config !== undefined && textAt(config, 'Config', 'Labels', 'io.kubernetes.pod.uid') === '') {
        const own = { id, config, hostConfig: await readHostConfig(host, root, id) };
        yield {
          ...parseContainer(root, own, await readNetworkOwner(host, root, own)),
          findLayer: () => findLayer(host, root, own),
        };
      }
    }
  }
}

interface Records {
  readonly id: string;
  readonly config: unknown;
  readonly hostConfig: unknown;
}

const readHostConfig = (host: HostFiles, root: string, id: string): Promise<unknown> =>
  readJson(host, `${root}/containers/${id}/hostconfig.json`);

async function findLayer(host: HostFiles, root: string, { id, config }: Records) {
  const driver = textAt(config, 'Driver');
  const layer = await readText(host, `${root}/image/${driver}/layerdb/mounts/${id}/mount-id`);
  if (layer === '') {
    return undefined;
  }
  return driver === 'vfs' ? `${root}/vfs/dir/${layer}` : `${root}/${driver}/${layer}/diff`;
}

/** With `network_mode: service:NAME`, another container has the networks and the published ports. */
async function readNetworkOwner(host: HostFiles, root: string, own: Records): Promise<Records> {
  const id = /^container:([\da-f]{64})$/u.exec(textAt(own.hostConfig, 'NetworkMode'))?.[1];
  if (id === undefined) {
    return own;
  }
  const config = await readJson(host, `${root}/containers/${id}/config.v2.json`);
  return { id, config, hostConfig: await readHostConfig(host, root, id) };
}

function parseContainer(root: string, { id, config, hostConfig }: Records, owner: Records): Container {
  const isOfSwarm = textAt(config, 'Config', 'Labels', 'com.docker.swarm.task.id') !== '';
  return {
    handle: {
      runtime: 'docker',
      name: textAt(config, 'Name').replace(/^\//u, '') || id,
      log: findLog(textAt(hostConfig, 'LogConfig', 'Type'), id, textAt(config, 'LogPath')),
      canStop: valueAt(hostConfig, 'AutoRemove') === false && !isOfSwarm,
    },
    id,
    pid: Number(textAt(config, 'State', 'Pid')),
    recordedState: parseState(valueAt(config, 'State')),
    restartPolicy: textAt(hostConfig, 'RestartPolicy', 'Name') || 'no',
    restartCount: Number(textAt(config, 'RestartCount')) || 0,
    // With `userns-remap`, Docker keeps its containers in another directory.
    uid: parseUid(textAt(config, 'Config', 'User')),
    compose: parseComposeLabels(valueAt(config, 'Config', 'Labels')),
    image: textAt(config, 'Config', 'Image'),
    command: [textAt(config, 'Path'), ...textsAt(config, 'Args')],
    variables: parseVariables(textsAt(config, 'Config', 'Env')),
    workingDirectory: textAt(config, 'Config', 'WorkingDir'),
    mounts: entriesAt(config, 'MountPoints').map(([inside, mount]) => ({
      inside,
      outside: locateVolume(root, mount),
    })),
    listPluginMounts: async () =>
      entriesAt(config, 'MountPoints').flatMap(([inside, mount]) =>
        isMountingPlugin(textAt(mount, 'Driver')) ? inside : [],
      ),
    hasHostNetwork: textAt(owner.hostConfig, 'NetworkMode') === 'host',
    network: { owner: owner.id, attachments: parseAttachments(owner) },
    extraHosts: textsAt(owner.hostConfig, 'ExtraHosts'),
    // Only a running container has the first list, which includes the ports that Docker chose.
    ports: parsePorts(valueAt(owner.config, 'NetworkSettings', 'Ports')).concat(
      parsePorts(valueAt(owner.hostConfig, 'PortBindings')),
    ),
  };
}

function parseState(state: unknown): Container['recordedState'] {
  if (valueAt(state, 'Paused') === true) {
    return 'paused';
  }
  return valueAt(state, 'Restarting') === true ? 'restarting' : undefined;
}

/** After `docker network disconnect`, only the network mode shows where the container belongs. */
function parseAttachments({ config, hostConfig }: Records): readonly NetworkAttachment[] {
  const names = [textAt(config, 'Name').replace(/^\//u, ''), textAt(config, 'Config', 'Hostname')];
  const attached = entriesAt(config, 'NetworkSettings', 'Networks').map(([network, settings]) => ({
    network,
    hosts: [
      ...names,
      ...textsAt(settings, 'Aliases'),
      ...['IPv4Address', 'IPv6Address'].map((field) => textAt(settings, 'IPAMConfig', field)),
      ...['IPAddress', 'GlobalIPv6Address'].map((field) => textAt(settings, field)),
    ],
  }));
  const network = textAt(hostConfig, 'NetworkMode').replace(/^default$/u, 'bridge');
  return attached.length > 0 ? attached : [{ network, hosts: names, isDetached: true }];
}

/** An anonymous volume has no `Source`. */
function locateVolume(root: string, mount: unknown): string | undefined {
  const subpath = textAt(mount, 'Spec', 'VolumeOptions', 'Subpath');
  return textAt(mount, 'Driver') === 'local'
    ? `${root}/volumes/${textAt(mount, 'Name')}/_data/${subpath}`
    : textAt(mount, 'Source') || undefined;
}

function findLog(driver: string, id: string, path: string): LogSource {
  if (driver === 'journald') {
    return { kind: 'container-journal', id };
  }
  return driver === 'json-file' && path !== ''
    ? { kind: 'file', path }
    : { kind: 'unknown', reason: 'Docker has no JSON log of this container' };
}

const parsePorts = (bindings: unknown): readonly PublishedPort[] =>
  entriesAt(bindings)
    .filter(([port]) => !/\/(?!tcp$)/u.test(port))
    .flatMap(([port, published]) =>
      itemsAt(published).map((each) => ({
        inside: Number.parseInt(port, 10),
        host: textAt(each, 'HostIp'),
        port: Number(textAt(each, 'HostPort')),
      })),
    );
