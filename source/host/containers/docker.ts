import { type HostFiles, listNames } from '../host-files.js';
import type { LogSource } from '../logs/log-source.js';
import { parseVariables } from '../shell-words.js';
import type { Container, PublishedPort } from './container.js';
import { entriesAt, isMountingPlugin, itemsAt, readJson, textAt, textsAt, valueAt } from './records.js';

/** Lists the containers of Docker and Compose, without the containers of Kubernetes pods. */
export async function* listDockerContainers(host: HostFiles): AsyncIterable<Container> {
  const configured = textAt(await readJson(host, '/etc/docker/daemon.json'), 'data-root');
  const roots = configured ? [configured] : ['/var/lib/docker', '/var/snap/docker/common/var-lib-docker'];
  for (const root of roots) {
    for (const id of await listNames(host, `${root}/containers`)) {
      const read = (name: string) => readJson(host, `${root}/containers/${id}/${name}`);
      const config = await read('config.v2.json');
      if (config !== undefined && textAt(config, 'Config', 'Labels', 'io.kubernetes.pod.uid') === '') {
        yield parseContainer(root, id, config, await read('hostconfig.json'));
      }
    }
  }
}

function parseContainer(root: string, id: string, config: unknown, hostConfig: unknown): Container {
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
    hasHostNetwork: textAt(hostConfig, 'NetworkMode') === 'host',
    // Only a running container has the first list, which includes the ports that Docker chose.
    ports: parsePorts(valueAt(config, 'NetworkSettings', 'Ports')).concat(
      parsePorts(valueAt(hostConfig, 'PortBindings')),
    ),
  };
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
