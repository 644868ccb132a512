import type { Database } from '../../../node-core/formats/bbolt/reader.js';
import { type HostFiles, listNames, readText } from '../host-files.js';
import { readContainerdDirectories } from '../runtime-files.js';
import { composeLabels, parseComposeLabels } from './compose.js';
import type { Container, ContainerHandle } from './container.js';
import {
  itemsAt,
  listBuckets,
  parseJson,
  parseOciSpec,
  readBolt,
  readJson,
  readValue,
  textAt,
  textsAt,
  valueAt,
} from './records.js';

const tasks = 'io.containerd.runtime.v2.task';
const containersMax = 1_000;

/** Lists the containers of ctr and nerdctl. Source of the layout: metadata/buckets.go of containerd. */
export async function* listContainerdContainers(host: HostFiles): AsyncIterable<Container> {
  const { root, state } = await readContainerdDirectories(host);
  // Kubernetes and Docker have a namespace each.
  const used = await listNames(host, `${root}/${tasks}`, /^(?!k8s\.io$|moby$)/u);
  for (const namespace of new Set(['default', ...used])) {
    const records = await readBolt(
      host,
      `${root}/io.containerd.metadata.v1.bolt/meta.db`,
      async (database) => {
        const ids = (await listBuckets(database, ['v1', namespace, 'containers'])).slice(0, containersMax);
        return Promise.all(ids.map((id) => readRecord(host, database, namespace, id)));
      },
    );
    for (const record of records ?? []) {
      yield {
        ...record,
        pid: Number(await readText(host, `${state}/${tasks}/${namespace}/${record.id}/init.pid`)),
      };
    }
  }
}

async function readRecord(
  host: HostFiles,
  database: Database,
  namespace: string,
  id: string,
): Promise<Omit<Container, 'pid'>> {
  const path = ['v1', namespace, 'containers', id];
  const readLabel = (name: string) => readValue(database, [...path, 'labels'], name);
  // A protobuf `Any`, whose last field is JSON.
  const spec = await readValue(database, path, 'spec');
  const handle = await readHandle(readLabel, namespace, id);
  const labels = await Promise.all(composeLabels.map(async (name) => [name, await readLabel(name)]));
  const hosts = [handle.name, await readLabel('nerdctl/hostname'), await readLabel('nerdctl/ip')];
  const networks = textsAt(parseJson(await readLabel('nerdctl/networks')));
  return {
    ...parseOciSpec(parseJson(spec.slice(spec.indexOf('{"')))),
    handle,
    id,
    restartPolicy: (await readLabel('containerd.io/restart.policy')).replace(/:.*/su, '') || 'no',
    restartCount: Number(await readLabel('containerd.io/restart.count')) || 0,
    compose: parseComposeLabels(Object.fromEntries(labels)),
    network: { owner: id, attachments: networks.map((network) => ({ network, hosts })) },
    extraHosts: textsAt(parseJson(await readLabel('nerdctl/extraHosts'))),
    image: await readValue(database, path, 'image'),
    ports: itemsAt(await readPorts(host, readLabel))
      .filter((each) => textAt(each, 'Protocol') === 'tcp')
      .map((each) => ({
        inside: Number(textAt(each, 'ContainerPort')),
        host: textAt(each, 'HostIP'),
        port: Number(textAt(each, 'HostPort')),
      })),
  };
}

/** nerdctl 2.1.3 has moved the ports from a label to a file (pkg/netutil/networkstore). */
export async function readPorts(
  host: HostFiles,
  readLabel: (name: string) => Promise<string>,
): Promise<unknown> {
  const directory = await readLabel('nerdctl/state-dir');
  const stored = directory && (await readJson(host, `${directory}/network-config.json`));
  return valueAt(stored, 'portMappings') ?? parseJson(await readLabel('nerdctl/ports'));
}

async function readHandle(
  readLabel: (name: string) => Promise<string>,
  namespace: string,
  id: string,
): Promise<ContainerHandle> {
  const directory = await readLabel('nerdctl/state-dir');
  if (directory !== '') {
    return {
      runtime: 'nerdctl',
      namespace,
      name: (await readLabel('nerdctl/name')) || id,
      log: { kind: 'file', path: `${directory}/${id}-json.log` },
      canStop: (await readLabel('nerdctl/auto-remove')) !== 'true',
    };
  }
  const path = /^file:\/\/(\/.+)/u.exec(await readLabel('containerd.io/restart.loguri'))?.[1];
  return {
    runtime: 'ctr',
    namespace,
    name: id,
    log:
      path === undefined
        ? { kind: 'unknown', reason: 'containerd does not record the --log-uri of ctr' }
        : { kind: 'file', path },
    canStop: (await readLabel('containerd.io/restart.status')) === '',
  };
}
