import { posix } from 'node:path';
import { filterAsync } from '../../base/collections.js';
import { tryRead } from '../failed-reads.js';
import { type HostFiles, listNames, readText } from '../host-files.js';
import { findTomlPath } from '../runtime-files.js';
import type { Container, PublishedPort } from './container.js';
import {
  isMountingPlugin,
  itemsAt,
  parseJson,
  parseOciSpec,
  readBolt,
  readJson,
  readValue,
  textAt,
} from './records.js';

/** Lists root's Podman containers that have ever started. CRI-O's pods share their store, and are left out. */
export async function* listPodmanContainers(host: HostFiles): AsyncIterable<Container> {
  const { root, state } = await readStorage(host);
  for (const store of await listNames(host, root, /-containers$/u)) {
    for (const id of await listNames(host, `${root}/${store}`, /^[\da-f]{64}$/u)) {
      const directory = `${store}/${id}/userdata`;
      const spec = await readJson(host, `${root}/${directory}/config.json`);
      if (textAt(spec, 'annotations', 'io.container.manager') !== 'libpod') {
        continue;
      }
      const config = await readConfig(host, root, 'ctr', id);
      // In a pod of Podman, the infra container has the ports.
      const infra = textAt(config, 'netNsCtr');
      const path = textAt(config, 'logPath') || `${root}/${directory}/ctr.log`;
      yield {
        ...parseOciSpec(spec),
        handle: {
          runtime: 'podman',
          name: textAt(config, 'name') || id,
          log: (await host.exists(path)) ? { kind: 'file', path } : { kind: 'container-journal', id },
          canStop: textAt(spec, 'annotations', 'io.podman.annotations.autoremove') !== 'TRUE',
        },
        id,
        pid: Number(await readText(host, `${state}/${directory}/pidfile`)),
        image: textAt(config, 'rootfsImageName'),
        listPluginMounts: () => listPluginMounts(host, root, config),
        ports: parsePorts(infra === '' ? config : await readConfig(host, root, 'ctr', infra)),
      };
    }
  }
}

async function readStorage(host: HostFiles) {
  const storage = await readText(host, '/etc/containers/storage.conf');
  const root = findTomlPath(storage, 'graphroot') ?? '/var/lib/containers/storage';
  const state = findTomlPath(storage, 'runroot') ?? '/run/containers/storage';
  return { root, state };
}

async function listPluginMounts(host: HostFiles, root: string, config: unknown): Promise<readonly string[]> {
  const volumes = await filterAsync(itemsAt(config, 'namedVolumes'), async (volume) =>
    isMountingPlugin(
      textAt(await readConfig(host, root, 'vol', textAt(volume, 'volumeName')), 'volumeDriver'),
    ),
  );
  return volumes.map((volume) => textAt(volume, 'dest'));
}

/** Reads the record of the volume with this mount point. It is `STORE/volumes/NAME/_data`, unless `volume_path` is set. */
export async function readPodmanVolume(host: HostFiles, point: string): Promise<unknown> {
  const read = (root: string) => readConfig(host, root, 'vol', posix.basename(posix.dirname(point)));
  const record = await read((await readStorage(host)).root);
  return textAt(record, 'mountPoint') === point ? record : read(posix.resolve(point, '../../..'));
}

/** The SQLite rows that have replaced each bucket. */
const rows = { ctr: 'ContainerConfig WHERE ID', vol: 'VolumeConfig WHERE Name' };

/** Installations since Podman 4.8 use SQLite, and older installations keep their bbolt file. */
async function readConfig(
  host: HostFiles,
  root: string,
  bucket: keyof typeof rows,
  id: string,
): Promise<unknown> {
  const text = await readBolt(host, `${root}/libpod/bolt_state.db`, (database) =>
    readValue(database, [bucket, id], 'config'),
  );
  const query = async (path: string) => {
    const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
    const database = new DatabaseSync(await host.actualPath(path), { readOnly: true });
    try {
      const row = database.prepare(`SELECT CAST(JSON AS TEXT) AS text FROM ${rows[bucket]} = ?`).get(id);
      return textAt({ ...row }, 'text');
    } finally {
      database.close();
    }
  };
  const usesSql = !text && (await host.exists(`${root}/db.sql`));
  return parseJson((usesSql ? await tryRead(`${root}/db.sql`, query) : text) ?? '');
}

const rangeMax = 1_000;

/** Podman joins adjacent ports, such as 2379 and 2380, into a range. */
const parsePorts = (config: unknown): readonly PublishedPort[] =>
  itemsAt(config, 'newPortMappings')
    .filter((each) => textAt(each, 'protocol').includes('tcp'))
    .flatMap((each) =>
      Array.from({ length: Math.min(Number(textAt(each, 'range')) || 1, rangeMax) }, (_, offset) => ({
        inside: Number(textAt(each, 'container_port')) + offset,
        host: textAt(each, 'host_ip'),
        port: Number(textAt(each, 'host_port')) + offset,
      })),
    );
